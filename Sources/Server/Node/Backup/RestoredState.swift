import Archive
import Cluster
import Environment
import Gateway
import Keyring
package import Primitives
import Raft
package import StateStore
import Topology
import Vault

/// Fills the store of a founder of a new cluster, whose shards then start closed. Every call
/// blocks.
package struct RestoredState {
    /// The shards that the node has a replica of.
    package let groups: [GroupID]
    /// The earliest of their moments.
    package private(set) var stamp: Timestamp?
    private let founding: Founding
    private let store: StateStore
    private let vault: NodeVault
    private let random: any RandomSource
    private var mark: RestoreMark
    private var restorations: [GroupID: Restoration] = [:]

    package init(
        _ configuration: NodeConfiguration, from original: ClusterID, into store: StateStore,
        _ vault: NodeVault, random: any RandomSource
    ) throws {
        guard let own = configuration.plan.own.id,
            let founding = configuration.plan.founding(shardCount: configuration.shardCount)
        else {
            throw ArchiveError(
                "\(configuration.name) is not a founder: it joins once the cluster is open")
        }
        guard configuration.plan.isUnnamed || original != configuration.plan.cluster else {
            throw ArchiveError(
                "a restored cluster needs a new cluster.id, so that no old node joins it")
        }
        groups = founding.shards.indices.filter { founding.shards[$0].contains(own) }.map {
            GroupID(UInt32($0))
        }
        mark = RestoreMark(origins: founding.shards.map { _ in nil })
        self.founding = founding
        self.store = store
        self.vault = vault
        self.random = random
    }

    package mutating func restore(
        _ group: GroupID, along route: RestoreRoute, on shelf: BackupShelf,
        to point: RestorePoint, progress: (Int) -> Void
    ) throws {
        let replay = try replay(group)
        let restoration = try shelf.read(
            route, group, to: point, progress: progress, rows: replay.add, entry: replay.apply)
        try close(group, replay, restoration, through: restoration.index)
        restorations[group] = restoration
    }

    /// The later fraud rules and settings that a shard lacks, once it is restored from a shelf.
    package func dropped(in group: GroupID, on shelf: BackupShelf) -> [String] {
        guard let restoration = restorations[group] else { return [] }
        do {
            return try shelf.settings(after: restoration, group).lines(
                against: store, sealer: vault.keys)
        } catch {
            // Damage in the later log may be the very reason for an earlier moment.
            return ["any later fraud rules and settings of shard \(group.rawValue): \(error)"]
        }
    }

    package mutating func restore(
        _ group: GroupID, from copy: Survivor.Copy, progress: (Int) -> Void
    ) throws {
        let replay = try replay(group)
        var failure: (any Error)?
        _ = try copy.store.export(group, countMax: 8192, byteCountMax: ShardArchive.partByteCount) {
            _, rows in
            do { try replay.add(rows) } catch { failure = error }
            progress(rows.reduce(0) { $0 + $1.payload.count })
            return failure == nil
        }
        if let failure { throw failure }
        try copy.payloads.forEach(replay.apply)
        try close(group, replay, copy.restoration, through: copy.end.index)
    }

    private func replay(_ group: GroupID) throws -> Replay<GatewayMachine> {
        try Replay(
            group, into: store,
            members: Configuration(voters: founding.shards[Int(group.rawValue)]).encoded,
            sealer: vault.keys, life: random.next())
    }

    private mutating func close(
        _ group: GroupID, _ replay: Replay<GatewayMachine>, _ restoration: Restoration,
        through index: LogIndex
    ) throws {
        try replay.apply(restoration.closingEntry.encoded)
        try replay.flush()
        mark.origins[Int(group.rawValue)] =
            "\(restoration.history) \(restoration.index) \(index) \(restoration.stamp.milliseconds)"
        stamp = min(stamp ?? restoration.stamp, restoration.stamp)
    }

    /// Makes the store durable.
    ///
    /// - Parameter oldestKey: the oldest version that the data may be sealed under.
    package func finish(oldestKey: Int) throws {
        let keyring = vault.keys.keyring.reviving(from: UInt32(clamping: oldestKey))
        if keyring != vault.keys.keyring { try vault.file.write(keyring) }
        var sealer = ByteWriter()
        sealer.writeFixed(vault.keys.fingerprint)
        try store.setFact(Node.sealerFact, sealer.bytes)
        try store.setFact(RestoreMark.fact, mark.encoded)
        _ = try store.checkpoint()
    }
}

/// Marks the store of a node whose cluster was restored .
struct RestoreMark: Hashable, Sendable {
    static let fact = "restored"
    static let openedFact = "opened"

    /// By shard, where its state is from; nil without a replica.
    var origins: [String?]

    func agrees(with other: RestoreMark) -> Bool {
        zip(origins, other.origins).allSatisfy { $0 == nil || $1 == nil || $0 == $1 }
    }
}

extension RestoreMark: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        writer.fields(origins)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        origins = try reader.field()
    }
}
