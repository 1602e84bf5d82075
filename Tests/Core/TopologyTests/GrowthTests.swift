import Primitives
import Testing
import Topology

extension Driven {
    /// A settled cluster of the newest version, with `count` nodes in one region.
    init(nodeCount count: Int, shardCount: Int, replicaCount: Int = 3) {
        self.init(
            (1...count).map { "n\($0)@a/z/eu" }.joined(separator: " "), shardCount: shardCount,
            replicaCount: replicaCount)
        perform(.raise(SupportedVersions.current.newest))
        settle()
    }

    var all: Set<MemberID> { Set(topology.nodes.map(\.id)) }

    /// Takes all steps while nodes are down for long. Returns the most groups that moved at once.
    @discardableResult
    fileprivate mutating func heal(down: [MemberID]) -> Int {
        let (up, down) = (all.subtracting(down), Set(down))
        var most = 0
        repeat {
            let open = topology.openPlaces.map {
                SettledShard(group: $0.group, epoch: $0.place.epoch)
            }
            perform(.settle(open, metaEpoch: topology.meta.epoch))
            while let step = topology.nextStep(reachable: up, lost: down, overdue: down) {
                apply(step)
            }
            most = max(most, topology.openPlaces.count)
        } while !topology.isSettled
        return most
    }
}

@Suite("Splits and rules")
struct SplitTopologyTests {
    private let zero = GroupID(0)
    private let four = GroupID(4)

    @Test("a founding's map has the ranges of earlier releases", arguments: [1, 3, 7, 1000])
    func founding(count: Int) {
        let map = SlotMap(founding: count)
        let wrong = (0..<Slot.count).compactMap { Slot($0) }.filter {
            map.group(of: $0).rawValue != $0.shard(of: count)
        }
        #expect(wrong == [])
    }

    @Test("any history of splits leaves each slot in one shard, and is read back")
    func histories() throws {
        var random = SeededRandom(seed: 1)
        var map = SlotMap(founding: 3)
        for _ in 0..<600 {
            let slot = try #require(Slot(Int(random.next() % 32_768)))
            map.begin(map.group(of: slot), at: slot)
            guard random.next() % 3 > 0, !map.splits.isEmpty else { continue }
            let child = map.splits[Int(slot.rawValue) % map.splits.count].child
            if random.next() % 5 == 0 { map.cancel(child) } else { map.finish(child) }
        }
        let ranges = map.groups.compactMap(map.range)
        #expect(ranges.count > 100)
        #expect(ranges.flatMap(\.numbers) == Array(0..<Slot.count))
        #expect(ranges.map { map.group(of: $0.last) } == map.groups)
        #expect(try SlotMap(encoded: map.encoded) == map)
    }

    @Test("a split routes only once it is finished, and a retry splits nothing")
    func life() throws {
        var driven = Driven(nodeCount: 5, shardCount: 4)
        let slot = try #require(Slot(4096))
        let command = TopologyCommand.split(zero, at: slot, rule: nil)
        for _ in 0..<2 { #expect(driven.perform(command) == nil) }
        #expect(driven.topology.slots.group(of: slot) == zero)
        #expect(driven.topology.founders(of: four)?.count == 3)
        #expect(driven.perform(.split(zero, at: Slot(9), rule: nil)) == .cannotSplit(.busy))
        #expect(try Topology(encoded: driven.topology.encoded) == driven.topology)
        for again in [.finishSplit(four), command, .finishSplit(four)] {
            #expect(try TopologyCommand(encoded: again.encoded) == again)
            #expect(driven.perform(again) == nil)
        }
        #expect(driven.topology.slots.group(of: slot) == four)
        #expect(driven.topology.shards.count == 5)
        #expect(driven.perform(.cancelSplit(four)) == .cannotSplit(.endedOtherwise))
        let join = TopologyCommand.join(
            profile("x@a/z/eu"), token: 9, shardCount: 4, versions: .current)
        #expect(driven.perform(join) == nil, "files keep the founding's count")
    }

    @Test("impossible splits are refused")
    func refusals() {
        let split = TopologyCommand.split(zero, at: nil, rule: nil)
        #expect(
            Driven("a@a").topology.decide(split)
                == .failure(.needsVersion(ClusterFeature.splits.version)))
        var driven = Driven(nodeCount: 3, shardCount: 4)
        #expect(driven.perform(.split(four, at: nil, rule: nil)) == .noSuchShard)
        for slot in [Slot(0), Slot(8192)] {
            #expect(
                driven.perform(.split(zero, at: slot, rule: nil)) == .cannotSplit(.slotIsOutside))
        }
        #expect(driven.perform(.split(zero, at: nil, rule: .anywhere)) == .cannotPlace(.noNodes))
        #expect(
            driven.topology.decide(split, present: [MemberID(1)])
                == .failure(.cannotSplit(.tooFewNodes)))
        // With one of three nodes down, the child still gets three replicas.
        guard
            case .success(.change(let event)) = driven.topology.decide(
                split, present: Set(members(1, 2)))
        else {
            Issue.record("no split")
            return
        }
        driven.apply(event)
        #expect(driven.topology.founders(of: four) == members(1, 2, 3))
    }

    @Test("a running cluster gets a region and a jurisdiction")
    func places() throws {
        var driven = Driven(nodeCount: 3, shardCount: 4)
        let north = PlacementRule(jurisdiction: "eu", home: "b", survival: .zone)
        #expect(driven.perform(.place([zero], north)) == .cannotPlace(.homeIsElsewhere))
        for name in ["b1@b/x/eu", "b2@b/y/eu", "b3@b/z/eu", "c1@c/x/br"] { driven.join(name) }
        #expect(driven.perform(.place([zero], north)) == nil)
        driven.settle()
        #expect(driven.topology.shards[0].replicas == members(4, 5, 6))
        #expect(try Topology(encoded: driven.topology.encoded) == driven.topology)
        let abroad = PlacementRule(jurisdiction: "br")
        #expect(driven.perform(.place([zero], abroad)) == .jurisdictionIsFixed)
        #expect(driven.perform(.split(zero, at: nil, rule: abroad)) == nil)
        #expect(driven.topology.founders(of: four) == members(7))
    }

    @Test("no machine keeps a majority", arguments: [("aaabbbccc", 5), ("aaabc", 3)])
    func machines(layout: String, replicaCount: Int) throws {
        var driven = Driven(nodeCount: layout.count, shardCount: 12, replicaCount: 5)
        for (node, machine) in zip(driven.topology.nodes, layout) {
            var profile = node.profile
            profile.machine = String(machine)
            #expect(driven.perform(.move(node.id, profile)) == nil)
        }
        driven.settle()
        let topology = try Topology(encoded: driven.topology.encoded)
        for place in topology.shardGroups.compactMap(topology.placement) + [topology.meta] {
            let machines = Dictionary(grouping: place.replicas) { topology[$0]?.machine }
            #expect(place.replicas.count == replicaCount)
            #expect(machines.values.allSatisfy { $0.count * 2 < replicaCount })
        }
    }

    @Test("256 nodes share 10,000 shards evenly, and a 257th is refused")
    func largest() {
        let plan = (0..<256).map { "n\($0)@r\($0 % 4)/z\($0 / 4 % 2)" }.joined(separator: " ")
        var driven = Driven(plan, shardCount: 10_000, replicaCount: 3)
        driven.perform(.raise(SupportedVersions.current.newest))
        let counts = Dictionary(grouping: driven.topology.shards.flatMap(\.replicas)) { $0 }
        #expect(Set(counts.values.map(\.count)) == [117, 118])
        #expect(driven.topology.encoded.count < 200_000)
        #expect(driven.join("more@r0") == .full)
    }
}

@Suite("Healing")
struct HealingTests {
    @Test("two dead nodes are replaced a few groups at a time, and are of use when they return")
    func twoDead() throws {
        var driven = Driven(nodeCount: 9, shardCount: 32, replicaCount: 5)
        let down = members(1, 2)
        #expect(driven.heal(down: down) == 4)
        #expect(driven.topology.replaced == Set(down))
        #expect(driven.topology.weakenedCount(up: driven.all.subtracting(down)) == 0)
        #expect(driven.topology.shards.allSatisfy { $0.replicas.count == 5 })
        #expect(try Topology(encoded: driven.topology.encoded) == driven.topology)
        driven.settle()
        #expect(driven.topology.dead == [])
        #expect(down.allSatisfy { driven.topology.replicaCount(on: $0) >= 17 })
    }

    @Test("nothing happens with half of the nodes down, or with the flag off")
    func restraint() {
        var driven = Driven(nodeCount: 8, shardCount: 16)
        let before = driven.topology
        driven.heal(down: members(5, 6, 7, 8))
        #expect(driven.topology == before)
        driven.perform(.set(.healing, false))
        driven.heal(down: members(8))
        #expect(driven.topology.shards == before.shards)
    }

    @Test("a group without a majority keeps its places, and holds up no other")
    func withoutMajority() {
        var driven = Driven(nodeCount: 9, shardCount: 30)
        let (before, down) = (driven.topology.shards, members(1, 2, 4))
        driven.heal(down: down)
        #expect(before.count { $0.replicas.count(where: down.contains) > 1 } > 4)
        for (old, new) in zip(before, driven.topology.shards) {
            let isStuck = old.replicas.count(where: down.contains) > 1
            #expect(isStuck ? new == old : !new.replicas.contains(where: down.contains))
        }
    }

    @Test("five nodes with three replicas are whole again without one")
    func fewerVoters() {
        var driven = Driven(nodeCount: 5, shardCount: 4)
        driven.heal(down: members(2))
        #expect(driven.topology.replaced == [MemberID(2)])
        #expect(driven.topology.meta.replicas.count == 3)
        driven.settle()
        #expect(driven.topology.meta.replicas.count == 5)
    }

    @Test("without a spare node a dead one keeps its places, until one joins")
    func withoutSpare() {
        var driven = Driven(nodeCount: 3, shardCount: 4, replicaCount: 5)
        driven.heal(down: members(3))
        #expect(driven.topology.shards.allSatisfy { $0.replicas == members(1, 2, 3) })
        driven.join("n4@a/z/eu")
        driven.heal(down: members(3))
        #expect(driven.topology.shards.allSatisfy { $0.replicas == members(1, 2, 4) })
        #expect(driven.perform(.leave(name: "n1", allowsFewer: false)) == .tooFewLeft(needed: 3))
        #expect(driven.perform(.leave(name: "n3", allowsFewer: false)) == nil)
        driven.heal(down: members(3))
        #expect(driven.topology.nodes.count == 3)
    }
}
