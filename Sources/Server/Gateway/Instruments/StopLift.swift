import Cluster
package import Environment
import Payments
package import Primitives
import Records
import StateStore

/// Asks a shard to lift one page of the card stops that came through a link within a period. From
/// version 26 of the cluster on.
package struct StopLift: Hashable, Sendable {
    package struct Answer: Sendable {
        let count: Int
        /// The ask for the next page.
        let next: StopLift?
    }

    let link: String
    let from: Timestamp
    let until: Timestamp
    let onlyCounts: Bool
    /// The position of the last page's end; the id is empty at first.
    fileprivate var lastCreated: Int64 = 0
    fileprivate var lastID = ""

    package init(link: String, from: Timestamp, until: Timestamp, onlyCounts: Bool) {
        (self.link, self.from, self.until, self.onlyCounts) = (link, from, until, onlyCounts)
    }
}

extension StopLift: ServiceAsk {
    package static let tag: [UInt8] = [100]

    package func encode(to writer: inout ByteWriter) {
        writer.fields(link, from, until, onlyCounts)
        writer.fields(lastCreated, lastID)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            link: try reader.field(), from: try reader.field(), until: try reader.field(),
            onlyCounts: try reader.field())
        lastCreated = try reader.field()
        lastID = try reader.field()
    }
}

extension StopLift.Answer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(count, next) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        count = try reader.field()
        next = try reader.field()
    }
}

package actor StopLiftService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway

    /// A standing has up to 2 KiB, and a page has to fit one entry.
    private var pageCount: Int { shard.options.bounds.page(min(256, AggregateQuery.limitMax)) }

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    package func answer(_ ask: StopLift, deadline: MonotonicInstant) async -> StopLift.Answer? {
        guard await shard.confirmLeadership() else { return nil }
        let position = ListPosition(created: ask.lastCreated, id: ask.lastID)
        let query = AggregateQuery(
            group: shard.group, kind: AggregateKind(.cardStanding),
            owner: CardStanding.stoppedColumn, cursor: ask.lastID.isEmpty ? nil : .after(position),
            createdFrom: ask.from.milliseconds, limit: pageCount)
        let page = await shard.replica.list(query)
            .compactMap { $0.record.flatMap(CardStanding.init(record:)) }
        let lift: @Sendable (inout CardStanding) -> Void = {
            $0.lift(link: ask.link, from: ask.from, until: ask.until)
        }
        let affected = page.filter {
            var lifted = $0
            lift(&lifted)
            return lifted != $0
        }
        if !ask.onlyCounts, await !shard.change(affected, lift) { return nil }
        guard page.count == pageCount, let last = page.last else {
            return StopLift.Answer(count: affected.count, next: nil)
        }
        var next = ask
        (next.lastCreated, next.lastID) = (last.header.created.milliseconds, last.stem.text)
        return StopLift.Answer(count: affected.count, next: next)
    }
}

extension GatewayRouter {
    /// The number of cards with such stops in all shards; nil when one does not answer.
    package func lift(_ first: StopLift) async -> Int? {
        var (count, done) = (0, Set<GroupID>())
        // A split may add a shard meanwhile.
        while let shard = shards.routed.first(where: { !done.contains($0.group) }) {
            var next: StopLift? = first
            while let ask = next {
                // As long as an election may take.
                let end = loop.now + .seconds(10)
                let answer = await within(end, else: nil) { await shard.ask(ask, deadline: end) }
                guard let answer else { return nil }
                (count, next) = (count + answer.count, answer.next)
            }
            done.insert(shard.group)
        }
        return count
    }
}
