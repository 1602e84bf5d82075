import Clearing
import Cluster
package import Environment
package import Gateway
import Payments
import Primitives

/// Keeps a break open for as long as money waits for work that is set aside. It is no chore of the
/// treasury, whose chores may be that work.
package actor AsideBreaks: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway
    /// The list that the breaks agree with.
    private var shown = AsideList()

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    package func doChores() async {
        let list = shard.work.list
        guard list != shown, shard.host.clusterVersion.supports(.settlement) else { return }
        for entry in list.entries where entry.state == .released {
            guard shown.releaseTime(of: entry.name) != entry.since,
                case .withObject(let stem)? = entry.money, shard.holds(stem.slot)
            else { continue }
            await TransactionActor.reverseHeldApprovals(of: PaymentID(stem: stem), in: shard)
        }
        await shard.lanes.enter(.treasury)
        defer { shard.lanes.leave(.treasury) }
        var rows: [MoneyRow] = []
        for entry in list.entries { rows += await changes(for: entry) }
        if await shard.proposeInParts(rows.map { .stored([$0]) }) { shown = list }
    }

    private func changes(for entry: AsideList.Entry) async -> [MoneyRow] {
        guard let money = entry.money else { return [] }
        let id = entry.name.id
        guard entry.state != .released else {
            return await shard.replica.resolution(of: id, "an operator has released its work")
        }
        guard isHere(money) else {
            return await shard.replica.resolution(of: id, "a split has moved its work")
        }
        if let known = await shard.replica.clearingBreak(id),
            known.resolution == nil || known.since == entry.since
        {
            return []
        }
        let detail =
            "money waits for work that is set aside (\(entry.name)): sunny work retry \(id)"
        let found = ClearingBreak(
            id: id, kind: .state, source: "gateway", subject: id, detail: detail, since: entry.since
        )
        return [.break(found)]
    }

    private func isHere(_ place: MoneyPlace) -> Bool {
        switch place {
        case .withObject(let stem): shard.holds(stem.slot)
        case .shard(let number): number == shard.group.rawValue
        }
    }
}
