import Simulator
import Testing

@Suite struct ReachScenarioTests {
    @Test("links follow the routes, settle without any, and stay where they work")
    func followsRoutes() throws {
        #expect(try ReachScenario.run(seed: 1) == [])
    }

    @Test("an advice waits for a new owner's link to connect")
    func openingLink() throws {
        #expect(try OpeningLinkScenario.run(seed: 1))
    }
}
