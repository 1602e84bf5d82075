import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Testing

@Suite("Imported ids in answers")
struct ImportedIDTests {
    private let owner = MerchantMode(merchant: Samples.merchant, isLive: false)

    private func alias(_ foreign: String, of other: MerchantMode? = nil) -> Alias {
        let owner = other ?? owner
        return Alias(
            stem: owner.stem(ofImported: foreign), owner: owner, created: Samples.created,
            foreign: foreign)
    }

    private func shown(_ json: String, _ aliases: Alias...) -> String {
        var names = ImportedNames(of: owner)
        for alias in aliases { names.add(alias) }
        return ShownIDs(in: Array(json.utf8))
            .map { String(decoding: $0.json(with: names), as: UTF8.self) } ?? json
    }

    @Test("ids are replaced by their place, wherever the mark falls", arguments: 0..<3)
    func places(shift: Int) {
        let customer = alias("cus_NffrFeUfNV2Hib")
        func json(_ id: String) -> String {
            let text = customer.native
            return String(repeating: " ", count: shift) + """
                {"id": "\(id)", "description": "\(text)", "name": "a\\", \\"id\\": \\"\(text)\\\\",
                "metadata": {"customer": "\(text)"}, "customers": [{"name": "zzz"}, "\(id)"],
                "custom_text": {"submit": {"message": "\(text)"}}, "images": ["\(text)"],
                "url": "/v1/customers/\(id)/sources", "redirect": {"url": "https://a.ch/\(text)"},
                "error": {"message": "No such customer: '\(id)'"}}
                """
        }
        #expect(shown(json(customer.native), customer) == json(customer.foreign))
    }

    @Test("a card has one name under both prefixes, and its mandate another")
    func parts() {
        var card = alias("pm_1MqLiJLkdIwHu7ixUEgbFdYF")
        let stem = card.stem.text
        card.parts = [Alias.Part(native: "mandate_\(stem)", foreign: "mandate_1")]
        #expect(
            shown(#"{"id": "card_\#(stem)", "mandate": "mandate_\#(stem)"}"#, card)
                == #"{"id": "\#(card.foreign)", "mandate": "mandate_1"}"#)
        let item = #"{"id": "si_\#(stem)2"}"#
        #expect(shown(item, card) == item)
    }

    @Test("a plan's id is escaped")
    func escapes() {
        let plan = alias("a\"b\\é")
        #expect(
            shown(#"{"plan": "price_\#(plan.stem.text)"}"#, plan)
                == #"{"plan": "a\u0022b\u005cé"}"#)
    }

    @Test("an id with the mark stays without an alias of its owner")
    func others() {
        let live = alias(
            "cus_NffrFeUfNV2Hib", of: MerchantMode(merchant: owner.merchant, isLive: true))
        let json = #"{"id": "\#(live.native)", "customer": "cus_0a0AAAAAAAAAAAzzz"}"#
        #expect(shown(json, live) == json)
        #expect(ShownIDs(in: Array(#"{"id": "pi_0a0AAAAAAAAAAAzzz"}"#.utf8)) == nil)
    }

    @Test("a table shows imported ids only in its id columns")
    func table() {
        let customer = alias("cus_NffrFeUfNV2Hib")
        var (csv, names) = (CSVWriter(), ImportedNames(of: owner))
        names.add(customer)
        csv.id(customer.native)
        csv.text(customer.native)
        csv.id("cus_0a0AAAAAAAAAAAzzz")
        csv.id(customer.native)
        csv.show(names)
        let cells = [customer.foreign, customer.native, "cus_0a0AAAAAAAAAAAzzz", customer.foreign]
        #expect(csv.bytes == Array(cells.map { "\"\($0)\"" }.joined(separator: ",").utf8))
    }

    @Test("a plain payment asks the shard nothing about ids")
    func plainPayment() async {
        let world = TestWorld()
        world.gateway.reply(CommandReply.outcome(.payment(Samples.created()), replayOf: nil))
        let response = await world.post(
            "/v1/payment_intents",
            "amount=1000&currency=usd&payment_method=\(Samples.methodID)")
        #expect(response.status == 200 && world.gateway.queries.isEmpty)
        _ = await world.post(
            "/v1/payment_intents", "amount=50&currency=usd&payment_method=pm_card_visa")
        #expect(world.gateway.resolveCount == 0)
    }

    @Test("an answer fails rather than show a native id that may be imported")
    func namesUnavailable() async {
        let (world, id) = (TestWorld(), alias("pi_3Mt").stem.text(prefix: "cus_"))
        // The id is no payment's, so only the message needs the shard.
        #expect(await world.get("/v1/payment_intents/\(id)").status == 503)
        world.gateway.reply(QueryReply.move(.names([])))
        #expect(await world.get("/v1/payment_intents/\(id)").status == 404)
    }
}
