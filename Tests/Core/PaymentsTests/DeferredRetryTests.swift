import Clearing
import Connectors
import Payments
import Primitives
import Testing

/// Why a deferred payment waits in a restored cluster.
@Suite struct DeferredRetryTests {
    private func waits(for found: ClearingBreak, isCut: Bool = false, link: String = "east") -> Bool
    {
        let lines = ChargeClues.nameless(among: [found], isCut: isCut) { $0 == link }
        let hold = ChargeClues(deferred: Walk(.manual).after(.deferring()).payment)
        return RepeatRule(for: .expiry, age: .old, awaitsRecords: false)
            .verdict(on: hold, among: lines) == .wait
    }

    private func found(_ detail: String = "", currency: String = "usd") -> ClearingBreak {
        var found = ClearingBreak(
            id: "east:1:1", kind: .unproven, source: "east", subject: "R1", detail: detail,
            since: Fixture.start)
        found.line = .host(
            ClearingLine(.capture, reference: "R1", item: "1", amount: 700, currency: currency))
        return found
    }

    @Test("only a line of its currency and mode may be a hold's capture") func otherLines() {
        #expect(waits(for: found()))
        #expect(!waits(for: found(), link: "west"))
        #expect(!waits(for: found(currency: "eur")))
    }

    @Test("a list that is cut off may lack the capture") func cutList() {
        #expect(waits(for: found(currency: "eur"), isCut: true))
    }

    @Test("a break about a part stays one when it names ended lines") func part() throws {
        let text = ClearingBreak.text(ofPart: Fixture.payment)
        let once = try #require(found(text).naming(endedLines: ["east:1:2"]))
        let twice = try #require(once.naming(endedLines: ["east:1:2", "east:1:3"]))
        #expect(twice.namesPart)
        #expect(twice.detail == "\(text); its charge may be among 2 ended lines: see east:1:2")
        #expect(twice.naming(endedLines: ["east:1:3", "east:1:2"]) == nil)
        // The command for all orders of a shop selects by the old detail.
        let other = try #require(found("by acct_1").naming(endedLines: ["east:1:2"]))
        #expect(!other.namesPart && !other.detail.contains("acct_1"))
    }
}
