import Simulator
import Testing

@Suite struct RotationScenarioTests {
    @Test(
        "a key is rotated and destroyed under faults, and nothing is lost", .tags(.long),
        arguments: UInt64(1)...12)
    func rotation(seed: UInt64) throws {
        #expect(try RotationScenario.run(seed: seed) == [])
    }
}
