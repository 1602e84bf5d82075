package import Clearing
import Connectors
import Primitives

/// The asks of an adoption and their order over the shards, for the command and for the simulator.
///
///     take over ─▶ adopt ─▶ shut out ─┬─▶ open
///                                     └─▶ withdraw, after a refusal
package struct AdoptionSteps {
    /// Repeats an ask until it is done.
    package typealias Send = (BackupAsk, _ shard: Int) throws -> Void

    /// Half of what the admin port takes, in hexadecimal digits.
    package static let batchByteCount = 64 << 10

    private let shards: [Int]

    package init(closedShards: [Int]) { shards = closedShards }

    /// Changes no shard unless the original is silent in all of them.
    package func takeOver(_ send: Send) throws {
        for shard in shards { try send(.checkOriginal, shard) }
        for shard in shards { try send(.takeOver, shard) }
    }

    /// A node passes records on to the descendants of the shard that they name.
    package func adopt(_ records: [ProcessorRecord], _ send: Send) throws {
        for shard in shards {
            var rest = records.filter { $0.reference.shard == shard }[...]
            while !rest.isEmpty {
                var (batch, byteCount) = ([ProcessorRecord](), 0)
                while byteCount < Self.batchByteCount / 2, let record = rest.popFirst() {
                    batch.append(record)
                    byteCount += record.encoded.count
                }
                try send(.adoptListed(batch), shard)
            }
        }
    }

    /// Marks all shards before any opens.
    package func shutOut(_ send: Send) throws {
        for shard in shards { try send(.shutOut, shard) }
    }

    /// Children first: a closed one gets its records by way of its ancestors.
    ///
    /// - Parameter covered: the sources whose journals or lists were adopted; nil for a cluster
    ///   that keeps no window of doubt.
    package func open(covered: [String]?, _ send: Send) throws {
        let ask = covered.map { BackupAsk.openCovered($0) } ?? .open
        for shard in shards.reversed() { try send(ask, shard) }
    }

    /// In the order of the opening, so that a shard that an earlier run has opened ends it at once.
    package func withdraw(_ send: Send) throws {
        for shard in shards.reversed() { try send(.withdraw, shard) }
    }
}
