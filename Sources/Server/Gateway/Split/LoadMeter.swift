import Cluster
import Environment
import Payments
package import Primitives
import Records
import StateStore
import Topology

/// Measures a shard's load by slot, for one term. It costs an idle shard nothing.
actor LoadMeter: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let replica: Replica<GatewayMachine>
    private var requests: [Slot: UInt64] = [:]
    private var isOver = false
    /// The merchants' events so far: they stand for the stored size, which only a scan could tell.
    private var events: [Slot: UInt64] = [:]
    /// Each slot's events are counted again after as many requests as there are such slots.
    private var requestCountSinceEvents: UInt64 = 0

    /// A payment has three or four events.
    private static let byteCountPerEvent: UInt64 = 400

    init(_ replica: Replica<GatewayMachine>) {
        self.replica = replica
        loop = replica.host.loop
    }

    nonisolated func noteRequest(in slot: Slot) {
        onLoop { meter in
            if meter.requests.isEmpty {
                loop.schedule(after: ShardLoad.interval) { [self] in
                    onLoop { meter in _ = meter.loop.spawn { await meter.report() } }
                }
            }
            meter.requests[slot, default: 0] += 1
        }
    }

    func end() { isOver = true }

    private func report() async {
        guard !isOver else { return }
        let taken = requests
        requests = [:]
        let count = taken.values.reduce(0, +)
        requestCountSinceEvents += count
        if requestCountSinceEvents >= events.count {
            (events, requestCountSinceEvents) = (await countEvents(), 0)
        }
        let isPurging = await replica.holding()?.handover != nil
        let load = ShardLoad(
            requestsPerSecond: Int(count) * 1000 / Int(ShardLoad.interval.wholeMilliseconds),
            byteCount: events.values.reduce(0, +) * Self.byteCountPerEvent,
            middle: isPurging ? nil : Slot(halving: [taken, events]))
        if !isOver { await replica.host.report(load) }
    }

    private func countEvents() async -> [Slot: UInt64] {
        var portions = replica.keyedPortions(.feed) { keys, aggregates in
            zip(keys, aggregates).compactMap { key, aggregate -> (Slot, UInt64)? in
                guard case .feed(let page) = aggregate else { return nil }
                return RowFate(key, aggregate).slot.map { ($0, page.next) }
            }
        }
        var counts: [Slot: UInt64] = [:]
        while let portion = await portions.next() { counts.merge(portion, uniquingKeysWith: +) }
        return counts
    }
}

extension Slot {
    /// The first slot of the upper half, where each measure counts alike. Nil where the smaller
    /// half would have less than a tenth, as beside one large merchant.
    package init?(halving measures: [[Slot: UInt64]]) {
        var weights: [Slot: UInt64] = [:]
        for measure in measures {
            let total = max(1, measure.values.reduce(0, +))
            weights.merge(measure.mapValues { $0 * 1_000_000 / total }, uniquingKeysWith: +)
        }
        let total = weights.values.reduce(0, +)
        var (below, smaller, best) = (UInt64(0), total / 10, Slot?.none)
        for (slot, weight) in weights.sorted(by: { $0.key < $1.key }) {
            if min(below, total - below) > smaller {
                (smaller, best) = (min(below, total - below), slot)
            }
            below += weight
        }
        guard let best else { return nil }
        self = best
    }
}
