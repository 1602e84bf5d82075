import Clearing
import Cluster
import Payments
import Primitives
package import Records

/// The rows that tell a restored copy until when a merchant number or terminal may have moved.
/// `before` has a margin, and is archived ahead of the assignment; `after` dates the gained ones
/// exactly. Those that were given up keep the margin, as payments under them may be in flight.
package struct MoveMarks {
    package private(set) var before: [ShardEvent] = []
    private(set) var after: [ShardEvent] = []

    package init(from old: Account?, to new: Account, in shard: ShardGateway) {
        guard shard.host.clusterVersion.supports(.windowOfDoubt) else { return }
        for (link, given) in shard.options.identities.sorted(by: { $0.key < $1.key }) {
            func facts(_ keys: [String], lead: Int64) -> [ShardEvent] {
                let until = "\(shard.clock.nextStamp().milliseconds + lead)"
                let rows = keys.map { MoneyRow.inbox(.mark(source: link, key: $0, label: until)) }
                return rows.isEmpty ? [] : [.stored(rows)]
            }
            let last = given.identity(of: new.id, assigned: old?.identity(at: link))
            let next = given.identity(of: new.id, assigned: new.identity(at: link))
            let gained = next.lineKeys(without: last)
            before += facts(last.lineKeys(without: next) + gained, lead: Doubt.marginMilliseconds)
            after += facts(gained, lead: 0)
        }
    }

    /// False when a restore would not learn of the move. Retries in an outage commit nothing.
    func announce(in shard: ShardGateway) async -> Bool {
        guard !before.isEmpty else { return true }
        let archive = shard.services.first((any ArchiveRole).self)
        guard await archive?.archiveApplied() != false else { return false }
        return await shard.proposeCertainly(before) ? archive?.archiveApplied() != false : false
    }
}
