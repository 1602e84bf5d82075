public import Primitives

/// A command about the release; `Release.swift` has the diagram. Each may be retried.
public enum ReleaseStep: Hashable, Sendable {
    case begin
    /// Starts a canary, or changes its shards or limits.
    case canary(CanaryTerms)
    /// The judge's verdict on the canary of this id.
    case reject(canary: UInt64, CanaryVerdict)
    /// Gives every group to green. `isForced`: also after a verdict.
    case promote(isForced: Bool)
    case rollBack
    case finish
    case abort
}

/// Reasons to reject a step.
public enum ReleaseObstacle: Hashable, Sendable {
    case noRelease
    /// A release holds the version.
    case underWay
    /// A rolling upgrade waits for its confirmation.
    case upgrading
    /// The step needs the other set to serve.
    case serves(NodeSet)
    case moving
    case canaryFailed
    /// No green node can lead this shard beside a blue majority that is spread as well as now.
    case noCanaryPlace(shard: Int)
    /// The set has fewer nodes up in a jurisdiction than a group has replicas; nil for anywhere.
    case tooFewNodes(NodeSet, jurisdiction: String?, needed: Int)
    case cannotKeep(NodeSet, PlacementRule, PlacementProblem)
}

extension Topology {
    func decide(
        _ step: ReleaseStep, present: Set<MemberID>
    ) -> Result<TopologyDecision, TopologyRefusal> {
        guard var next = release else { return decideWithoutRelease(step) }
        switch step {
        case .begin: break
        case .canary(let terms):
            guard next.serving == .blue else { return .failure(.release(.serves(.green))) }
            guard next.canary?.terms != terms else { break }
            guard isReleaseSettled else { return .failure(.release(.moving)) }
            switch CanaryPlacement(self, present: present).leaders(of: terms.shards) {
            case .success(let leaders):
                next.stage = .canary(Canary(id: epoch, leaders: leaders, terms: terms))
            case .failure(let refusal): return .failure(refusal)
            }
        case .reject(let id, let verdict):
            if next.canary?.id == id { next.stage = .blue(verdict) }
        case .promote(let isForced):
            guard next.serving == .blue else { break }
            guard isForced || next.verdict == nil else { return .failure(.release(.canaryFailed)) }
            if let found = shortage(of: .green, present) { return .failure(.release(found)) }
            next.stage = .green
        case .rollBack:
            // Blue nodes that are down may return, and no further group should move meanwhile.
            if next.serving == .green, let found = shortage(of: .blue, Set(nodes.map(\.id))) {
                return .failure(.release(found))
            }
            next.stage = .blue(next.verdict)
        case .finish, .abort:
            guard next.serving == (step == .finish ? .green : .blue) else {
                return .failure(.release(.serves(next.serving)))
            }
            guard next.canary == nil, isReleaseSettled else { return .failure(.release(.moving)) }
            if step == .finish, let found = shortage(of: .green, present) {
                return .failure(.release(found))
            }
            return .success(.change(.released(nil)))
        }
        return .success(next == release ? .done : .change(.released(next)))
    }

    private func decideWithoutRelease(
        _ step: ReleaseStep
    ) -> Result<TopologyDecision, TopologyRefusal> {
        switch step {
        case .begin:
            guard !isUpgrading else { return .failure(.release(.upgrading)) }
            return .success(.change(.released(Release(blue: nodes.map(\.id), stage: .blue(nil)))))
        case .reject: return .success(.done)
        case .finish, .abort:
            // The step that ended the release may be retried; its opposite comes too late.
            let isLate = keptSet == (step == .finish ? NodeSet.blue : .green)
            return isLate ? .failure(.release(.noRelease)) : .success(.done)
        case .canary, .promote, .rollBack: return .failure(.release(.noRelease))
        }
    }

    /// The nodes that the release may keep in place of a member's set; none while they are too few.
    public func otherSet(of member: MemberID) -> [MemberID] {
        guard let release else { return [] }
        let other: NodeSet = release.set(of: member) == .blue ? .green : .blue
        let members = nodes(of: other).map(\.id)
        return shortage(of: other, Set(members)) == nil ? members : []
    }

    /// Why the running nodes of a set cannot hold the groups as well as blue could; usually nil.
    public func shortage(of set: NodeSet, _ present: Set<MemberID>) -> ReleaseObstacle? {
        let (blue, all) = (nodes(of: .blue), nodes(of: set).filter { !isDead($0.id) })
        let able = all.filter { $0.standing == .active && present.contains($0.id) }
        var seen: Set<PlacementRule> = []
        let rules = shardGroups.compactMap(rule).filter { seen.insert($0).inserted }
        for rule in rules + [.anywhere] {
            let isMeta = rule == .anywhere
            // Three voters do for the meta group, unless the set has the nodes for more.
            let needed = max(
                1, rule.replicaCount(among: blue, wanted: isMeta ? 3 : replicaCount),
                rule.replicaCount(among: all, wanted: isMeta ? Self.metaReplicaCount : replicaCount)
            )
            guard able.count(where: rule.admits) >= needed else {
                return .tooFewNodes(set, jurisdiction: rule.jurisdiction, needed: needed)
            }
            if let problem = rule.problem(among: able, wanted: replicaCount),
                rule.problem(among: blue, wanted: replicaCount) == nil
            {
                return .cannotKeep(set, rule, problem)
            }
        }
        return nil
    }
}

// MARK: - As bytes

extension ReleaseStep: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .begin: writer.fields(0)
        case .canary(let terms): writer.fields(1, terms)
        case .reject(let id, let verdict): writer.fields(2, id, verdict)
        case .promote(let isForced): writer.fields(3, isForced)
        case .rollBack: writer.fields(4)
        case .finish: writer.fields(5)
        case .abort: writer.fields(6)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .begin
        case 1: self = .canary(try reader.field())
        case 2: self = .reject(canary: try reader.field(), try reader.field())
        case 3: self = .promote(isForced: try reader.field())
        case 4: self = .rollBack
        case 5: self = .finish
        case 6: self = .abort
        default: throw .invalid(what: "step of a release", offset: start)
        }
    }
}

extension ReleaseObstacle: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .noRelease: writer.fields(0)
        case .underWay: writer.fields(1)
        case .upgrading: writer.fields(2)
        case .serves(let set): writer.fields(3, set)
        case .moving: writer.fields(4)
        case .canaryFailed: writer.fields(5)
        case .noCanaryPlace(let shard): writer.fields(6, shard)
        case .tooFewNodes(let set, let jurisdiction, let needed):
            writer.fields(7, set, jurisdiction, needed)
        case .cannotKeep(let set, let rule, let problem): writer.fields(8, set, rule, problem)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .noRelease
        case 1: self = .underWay
        case 2: self = .upgrading
        case 3: self = .serves(try reader.field())
        case 4: self = .moving
        case 5: self = .canaryFailed
        case 6: self = .noCanaryPlace(shard: try reader.field())
        case 7:
            self = .tooFewNodes(
                try reader.field(), jurisdiction: try reader.field(String?.self),
                needed: try reader.field())
        case 8: self = .cannotKeep(try reader.field(), try reader.field(), try reader.field())
        default: throw .invalid(what: "obstacle of a release", offset: start)
        }
    }
}
