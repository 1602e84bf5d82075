public import Payments
import Primitives
public import Records
public import WebWire

/// Tells the gateway's adjustments of a customer's balance at Stripe from all others. Each is
/// judged once, and the verdict is stored, so a later edit changes nothing.
public struct BalanceEvidence: Sendable {
    private let marker: Marker
    /// The gateway's own adjustments, newest first.
    public private(set) var own: [JSONValue] = []
    /// Those that neither a stored name nor an event explains.
    private var unproven: [JSONValue] = []

    public init(_ owner: MerchantMode) { marker = Marker(owner) }

    /// Once this name is stored, the adjustment and all older ones are judged.
    public static func name(until adjustment: JSONValue) -> String {
        "\(Marker.namePrefix)until_\(adjustment["id"].text ?? "")"
    }

    public var sum: Int64 { own.reduce(0) { $0 &+ ($1["amount"].integer ?? 0) } }

    /// - Parameter author: nil without proof.
    public mutating func add(_ adjustment: JSONValue, by author: Author?) {
        if author == nil { unproven.append(adjustment) }
        if author.map({ $0 == .gateway }) ?? marker.hasMade(adjustment) ?? false {
            own.append(adjustment)
        }
    }

    /// The reason to leave the balance as it is on both sides.
    ///
    /// - Parameter storedSum: the sum that the gateway's records imply, if they imply one.
    public func doubt(storedSum: Int64?) -> Stay? {
        let edited = unproven.first { marker.hasMade($0) == nil }
        guard let suspect = edited ?? (storedSum ?? sum == sum ? nil : unproven.first) else {
            return nil
        }
        let more = edited == nil && unproven.count > 1 ? " or an earlier one" : ""
        return Stay(.unreadable, "Undo the edit of \(suspect["id"].text ?? "")\(more) at Stripe.")
    }

    /// Whether the sum rests on a marker, or the lack of one, alone. The merchant then has to
    /// confirm it.
    ///
    /// - Parameter expected: the sums that agree with the gateway's books.
    public func isUnproven(expected: [Int64], in forgotten: Period?) -> Bool {
        unproven.contains {
            marker.isOn($0) ? !expected.contains(sum) : Marker.mayHaveMade($0, in: forgotten)
        }
    }
}
