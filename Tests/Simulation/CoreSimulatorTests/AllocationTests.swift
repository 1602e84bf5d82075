import CAllocations
import CoreSimulator
import Testing

/// Allocations of a proposal, over all three members of its group, and of an event of
/// the seeded world.
@Suite struct AllocationTests {
    /// Allocations of 32 proposals, once all buffers have grown.
    private func allocations(entriesOfProposal: Int) -> Int {
        var trio = InstanceTrio()
        trio.elect()
        let payload = [UInt8](repeating: 7, count: 256)
        let payloads = [[UInt8]](repeating: payload, count: entriesOfProposal)
        for _ in 0..<64 { trio.propose(payloads) }
        trio.compact()
        // The logs were truncated: they grow again, chunk by chunk.
        let before = CAllocationsOfThread()
        for _ in 0..<32 { trio.propose(payloads) }
        return Int(CAllocationsOfThread() - before)
    }

    @Test(
        "nothing is allocated for an entry, only for the lists of a proposal", .tags(.long),
        .enabled(if: CAllocationsAreOptimized()))
    func proposals() {
        let single = allocations(entriesOfProposal: 1)
        let many = allocations(entriesOfProposal: 64)
        #expect(single > 0, "the counter counts nothing")
        print("allocations in 32 proposals: \(single) of one entry, \(many) of 64")
        // Five lists: one for each disk, and one for each follower. The rest is the growth of three
        // logs: a first chunk of at most 1,024 entries doubles ten times, and more are begun.
        #expect(single <= 32 * 5 + 3 * 10)
        #expect(many <= 32 * 5 + 3 * (10 + 4))
    }

    @Test(
        "an event of the seeded world, with all its checks, costs less than one allocation",
        .tags(.long),
        .enabled(if: CAllocationsAreOptimized()))
    func world() {
        let before = CAllocationsOfThread()
        let eventCount = CoreScenario.run(seed: 7).eventCount
        let count = CAllocationsOfThread() - before
        print("allocations in \(eventCount) events of the seeded world: \(count)")
        #expect(count > 0, "the counter counts nothing")
        #expect(UInt64(count) < eventCount)
    }
}
