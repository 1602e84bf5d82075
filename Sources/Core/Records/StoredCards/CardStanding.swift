public import Payments
public import Primitives

/// The issuer's declines of one saved card at one merchant. They limit the attempts that the
/// gateway starts by itself. From version 26 of the cluster on.
public struct CardStanding: Hashable, Sendable {
    public enum Verdict: Hashable, Sendable {
        case clear, stopped, limitReached
        /// The issuer has asked for a pause.
        case paused(until: Timestamp)
    }

    fileprivate struct Stop: Hashable, Sendable {
        let link: String
        let stamp: Timestamp
    }

    fileprivate struct Counted: Hashable, Sendable {
        /// By the customer's clock, as is `pauseEnd`.
        let at: Timestamp
        let amount: Int64
    }

    public let stem: IdentifierStem
    public let owner: MerchantMode
    /// Zero without a row.
    public var version: UInt64 = 0
    /// Whether the payer or an operator has overruled its last final decline.
    public private(set) var isReleased = false
    private var lastStamp = Timestamp(milliseconds: 0)
    /// Oldest first. Lifting those of a faulty link leaves the others.
    private var stops: [Stop] = []
    /// Since the last approval.
    private var declines: [Counted] = []
    private var pauseEnd: Timestamp?
    /// The time of the last final decline, by the customer's clock.
    private var finalAt: Timestamp?

    /// Further stops come only from attempts that a merchant or payer requests.
    /// The oldest ones and the newest are kept.
    private static let stopCountMax = 8
    /// Mastercard's limit for three amounts. A card with this many gets no automatic attempt.
    private static let declineCountMax = 3 * RetryPolicy.mastercardMonthCountMax

    /// The standing of a card that has no row. Methods with one card number share it, and each
    /// test clock has its own, as it has its own time.
    ///
    /// - Parameter digest: SHA-256.
    public init(
        of method: PaymentMethodSnapshot, _ owner: MerchantMode, on clock: TestClockID?,
        digest: ([UInt8]) -> [UInt8]
    ) {
        let fingerprint = method.instrument.card?.fingerprint ?? ""
        var name = ByteWriter()
        name.fields(owner, clock, fingerprint.isEmpty ? method.id.stem.text : fingerprint)
        let slot = Array(owner.merchant.stem.text.utf8.prefix(3))
        let digits = digest(name.bytes).prefix(IdentifierStem.characterCount - slot.count)
        guard let stem = IdentifierStem(utf8: slot + digits.map { Base62.alphabet[Int($0) % 62] })
        else { preconditionFailure("a slot and digits of base 62 are no stem") }
        self.stem = stem
        self.owner = owner
    }

    public var isStopped: Bool { !stops.isEmpty }

    /// Whether the final decline that an invoice has met is overruled. A later invoice cannot have
    /// met that one, and has refused the card for a reason of its own.
    public func releases(_ invoice: Invoice) -> Bool {
        guard isReleased, let finalAt, let start = invoice.finalization?.at else { return false }
        return start <= finalAt
    }

    /// Whether it may lack a stop from before version 26 of the cluster.
    public var mayLackStop: Bool { finalAt == nil && !isReleased }

    /// A method that is younger than the last stop is a card that the payer has given anew, unless
    /// it was imported.
    ///
    /// - Parameter hasAlias: whether one of its `aliasStems` has a row. Only a stop needs it.
    public func verdict(on method: PaymentMethod, hasAlias: Bool, amount: Int64, at now: Timestamp)
        -> Verdict
    {
        let isImported = hasAlias || method.reference?.origin == .broughtIn
        if let last = stops.last, isImported || method.created <= last.stamp { return .stopped }
        if let pauseEnd, now.seconds < pauseEnd.seconds { return .paused(until: pauseEnd) }
        guard let card = method.instrument.card else { return .clear }
        let past = recentDeclines(at: now).map { PastDecline(at: $0.at, amount: $0.amount) }
        let isAllowed = RetryPolicy.allowsAttempt(card.brand, amount: amount, after: past, at: now)
        return isAllowed && past.count < Self.declineCountMax ? .clear : .limitReached
    }

    /// - Parameter now: by the customer's clock.
    public mutating func decline(
        _ row: RefusalRow, amount: Int64, link: String, at now: Timestamp, stamp: Timestamp
    ) {
        lastStamp = max(lastStamp, stamp)
        declines = Array(recentDeclines(at: now).suffix(Self.declineCountMax - 1))
        declines.append(Counted(at: now, amount: amount))
        if row.waitHours > 0 {
            let end = now.advanced(byMilliseconds: Int64(row.waitHours) * 3_600_000)
            pauseEnd = max(end, pauseEnd ?? end)
        }
        if row.retry == .never || row.retry == .withPayer { (isReleased, finalAt) = (false, now) }
        guard row.retry == .never else { return }
        stops = Array(stops.prefix(Self.stopCountMax - 1)) + [Stop(link: link, stamp: stamp)]
    }

    /// The issuer has approved a payment.
    public mutating func approve() { (declines, pauseEnd) = ([], nil) }

    /// The payer has agreed to later payments, and the issuer has approved the card for that.
    public mutating func consent() { (stops, isReleased) = ([], true) }

    /// Notes an approval that is known only later. It overrules no decline that has come since.
    ///
    /// - Parameter time: by the customer's clock.
    public mutating func approve(at time: Timestamp, isConsent: Bool) {
        declines.removeAll { $0.at <= time }
        if declines.isEmpty { pauseEnd = nil }
        if isConsent, finalAt ?? time <= time { consent() }
    }

    /// Drops the stops that came through a link within a period of stamps.
    public mutating func lift(link: String, from: Timestamp, until: Timestamp) {
        guard isStopped else { return }
        stops.removeAll { $0.link == link && from <= $0.stamp && $0.stamp < until }
        isReleased = !isStopped
    }

    private func recentDeclines(at now: Timestamp) -> [Counted] {
        declines.filter { now < $0.at.advanced(byMilliseconds: RetryPolicy.period) }
    }
}

extension PaymentMethod {
    /// A move or a card file leaves an alias at one of these for each method that it makes.
    public var aliasStems: [IdentifierStem] { [id.stem, Alias.trail(of: id.stem)] }
}

extension Alias {
    /// On the page of the method's alias, and without the mark of an imported id.
    public static func trail(of method: IdentifierStem) -> IdentifierStem {
        IdentifierStem(String(method.text.dropLast()) + "0") ?? method
    }
}

extension CardStanding: StoredRecord {
    public static var kind: RecordKind { .cardStanding }

    public init?(record: MerchantRecord) {
        guard case .cardStanding(let found) = record else { return nil }
        self = found
    }

    /// Stopped cards are listed by their last stop.
    public var header: RecordHeader {
        RecordHeader(
            stem: stem, owner: owner, created: stops.last?.stamp ?? lastStamp, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { Aging(lastUsed: lastStamp) }
    public var label: String { "declines of a card" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, owner, version, isReleased)
        writer.fields(lastStamp, stops, declines, pauseEnd)
        writer.fields(finalAt)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        stem = try reader.field()
        owner = try reader.field()
        version = try reader.field()
        isReleased = try reader.field()
        lastStamp = try reader.field()
        stops = try reader.field()
        declines = try reader.field()
        pauseEnd = try reader.field()
        finalAt = try reader.field()
    }
}

extension CardStanding.Stop: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(link, stamp) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        stamp = try reader.field()
    }
}

extension CardStanding.Counted: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(at, amount) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        at = try reader.field()
        amount = try reader.field()
    }
}
