import Simulator
import StateStore
import Testing

@Suite struct OversizedRowTests {
    /// One member stores its state: a leader stops the shard, and a follower only itself.
    @Test("a row beyond the store's bound ends no process", arguments: [true, false])
    func oversized(atLeader: Bool) throws {
        try World.simulate(seed: 1) { world in
            let members = try (1...3 as ClosedRange<UInt64>).map { try ShardMember(world, $0) }
            for member in members { member.start() }
            try world.run(for: .seconds(60))
            let leader = try #require(members.first { $0.isServing })
            let writer = try #require(members.first { $0.isServing == atLeader })
            writer.startWriting()
            let committed = Counter()
            func setRow(byteCount: Int) throws {
                leader.setRow(byteCount: byteCount, committed)
                try world.run(for: .seconds(15))
            }

            try setRow(byteCount: 1)
            try setRow(byteCount: StateStore.rowByteCountMax + 1)
            #expect(committed.count == 2)
            #expect(writer.hasOversizedRow)
            #expect(try writer.storedRowByteCount() == 1)
            #expect(writer.firstIndex <= writer.appliedIndex, "the log keeps the entry")

            try setRow(byteCount: 2)
            #expect(committed.count == (atLeader ? 2 : 3))
            #expect(writer.hasOversizedRow == atLeader)
            #expect(try writer.storedRowByteCount() == (atLeader ? 1 : 2))
        }
    }
}
