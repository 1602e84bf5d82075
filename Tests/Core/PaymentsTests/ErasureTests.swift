import Payments
import Primitives
import Records
import Testing

struct ErasureTests {
    @Test("erased events lead to the erased state, with the same money, on every golden walk")
    func history() throws {
        for golden in GoldenVectors.walks {
            var walk = golden.start
            var recorded = try #require(
                RecordedPayment(
                    first: .created(walk.payment.facts), at: Samples.at, keepsHistory: true))
            for (_, command) in golden.steps {
                for event in (try? walk.run(command).get()) ?? [] {
                    try recorded.evolve(event, at: Samples.at, keepsHistory: true)
                    let erased = recorded.erased
                    #expect(
                        try RecordedPayment(encoded: erased.encoded) == erased, "\(golden.title)")
                    #expect(erased.erased == erased)
                    #expect(erased.payment.ledger == recorded.payment.ledger)
                }
            }
        }
    }

    @Test(
        "no stored answer keeps a name, an address or metadata",
        arguments: ["Lovelace", "ada@", "Größe"])
    func texts(text: String) {
        var outcomes = Samples.outcomes.filter {
            if case .record(.endpoint) = $0 { false } else { true }
        }
        for status in Samples.statuses {
            var payment = Samples.payment
            payment.status = status
            outcomes.append(.payment(payment))
        }
        #expect(outcomes.contains { $0.encoded.contains(text.utf8) })
        #expect(!outcomes.contains { $0.erased.encoded.contains(text.utf8) })
    }
}
