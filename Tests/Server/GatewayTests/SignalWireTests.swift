import Payments
import Primitives
import Risk
import Testing

struct SignalWireTests {
    @Test func theEntryOfAPageAndTheAnomalyScoreKeepTheirBytes() throws {
        var (payer, decision) = (Payer(robotScore: 100), RiskDecision())
        #expect(payer.encoded == [0, 0, 101] && decision.encoded == [0, 0, 0, 0, 0, 0, 0])
        payer.entry = PageEntry(trace: 0x0707_0707, pastedCount: 2, filledCount: nil)
        (decision.action, decision.anomalyScore) = (.block, 95)
        #expect(payer.encoded == [0, 0, 229, 7, 7, 7, 7, 1, 2, 0])
        #expect(decision.encoded == [0x42, 0, 0, 96, 0, 0, 0, 0])
        let screening = Screening(payer, decision: decision)
        #expect(try Screening(encoded: screening.encoded) == screening)
    }

    /// Models depend on these numbers.
    @Test func everyCountryKeepsItsPlace() {
        let numbers = Country.all.map { Int64(Place(code: $0.code.utf8)?.number ?? .max) }
        #expect(numbers.compactMap(Place.code) == Country.all.map(\.code))
        #expect(zip(1..., numbers).reduce(Int64(0)) { $0 + $1.0 * $1.1 } == 31_038_997)
    }
}
