import Simulator
import Testing

/// A node whose clock is days ahead of the others.
@Suite struct ClockScenarioTests {
    @Test(
        "a clock that is days ahead ends no hold and forgets no key", .tags(.long),
        arguments: 1...3 as ClosedRange<UInt64>)
    func ahead(seed: UInt64) throws {
        let verdict = try ClockScenario.run(seed: seed)
        #expect(verdict.violations.isEmpty)
        #expect(verdict.paymentCount > 0)
    }
}
