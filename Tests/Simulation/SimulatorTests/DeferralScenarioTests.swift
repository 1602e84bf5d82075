import Simulator
import Testing

@Suite struct DeferralScenarioTests {
    /// New payments race the queue for the acquirer's silence, so only some seeds send one again.
    @Test(
        "deferred payments keep their sum through crashes and a split, and are charged once",
        .tags(.long))
    func outage() throws {
        var unseen = ["deferred", "charged", "canceled", "sent_again"]
        for seed in 5...30 as ClosedRange<UInt64> where seed <= 6 || !unseen.isEmpty {
            let verdict = try DeferralScenario.run(seed: seed)
            #expect(verdict.violations == [], "seed \(seed)")
            unseen.removeAll { verdict.counts[$0, default: 0] > 0 }
        }
        #expect(unseen == [])
    }
}
