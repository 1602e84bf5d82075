import Cluster
import Primitives
import Simulator
import Testing

/// A new replica, which begins with a snapshot.
@Suite struct LearnerTests {
    @Test("a learner that applies slowly gets its vote only when little is left to apply")
    func promotion() throws {
        try World.simulate(seed: 1) { world in
            let members = try (1...3 as ClosedRange<UInt64>).map { try ShardMember(world, $0) }
            let (learner, id) = (members[2], MemberID(3))
            // One read serves at most 512 entries.
            learner.readDelay = .milliseconds(100)
            for member in members {
                member.voterCount = 2
                member.keepsTopology = true
                member.start()
            }
            // A keeper needs two looks before it adds the learner.
            while !members.allSatisfy({ $0.knowsTopology }), world.elapsed < .seconds(20) {
                try world.run(for: .milliseconds(10))
            }
            for member in members { member.stopKeepingTopology() }
            // The leadership may move to the member that the topology prefers.
            try world.run(for: .seconds(60))
            let leader = try #require(members.first { $0.isServing })
            leader.startWriting()
            leader.propose(1, of: 100, Counter())
            // The log keeps the last eight seconds.
            try world.run(for: .seconds(12))
            try #require(leader.firstIndex > 1)

            leader.approachAllVoters()
            let shown = try progress(at: leader, untilInstalledAt: learner, in: world)
            #expect(shown.allSatisfy { $0.recipient == id })
            #expect(shown.contains { $0.phase == .sending && $0.remainingByteCount > 0 })

            let committed = Counter()
            leader.propose(24, of: 500, reads: true, committed)
            _ = try world.run(limit: world.elapsed + .seconds(10)) { committed.count == 12_000 }
            try #require(committed.count == 12_000)
            let last = leader.appliedIndex
            try #require(learner.appliedIndex + 6_000 < last, "the learner is not slow enough")

            let limit = world.elapsed + .seconds(30)
            while !leader.countsAsVoter(id), world.elapsed < limit {
                try world.run(for: .milliseconds(10))
                leader.approachAllVoters()
            }
            #expect(learner.appliedIndex + 4_000 >= last)
            try world.run(for: .seconds(2))
            #expect(leader.countsAsVoter(id) && learner.countsAsVoter(id))
            #expect(learner.appliedIndex == leader.appliedIndex)
            #expect(leader.status?.snapshots == [])
        }
    }

    /// All that the leader's status shows meanwhile. The looks are closer than a round trip.
    private func progress(
        at leader: ShardMember, untilInstalledAt learner: ShardMember, in world: World
    ) throws -> Set<SnapshotProgress> {
        var shown: Set<SnapshotProgress> = []
        let limit = world.elapsed + .seconds(5)
        while learner.appliedIndex == 0, world.elapsed < limit {
            shown.formUnion(leader.status?.snapshots ?? [])
            try world.run(for: .microseconds(100))
        }
        try #require(learner.appliedIndex > 0)
        return shown
    }
}
