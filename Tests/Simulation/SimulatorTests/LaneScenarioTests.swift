import Simulator
import Testing

@Suite struct LaneScenarioTests {
    @Test("payouts, canceled refunds and saved cards do not deadlock", arguments: 1...3)
    func noDeadlock(seed: Int) throws {
        #expect(try LaneScenario.run(seed: UInt64(seed), paymentCount: 4) == 4)
    }
}
