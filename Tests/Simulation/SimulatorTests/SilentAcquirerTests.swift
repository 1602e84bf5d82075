import Simulator
import Testing

/// Payments whose acquirer does not answer before their callers need an answer.
@Suite struct SilentAcquirerTests {
    @Test("every node says that the payment is being processed", arguments: 1...4 as ClosedRange)
    func processing(seed: UInt64) throws {
        let verdict = try SilentAcquirerScenario.run(seed: seed)
        #expect(verdict.answers == ["200 processing", "200 processing", "200 processing"])
        #expect(verdict.violations.isEmpty)
    }
}
