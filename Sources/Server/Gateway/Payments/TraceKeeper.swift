import Cluster
import Connectors
import Environment
package import Payments
import Primitives
import Records
import StateStore
import Topology

/// Numbers the messages of one term, and knows the identities that acquirers have assigned to the
/// shard's merchants. Loop only.
///
///     routing ─▶ obstacles ─▶ decision takes traces ─▶ entry carries the changed terminals
package actor TraceKeeper: LoopActor {
    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let replica: Replica<GatewayMachine>
    /// By link.
    private let links: [String: LinkIdentities]
    /// The links that take no payment before version 11 of the cluster, sorted.
    private let linksOfNewVersion: [String]
    private let onNotice: @Sendable (GatewayNotice) -> Void
    private var traces: TraceAllocator
    /// Those of the accounts that have any.
    private var assignments: [MerchantID: [IdentityAssignment]] = [:]
    private var hasTerminals: Bool
    private var slots: SlotRange?

    init(
        _ replica: Replica<GatewayMachine>, links: [String: LinkIdentities],
        withHostReferences: [String], onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        self.replica = replica
        self.links = links
        linksOfNewVersion = Set(links.keys).union(withHostReferences).sorted()
        self.onNotice = onNotice
        loop = replica.host.loop
        hasTerminals = !links.isEmpty
        traces = TraceAllocator(shard: replica.group.rawValue, next: 0)
    }

    /// Continues the numbers of earlier terms.
    func resume(after facts: ShardFacts, _ holding: Holding) async {
        slots = holding.slots
        var rows: [TerminalUse] = []
        if facts.hasTerminals {
            hasTerminals = true
            replica.host.noteInUse(.acquirerIdentities)
            for case .money(.terminal(let row)) in await replica.allAggregates(.cursor) {
                rows.append(row)
            }
        }
        traces.next = max(
            facts.nextTraceSequence, ProcessorReference.firstSequence(ofShard: traces.shard))
        traces.terminals = TerminalBook(
            holding.stans, foundingCount: replica.host.shardCount,
            stanMax: links.mapValues(\.stanMax), rows: rows)
        guard !links.isEmpty else { return }
        for case .record(let record) in await replica.allAggregates(.account) { note(record) }
    }

    /// Runs a decision that may take traces.
    package nonisolated func use<Value: Sendable>(_ body: @Sendable (inout TraceAllocator) -> Value)
        -> Value
    {
        onLoop { keeper in
            keeper.readClock()
            return body(&keeper.traces)
        }
    }

    private func readClock() {
        if hasTerminals { traces.terminals.setTime(replica.host.clusterTime.timestamp) }
    }

    // MARK: Identities

    /// Nil at a link whose acquirer assigns none. It may be incomplete.
    package nonisolated func identity(of merchant: MerchantID, at link: String?)
        -> AcquirerIdentity?
    {
        guard let link, let given = links[link] else { return nil }
        return given.identity(of: merchant, assigned: assignment(of: merchant, at: link))
    }

    /// The parts that an operator has assigned.
    package nonisolated func assignment(of id: MerchantID, at link: String) -> AcquirerIdentity {
        onLoop { $0.assignments[id] }?.first { $0.link == link }?.identity ?? AcquirerIdentity()
    }

    /// The merchant's category; nil unless the acquirers that have assigned one agree.
    nonisolated func category(of merchant: MerchantID) -> String? {
        let all = linksOfNewVersion.compactMap { identity(of: merchant, at: $0)?.category }
        return all.allSatisfy { $0 == all.first } ? all.first : nil
    }

    /// The assigned terminals that the shard's merchants may use at a link, sorted.
    package nonisolated func terminals(at link: String) -> [String] {
        Set(onLoop { $0.pools(at: link) }.joined()).sorted()
    }

    private func pools(at link: String) -> Set<[String]> {
        guard let given = links[link] else { return [] }
        var pools: Set = [given.common.terminals]
        for merchant in Array(given.merchants.keys) + assignments.keys
        where slots?.contains(merchant.stem.slot) == true {
            pools.insert(identity(of: merchant, at: link)?.terminals ?? [])
        }
        return pools.subtracting([[]])
    }

    /// The links at which the merchant can begin no payment now, and why.
    nonisolated func obstacles(of merchant: MerchantID) -> [String: Route.Standing] {
        var found: [String: Route.Standing] = [:]
        for link in linksOfNewVersion {
            guard replica.host.clusterVersion.supports(.acquirerIdentities) else {
                found[link] = .unfit
                onNotice(.identitiesWait(link: link))
                continue
            }
            guard let identity = identity(of: merchant, at: link) else { continue }
            guard identity.isComplete else {
                found[link] = .noIdentity
                continue
            }
            if !use({ $0.terminals.hasRoom(in: identity.terminals, at: link, turn: $0.next) }) {
                found[link] = .terminalsExhausted
                onNotice(.terminalsExhausted(link: link, merchant))
            }
        }
        return found
    }

    private func note(_ record: MerchantRecord) {
        guard case .account(let account) = record else { return }
        assignments[account.id] = account.identities.isEmpty ? nil : account.identities
    }

    /// By link, the per cents of the fullest pool that new payments have used.
    func addUse(to percents: inout [String: Int]) {
        readClock()
        for link in links.keys {
            let shares = pools(at: link).map { traces.terminals.usedShare(of: $0, at: link) }
            percents[link] = max(percents[link] ?? 0, Int((shares.max() ?? 0) * 100))
        }
    }

    // MARK: The log

    /// Keeps the STANs of a payment's open effects from other messages, for as long as they are
    /// repeated. False while the next one has to wait for its STAN.
    nonisolated func maySend(_ next: Effect, of payment: Payment) -> Bool {
        guard let assigned = next.trace.assigned else { return true }
        use { traces in
            for effect in payment.effects where effect.state == .open {
                guard let open = effect.trace.assigned else { continue }
                traces.terminals.keep(
                    open.stan...open.stan, of: open.terminal, at: effect.trace.link)
            }
        }
        return assigned.notBefore.map { $0 <= replica.host.clusterTime.timestamp } ?? true
    }

    /// The fact that the next entry has to carry.
    var changes: ShardEvent? {
        let rows = traces.terminals.changedRows
        return rows.isEmpty ? nil : .stored(rows.map { .terminal($0) })
    }

    func committed(_ entry: ShardEntry) {
        guard hasTerminals else { return }
        for event in entry.events {
            switch event {
            case .stored(let rows):
                for case .terminal(let row) in rows { traces.terminals.committed(row) }
            case .recordChanged(let record, _): note(record)
            case .recordCarried(.account(let carried)):
                // An older one is not stored.
                let key = AggregateKey.record(.account(carried), in: replica.group)
                if case .record(let record)? = replica.aggregate(key) { note(record) }
            default: continue
            }
        }
    }
}
