import Moving
import Payments
import Primitives
import Records
import Testing

@Suite("Changes at Stripe after a cut-over")
struct SourceEditsTests {
    private let cards = ["aaa", "bbb", "ccc"].map {
        PaymentMethodID(stem: IdentifierStem("00000000000000" + $0)!)
    }
    private var here = Customer.Details()
    private var there = Customer.Details()
    private var base: [UInt64] = []

    init() {
        (here.defaultMethod, there.defaultMethod) = (cards[0], cards[0])
        _ = read()
    }

    private mutating func read(without removed: PaymentMethodID? = nil) -> [String] {
        var edits = SourceEdits(base: base, attached: Set(cards.filter { $0 != removed }))
        here = edits.merged(here, there)
        base = edits.seen
        return edits.conflicts
    }

    @Test("each field follows the side that has changed it")
    mutating func fields() {
        (here.contact.name, here.description) = ("Ada", "here")
        (there.contact.email, there.description) = ("ada@example.com", "there")
        there.defaultMethod = cards[1]
        let conflicts = [read(), read()]
        #expect(conflicts == [["description"], []] && here.description == "here")
        #expect(here.contact.name == "Ada" && here.contact.email == "ada@example.com")
        #expect(here.defaultMethod == cards[1])
    }

    @Test("Stripe's new card takes over once the one that was chosen here is removed")
    mutating func replacedCard() {
        (here.defaultMethod, there.defaultMethod) = (cards[1], cards[2])
        let conflicts = read()
        #expect(conflicts == ["default_payment_method"] && here.defaultMethod == cards[1])
        _ = read(without: cards[1])
        #expect(here.defaultMethod == cards[2])
    }

    @Test("a default that was cleared here stays so")
    mutating func clearedCard() {
        here.defaultMethod = nil
        _ = read()
        #expect(here.defaultMethod == nil)
    }

    @Test("a default that Stripe lacks for a while remains, and then follows")
    mutating func gap() {
        there.defaultMethod = nil
        _ = read()
        #expect(here.defaultMethod == cards[0])
        there.defaultMethod = cards[1]
        _ = read()
        #expect(here.defaultMethod == cards[1])
    }

    @Test("a default that cannot pay here displaces no good card")
    mutating func unusable() {
        there.defaultMethod = cards[1]
        let conflicts = read(without: cards[1])
        #expect(conflicts == ["default_payment_method"] && here.defaultMethod == cards[0])
    }

    @Test("Stripe's unchanged default takes over from a removed card")
    mutating func removedChoice() {
        here.defaultMethod = cards[1]
        _ = read()
        #expect(here.defaultMethod == cards[1])
        here.defaultMethod = nil
        _ = read(without: cards[1])
        #expect(here.defaultMethod == cards[0])
    }

    @Test("metadata follows key by key")
    mutating func metadata() {
        let (ours, theirs) = (
            MetadataEntry(key: "a", value: "1"), MetadataEntry(key: "b", value: "2")
        )
        (here.metadata, there.metadata) = ([ours], [theirs])
        _ = read()
        #expect(here.metadata == [ours, theirs])
        there.metadata = []
        let conflicts = read()
        #expect(here.metadata == [ours] && conflicts.isEmpty)
    }

    @Test("without a base, only a lost default follows")
    mutating func released() {
        (base, there.description, there.defaultMethod) = ([], "old", cards[1])
        let conflicts = read(without: cards[0])
        #expect(conflicts.isEmpty && here.description == nil && here.defaultMethod == cards[1])
    }
}
