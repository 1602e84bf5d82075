import Simulator
import Testing

struct EdgeScenarioTests {
    @Test("every promise is kept through edges that are killed and cut off", .tags(.long))
    func promises() throws {
        var options = GatewayScenario.Options()
        (options.nodeCount, options.edgeCount) = (3, 2)
        let verdicts = try (1...5).map { try GatewayScenario.run(seed: $0, options: options) }
        for verdict in verdicts { #expect(verdict.violations.isEmpty, "seed \(verdict.seed)") }
        let faults = Set(verdicts.flatMap(\.faultCounts.keys))
        #expect(faults.count { $0.hasPrefix("edge ") } == 4)
        #expect(
            try GatewayScenario.run(seed: 1, options: options).traceHash == verdicts[0].traceHash)
    }
}
