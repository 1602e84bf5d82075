import Cluster
import Payments
import Primitives
package import Records
package import Treasury

/// Operators' requests about merchants' negative balances.
package actor Debts: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// Those of all shards, the oldest first.
    package func all(isLive: Bool) async throws(MoneyObstacle) -> [Debt] {
        var (all, last) = ([Debt](), Optional(""))
        while let after = last {
            var (found, ends) = ([Debt](), [String]())
            for case .debts(let page, let hasMore) in try await ask(
                .debts(isLive: isLive, after: after))
            {
                found += page
                if hasMore, let end = page.last { ends.append(end.name) }
            }
            // One position for all shards stays valid through a split.
            last = ends.min()
            for debt in found where debt.name <= last ?? debt.name { all.append(debt) }
        }
        return all.sorted { $0.since != $1.since ? $0.since < $1.since : $0.name < $1.name }
    }

    /// May be repeated; a trial changes nothing.
    package func book(_ booking: DebtBooking, isTrial: Bool) async throws(MoneyObstacle)
        -> BreakAnswer
    {
        // Refuses an unknown merchant.
        _ = try await MoneyOperations(node).plan(of: booking.owner)
        for case .break(let answer) in try await ask(.endDebt(booking, isTrial: isTrial))
        where answer != .noSuchBreak { return answer }
        throw .noLeader
    }

    private func ask(_ ask: ClearingAsk) async throws(MoneyObstacle) -> [ClearingAnswer] {
        guard cluster.version.supports(.merchantDebts) else {
            throw .tooOld(heldBackBy: cluster.obstacle(to: .merchantDebts))
        }
        return try await MoneyOperations(node).ask(ask)
    }
}
