import Simulator
import Testing

/// Payments that wait for their acquirer when a node is killed.
@Suite struct InFlightTests {
    @Test(
        "are reversed, and paid with their verification code within five seconds",
        arguments: 1...2 as ClosedRange<UInt64>, [["eu", "eu", "eu"], ["eu", "us", "ap"]])
    func retried(seed: UInt64, regions: [String]) throws {
        let verdict = try InFlightScenario.run(seed: seed, regions: regions)
        let count = InFlightScenario.killCount * InFlightScenario.paymentCount
        #expect(verdict.violations == [])
        #expect(verdict.answers == Array(repeating: "succeeded pass", count: count))
        #expect(verdict.times.filter { $0 > .seconds(5) } == [])
        #expect(verdict.sales.filter { $0 == "captured" }.count == count)
        #expect(verdict.sales.filter { $0 == "reversed" }.count == count)
    }
}
