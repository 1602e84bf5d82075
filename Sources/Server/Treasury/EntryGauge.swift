import Clearing
import Cluster
import Gateway
import Payments
import Primitives

/// Measures the entry of a batch while its lines are decided. A line is short, but it may write a
/// payout or a checkout session anew, each with over 100 KB of metadata.
struct EntryGauge {
    private let replica: Replica<GatewayMachine>
    private let byteCountMax: Int
    private var byteCount = 0
    private var measured = (factCount: 0, rowCount: 0)
    private var sessions: Set<SessionID> = []

    init(_ shard: ShardGateway) {
        replica = shard.replica
        byteCountMax = shard.options.bounds.entry(EntryParts.byteCountMax)
    }

    /// Whether the next line has to wait for another entry. The lists only grow between calls.
    mutating func isFull(
        with held: Bookkeeper.Held, _ rows: [MoneyRow], _ facts: [ShardEvent] = []
    ) async -> Bool {
        for fact in facts[measured.factCount...] { byteCount += fact.encoded.count }
        for row in rows[measured.rowCount...] { byteCount += row.encoded.count }
        measured = (facts.count, rows.count)
        for place in held.indices {
            guard let id = held[place].clearing.changedSession, sessions.insert(id).inserted
            else { continue }
            byteCount += await replica.session(id)?.encoded.count ?? 0
        }
        return byteCount >= byteCountMax
    }
}

extension PaymentClearing {
    /// The checkout session whose wait its events may end.
    var changedSession: SessionID? {
        guard let session = payment.terms.details.session, original.status != payment.status
        else { return nil }
        return session
    }
}
