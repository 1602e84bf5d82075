import Cluster
import Testing

@Suite("The time for an answer")
struct AskBudgetTests {
    @Test("each hop leaves the next one less, and more than nothing")
    func hops() {
        #expect(AskBudget.forAnswer(within: .seconds(25)) == .milliseconds(23_500))
        #expect(AskBudget.forAnswer(within: .milliseconds(23_500)) == .seconds(22))
        #expect(AskBudget.forAnswer(within: .seconds(1)) == .milliseconds(750))
        #expect(AskBudget.forAnswer(within: .nanoseconds(1)) > .zero)
    }
}
