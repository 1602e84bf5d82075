public import Primitives

// The nodes, and the intended members of each group: the state of the meta group, of which every
// node has a copy.
//
//   event         from                       to
//   ------------  -------------------------  ---------------------------------------------------
//   founded       nothing                    the first nodes, and the first places of the shards
//   joined        a new name                 one node more
//                 a name that is in use      the new id takes the places of the old one, which
//                                            has departed with its disk
//   moved         a node                     another address or zone
//   arrived       a founder                  the token of its data folder is known
//   stood         a node                     active, draining or leaving (Node.swift)
//   placed        shards                     other intended replicas; a new epoch each
//   settled       shards, at their epochs    their groups have the intended members
//   departed      a leaving node without     it has departed
//                 replicas
//   flagged       a flag                     it is on, off, or at its default
//   extended      regions without a link     they have one (LinkShard.swift)
//                 shard
//   raised        a lower version            all nodes can work in this one (ClusterVersion.swift)
//   revoked       an operator's name         it signs nothing any more (Revocation.swift)
//   splitBegan    a shard                    one shard more, without slots (Splitting.swift)
//   splitEnded    a split under way          the child has its slots, or never gets them
//   ruled         shards                     another home or survival goal
//   judged        nodes                      these are dead, and no others (Healing.swift)
//   released      any stage of a release     the next one; at the end the standby set is leaving
//                                            (Releases/Release.swift)
//   edgeRevoked   an edge's name             no member serves it any more
//
// An event names the epoch of the topology that it was decided on, and counts only there, so that
// two leaders cannot decide concurrently. The topology holds the intended members. The groups' own
// configurations hold the actual ones, which each leader changes step by step (Cluster).

/// The intended replicas of a shard.
public struct ShardPlacement: Hashable, Sendable {
    /// The intended voters of the group, by rising id.
    public internal(set) var replicas: [MemberID]
    /// Counts the changes.
    public internal(set) var epoch: UInt64
    /// Whether the group has got there.
    public internal(set) var isSettled: Bool

    public init(replicas: [MemberID], epoch: UInt64, isSettled: Bool) {
        self.replicas = replicas
        self.epoch = epoch
        self.isSettled = isSettled
    }
}

/// The nodes of a cluster and the places of its shards.
public struct Topology: Hashable, Sendable {
    /// Counts the events; 0 before the cluster is founded.
    public internal(set) var epoch: UInt64 = 0
    /// How it began: where the log of every group starts from; nil before.
    public internal(set) var founding: Founding?
    /// By rising id.
    public internal(set) var nodes: [NodeRecord] = []
    /// The last ones that were removed or replaced, the latest at the end.
    public internal(set) var departed: [DepartedNode] = []
    /// By number.
    public internal(set) var shards: [ShardPlacement] = []
    /// The shard of each slot; without shards before the founding.
    public internal(set) var slots = SlotMap(founding: 0)
    var rules = ShardRules()
    /// The founders of the shards that came after the founding.
    var laterFounders: [[MemberID]] = []
    /// The nodes whose replicas are rebuilt elsewhere, by rising id.
    public internal(set) var dead: [MemberID] = []
    /// One a region, the oldest first.
    public internal(set) var linkShards: [LinkShard] = []
    /// The intended voters of the meta group; all other nodes are learners.
    public internal(set) var meta = ShardPlacement(replicas: [], epoch: 0, isSettled: true)
    /// Flags that an operator has set, by rising number.
    public internal(set) var flags: [FlagSetting] = []
    /// The intended number of replicas of a shard, if there are enough nodes.
    public internal(set) var replicaCount = 0
    /// The next id to be given.
    public internal(set) var nextMember: UInt64 = 1
    /// Limits what the nodes may write; see `ClusterVersion`.
    public internal(set) var version = ClusterVersion.first
    public internal(set) var revoked = Revocations()
    /// Nil unless one is under way.
    public internal(set) var release: Release?
    /// The set that the last release has kept; recorded from version 21 on.
    var recordedSet: NodeSet?

    public init() {}

    /// A group has at most so many members, and every node is one of the meta group.
    public static let nodeCountMax = 256
    /// The same below `ClusterFeature.largeClusters`.
    public static let earlierNodeCountMax = 16
    /// Remembered for nodes that return late; an older one is unknown to its peers.
    public static let departedCountMax = 64
    /// Two slots each; every node has a copy of all their places.
    public static let shardCountMax = 16_384
    /// Voters of one group: with more, every commit waits for more disks and gains nothing.
    public static let replicaCountMax = 7
    /// No count of events comes near.
    static let epochMax: UInt64 = 1 << 62
    /// Voters of the meta group: it outlives two of them.
    public static let metaReplicaCount = 5

    public var isFounded: Bool { founding != nil }

    public subscript(id: MemberID) -> NodeRecord? {
        let index = nodes.partitionPoint { $0.id >= id }
        return index < nodes.count && nodes[index].id == id ? nodes[index] : nil
    }

    public func node(called name: String) -> NodeRecord? { nodes.first { $0.name == name } }

    public func departed(_ id: MemberID) -> DepartedNode? {
        departed.last { $0.id == id }
    }

    /// The number of shards with an intended replica on the node.
    public func replicaCount(on member: MemberID) -> Int {
        shards.count { $0.replicas.contains(member) }
    }

    /// How many replicas a group has when `nodeCount` nodes can have them: an odd number, as one
    /// more would have to agree and could not be lost.
    static func voterCount(wanted: Int, nodeCount: Int) -> Int {
        let count = min(wanted, nodeCount)
        return count.isMultiple(of: 2) ? count - 1 : count
    }
}

// MARK: - Evolving

extension Topology {
    /// Applies an event that was decided on this very topology. Otherwise, and for an impossible
    /// event, nothing changes and the result is false.
    public mutating func apply(_ change: TopologyChange) -> Bool {
        guard change.base == epoch else { return false }
        var next = self
        guard next.evolve(change.event), next.isSound else { return false }
        next.epoch += 1
        self = next
        return true
    }

    private mutating func evolve(_ event: TopologyEvent) -> Bool {
        switch event {
        case .founded(let founding):
            return found(founding)
        case .joined(let record):
            return join(record)
        case .moved(let id, let profile):
            return change(id) { $0.profile = profile }
        case .arrived(let id, let token):
            guard self[id]?.token == 0 else { return false }
            return change(id) { $0.token = token }
        case .stood(let id, let standing):
            return change(id) { $0.standing = standing }
        case .placed(let places, let metaReplicas):
            return place(places, metaReplicas)
        case .settled(let places, let metaEpoch):
            return settle(places, metaEpoch)
        case .departed(let id):
            guard let node = self[id] else { return false }
            depart(node, successor: nil)
            if version.supports(.revocations) { revoked.add(node: node.name) }
            return !holdsReplicas(id)
        case .flagged(let flag, let value):
            set(flag, value)
            return isFounded
        case .extended(let shards):
            guard isFounded, shards.allSatisfy({ linkGroup(of: $0.region) == nil }) else {
                return false
            }
            linkShards += shards.map {
                LinkShard(
                    region: $0.region, jurisdiction: $0.jurisdiction, founders: $0.founders)
            }
            return true
        case .raised(let version):
            guard isFounded, version > self.version else { return false }
            if !self.version.supports(.revocations), version.supports(.revocations) {
                for node in departed where node.successor == nil { revoked.add(node: node.name) }
            }
            self.version = version
            return true
        case .revoked(let name):
            guard version.supports(.revocations), !revoked.operators.contains(name) else {
                return false
            }
            revoked.operators.append(name)
            return true
        case .splitBegan(let parent, let slot, let rule, let founders):
            shards.append(ShardPlacement(replicas: founders, epoch: 1, isSettled: true))
            rules.append(rule)
            laterFounders.append(founders)
            return version.supports(.splits) && slots.begin(parent, at: slot) != nil
        case .splitEnded(let child, let isFinished):
            return isFinished ? slots.finish(child) : slots.cancel(child)
        case .ruled(let groups, let rule):
            for group in groups {
                guard let number = shardNumber(group),
                    rules[number].jurisdiction == rule.jurisdiction
                else { return false }
                rules[number] = rule
            }
            return version.supports(.splits)
        case .judged(let members):
            dead = members
            return version.supports(.healing)
        case .released(let next):
            if next == nil {
                nodes = withoutStandby.nodes
                if version.supports(.largeSnapshots) { recordedSet = release?.serving }
            }
            release = next
            return version.supports(.releases)
        case .edgeRevoked(let name):
            guard version.supports(.edges), !revoked.edges.contains(name) else { return false }
            revoked.edges.append(name)
            return true
        }
    }

    private mutating func found(_ founding: Founding) -> Bool {
        guard !isFounded else { return false }
        self.founding = founding
        nodes = founding.nodes
        shards = founding.shards.map { ShardPlacement(replicas: $0, epoch: 1, isSettled: true) }
        (slots, rules) = (founding.slots, founding.rules)
        meta = ShardPlacement(replicas: founding.metaReplicas, epoch: 1, isSettled: true)
        replicaCount = founding.replicaCount
        guard let last = nodes.last?.id.rawValue, last < .max else { return false }
        nextMember = last + 1
        return true
    }

    private mutating func join(_ record: NodeRecord) -> Bool {
        guard isFounded, record.id.rawValue == nextMember, nextMember < .max else { return false }
        nextMember += 1
        if let old = node(called: record.name) {
            depart(old, successor: record.id)
            for group in shardGroups {
                _ = changePlacement(of: group) { $0.replace(old.id, by: record.id) }
            }
            meta.replace(old.id, by: record.id)
        }
        nodes.append(record)
        return true
    }

    private mutating func change(_ id: MemberID, _ body: (inout NodeRecord) -> Void) -> Bool {
        guard let index = nodes.firstIndex(where: { $0.id == id }) else { return false }
        body(&nodes[index])
        return true
    }

    private mutating func place(_ places: [ShardMove], _ metaReplicas: [MemberID]?) -> Bool {
        for place in places {
            guard changePlacement(of: place.group, { $0.move(to: place.replicas) }) else {
                return false
            }
        }
        if let metaReplicas { meta.move(to: metaReplicas) }
        return true
    }

    private mutating func settle(_ places: [SettledShard], _ metaEpoch: UInt64?) -> Bool {
        for place in places {
            guard placement(of: place.group)?.epoch == place.epoch,
                changePlacement(of: place.group, { $0.isSettled = true })
            else { return false }
        }
        if let metaEpoch {
            guard meta.epoch == metaEpoch else { return false }
            meta.isSettled = true
        }
        return true
    }

    private mutating func depart(_ node: NodeRecord, successor: MemberID?) {
        nodes.removeAll { $0.id == node.id }
        dead.removeAll { $0 == node.id }
        release?.replace(node.id, by: successor)
        departed.append(DepartedNode(id: node.id, name: node.name, successor: successor))
        departed.removeFirst(max(0, departed.count - Self.departedCountMax))
    }

    /// Whether every group has its intended members.
    public var isSettled: Bool {
        meta.isSettled && shards.allSatisfy(\.isSettled) && linkShards.allSatisfy(\.place.isSettled)
    }

    /// Whether a group has, or may still have, a replica on the node.
    public func holdsReplicas(_ id: MemberID) -> Bool {
        meta.replicas.contains(id) || !meta.isSettled
            || shards.contains { $0.replicas.contains(id) || !$0.isSettled }
            || linkShards.contains { $0.place.replicas.contains(id) || !$0.place.isSettled }
    }

    /// Of all groups, the meta group included.
    var placements: [ShardPlacement] { shards + linkShards.map(\.place) + [meta] }

    /// The invariants of a founded topology.
    private var isSound: Bool {
        let ids = nodes.map(\.id)
        let isOrdered = zip(ids, ids.dropFirst()).allSatisfy { $0 < $1 }
        let known = Set(ids)
        return isOrdered && (1...Self.nodeCountMax).contains(nodes.count)
            && epoch < Self.epochMax
            && Set(nodes.map(\.name)).count == nodes.count
            && nodes.allSatisfy { $0.id.rawValue < nextMember && $0.profile.isSound }
            && (1...Self.shardCountMax).contains(shards.count)
            && (1...Self.replicaCountMax).contains(replicaCount)
            && linkShards.count <= LinkShard.countMax
            && linkShards.allSatisfy { (1...Self.replicaCountMax).contains($0.founders.count) }
            && Set(linkShards.map(\.region)).count == linkShards.count
            && describesEveryShard && dead == ids.filter(Set(dead).contains)
            && zip(flags, flags.dropFirst()).allSatisfy { $0.flag.rawValue < $1.flag.rawValue }
            && keepsJurisdictions && revoked.isSound
            && placements.allSatisfy { placement in
                let replicas = placement.replicas
                guard placement.epoch < Self.epochMax else { return false }
                return !replicas.isEmpty && replicas.count <= Self.replicaCountMax
                    && zip(replicas, replicas.dropFirst()).allSatisfy { $0 < $1 }
                    && replicas.allSatisfy(known.contains)
            }
    }

    private var describesEveryShard: Bool {
        slots.count == shards.count && rules.numbers.count == shards.count
            && founding?.shards.count == slots.foundingCount
            && slots.foundingCount + laterFounders.count == shards.count
            && laterFounders.allSatisfy { (1...Self.replicaCountMax).contains($0.count) }
    }

    /// Whether each replica is in the jurisdiction of its shard.
    private var keepsJurisdictions: Bool {
        let jurisdictions = Dictionary(
            nodes.map { ($0.id, $0.jurisdiction) }, uniquingKeysWith: { first, _ in first })
        func keep(_ replicas: [MemberID], _ rule: PlacementRule) -> Bool {
            rule.jurisdiction == nil
                || replicas.allSatisfy { jurisdictions[$0] == rule.jurisdiction }
        }
        return shards.indices.allSatisfy { keep(shards[$0].replicas, rules[$0]) }
            && linkShards.allSatisfy { keep($0.place.replicas, $0.rule) }
    }
}

extension ShardPlacement {
    fileprivate mutating func move(to members: [MemberID]) {
        replicas = members
        epoch += 1
        isSettled = false
    }

    fileprivate mutating func replace(_ old: MemberID, by new: MemberID) {
        guard replicas.contains(old) else { return }
        move(to: (replicas.filter { $0 != old } + [new]).sorted())
    }
}

// MARK: - As bytes

extension ShardPlacement: BinaryCodable {
    /// Neither is a small number: four shards of one node would form the digits of a test card, and
    /// a search for card numbers in files would find them.
    private enum Mark {
        static let open: UInt8 = 0xC0
        static let settled: UInt8 = 0xC1
    }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(replicas, isSettled ? Mark.settled : Mark.open, epoch)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        replicas = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case Mark.open: isSettled = false
        case Mark.settled: isSettled = true
        default: throw .invalid(what: "placement", offset: start)
        }
        epoch = try reader.field()
    }
}

extension Topology: BinaryCodable {
    /// Without a cluster version: it is the first, and nodes of the first release have to read it.
    private static let firstForm: UInt8 = 2
    private static let form: UInt8 = 3
    /// With revocations, which exist from version 8 on.
    private static let revokingForm: UInt8 = 4
    /// With what version 13 adds, once any of it differs from the founding.
    private static let grownForm: UInt8 = 5
    /// With a release or revoked edges, which exist from version 17 on.
    private static let releaseForm: UInt8 = 6
    /// With the end of the last release, from version 21 on.
    private static let releasedForm: UInt8 = 7

    private var form: UInt8 {
        if recordedSet != nil { return Self.releasedForm }
        if release != nil || !revoked.edges.isEmpty { return Self.releaseForm }
        if let founding, !laterFounders.isEmpty || rules != founding.rules || !dead.isEmpty {
            return Self.grownForm
        }
        return !revoked.isEmpty ? Self.revokingForm : version == .first ? Self.firstForm : Self.form
    }

    public func encode(to writer: inout ByteWriter) {
        let form = form
        writer.fields(form, epoch, founding, nodes)
        writer.fields(departed, shards, founding?.shardSets ?? [], linkShards)
        writer.fields(meta, UInt64(replicaCount), nextMember, flags)
        if form != Self.firstForm { writer.fields(version) }
        if form >= Self.revokingForm { writer.fields(revoked) }
        if form >= Self.grownForm { writer.fields(slots, rules, laterFounders, dead) }
        if form >= Self.releaseForm { writer.fields(release, revoked.edges) }
        if form >= Self.releasedForm { writer.fields(recordedSet) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let form = try reader.readByte()
        guard (Self.firstForm...Self.releasedForm).contains(form) else {
            throw .unsupportedVersion(found: UInt64(form), offset: start)
        }
        epoch = try reader.field()
        founding = try reader.field()
        nodes = try reader.field()
        departed = try reader.field()
        shards = try reader.field()
        let shardSets: [ShardSet] = try reader.field()
        linkShards = try reader.field()
        meta = try reader.field()
        replicaCount = try reader.readInteger(Int.self)
        nextMember = try reader.field()
        flags = try reader.field()
        if form != Self.firstForm { version = try reader.field() }
        if form >= Self.revokingForm { revoked = try reader.field() }
        if form >= Self.grownForm {
            slots = try reader.field()
            rules = try reader.field()
            laterFounders = try reader.field()
            dead = try reader.field()
        } else if let founding {
            (slots, rules) = (founding.slots, founding.rules)
        }
        if form >= Self.releaseForm {
            release = try reader.field()
            revoked.edges = try reader.field()
        }
        if form >= Self.releasedForm { recordedSet = try reader.field(NodeSet?.self) }
        guard shardSets == founding?.shardSets ?? [], isFounded ? isSound : self == Topology()
        else {
            throw .invalid(what: "topology", offset: start)
        }
    }
}
