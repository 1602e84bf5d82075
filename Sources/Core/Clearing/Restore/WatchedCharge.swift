public import Payments
public import Primitives

/// A charge that may be one half of a double. From version 21 of the cluster on.
///
///     unchecked ─ compared with the other side's list ─▶ listed ─ a break names it ─▶ named
public struct WatchedCharge: Hashable, Sendable {
    public enum Side: String, Hashable, Sendable, BinaryCodable {
        /// Adopted from the window of doubt.
        case lost
        /// Made after the opening, while a shop or a device could still repeat a lost request.
        case later
        /// A deferred payment that was canceled after the opening. The original may have sent it.
        case canceled
    }

    public enum State: String, Hashable, Sendable, BinaryCodable { case unchecked, listed, named }

    public let payment: PaymentID
    public let side: Side
    /// A digest of the mode and the amount.
    public private(set) var likeness: String
    /// A checksum of the merchant, and behind it the card's last four digits; zeros if unknown.
    public let rank: Int64
    /// The payment that the lost reference names.
    public let namesake: PaymentID?
    public var state = State.unchecked
    /// Whether it is the payment's second row, with the amount of its first capture.
    private var isCapture = false

    public static let uncheckedList = "unchecked"

    public init(_ charged: Payment, _ side: Side, namesake: PaymentID? = nil) {
        (payment, self.side, self.namesake) = (charged.id, side, namesake)
        likeness = Self.likeness(of: charged.terms.amount, isLive: charged.isLive)
        let method = charged.attempts.last?.method ?? charged.deferral?.method
        let digits = Int64(method?.instrument.lastFour ?? "") ?? 0
        let merchant = CRC32C.checksum(Array(charged.merchant.stem.text.utf8), from: 0)
        rank = Int64(merchant) * 10_000 + abs(digits) % 10_000
    }

    public var id: String { "charge \(payment)" + (isCapture ? " capture" : "") }

    /// The row has its merchant and its amount only as digests.
    public var clues: ChargeClues {
        let digits = String((LastFour.blank + String(rank % 10_000)).suffix(4))
        return ChargeClues(id: payment, digits: LastFour(recorded: digits))
    }

    /// The second row of a hold that is captured with another amount. Files and reports have only
    /// the capture of a lost hold, so its twin has that amount.
    public func capture(of charged: Payment) -> WatchedCharge? {
        guard let first = charged.effects.map(charged.movement).first(where: { $0 > 0 }) else {
            return nil
        }
        let amount = Money(minorUnits: first, currency: charged.terms.amount.currency)
        var row = self
        row.likeness = Self.likeness(of: amount, isLive: charged.isLive)
        (row.state, row.isCapture) = (.unchecked, true)
        return row.likeness == likeness ? nil : row
    }

    public static func likeness(of amount: Money, isLive: Bool) -> String {
        ForeignDigest.of("\(isLive) \(amount.minorUnits) \(amount.currency.code)")
    }

    public static func list(of side: Side, _ likeness: String) -> String {
        "\(side.rawValue) \(likeness)"
    }

    /// The lost charges of its amount that have a break. A third charge may still repeat them.
    public var namedList: String { "named \(likeness)" }

    public var list: String {
        switch state {
        case .unchecked: Self.uncheckedList
        case .listed: Self.list(of: side, likeness)
        case .named: namedList
        }
    }

    /// The ranks of the rows that `RepeatRule` gets to compare with it. A later charge without
    /// digits has no card, and so repeats none with digits.
    public var twinRanks: [ClosedRange<Int64>] {
        let blank = rank - rank % 10_000
        guard side == .lost else {
            return rank == blank ? [rank...rank] : [rank...rank, blank...blank]
        }
        return [rank...(rank == blank ? blank + 9999 : rank)]
    }
}

extension Doubt {
    /// Whether a payment that is paid now may repeat a request of the window.
    ///
    /// - Parameter isOpen: whether an attempt may still repeat a lost one, however new it is.
    public func mayBeRepeated(by payment: Payment, isOpen: Bool) -> Bool {
        let isRecent =
            payment.created
            < end.advanced(byMilliseconds: RetryWindow.milliseconds)
            || payment.attempts.last?.presence.offline.map { $0.storedAt < end } == true
        let rule = RepeatRule(for: .paid, age: isRecent ? .recent : .new, awaitsRecords: isOpen)
        return rule.verdictWithoutCharges == .watch
    }

    /// The row for a step that cancels a deferred payment from before the opening. One that ends as
    /// a duplicate of its stand-in has its charge already. Merchants give that reason too.
    public func watch(from old: Payment, to new: Payment, hasStandIn: Bool) -> WatchedCharge? {
        guard old.isAtRisk, case .canceled(_, let reason) = new.status,
            reason != .duplicate || !hasStandIn,
            old.deferral?.presence.offline?.storedAt ?? old.created < end
        else { return nil }
        return WatchedCharge(new, .canceled)
    }

    /// The break for a step that pays a payment which the shop may have canceled in the window, and
    /// replaced. No counterpart has a record of such a cancel.
    ///
    /// - Parameter begun: the creation of its Checkout session, or else of the payment.
    public func reopened(from old: Payment, to new: Payment, begun: Timestamp, at now: Timestamp)
        -> ClearingBreak?
    {
        // Deferred payments are held, and an attempt that is under way cannot be canceled.
        guard begun < end, new.isFirstPaid(since: old), new.deferral == nil,
            let attempt = new.attempts.last,
            attempt.created >= end || old.statusName == .requiresAction
        else { return nil }
        return ClearingBreak(
            id: "\(new.id):reopened", kind: .unproven, source: attempt.trace.link,
            subject: "\(new.id)",
            detail: "it was open before the restore, and is paid after it: "
                + "ask \(new.merchant) whether it had canceled it, or expired its session",
            since: now)
    }
}

extension Payment {
    /// One batch may bring a capture together with its dispute.
    public func isFirstPaid(since old: Payment) -> Bool {
        mayKeepPayersMoney && !old.hasPayersMoney && old.amountReceived == 0
    }
}

extension WatchedCharge: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payment, side, likeness, rank)
        writer.fields(namesake, state, isCapture)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        side = try reader.field()
        likeness = try reader.field()
        rank = try reader.field()
        namesake = try reader.field()
        state = try reader.field()
        isCapture = try reader.field()
    }
}

extension Payout {
    /// Whether it may be the repetition of an adopted payout, whose idempotency key is lost.
    public func mayRepeat(_ lost: Payout) -> Bool {
        id != lost.id && terms.amount == lost.terms.amount && lost.status != .failed
            && lost.isAdopted
    }

    /// Its break if it may repeat that payout.
    public func double(of lost: Payout, at now: Timestamp, in version: ClusterVersion)
        -> ClearingBreak?
    {
        guard version.supports(.windowOfDoubt), mayRepeat(lost) else { return nil }
        return ClearingBreak(
            id: "\(id):double", kind: .double, source: terms.bank, subject: "\(id)",
            detail: "it has the amount of \(lost.id), which was paid before the restore: "
                + "ask the merchant whether it meant a second", since: now
        ).with(.noted(terms.amount), in: version)
    }
}
