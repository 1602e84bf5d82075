import Dialects
import ISO8583
import Simulator
import Testing

@Suite struct TerminalScenarioTests {
    @Test(
        "four shards share two terminals, and no STAN is sent twice while leaders die",
        .tags(.long),
        arguments: [nil, "iso1987-bcd"])
    func sharedPool(dialect: String?) throws {
        for seed in 1...2 as ClosedRange<UInt64> {
            let verdict = try TerminalScenario.run(
                seed: seed, dialect: dialect.flatMap { Dialect.shipped($0) })
            #expect(verdict.violations == [], "seed \(seed)")
            #expect(verdict.shardsByTerminal == ["1": [0, 1, 2, 3], "2": [0, 1, 2, 3]])
            #expect(verdict.nodeStartCount > 4, "seed \(seed)")
        }
    }
}
