import Clearing
import Connectors
import Payments
import Primitives
import Testing

/// Why a deferred payment waits in a restored cluster.
@Suite struct DeferredRetryTests {
    private let hold = NamelessCharge(in: Fixture.usd, ofCardEndingIn: 4242)

    private func found(_ detail: String = "", currency: String = "usd") -> ClearingBreak {
        var found = ClearingBreak(
            id: "east:1:1", kind: .unproven, source: "east", subject: "R1", detail: detail,
            since: Fixture.start)
        found.line = .host(
            ClearingLine(.capture, reference: "R1", item: "1", amount: 700, currency: currency))
        return found
    }

    @Test("only a line of its currency and mode may be a hold's capture") func otherLines() {
        #expect(hold.mayBe(among: [found()], isCut: false) { $0 == "east" })
        #expect(!hold.mayBe(among: [found()], isCut: false) { $0 == "west" })
        #expect(!hold.mayBe(among: [found(currency: "eur")], isCut: false) { _ in true })
    }

    @Test("a list that is cut off may lack the capture") func cutList() {
        #expect(hold.mayBe(among: [found(currency: "eur")], isCut: true) { _ in true })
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
