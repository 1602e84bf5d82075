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

// A new cluster gets all shards that its original ever had, also for a moment before their splits:
// their numbers are in the references, STANs and logs of the period that it has to adopt.
//
//   at the moment the child is    and its parent    the restore
//   ----------------------------  ----------------  ----------------------------------
//   open                          has fenced        takes both as they are
//   not open                      has fenced        opens the child
//   not open                      has not           splits the parent
//   open, as its data ends later  has not           removes the range from the parent

/// Fills the store of a founder of a new cluster, whose shards then start closed. Every call
/// blocks.
package struct RestoredState {
    private struct Part {
        let shard: RebuiltShard
        var origin: Restoration
        var lastIndex: LogIndex
    }

    /// The shards that the node has a replica of.
    package let groups: [GroupID]
    private let source: any RestoreSource
    private let topology: Topology
    private let store: StateStore
    private let node: RestoringNode
    private let random: any RandomSource
    private var parts: [GroupID: Part] = [:]

    package init(
        _ node: RestoringNode, from source: any RestoreSource, into store: StateStore,
        random: any RandomSource
    ) throws {
        if let problem = node.plan.foundingProblem { throw ArchiveError(problem) }
        guard let own = node.plan.own.id,
            let founding = node.plan.founding(shardCount: node.shardCount)
        else {
            throw ArchiveError(
                "\(node.name) is not a founder: it joins once the cluster is open")
        }
        guard node.plan.isUnnamed || source.cluster != node.plan.cluster else {
            throw ArchiveError(
                "a restored cluster needs a new cluster.id, so that no old node joins it")
        }
        let topology = try Self.topology(of: founding, source.layout)
        groups = topology.slots.groups.sorted().filter {
            topology.founders(of: $0)?.contains(own) == true
        }
        self.topology = topology
        self.source = source
        self.store = store
        self.node = node
        self.random = random
    }

    /// The same on every founder.
    private static func topology(of founding: Founding, _ layout: ShardLayout) throws -> Topology {
        var topology = Topology()
        func apply(_ event: TopologyEvent) throws {
            guard topology.apply(TopologyChange(base: topology.epoch, event: event)) else {
                throw ArchiveError("the original's shards do not fit the new cluster's nodes")
            }
        }
        try apply(.founded(founding))
        for split in layout.splits {
            if !topology.version.supports(.splits) {
                try apply(.raised(ClusterFeature.splits.version))
            }
            let isFinished = layout.slots.state(of: split.child) == .finished
            let place = isFinished ? layout.newJurisdiction(of: split.child) : nil
            let command = TopologyCommand.split(
                split.parent, at: split.range.first,
                rule: place.map { PlacementRule(jurisdiction: $0) })
            guard case .success(.change(let event)) = topology.decide(command) else {
                throw ArchiveError(
                    "the new cluster has no nodes for shard \(split.child.rawValue)"
                        + (place.map { ", which is in the jurisdiction \($0)" } ?? ""))
            }
            try apply(event)
            try apply(.splitEnded(split.child, isFinished: isFinished))
        }
        return topology
    }

    /// The earliest moment of the node's shards.
    package var stamp: Timestamp? { groups.compactMap { parts[$0]?.origin.stamp }.min() }

    /// - Parameters:
    ///   - scratch: an empty store, for ancestors without a replica here.
    ///   - progress: gets the bytes of each step.
    package mutating func restore(scratch: StateStore, progress: (GroupID, Int) -> Void) throws {
        for group in groups { try read(group, into: store, progress) }
        for split in topology.slots.finished.reversed() where parts[split.parent] == nil {
            guard try unopened(split.child) != nil, !topology.changesJurisdiction(split) else {
                continue
            }
            try read(split.parent, into: scratch, progress)
        }
        for split in topology.slots.finished { try complete(split) }
        for group in groups {
            let part = parts[group]!
            guard try part.shard.holding()?.slots == topology.slots.range(of: group) else {
                throw ArchiveError("a split of shard \(group.rawValue) is missing in the layout")
            }
            try part.shard.replay.apply(part.origin.closingEntry.encoded)
            try part.shard.replay.release()
        }
    }

    private mutating func read(
        _ group: GroupID, into store: StateStore, _ progress: (GroupID, Int) -> Void
    ) throws {
        let members = try Configuration(voters: topology.founders(of: group) ?? [])
        let shard = RebuiltShard(
            try Replay(
                group, into: store, members: members.encoded, sealer: node.keys,
                life: random.next()), foundingCount: topology.slots.foundingCount)
        let (origin, lastIndex) = try source.fill(shard) { progress(group, $0) }
        try shard.replay.release()
        // Every replica would have the same damage, so the shard would stop at that row for good.
        var (sealing, isSound) = (RowSealing(group, node.keys, life: 0), true)
        _ = try store.export(group, countMax: 8192, byteCountMax: ShardArchive.partByteCount) {
            _, rows in
            for row in rows where sealing.open(row) == nil { isSound = false }
            return isSound
        }
        guard isSound else {
            throw ArchiveError(
                "a row of shard \(group.rawValue) is damaged: restore with --backup from a backup "
                    + "that sunny backup verify accepts. The adoption replays the later payments")
        }
        parts[group] = Part(shard: shard, origin: origin, lastIndex: lastIndex)
    }

    private func unopened(_ child: GroupID) throws -> Part? {
        try parts[child].flatMap { try $0.shard.holding() == nil ? $0 : nil }
    }

    private mutating func complete(_ split: ShardSplit) throws {
        let (parent, child) = (parts[split.parent], try unopened(split.child))
        let wasFenced = try parent?.shard.holding()?.children.contains(split.child) == true
        if let shard = parent?.shard {
            if wasFenced {
                if let child { try shard.open(child.shard) }
            } else if try shard.make(split, filling: child?.shard),
                topology.changesJurisdiction(split)
            {
                throw ArchiveError(
                    "the slots \(split.range) had merchants then, and are in another "
                        + "jurisdiction now; restore a later moment")
            }
            try shard.replay.release()
        } else {
            try child?.shard.openAlone(in: topology.slots)
        }
        guard var child else { return }
        guard try child.shard.holding() != nil else { throw source.lack(of: split.child) }
        try child.shard.replay.release()
        // Opened behind its parent's fence, it lacks everything since its own last entry.
        var stamp = (parent ?? child).origin.stamp
        if wasFenced { stamp = min(stamp, child.origin.stamp) }
        child.origin = Restoration(history: child.origin.history, index: 0, stamp: stamp)
        child.lastIndex = parent?.lastIndex ?? 0
        parts[split.child] = child
    }

    /// The later fraud rules and settings that a shard lacks, once it is restored from a shelf.
    package func dropped(in group: GroupID, on shelf: BackupShelf) -> [String] {
        var line = [group]
        while parts[line[0]]?.origin.index == 0, let parent = topology.slots.parent(of: line[0]) {
            line.insert(parent, at: 0)
        }
        do {
            var settings = DroppedSettings(of: group, slots: topology.slots.range(of: group))
            for one in line {
                if let origin = parts[one]?.origin {
                    try shelf.note(after: origin, one, in: &settings)
                }
            }
            return try settings.lines(against: store, sealer: node.keys)
        } catch {
            // Damage in the later log may be the very reason for an earlier moment.
            return ["any later fraud rules and settings of shard \(group.rawValue): \(error)"]
        }
    }

    /// The meta group of a cluster with splits begins with them, like a shard with its rows.
    private func storeTopology() throws {
        let (group, voters) = (ClusterNode.metaGroup, topology.meta.replicas)
        let members = try Configuration(
            voters: voters, learners: topology.nodes.map(\.id).filter { !voters.contains($0) })
        try Replay<TopologyMachine>(
            group, into: store, members: members.encoded, sealer: nil, life: 0
        )
        .add([DocumentAggregate(topology).row(key: TopologyMachine.key(in: group))])
    }

    /// Makes the store durable.
    package func finish() throws {
        var mark = RestoreMark(origins: topology.shards.map { _ in nil })
        for (group, part) in parts {
            let origin = part.origin
            mark.origins[Int(group.rawValue)] =
                "\(origin.history) \(origin.index) \(part.lastIndex) \(origin.stamp.milliseconds)"
        }
        if !source.layout.splits.isEmpty {
            try storeTopology()
            mark.origins.append("\(CRC32C.checksum(topology.encoded))")
        }
        let keyring = node.keys.keyring.reviving(from: UInt32(clamping: source.oldestKey))
        if keyring != node.keys.keyring { try node.keyringFile.write(keyring) }
        var sealer = ByteWriter()
        sealer.writeFixed(node.keys.fingerprint)
        try store.setFact(StateStore.sealerFact, sealer.bytes)
        try store.setFact(RestoreMark.fact, mark.encoded)
        _ = try store.checkpoint()
    }
}

extension StateStore {
    /// The name of the fact with the fingerprint of the keys that seal the rows.
    package static let sealerFact = "sealer"
}

/// Marks the store of a node whose cluster was restored.
package struct RestoreMark: Hashable, Sendable {
    package static let fact = "restored"
    package static let openedFact = "opened"

    /// By shard, where its state is from; nil without a replica. With splits, the checksum of the
    /// first topology follows.
    var origins: [String?]

    package func agrees(with other: RestoreMark) -> Bool {
        origins.count == other.origins.count
            && zip(origins, other.origins).allSatisfy { $0 == nil || $1 == nil || $0 == $1 }
    }
}

extension RestoreMark: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(origins)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        origins = try reader.field()
    }
}
