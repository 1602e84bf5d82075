import Simulator
import Testing

@Suite struct ReputationScenarioTests {
    @Test(
        "bans, lifts and limits reach all nodes, with and without a full mesh", .tags(.long),
        arguments: [3, 18])
    func spread(nodeCount: Int) throws {
        let figures = try ReputationScenario.run(nodeCount: nodeCount, seed: 1)
        #expect((40...2000).contains(figures.spreadMilliseconds))
        #expect(figures.limitErrorPercent <= 5)
    }
}
