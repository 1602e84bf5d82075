import Simulator
import Testing

@Suite struct AppScenarioTests {
    @Test("no crash lets an app's endpoint or device go on", .tags(.long), arguments: 2...12)
    func seeds(seed: Int) throws {
        #expect(try AppScenario.run(seed: UInt64(seed)) == [])
    }
}
