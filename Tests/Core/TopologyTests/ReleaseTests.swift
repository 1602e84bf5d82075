import Primitives
import Testing
import Topology

extension Driven {
    /// A release that has begun, with its green nodes.
    init(
        blue: String = "b1@a b2@b b3@c", green: String = "g1@a g2@b g3@c", shardCount: Int = 4,
        rule: PlacementRule = PlacementRule(jurisdiction: "")
    ) {
        self.init(blue, shardSets: [ShardSet(shardCount: shardCount, rule: rule)])
        perform(.raise(ClusterFeature.releases.version))
        settle()
        take(.begin)
        for node in green.split(separator: " ") { join(String(node)) }
        settle()
    }

    /// Sends the step, its refusal and the next topology through their bytes.
    @discardableResult
    mutating func take(_ step: ReleaseStep) -> TopologyRefusal? {
        let command = TopologyCommand.release(step)
        #expect((try? TopologyCommand(encoded: command.encoded)) == command)
        let refusal = perform(command)
        #expect(refusal.flatMap { try? TopologyRefusal(encoded: $0.encoded) } == refusal)
        #expect((try? Topology(encoded: topology.encoded)) == topology)
        let change = TopologyChange(base: 1, event: .released(topology.release))
        #expect((try? TopologyChange(encoded: change.encoded)) == change)
        return refusal
    }

    @discardableResult
    mutating func canary(_ shards: UInt32...) -> TopologyRefusal? {
        let groups = shards.map { GroupID($0) }
        return take(.canary(CanaryTerms(shards: groups, merchants: [:], limits: CanaryLimits())))
    }

    /// The nodes with a replica of any group.
    fileprivate var holders: String {
        let all = (topology.shards + topology.linkShards.map(\.place) + [topology.meta])
        return Set(all.flatMap(\.replicas)).compactMap { topology[$0]?.name }.sorted()
            .joined(separator: " ")
    }
}

@Suite struct ReleaseTests {
    private let promote = ReleaseStep.promote(isForced: false)

    @Test("only a set that could serve alone may tell the other of its removal") func otherSet() {
        let (blue, green) = ((1...3).map { MemberID($0) }, (4...6).map { MemberID($0) })
        let whole = Driven().topology
        #expect(whole.otherSet(of: blue[0]) == green && whole.otherSet(of: green[0]) == blue)
        #expect(Driven(green: "g1@a g2@b").topology.otherSet(of: blue[0]) == [])
    }

    @Test("green gets nothing by itself, then everything, and blue can take it back")
    func course() {
        var driven = Driven()
        #expect(driven.holders == "b1 b2 b3")
        #expect(driven.take(.finish) == .release(.serves(.blue)))
        for (step, holders) in [
            (promote, "g1 g2 g3"), (.rollBack, "b1 b2 b3"), (promote, "g1 g2 g3"),
        ] {
            #expect(driven.take(step) == nil)
            #expect(driven.take(step == promote ? .finish : .abort) == .release(.moving))
            driven.settle()
            #expect(driven.holders == holders && driven.topology.nodes.count == 6)
        }
        let raise = TopologyCommand.raise(driven.topology.version.next)
        #expect(driven.perform(raise) == .release(.underWay))
        #expect(driven.take(.abort) == .release(.serves(.green)))
        #expect(throws: TopologyRefusal.release(.tooFewNodes(.green, jurisdiction: "", needed: 3)))
        {
            try driven.topology.decide(.release(.finish), present: Set(members(4, 5))).get()
        }
        #expect(driven.take(.finish) == nil)
        driven.settle()
        #expect(driven.topology.nodes.map(\.name) == ["g1", "g2", "g3"])
        #expect(driven.take(.rollBack) == .release(.noRelease))
        #expect(driven.perform(raise) == nil)
    }

    @Test("few shards move at a time, and the meta group last") func pace() {
        var driven = Driven(shardCount: 200)
        driven.take(promote)
        while let step = driven.topology.nextStep(reachable: Set(members(1, 2, 3, 4, 5, 6))) {
            driven.apply(step)
            let open = driven.topology.openPlaces
            #expect(open.count <= 4)
            #expect(driven.topology.meta.isSettled || driven.topology.pendingReleaseCount == 1)
            let settled = open.map { SettledShard(group: $0.group, epoch: $0.place.epoch) }
            driven.perform(.settle(settled, metaEpoch: driven.topology.meta.epoch))
        }
        #expect(driven.topology.isReleaseSettled)
    }

    @Test("a set that cannot hold the placements is refused") func shortages() {
        let rule = PlacementRule(jurisdiction: "", home: "a", survival: .region)
        let few = ReleaseObstacle.tooFewNodes(.green, jurisdiction: "", needed: 3)
        let cases: [(String, ReleaseObstacle)] = [
            ("", few), ("g1@a g2@b", few),
            ("g1@b g2@b g3@c", .cannotKeep(.green, rule, .homeIsElsewhere)),
            ("g1@a g2@a g3@c", .cannotKeep(.green, rule, .cannotSurvive(.region, found: 2))),
        ]
        for (green, obstacle) in cases {
            var driven = Driven(green: green, rule: rule)
            #expect(driven.take(promote) == .release(obstacle), "\(green)")
        }
        let present = Set(members(1, 2, 3, 4, 5))
        #expect(
            Driven().topology.decide(.release(promote), present: present) == .failure(.release(few))
        )
    }

    @Test("the step that ended a release is retried, and its opposite is refused") func ended() {
        var driven = Driven()
        driven.take(promote)
        driven.settle()
        driven.take(.finish)
        // Below version 21, while blue is leaving and afterwards.
        for _ in 0..<2 {
            #expect(driven.take(.finish) == nil && driven.take(.abort) == .release(.noRelease))
            driven.settle()
        }
        #expect(driven.perform(.raise(ClusterFeature.largeSnapshots.version)) == nil)
        #expect(driven.take(.begin) == nil && driven.topology.keptSet == nil)
        driven.settle()
        #expect(driven.take(.abort) == nil && driven.topology.keptSet == .blue)
        #expect(driven.take(.abort) == nil && driven.take(.finish) == .release(.noRelease))
    }

    @Test("a removed node departs once it has drained") func draining() {
        var driven = Driven()
        driven.take(.abort)
        let all = Set(driven.topology.nodes.map(\.id))
        #expect(driven.topology.nextStep(reachable: all, drained: []) == nil)
        let step = driven.topology.nextStep(reachable: all, drained: [MemberID(1), MemberID(5)])
        #expect(step == .departed(MemberID(5)))
    }

    @Test("new disks, splits and removals keep the sets apart") func membership() {
        var driven = Driven(green: "g1@a g2@b g3@c g4@d")
        driven.join("b2@b", token: 9)
        #expect(driven.perform(.split(GroupID(0), at: nil, rule: nil)) == nil)
        #expect(driven.perform(.leave(name: "b1", allowsFewer: false)) == .tooFewLeft(needed: 3))
        #expect(driven.perform(.leave(name: "g1", allowsFewer: false)) == nil)
        driven.settle()
        #expect(driven.holders == "b1 b2 b3")
        driven.take(.abort)
        driven.settle()
        #expect(driven.topology.nodes.map(\.name) == ["b1", "b3", "b2"])
    }

    @Test("a canary replaces one replica, at home, and a verdict takes it back")
    func canary() throws {
        var driven = Driven(rule: PlacementRule(jurisdiction: "", home: "b", survival: .region))
        #expect(driven.canary(9) == .noSuchShard)
        driven.canary(1)
        driven.settle()
        let first = try #require(driven.topology.release?.canary)
        driven.canary(1, 2)
        driven.settle()
        let (blue, mixed) = (members(1, 2, 3), members(1, 3, 5))
        #expect(driven.topology.shards.map(\.replicas) == [blue, mixed, mixed, blue])
        #expect(driven.topology.canaryLeader(of: GroupID(2)) == MemberID(5))
        driven.take(.reject(canary: first.id, .silent(node: "g2")))
        let second = try #require(driven.topology.release?.canary)
        driven.take(.reject(canary: second.id, .notLeading(node: "g2")))
        driven.settle(reachable: Set(blue))
        #expect(driven.holders == "b1 b2 b3")
        #expect(driven.take(promote) == .release(.canaryFailed))
        #expect(driven.take(.promote(isForced: true)) == nil)
    }

    @Test("a canary never holds the only replica") func alone() {
        var driven = Driven(blue: "b1@a", green: "g1@a")
        #expect(driven.canary(0) == .release(.noCanaryPlace(shard: 0)))
    }

    @Test("a share is met by whole shards with merchants") func shares() {
        let placement = CanaryPlacement(Driven().topology, present: Set(members(1, 2, 3, 4, 5, 6)))
        let merchants = [GroupID(0): 70, GroupID(1): 20, GroupID(2): 10, GroupID(3): 0]
        let chosen = [1, 15, 25, 50].map {
            placement.shards(percent: $0, of: merchants).map(\.rawValue)
        }
        #expect(chosen == [[2], [2], [1, 2], [1, 2]])
    }

    @Test("changed bytes of a release never trap") func hostileBytes() {
        var driven = Driven()
        driven.canary(1, 2)
        driven.perform(.revokeEdge("edge"))
        let bytes = driven.topology.encoded
        #expect((try? Topology(encoded: bytes))?.revoked.edges == ["edge"])
        for place in bytes.indices.suffix(40) {
            for value: UInt8 in [0, 1, 2, 7, 127, 255] {
                var changed = bytes
                changed[place] = value
                guard let topology = try? Topology(encoded: changed) else { continue }
                _ = topology.nextStep(reachable: Set(topology.nodes.map(\.id)))
                _ = topology.decide(.release(promote))
            }
        }
    }
}
