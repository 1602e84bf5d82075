import Simulator
import Testing

@Suite struct CardScenarioTests {
    @Test(
        "a reported card is stopped in its jurisdiction only, also after a power loss", .tags(.long)
    )
    func jurisdictions() throws {
        for seed in 1...2 as ClosedRange<UInt64> {
            try CardScenario.run(nodeCount: 6, jurisdictions: ["eu", "world"], seed: seed)
        }
    }

    @Test("histories reach all nodes of a cluster without a full mesh", .tags(.long))
    func large() throws { try CardScenario.run(nodeCount: 18, jurisdictions: ["eu"], seed: 1) }
}
