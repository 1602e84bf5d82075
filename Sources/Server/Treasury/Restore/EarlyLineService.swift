package import Environment
package import Gateway
package import Primitives
import Topology

/// Answers other shards and the readers of files about lines that precede an adoption.
package actor EarlyLineService: AnsweringService {
    private let shard: ShardGateway
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    package init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
    }

    package func answer(_ request: EarlyRequest, deadline: MonotonicInstant) async -> BreakAnswer? {
        guard await shard.confirmLeadership(), await !shard.place.isMoving,
            shard.slots == request.slots, let treasury = shard.services.first(Treasury.self)
        else { return nil }
        return await EarlyNotices(treasury: treasury).answer(request.ask, about: request.source)
    }
}

package struct EarlyRequest: Sendable {
    let source: String
    /// Only a shard that serves exactly these answers.
    let slots: SlotRange
    let ask: EarlyAsk
}

extension EarlyRequest: ServiceAsk {
    package typealias Answer = BreakAnswer
    package static let tag: [UInt8] = [102]

    package func encode(to writer: inout ByteWriter) { writer.fields(source, slots, ask) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(source: try reader.field(), slots: try reader.field(), ask: try reader.field())
    }
}
