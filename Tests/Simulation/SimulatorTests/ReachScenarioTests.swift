import Simulator
import Testing

@Suite struct ReachScenarioTests {
    @Test("links follow the routes, settle without any, and stay where they work", .tags(.long))
    func followsRoutes() throws {
        #expect(try ReachScenario.run(seed: 1) == [])
    }

    @Test("an advice waits for a new owner's link to connect", .tags(.long))
    func openingLink() throws {
        #expect(try OpeningLinkScenario.run(seed: 1))
    }
}
