import Dialects
import ISO8583
import Simulator
import Testing

/// The whole gateway at an acquirer of another dialect than the standard one.
struct DialectScenarioTests {
    private static let dialects = Array(Dialect.shippedNames.dropFirst())

    @Test("seeds draw every dialect, and keep every promise", .tags(.long))
    func seeds() throws {
        var options = GatewayScenario.Options()
        options.dialects = Self.dialects
        var drawn: Set<String> = []
        for seed in 1...12 as ClosedRange<UInt64> {
            let verdict = try GatewayScenario.run(seed: seed, options: options)
            #expect(verdict.violations.isEmpty, "seed \(seed) in \(verdict.dialect)")
            #expect(verdict.paymentCount > 0)
            drawn.insert(verdict.dialect)
        }
        #expect(drawn == Set(Self.dialects))
    }

    @Test(
        "three nodes keep every promise where the host assigns references and forgets reversals",
        .tags(.long))
    func threeNodes() throws {
        var options = GatewayScenario.Options()
        options.nodeCount = 3
        options.dialects = ["iso1987-bcd"]
        #expect(try GatewayScenario.run(seed: 1, options: options).violations.isEmpty)
    }
}
