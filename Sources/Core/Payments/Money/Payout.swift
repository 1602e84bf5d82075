public import Primitives

// Money on its way to a merchant's bank.
//
//  from              input    to        postings
//  ----------------  -------  --------  ------------------------------
//  (none)            create   pending   available  → in transit
//  pending           send     unknown   none; the order is written after this commit
//  pending           cancel   canceled  in transit → available
//  unknown           accept   accepted  none
//  unknown accepted  arrive   paid      in transit → bank
//  unknown accepted  return   failed    in transit → available
//  paid              return   failed    bank       → available
//
// A scheduled payout that leaves money in the balance has two more entries, which cancel each
// other: `held` is the last transaction of its period, and `released` the first of the next.
//
// A bank that repeats itself changes nothing. Every other pair is a refusal. An unknown payout is
// never given up: the bank may have paid it. In Sunny's own format it is ordered again under the
// same id, in ISO 20022 only by an operator (`PayoutDelivery`).

/// The direction of a payout's money.
public enum PayoutStep: UInt8, Hashable, Sendable {
    case left = 0
    case arrived
    case returned
    /// These two from version 18 of the cluster on.
    case held, released
}

public enum PayoutKind: ObjectKind {
    public static var prefix: String { "po_" }
}

public typealias PayoutID = ObjectID<PayoutKind>

/// The facts of a payout that never change.
public struct PayoutTerms: Hashable, Sendable {
    public let owner: MerchantMode
    public let amount: Money
    public let created: Timestamp
    /// The name of the gateway's bank.
    public let bank: String
    public let destination: BankAccount
    /// The period whose balance transactions it pays; nil for a payout by hand.
    public let period: Int?
    public let description: String?

    public init(
        owner: MerchantMode, amount: Money, created: Timestamp, bank: String,
        destination: BankAccount, period: Int?, description: String?
    ) {
        self.owner = owner
        self.amount = amount
        self.created = created
        self.bank = bank
        self.destination = destination
        self.period = period
        self.description = description
    }

    /// A payout by hand goes with the next day's, and can be canceled until then.
    public var departure: CivilDay {
        max(CivilDay(created).advanced(by: period == nil ? 1 : 0), destination.usableFrom)
    }

    public var arrival: CivilDay { departure.advanced(by: 1) }
}

public enum PayoutCommand: Hashable, Sendable {
    case send, cancel, accept, arrive
    case `return`(code: String)
    case update(MetadataUpdate)
}

extension MetadataEntry {
    /// Shows merchants the payments and payouts that a restore has adopted. They may edit it.
    public static var adoptedKey: String { "sunny_adopted" }
}

/// One payout with its ledger entries.
public struct Payout: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        case pending
        /// The bank may have the order.
        case unknown(since: CivilDay)
        case accepted(since: CivilDay)
        case paid
        case failed(code: String)
        case canceled
    }

    /// The state as merchants see it.
    public enum Status: UInt8, Hashable, Sendable, CaseIterable {
        case pending = 0
        case inTransit, paid, failed, canceled

        public var name: String {
            switch self {
            case .pending: "pending"
            case .inTransit: "in_transit"
            case .paid: "paid"
            case .failed: "failed"
            case .canceled: "canceled"
            }
        }
    }

    public let id: PayoutID
    public let terms: PayoutTerms
    public private(set) var version: UInt64 = 1
    public private(set) var state = State.pending
    public private(set) var metadata: Metadata
    public private(set) var ledger: [LedgerEntry] = []
    /// Stored from version 26 on, unless the payout is not adopted and its metadata agrees.
    private var storedAdoption: Bool?

    /// Whether a restore has made it from a bank's record. An older row goes by its metadata.
    public var isAdopted: Bool {
        storedAdoption ?? metadata.contains { $0.key == MetadataEntry.adoptedKey }
    }

    /// The same with that fact, whatever its metadata says. For each new or changed metadata.
    public func recording(isAdopted fact: Bool, in version: ClusterVersion) -> Payout {
        var next = self
        if version.supports(.adoptionFacts), fact || isAdopted { next.storedAdoption = fact }
        return next
    }

    /// A new payout, or the reason to reject it.
    ///
    /// - Parameter payable: the limit of the merchant's balance, in minor units.
    public static func create(
        _ id: PayoutID, _ terms: PayoutTerms, metadata: Metadata, payable: Int64
    ) -> Result<Payout, Refusal> {
        let amount = terms.amount.minorUnits
        guard amount > 0 else { return .failure(.amountNotPositive) }
        guard amount <= payable else {
            return .failure(.insufficientBalance(requested: amount, available: payable))
        }
        guard metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
        var payout = Payout(id: id, terms: terms, metadata: metadata)
        payout.move(.left, from: .merchantAvailable, to: .payoutInTransit, terms.created)
        return .success(payout)
    }

    /// A scheduled payout of as much of `terms.amount`, the available balance, as is payable.
    ///
    /// - Parameter booksHold: whether the rest gets balance transactions, so that those of the
    ///   period add up to the payout.
    public static func schedule(
        _ id: PayoutID, _ terms: PayoutTerms, payable: Int64, booksHold: Bool
    ) -> Result<Payout, Refusal> {
        let whole = terms.amount.roundedDown
        let paid = Money(minorUnits: min(whole.minorUnits, payable), currency: whole.currency)
        let lesser = PayoutTerms(
            owner: terms.owner, amount: paid.roundedDown, created: terms.created, bank: terms.bank,
            destination: terms.destination, period: terms.period, description: terms.description)
        let rest = whole.minorUnits - lesser.amount.minorUnits
        return create(id, lesser, metadata: [], payable: payable).map { plain in
            guard booksHold, rest > 0 else { return plain }
            var payout = plain
            let (from, to) = (LedgerAccount.merchantAvailable, LedgerAccount.payoutInTransit)
            payout.ledger =
                [.payout(.held, amount: rest, from: from, to: to, at: terms.created)] + plain.ledger
                + [.payout(.released, amount: rest, from: to, to: from, at: terms.created)]
            return payout
        }
    }

    public var status: Status {
        switch state {
        case .pending: .pending
        case .unknown, .accepted: .inTransit
        case .paid: .paid
        case .failed: .failed
        case .canceled: .canceled
        }
    }

    public var isOpen: Bool { status == .pending || status == .inTransit }

    /// The payout after a command: in its next version, or unchanged. Total over all states and
    /// commands.
    public func decide(_ command: PayoutCommand, at now: Timestamp) -> Result<Payout, Refusal> {
        var next = self
        next.version += 1
        switch (command, state) {
        case (.send, .pending): next.state = .unknown(since: CivilDay(now))
        case (.accept, .unknown(let day)): next.state = .accepted(since: day)
        case (.cancel, .pending):
            next.state = .canceled
            next.move(.returned, from: .payoutInTransit, to: .merchantAvailable, now)
        case (.arrive, .unknown), (.arrive, .accepted):
            next.state = .paid
            next.move(.arrived, from: .payoutInTransit, to: .bank, now)
        case (.return(let code), .unknown), (.return(let code), .accepted),
            (.return(let code), .paid):
            next.state = .failed(code: code)
            let holder: LedgerAccount = state == .paid ? .bank : .payoutInTransit
            next.move(.returned, from: holder, to: .merchantAvailable, now)
        case (.update(let update), _):
            next.metadata = update.applied(to: metadata)
            guard next.metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
            if next.metadata == metadata { return .success(self) }
        case (.accept, .accepted), (.accept, .paid), (.accept, .failed), (.arrive, .paid),
            (.return, .failed):
            return .success(self)
        case (.arrive, .failed) where ledger.contains(where: { $0.cause == .payout(.arrived) }):
            return .success(self)
        case (.send, _), (.cancel, _), (.accept, _), (.arrive, _), (.return, _):
            return .failure(.unexpectedPayoutStatus(status))
        }
        return .success(next)
    }

    /// The event that tells the merchant of this version; nil where nothing visible changed.
    public func announcement(after before: Payout) -> EventType? {
        guard status != before.status else {
            return metadata == before.metadata ? nil : .payoutUpdated
        }
        return switch status {
        case .pending, .inTransit: .payoutUpdated
        case .paid: .payoutPaid
        case .failed: .payoutFailed
        case .canceled: .payoutCanceled
        }
    }

    private mutating func move(
        _ step: PayoutStep, from: LedgerAccount, to: LedgerAccount, _ at: Timestamp
    ) {
        ledger.append(.payout(step, amount: terms.amount.minorUnits, from: from, to: to, at: at))
    }
}

extension PayoutTerms: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, amount, created, bank)
        writer.fields(destination, period, description)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        amount = try reader.field()
        created = try reader.field()
        bank = try reader.field()
        destination = try reader.field()
        period = try reader.field()
        description = try reader.field()
    }
}

extension Payout.State: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .pending: writer.fields(0)
        case .unknown(let day): writer.fields(1, day)
        case .accepted(let day): writer.fields(2, day)
        case .paid: writer.fields(3)
        case .failed(let code): writer.fields(4, code)
        case .canceled: writer.fields(5)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .pending
        case 1: self = .unknown(since: try reader.field())
        case 2: self = .accepted(since: try reader.field())
        case 3: self = .paid
        case 4: self = .failed(code: try reader.field())
        case 5: self = .canceled
        default: throw .invalid(what: "state of a payout", offset: start)
        }
    }
}

extension Payout: BinaryCodable {
    /// Stands before the state, with `storedAdoption`.
    private static let adoptionTag: UInt8 = 0x80

    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, terms, version)
        if let storedAdoption { writer.fields(Self.adoptionTag, storedAdoption) }
        writer.fields(state, metadata, ledger)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        terms = try reader.field()
        version = try reader.field()
        storedAdoption = try reader.readTag(Self.adoptionTag) ? try reader.field(Bool.self) : nil
        state = try reader.field()
        metadata = try reader.field()
        ledger = try reader.field()
    }
}
