import Simulator
import Testing

/// The whole gateway in the world: nodes, one acquirer, clients and faults.
@Suite struct GatewayScenarioTests {
    @Test("200 seeds keep every promise, and the first 12 have every kind of fault", .tags(.long))
    func seeds() throws {
        var unseen: Set<String> = [
            "power loss of the node", "kill of the node", "kill of the acquirer", "partition",
            "reset of the link", "stall of the node's disk", "pause of the node",
            "jump of the wall clock", "silence", "late answer", "duplicate answer",
            "disconnect before", "disconnect after", "delay",
        ]
        var hashes = Set<UInt64>()
        for seed in 1...200 as ClosedRange<UInt64> {
            let verdict = try GatewayScenario.run(seed: seed)
            #expect(hashes.insert(verdict.traceHash).inserted, "seed \(seed)")
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            #expect(verdict.paymentCount > 0, "seed \(seed)")
            guard seed <= 12 else { continue }
            #expect(verdict.expiredHoldCount > 0, "seed \(seed)")
            unseen.subtract(verdict.faultCounts.filter { $0.value > 0 }.keys)
        }
        #expect(unseen == [])
    }

    @Test("an uncaptured hold is released in time, and never before", .tags(.long))
    func expiry() throws {
        var expiredHoldCount = 0
        for seed in 1...8 as ClosedRange<UInt64> {
            var options = GatewayScenario.Options()
            options.hasFaults = false
            let verdict = try GatewayScenario.run(seed: seed, options: options)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            expiredHoldCount += verdict.expiredHoldCount
        }
        #expect(expiredHoldCount > 8)
    }

    @Test("three nodes keep every promise in 24 seeds", .tags(.long), arguments: 0..<4)
    func threeNodes(part: UInt64) throws {
        try keepsEveryPromise(nodeCount: 3, seeds: (part * 6 + 1)...(part * 6 + 6))
    }

    @Test(
        "a seed goes the same way twice, and the node that writes to the acquirer owns the links",
        .tags(.long),
        arguments: [1, 3])
    func linkWrites(nodeCount: Int) throws {
        var options = GatewayScenario.Options()
        options.nodeCount = nodeCount
        let first = try GatewayScenario.run(seed: 7, options: options)
        #expect(first.violations.isEmpty)
        #expect(first.linkWriteCount > first.paymentCount)
        let second = try GatewayScenario.run(seed: 7, options: options)
        #expect(first.traceHash == second.traceHash)
        #expect(first.stepCount == second.stepCount)
    }

    @Test("five nodes keep every promise in 4 seeds", .tags(.long))
    func fiveNodes() throws {
        try keepsEveryPromise(nodeCount: 5, seeds: 1...4)
    }

    /// Four of them have no replica of a shard, and send their requests to the others.
    @Test("nine nodes keep every promise", .tags(.long))
    func nineNodes() throws {
        try keepsEveryPromise(nodeCount: 9, seeds: 1...2)
    }

    private func keepsEveryPromise(
        nodeCount: Int, seeds: ClosedRange<UInt64>
    ) throws {
        var options = GatewayScenario.Options()
        options.nodeCount = nodeCount
        for seed in seeds {
            let verdict = try GatewayScenario.run(seed: seed, options: options)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            #expect(verdict.paymentCount > 0, "seed \(seed)")
        }
    }
}
