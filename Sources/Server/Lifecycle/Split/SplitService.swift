import Cluster
package import Environment
package import Gateway
package import Primitives
import StateStore

/// A parent's ask of its child's leader. It may be repeated. From version 13 of the cluster on.
package struct SplitAsk: Sendable {
    /// The parent's. No entry of the child is dated before the state that it brings, so that a
    /// backup finds both shards at one step.
    let stamp: Timestamp
    /// `received` or `opened`; `cleared`, without rows, begins a copy.
    let event: SplitEvent
}

/// The child's state after the ask.
package struct SplitAnswer: Sendable {
    let tenure: Tenure?
    let stamp: Timestamp
}

/// A child's side of its split, at its leader.
package actor SplitService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let gateway: ShardGateway
    private var shard: MerchantShard { gateway.place }
    private var replica: Replica<GatewayMachine> { shard.replica }

    /// Rows come faster than the store writes them: they wait above so many, about 100 MiB.
    private static let unwrittenCountMax = 24_576

    package init(_ gateway: ShardGateway) { (self.gateway, loop) = (gateway, gateway.loop) }

    /// Nil when the work was not done by the deadline.
    package func answer(_ ask: SplitAsk, deadline: MonotonicInstant) async -> SplitAnswer? {
        shard.host.noteInUse(.splits)
        if await replica.holding() == nil {
            switch ask.event {
            case .received, .opened:
                guard await commit(ask.event, ask.stamp, deadline) else { return nil }
            case .cleared(let mark, _):
                guard await clear(mark, ask.stamp, deadline) else { return nil }
            case .fenced, .purged: break
            }
        }
        let facts = await replica.facts()
        if facts.tenure?.holding != nil, gateway.holding == nil,
            let next = await shard.replace(gateway)
        {
            await shard.begin(next)
        }
        return SplitAnswer(tenure: facts.tenure, stamp: facts.stamp)
    }

    /// An earlier copy may have rows that the parent has removed since, as erased evidence.
    private func clear(_ mark: CopyMark, _ stamp: Timestamp, _ deadline: MonotonicInstant) async
        -> Bool
    {
        guard await commit(.received(mark, .rows([], removed: [])), stamp, deadline) else {
            return false
        }
        let own: [AggregateKey] = [.shard(replica.group), .backup("catalog", in: replica.group)]
        for kind in RowCopier.kinds {
            var portions = replica.keyedPortions(kind, withHidden: true) { keys, _ in
                keys.filter { !own.contains($0) }.map { RowName($0) }
            }
            while let names = await portions.next() {
                guard await replica.facts().tenure == .receiving(mark) else { return true }
                for part in names.chunks(of: gateway.options.splitRowCount) {
                    // On a slow disk every scan would find these rows after its deadline.
                    let end = max(deadline, loop.now + .seconds(1))
                    guard await commit(.cleared(mark, part), stamp, end) else { return false }
                }
            }
        }
        return true
    }

    private func commit(_ event: SplitEvent, _ stamp: Timestamp, _ deadline: MonotonicInstant) async
        -> Bool
    {
        while replica.unwrittenCount > Self.unwrittenCountMax, loop.now < deadline {
            await loop.sleep(for: .milliseconds(10))
        }
        guard loop.now < deadline else { return false }
        return await replica.commit([.split(event)], notBefore: stamp, in: gateway.term)
    }
}

extension Replica where Machine == GatewayMachine {
    /// Commits facts while no gateway serves.
    func commit(_ events: [ShardEvent], notBefore stamp: Timestamp, in term: Term) async -> Bool {
        let entry = ShardEntry(stamp: max(stamp, await facts().stamp), events: events)
        guard case .applied = await host.propose(entry.encoded, expectedTerm: term) else {
            return false
        }
        return true
    }
}

extension SplitAsk: ServiceAsk {
    package typealias Answer = SplitAnswer
    package static let tag: [UInt8] = [0x96]

    package func encode(to writer: inout ByteWriter) {
        writer.fields(stamp, event)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        // It has to fit an entry, with its seal.
        guard reader.remainingCount < 1000 << 10 else {
            throw .invalid(what: "size of a batch", offset: reader.offset)
        }
        stamp = try reader.field()
        event = try reader.field()
    }
}

extension SplitAnswer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(tenure, stamp)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        tenure = try reader.field()
        stamp = try reader.field()
    }
}
