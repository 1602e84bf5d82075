import Simulator
import Testing

@Suite struct FounderScenarioTests {
    /// It came back with a state that named no other node, and connected to none: those it might
    /// connect to only they could have named.
    @Test("a founder that loses power as others have joined comes back among them", .tags(.long))
    func losesPower() throws {
        for seed: UInt64 in 1...40 {
            let verdict = try FounderScenario.run(seed: seed)
            #expect(verdict.violations == [], "seed \(seed)")
            #expect(verdict.paymentCount == 15, "seed \(seed)")
        }
    }
}
