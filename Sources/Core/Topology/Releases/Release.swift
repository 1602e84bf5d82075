public import Primitives

// A blue-green release. The members at its beginning are blue, and each later name is green.
//
//                  ┌─ canary ──▶ canary ── promote ─┐
//                  │◀─ roll back, reject ─┘         ▼
//   none ─ begin ▶ blue ─────────── promote ──────▶ green ── finish ──▶ none: blue leaves
//                  │  ◀──────────── roll back ──────┘
//                  └─ abort ──▶ none: green leaves
//
// One set serves, and the other stands by: the placement treats it as leaving, but it stays in the
// cluster. The version is held throughout, so each set can read what the other has written.

/// One of the two sets of nodes.
public enum NodeSet: String, Hashable, Sendable, CaseIterable, BinaryField {
    case blue, green
}

/// A release under way. Needs version 17.
public struct Release: Hashable, Sendable {
    public enum Stage: Hashable, Sendable {
        /// With the reason why the last canary went back by itself.
        case blue(CanaryVerdict?)
        /// Blue serves, except for the canary's shards.
        case canary(Canary)
        case green
    }

    /// By rising id. A node that replaces one of them under its name is blue too.
    var blue: [MemberID]
    public internal(set) var stage: Stage

    /// The set that has the groups, or is getting them.
    public var serving: NodeSet { if case .green = stage { .green } else { .blue } }
    public var canary: Canary? { if case .canary(let canary) = stage { canary } else { nil } }
    public var verdict: CanaryVerdict? { if case .blue(let found) = stage { found } else { nil } }

    public func set(of member: MemberID) -> NodeSet { blue.contains(member) ? .blue : .green }

    mutating func replace(_ old: MemberID, by successor: MemberID?) {
        guard let place = blue.firstIndex(of: old) else { return }
        blue.remove(at: place)
        if let successor { blue.append(successor) }
    }
}

/// Shards that green nodes lead on trial. Each has one green replica, so blue keeps its majority.
public struct Canary: Hashable, Sendable {
    /// The epoch of the topology that it was decided on.
    public let id: UInt64
    public let leaders: [GroupID: MemberID]
    public let terms: CanaryTerms
}

/// An operator's order of a canary.
public struct CanaryTerms: Hashable, Sendable {
    /// By rising number.
    public let shards: [GroupID]
    /// The merchants of these shards, and of all shards, when it began.
    public let merchantCount: Int
    public let allMerchantCount: Int
    public let limits: CanaryLimits

    /// - Parameter merchants: their number by shard.
    public init(shards: [GroupID], merchants: [GroupID: Int], limits: CanaryLimits) {
        self.shards = Set(shards).sorted()
        merchantCount = self.shards.reduce(0) { $0 + merchants[$1, default: 0] }
        allMerchantCount = merchants.values.reduce(0, +)
        self.limits = limits
    }
}

extension Topology {
    /// Whether a node is in the set of a release that does not serve.
    public func isStandby(_ member: MemberID) -> Bool {
        guard let release else { return false }
        return release.set(of: member) != release.serving
    }

    /// The members of a set that are not leaving; none without a release.
    public func nodes(of set: NodeSet) -> [NodeRecord] {
        nodes.filter { $0.standing != .leaving && release?.set(of: $0.id) == set }
    }

    /// The green node that should lead a shard of the canary, once it has a replica.
    public func canaryLeader(of group: GroupID) -> MemberID? {
        guard let leader = release?.canary?.leaders[group], self[leader]?.standing == .active,
            placement(of: group)?.replicas.contains(leader) == true
        else { return nil }
        return leader
    }

    /// The groups, the meta group included, that are not where the release wants them yet.
    public var pendingReleaseCount: Int {
        guard let release else { return 0 }
        let standby = Set(nodes.map(\.id).filter(isStandby))
        func isPending(_ place: ShardPlacement?, _ leader: MemberID?) -> Bool {
            place?.isSettled != true
                || place?.replicas.filter(standby.contains) != (leader.map { [$0] } ?? [])
        }
        let leaders = release.canary?.leaders ?? [:]
        return shardGroups.count { isPending(placement(of: $0), leaders[$0]) }
            + (isPending(meta, nil) ? 1 : 0)
    }

    public var isReleaseSettled: Bool { pendingReleaseCount == 0 }

    /// The set that the last release has kept; nil during one, and where that is not known.
    public var keptSet: NodeSet? {
        guard release == nil else { return nil }
        if let recordedSet { return recordedSet }
        // Below version 21 nothing is recorded. But a finish removes nodes that are older than all
        // which stay, and an abort never does.
        let removed =
            nodes.first { $0.standing == .leaving }?.id ?? departed.last { $0.successor == nil }?.id
        guard let removed, let oldest = nodes.first(where: { $0.standing != .leaving }) else {
            return nil
        }
        return removed < oldest.id ? .green : nil
    }

    /// Whether an upgrade or a release keeps the version from rising.
    public var holdsVersion: Bool { isUpgrading || release != nil }

    /// The topology as the placement sees it: with the standby nodes as leaving.
    var withoutStandby: Topology {
        var masked = self
        for index in nodes.indices where isStandby(nodes[index].id) {
            masked.nodes[index].standing = .leaving
        }
        return masked
    }
}

// MARK: - As bytes

extension Release: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(blue)
        switch stage {
        case .blue(let verdict): writer.fields(0, verdict)
        case .canary(let canary):
            let leaders = canary.terms.shards.compactMap { canary.leaders[$0] }
            writer.fields(1, canary.id, canary.terms, leaders)
        case .green: writer.fields(2)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let invalid = DecodingError.invalid(what: "release", offset: reader.offset)
        blue = try reader.field()
        guard blue.count <= Topology.nodeCountMax else { throw invalid }
        switch try reader.readByte() {
        case 0: stage = .blue(try reader.field(CanaryVerdict?.self))
        case 1:
            let id: UInt64 = try reader.field()
            let terms: CanaryTerms = try reader.field()
            let members: [MemberID] = try reader.field()
            guard members.count == terms.shards.count else { throw invalid }
            let leaders = Dictionary(zip(terms.shards, members)) { first, _ in first }
            stage = .canary(Canary(id: id, leaders: leaders, terms: terms))
        case 2: stage = .green
        default: throw invalid
        }
    }
}

extension CanaryTerms: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(shards.map { UInt64($0.rawValue) }, merchantCount, allMerchantCount, limits)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        shards = try reader.readGroups()
        merchantCount = try reader.field()
        allMerchantCount = try reader.field()
        limits = try reader.field()
        guard zip(shards, shards.dropFirst()).allSatisfy({ $0 < $1 }) else {
            throw .invalid(what: "shards of a canary", offset: start)
        }
    }
}
