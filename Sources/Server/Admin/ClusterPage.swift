import Cluster
import Links
import Node
import NodeTLS
import Primitives
import Recovery
import Renewal
import Settings
import Topology

/// `/admin/cluster`: the cluster as one node sees it, for operators and scripts.
package struct ClusterPage: Codable, Sendable {
    package struct Member: Codable, Sendable {
        package enum Connection: String, Codable {
            /// This node.
            case own = "self"
            case up, down
        }

        package let name: String
        package let id: UInt64
        package let region: String
        /// Empty where there is none.
        package let zone: String
        /// Whose law holds there.
        package let jurisdiction: String
        package let address: String
        /// The URL for merchants; empty where none is configured.
        package let url: String
        /// The asked node's peer connection to it.
        package let link: Connection
        /// `active`, `draining` or `leaving`.
        package let standing: String
        /// The number of shards with an intended replica on it.
        package let replicas: Int
        /// The cluster versions that it supports, such as `1 to 2`; absent without a recent report.
        package let versions: String?
        /// The reason why it leads nothing: `clock_is_off`, `stopping` or `disk_is_full`; usually
        /// absent.
        package let unfit: String?
        /// Left out for a node that has its own.
        package let machine: String?
        /// `up`, `down`, `dead` or `replaced`.
        package let health: String?
    }

    package struct Shard: Codable, Sendable {
        package enum Role: String, Codable {
            case leader, follower
            /// This node has no replica of it.
            case elsewhere
        }

        package let shard: UInt32
        /// Absent while no leader is known.
        package let leader: String?
        package let term: UInt64
        package let commitIndex: UInt64
        package let appliedIndex: UInt64
        package let role: Role
        /// The intended voters.
        package let replicas: [String]
        /// Whether they do: false while members are changed.
        package let isSettled: Bool
        /// Whether this node leads the shard and has taken up its work.
        package let isServing: Bool
        /// Whether no other node can serve the shard at this moment.
        package let holdsLease: Bool
        /// The index through which this node fetches entries that its disk has lost; left out as a
        /// rule.
        package let recoversThrough: UInt64?
        /// Nodes that have lost entries, when no leader can be elected before some are repaired by
        /// hand.
        package let blockedBy: [String]
        /// Whether this node votes in it and does not have everything yet.
        package let isBehind: Bool?
        /// How many entries of its log the other nodes' disks do not have, by name; left out where
        /// this node does not lead.
        package let lags: [String: UInt64]?
        /// The region where its leader should be; left out where there is none.
        package let home: String?
        package let jurisdiction: String?
        /// `zone` or `region`; left out without a goal.
        package let survive: String?
        /// Such as `0-8191`; left out while the split that makes it runs, or if it was cancelled.
        package let slots: String?
        /// Those that this node sends or receives; left out as a rule.
        package let snapshots: [Snapshot]?
    }

    package struct Snapshot: Codable, Sendable {
        /// The receiving node; left out where that is this one.
        package let to: String?
        /// `making`, `sending`, `catching_up` or `receiving`.
        package let phase: String
        package let bytes: UInt64
        /// Left out while it is being made.
        package let totalBytes: UInt64?
        /// The room that this node's disk lacks for it, at least; left out as a rule.
        package let missingRoomBytes: Int?

        fileprivate init(_ progress: SnapshotProgress, _ known: ClusterMembers) {
            to = progress.recipient.map { known[$0]?.name ?? "\($0)" }
            (phase, bytes) = (progress.phase.rawValue, progress.byteCount)
            totalBytes = progress.totalByteCount
            missingRoomBytes = progress.missingByteCount > 0 ? progress.missingByteCount : nil
        }
    }

    /// The group that owns a region's links to acquirers.
    package struct LinkShard: Codable, Sendable {
        package let region: String
        package let group: UInt32
        /// Absent while no leader is known.
        package let leader: String?
        /// The intended voters.
        package let replicas: [String]
        package let isSettled: Bool
    }

    package struct Flag: Codable, Sendable {
        package let name: String
        package let isOn: Bool
        /// Whether an operator has set it.
        package let isSet: Bool
        package let help: String
    }

    package let cluster: String
    /// In hexadecimal; left out for a node without a cluster.
    package let id: String?
    /// This node.
    package let node: String
    package let region: String
    package let isReady: Bool
    /// Why it is not.
    package let reasons: [String]?
    /// How its clock compares with the other nodes', such as `right` or `8 days ahead`.
    package let clock: String?
    /// The cluster's version.
    package let version: UInt16?
    /// The first node that keeps the cluster below the version that this program has; usually
    /// absent.
    package let heldBackBy: String?
    /// Settings that should be the same in every node's file, each with the nodes whose file
    /// differs from this one's: `merchants`, `fees`, `links`, `jurisdictions`.
    package let differences: [String: [String]]?
    /// `2026-11-28 11:40:38 UTC`; left out where there is no certificate.
    package let certificateEnd: String?
    /// In hexadecimal; left out where there is no certificate.
    package let certificateSerial: String?
    /// Counts the changes of the topology; 0 before the first.
    package let topologyEpoch: UInt64
    /// The leader of the topology's group; absent while none is known.
    package let topologyLeader: String?
    package let members: [Member]
    package let shards: [Shard]
    package let linkShards: [LinkShard]
    package let flags: [Flag]
    /// Left out by releases before version 8.
    package let revokedOperators: [String]?
    /// The names that get no key any more. Left out by releases before 0.5.0.
    package let removedNodes: [String]?
    /// Whether every group has its intended members, all of them up; and the same in words.
    package let whole: Bool?
    package let health: String?
    /// Those under way.
    package let splits: [SplitEntry]?
    /// Left out while every link has the credential that it needs.
    package var linksWithoutCredential: [String]?
    /// The open ones of a restore. `sunny cluster status` adds them, as only leaders know them.
    package var doubts: [DoubtEntry]?
    /// The reason why work from before the start waits for the archive; usually absent.
    package var archiveAwaited: String?

    package init(_ served: ServedNode) async {
        let status = await served.node.clusterStatus()
        let known = status.members
        cluster = served.clusterName
        id = known.isUnnamed ? nil : String(known.cluster.rawValue, radix: 16)
        node = served.name
        region = served.region
        let reasons = ReadinessText.lines(await served.node.unreadyReasons())
        self.reasons = reasons
        isReady = reasons.isEmpty
        let lacking = await served.node.links.linksWithoutCredential
        linksWithoutCredential = lacking.isEmpty ? nil : lacking
        archiveAwaited = await served.node.startGate.obstacle
        clock = ClockText.text(status.clock)
        version = status.topology.version.rawValue
        heldBackBy = status.heldBackBy
        differences = status.differences.reduce(into: [:]) { found, difference in
            found[difference.setting.name] = difference.nodes.map { known[$0]?.name ?? "\($0)" }
        }
        let life = served.channels?.life
        certificateEnd = life.map { CivilText.text($0.end) }
        certificateSerial = life?.serial
        let topology = status.topology
        let health = ClusterHealth(status)
        (whole, self.health) = (health.isWhole, health.summary)
        splits = topology.splits.map(SplitEntry.init)
        topologyEpoch = topology.epoch
        revokedOperators = topology.revoked.operators
        let names = topology.revoked.nodes + topology.departed.map(\.name) + known.all.map(\.name)
        removedNodes = Set(names).filter(topology.hasRemoved).sorted()
        topologyLeader = status.meta.leader.flatMap { known[$0]?.name }
        members = known.all.map { member in
            let link: Member.Connection =
                if member.id == known.own { .own } else if status.connected.contains(member.id) {
                    .up
                } else { .down }
            let record = topology[member.id]
            return Member(
                name: member.name, id: member.id.rawValue, region: member.region,
                zone: record?.zone ?? "", jurisdiction: record?.jurisdiction ?? "",
                address: known.isUnnamed ? "" : "\(member.address)", url: record?.profile.url ?? "",
                link: link,
                standing: "\(record?.standing ?? .active)",
                replicas: topology.replicaCount(on: member.id),
                versions: status.versions[member.id].map { "\($0)" },
                unfit: status.unfit[member.id].map(Self.name(of:)),
                machine: record?.machine == "" ? nil : record?.machine,
                health: health.state(of: member.id).rawValue)
        }
        shards = status.shards.map { shard in
            let number = Int(shard.group.rawValue)
            let place = topology.shards.indices.contains(number) ? topology.shards[number] : nil
            return Shard(
                shard: shard.group.rawValue, leader: shard.leader.flatMap { known[$0]?.name },
                term: shard.term, commitIndex: shard.commitIndex,
                appliedIndex: shard.appliedIndex,
                role: Self.role(shard, known.own),
                replicas: (place?.replicas ?? []).map { known[$0]?.name ?? "\($0)" },
                isSettled: place?.isSettled ?? true,
                isServing: shard.isServing, holdsLease: shard.holdsLease,
                recoversThrough: shard.recoversThrough,
                blockedBy: shard.blockers.map { known[$0]?.name ?? "\($0)" },
                isBehind: shard.isBehind, lags: Self.lags(of: shard, known),
                home: topology.rule(of: shard.group)?.home,
                jurisdiction: topology.rule(of: shard.group)?.jurisdiction,
                survive: topology.rule(of: shard.group)?.survival?.description,
                slots: topology.slots.range(of: shard.group)?.description,
                snapshots: shard.snapshots.isEmpty
                    ? nil : shard.snapshots.map { Snapshot($0, known) })
        }
        linkShards = status.linkShards.map { Self.linkShard($0.region, $0.status, topology) }
        flags = ClusterFlag.allCases.map { flag in
            Flag(
                name: flag.name, isOn: topology.isOn(flag),
                isSet: topology.setting(of: flag) != nil, help: flag.help)
        }
    }

    private static func name(of reason: LeaderUnfitness) -> String {
        switch reason {
        case .clockIsOff: "clock_is_off"
        case .stopping: "stopping"
        case .wasCutOff: "was_cut_off"
        case .diskIsFull: "disk_is_full"
        case .vaultIsUnavailable: "vault_is_unavailable"
        }
    }

    private static func lags(
        of shard: ShardStatus, _ known: ClusterMembers
    ) -> [String: UInt64]? {
        guard !shard.lags.isEmpty else { return nil }
        return shard.lags.reduce(into: [:]) { $0[known[$1.key]?.name ?? "\($1.key)"] = $1.value }
    }

    private static func linkShard(
        _ region: String, _ shard: ShardStatus, _ topology: Topology
    ) -> LinkShard {
        let place = topology.placement(of: shard.group)
        func name(_ member: MemberID) -> String { topology[member]?.name ?? "\(member)" }
        return LinkShard(
            region: region, group: shard.group.rawValue, leader: shard.leader.map(name),
            replicas: (place?.replicas ?? []).map(name), isSettled: place?.isSettled ?? true)
    }

    private static func role(_ shard: ShardStatus, _ own: MemberID) -> Shard.Role {
        guard shard.isReplica else { return .elsewhere }
        return shard.leader == own ? .leader : .follower
    }
}
