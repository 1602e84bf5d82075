import Connectors
import Primitives
import WebWire

/// Finds the refunds behind the deductions of settlements. Paystack's refunds say that they were
/// deducted, and hardly ever from which settlement.
///
/// It takes the settlements of one currency from the oldest on, and gives each refund to one of
/// them. So every node finds the same refunds at every reading, and nothing is stored.
struct PaystackDeductions {
    private struct Waiting {
        let refund: JSONValue
        let amount: Int64
    }

    /// Those that name no settlement, in the order of their making.
    private var coming: ArraySlice<Waiting>
    private var waiting: [Waiting] = []
    private let named: [UInt64?: [JSONValue]]
    /// Money that settlements have kept for a refund that was larger than they were.
    private(set) var advance: Int64 = 0

    /// The sums that the search for a combination keeps: all of twelve refunds.
    private static let sumCountMax = 4096

    /// - Parameter refunds: the oldest first.
    init(_ refunds: [JSONValue]) {
        named = Dictionary(grouping: refunds.filter { $0["settlement"].id != nil }) {
            $0["settlement"].id
        }
        coming = ArraySlice(
            refunds.filter { $0["settlement"].id == nil && $0.isDeducted }.map {
                Waiting(refund: $0, amount: $0["amount"].whole ?? 0)
            })
    }

    /// The refunds that the next settlement completes.
    mutating func take(_ settlement: JSONValue) -> [JSONValue] {
        let own = named[settlement.id] ?? []
        let paid = settlement["effective_amount"].whole ?? 0
        let deducted = own.reduce((settlement["total_amount"].whole ?? 0) - paid) {
            $0 - ($1["amount"].whole ?? 0)
        }
        guard deducted > 0, let time = settlement.created ?? settlement["settlement_date"].time
        else { return own }
        let due = coming.prefix { $0.refund.created ?? time <= time }
        coming = coming.dropFirst(due.count)
        // A slow refund must not take the place of an equal one that was deducted before it.
        waiting = (waiting + due).sorted { $0.refund.turn < $1.refund.turn }
        var rest = deducted + advance
        let chosen = Set(choose(for: rest, isExhausted: paid == 0))
        let taken = waiting.indices.filter(chosen.contains).map { waiting[$0] }
        waiting = waiting.indices.filter { !chosen.contains($0) }.map { waiting[$0] }
        rest = taken.reduce(rest) { $0 - $1.amount }
        advance = paid == 0 && !waiting.isEmpty ? rest : 0
        return own + taken.map(\.refund)
    }

    /// The places of the refunds that make up a sum, the oldest ones where there is a choice.
    private func choose(for sum: Int64, isExhausted: Bool) -> [Int] {
        var (rest, oldest) = (sum, [Int]())
        for (place, one) in waiting.enumerated() where one.amount <= rest {
            if isExhausted, place > oldest.count { break }
            rest -= one.amount
            oldest.append(place)
        }
        if rest == 0 || isExhausted || oldest.count == waiting.count { return oldest }
        // Each sum with the last refund of the first combination that has reached it.
        var (sums, last) = ([Int64(0)], [Int64: Int]())
        for (place, one) in waiting.enumerated() where sums.count < Self.sumCountMax {
            for next in sums.map({ $0 + one.amount }) where 1...sum ~= next && last[next] == nil {
                last[next] = place
                sums.append(next)
            }
        }
        var found: [Int] = []
        rest = sum
        while let place = last[rest] {
            found.append(place)
            rest -= waiting[place].amount
        }
        return found
    }
}

extension JSONValue {
    fileprivate var turn: (Int64, UInt64) {
        ((self["refunded_at"].time ?? created)?.milliseconds ?? 0, id ?? 0)
    }
}
