import Simulator
import Testing

@Suite struct PrivacyScenarioTests {
    @Test(
        "a redaction job succeeds once whenever its leader dies, and spares other customers",
        .tags(.long))
    func interruptions() throws {
        let (verdict, count) = (try PrivacyScenario.run(seed: 1), PrivacyScenario.jobCount)
        #expect(verdict.killCount == count && verdict.successEventCount == count)
        let erased = [String](repeating: "canceled requested_by_customer", count: count)
        #expect(verdict.payments == ["requires_capture Constance"] + erased)
    }
}
