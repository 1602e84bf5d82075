import Simulator
import Testing

/// Nodes that meet unfinished work of an earlier term or an earlier process.
@Suite struct EarlierLifeTests {
    @Test("a node that leads again does nothing that its earlier term has begun", .tags(.long))
    func returning() throws {
        var (transferCount, requestCount) = (0, 0)
        for seed in 1...3 as ClosedRange<UInt64> {
            let verdict = try ReturningScenario.run(seed: seed)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            transferCount += verdict.faultCounts["transfer of the leadership"] ?? 0
            requestCount += verdict.requestCount
        }
        print("returning: \(transferCount) transfers, \(requestCount) requests")
        #expect(transferCount > 20 && requestCount > 300)
    }

    @Test(
        "a node that was started again takes no answer that its earlier life has asked for",
        .tags(.long))
    func restarted() throws {
        var (startCount, requestCount) = (0, 0)
        for seed in 1...3 as ClosedRange<UInt64> {
            let verdict = try RestartedScenario.run(seed: seed)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            startCount += verdict.nodeStartCount
            requestCount += verdict.requestCount
        }
        print("restarted: \(startCount) starts, \(requestCount) requests")
        #expect(startCount > 30 && requestCount > 500)
    }

    @Test("a script names who shall lead", .tags(.long))
    func script() throws {
        let script = try GatewayScript("nodes 3\n2000 transfer node2\n")
        #expect(script.faults == [GatewayFault(at: 2000, .transfer(node: 1))])
        #expect(try GatewayScript(script.text) == script)
    }
}
