public import Payments
public import Primitives

/// Everything that a bank has said about one payout in ISO 20022, where messages overlap and come
/// in any order.
///
/// A booking may come twice, in a notification and in a statement, under references that differ.
/// So bookings are counted in each of the two, and the larger count holds.
///
///     line                    the payout
///     ----------------------  ---------------------------------------------------------------
///     acceptance              is accepted
///     debit                   is paid
///     rejection               fails, unless it is paid: then only a credit brings money back
///     the same, sent again    stays until an operator fails it: both orders have the same ids
///     credit                  fails, unless another debit stands
///     either, of a duplicate  stays: the first order may be paid, and a failure is paid again
public struct PayoutBookings: Hashable, Sendable {
    public enum Channel: String, Sendable, CaseIterable {
        case statement, notification

        /// The `item` of a booking's line. A status has none.
        public func item(_ id: String) -> String { "\(rawValue)-\(id)" }
    }

    /// A difference that holds until further lines end it.
    public struct Disagreement: Hashable, Sendable {
        public let kind: ClearingBreak.Kind
        public let detail: String
    }

    /// The `detail` of a line that rejects or returns a repeated order.
    public static let duplicateCode = "duplicate"
    /// Two are a break already.
    private static let bookingCountMax = 32

    public let payout: PayoutID
    private var debits: [String] = []
    private var credits: [String] = []
    private var isRejected = false
    private var isRejectedAsDuplicate = false
    /// The code of a rejection that may concern only one of several orders.
    public private(set) var withheldFailure: String?

    public init(of payout: PayoutID) {
        self.payout = payout
    }

    /// The id of the break that stands during a disagreement.
    public var name: String { "\(payout):bank" }

    /// The payout of a `name`; nil for the id of another break.
    public static func payout(ofName name: String) -> PayoutID? {
        name.hasSuffix(":bank") ? PayoutID(String(name.dropLast(":bank".count))) : nil
    }

    /// Returns the payout after the line.
    /// - Parameter isResent: whether the bank may have more than one order for it.
    public mutating func take(
        _ line: ClearingLine, about payout: Payout, isResent: Bool, at now: Timestamp
    ) throws(LineFault) -> Payout {
        if line.amount != 0 { try payout.checkAmount(of: line) }
        guard payout.state != .pending, payout.state != .canceled else {
            throw .broken(.state, "\(payout.status.name) with us, \(line.kind.rawValue) with them")
        }
        let isDuplicate = line.detail == Self.duplicateCode
        var command: PayoutCommand?
        switch line.kind {
        case .payoutAccepted: command = .accept
        case .payoutPaid:
            Self.note(line.item, in: &debits)
            command = .arrive
        case .payoutReturned where line.item.isEmpty && isResent && !isDuplicate:
            withheldFailure = withheldFailure ?? line.detail
        case .payoutReturned where line.item.isEmpty:
            if isDuplicate { isRejectedAsDuplicate = true } else { isRejected = true }
            if !isDuplicate, payout.isOpen { command = .return(code: line.detail) }
        case .payoutReturned:
            Self.note(line.item, in: &credits)
            if !isDuplicate, standingCount <= 0 { command = .return(code: line.detail) }
        default: throw .broken(.state, "a bank has no \(line.kind.rawValue) of a payout")
        }
        // A debit leaves a failed payout as it is, and is a disagreement until its credit comes.
        return command.flatMap { try? payout.decide($0, at: now).get() } ?? payout
    }

    public func disagreement(with payout: Payout) -> Disagreement? {
        func found(_ kind: ClearingBreak.Kind, _ detail: String) -> Disagreement {
            Disagreement(kind: kind, detail: detail)
        }
        if standingCount > 1 {
            return found(.duplicate, "the bank has paid it \(standingCount) times: recall the rest")
        }
        return switch payout.status {
        case .failed where standingCount > 0:
            found(.state, "failed with us, and the bank has paid it: recall the money")
        case .paid where !credits.isEmpty && standingCount <= 0:
            found(.state, "paid with us, and the bank has returned it as a duplicate")
        case .paid where isRejected && credits.isEmpty:
            found(.state, "the bank has paid it, and rejected an order for it")
        case .inTransit where withheldFailure != nil:
            found(
                .state,
                "the bank has rejected one of its orders, and may pay another; if it has none, "
                    + "sunny settlement fail \(name) fails the payout")
        case .inTransit where isRejectedAsDuplicate || !credits.isEmpty:
            found(.duplicate, "the bank takes its order for a duplicate, and has not paid it yet")
        case .pending, .inTransit, .paid, .failed, .canceled: nil
        }
    }

    /// The sum by which the bank's bookings differ from the payout's state; nil where none does.
    public func money(against payout: Payout) -> BreakMoney? {
        let count = Int64((payout.status == .paid ? 1 : 0) - max(0, standingCount))
        let amount = payout.terms.amount
        guard count != 0, !debits.isEmpty || !credits.isEmpty else { return nil }
        return .moved(Money(minorUnits: count * amount.minorUnits, currency: amount.currency), nil)
    }

    /// The debits that were not credited back.
    private var standingCount: Int { Self.count(debits) - Self.count(credits) }

    private static func count(_ items: [String]) -> Int {
        Channel.allCases.map { channel in items.count { $0.hasPrefix(channel.rawValue) } }.max()
            ?? 0
    }

    private static func note(_ item: String, in items: inout [String]) {
        if !items.contains(item), items.count < bookingCountMax { items.append(item) }
    }
}

extension PayoutBookings: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payout, debits, credits, isRejected)
        writer.fields(isRejectedAsDuplicate, withheldFailure)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payout = try reader.field()
        debits = try reader.field()
        credits = try reader.field()
        isRejected = try reader.field()
        isRejectedAsDuplicate = try reader.field()
        withheldFailure = try reader.field()
    }
}
