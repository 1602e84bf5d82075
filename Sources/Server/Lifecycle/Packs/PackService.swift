package import Cluster
package import Environment
package import Gateway
package import Packs
import Payments
package import Primitives
import StateStore
import Vault

/// Changes the packs in the operators' shard, for one term.
///
/// A kind has one row for its shelf, and one for each piece of each slot. So snapshots, repairs and
/// backups carry packs as any other state, and no entry is larger than a piece.
package actor PackService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let shard: ShardGateway
    private var isChanging = false

    package init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
    }

    /// Nil when the term ends before the change is committed.
    package func answer(_ ask: PackAsk, deadline: MonotonicInstant) async -> PackAnswer? {
        guard await shard.confirmLeadership() else { return nil }
        // A piece has to go to the slot that it was checked for, so changes take turns.
        while isChanging { await loop.sleep(for: .milliseconds(5)) }
        isChanging = true
        defer { isChanging = false }
        let isOpen = await !shard.isClosed
        switch ask {
        case .shelf(let kind, let change):
            let old = await shard.replica.packShelf(kind) ?? PackShelf()
            var new = old
            if let change, isOpen { new.apply(change) }
            guard new != old else { return .shelf(old) }
            return await store(new.encoded, as: kind.shelfID) ? .shelf(new) : nil
        case .piece(let kind, let number, let bytes):
            guard isOpen, let staged = await shard.replica.packShelf(kind)?.staged,
                staged.head.has(bytes, at: number, sha256: sha256Digest)
            else { return .piece(isStored: false) }
            let id = kind.pieceID(number, slot: staged.slot)
            return await store(bytes, as: id) ? .piece(isStored: true) : nil
        }
    }

    private func store(_ bytes: [UInt8], as id: String) async -> Bool {
        await shard.proposeCertainly([
            .opaque([OpaqueRow(kind: .pack, id: id, created: 0, bytes: bytes)])
        ])
    }
}

extension PackKind {
    package var shelfID: String { name }

    fileprivate func pieceID(_ number: Int, slot: Int) -> String { "\(name):\(slot):\(number)" }
}

extension Replica where Machine == GatewayMachine {
    /// Nil unless the replica has a later shelf than that of a version.
    package func packShelf(_ kind: PackKind, after version: UInt64 = 0) async -> PackShelf? {
        guard let row = await opaqueRow(.pack, kind.shelfID) else { return nil }
        // The version comes first: the digests are not decoded every second.
        var reader = ByteReader(row.bytes)
        guard let stored = try? reader.field(UInt64.self), stored > version else { return nil }
        return try? PackShelf(encoded: row.bytes)
    }

    /// The stored bytes, which may be those of an earlier pack. They stay out of the cache.
    package func packPiece(_ kind: PackKind, _ number: Int, slot: Int) async -> [UInt8]? {
        let key = AggregateKey(group: group, kind: .pack, id: kind.pieceID(number, slot: slot))
        return await read([key]) { found in
            if case .opaque(let row)? = found[key] { row.bytes } else { [] }
        }
    }
}

extension GatewayRouter {
    /// Nil when the leader does not answer in time.
    package func ask(_ ask: PackAsk, within time: Duration) async -> PackAnswer? {
        let shard = shards.shard(of: MerchantID.operators.stem.slot)
        let deadline = loop.now + time
        return await within(deadline, else: nil) { await shard.ask(ask, deadline: deadline) }
    }
}
