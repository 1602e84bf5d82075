public import Payments
public import Primitives

// The order of a payout to a bank that may pay a repeated order again.
//
//   (none) ─ commit ─▶ begun ─ write, commit ─▶ written
//                        │                         │ the bank stays silent
//                        └────────▶ break ◀────────┘
//                                     └─ an operator sends again ─▶ due ─ commit ─▶ begun
//
// Only the call that has committed `begun` writes the order. Any later look at `begun` is a break.

/// The last order of one payout. From version 11 of the cluster on.
public struct PayoutDelivery: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        /// An operator has asked for this order.
        case due
        /// The order may have been written.
        case begun
        case written(on: CivilDay)
    }

    /// The next thing to do for a payout in transit.
    public enum Step: Hashable, Sendable {
        case wait
        case write
        case report(ClearingBreak.Kind, String)
    }

    public let payout: PayoutID
    /// Counts the payout's orders from 1.
    public let number: Int
    public var state: State

    public init(_ payout: PayoutID, number: Int = 1, _ state: State) {
        self.payout = payout
        self.number = number
        self.state = state
    }

    /// - Parameter closed: the last day for which the bank's statement was read.
    public func step(today: CivilDay, closed: CivilDay?) -> Step {
        let remedy = "if the bank has no such order, run sunny settlement resend \(name)"
        switch state {
        case .due: return .write
        case .begun: return .report(.unproven, "its order may not have been written; \(remedy)")
        case .written(let day):
            let isOverdue =
                day.advanced(by: 1) < closed ?? day
                || day.advanced(by: Wait.silentDayCount) < today
            guard isOverdue else { return .wait }
            return .report(.missingWithThem, "ordered on \(day), and not confirmed; \(remedy)")
        }
    }

    /// The id of this order's break, and the name of its record: `po_…:order-1`.
    public var name: String { Self.name(of: payout, number: number) }

    /// Number 0 names the break of a payout that cannot be ordered yet.
    public static func name(of payout: PayoutID, number: Int) -> String {
        "\(payout):order-\(number)"
    }

    /// The parts of a name; nil for the id of another break.
    public static func parts(ofName name: String) -> (payout: PayoutID, number: Int)? {
        let parts = name.split(separator: ":")
        guard parts.count == 2, let payout = PayoutID(String(parts[0])),
            let number = Int(parts[1].dropFirst("order-".count)),
            name == self.name(of: payout, number: number)
        else { return nil }
        return (payout, number)
    }
}

extension ClearingFolder {
    /// The records of orders that were begun, in Sunny's format. They outlive a restore.
    public var sent: String { path + "/sent" }

    public func record(of delivery: PayoutDelivery) -> String {
        "\(sent)/\(delivery.payout)-\(delivery.number).csv"
    }
}

extension PayoutDelivery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payout, number)
        switch state {
        case .due: writer.fields(0)
        case .begun: writer.fields(1)
        case .written(let day): writer.fields(2, day)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payout = try reader.field()
        number = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: state = .due
        case 1: state = .begun
        case 2: state = .written(on: try reader.field())
        default: throw .invalid(what: "state of a payout's order", offset: start)
        }
    }
}
