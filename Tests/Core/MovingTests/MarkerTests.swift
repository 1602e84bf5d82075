import Moving
import Payments
import Primitives
import Records
import Testing
import WebWire

@Suite("Edits of the marker at Stripe")
struct MarkerTests {
    private let owner = MerchantMode(
        merchant: MerchantID(stem: IdentifierStem("00000000000000zzz")!), isLive: false)

    @Test("a later cancellation does not pass for the gateway's")
    func endings() {
        func ending(at time: Int64, isPlanned: Bool = true) -> JSONValue {
            [
                "id": "sub_1", "object": "subscription", "canceled_at": JSONValue(time),
                "cancel_at_period_end": .bool(isPlanned),
            ]
        }
        let restored = Marker(owner).restored(in: ending(at: 1))
        #expect(Marker(owner).ends(restored))
        #expect(Marker.name(of: Marker.holding(restored)) == nil)
        #expect(Marker.name(of: restored) == Marker.name(of: ending(at: 1)))
        #expect(Marker.name(of: restored) != Marker.name(of: ending(at: 2)))
        #expect(Marker.name(of: ending(at: 1, isPlanned: false)) == nil)
    }

    @Test("the marker alone does not decide whose a balance transaction is")
    func transactions() throws {
        let other = MerchantID(stem: try #require(IdentifierStem("00000000000000yyy")))
        let values: [JSONValue] = ["\(owner.merchant)", .null, "changed", "\(other)"]
        func verdicts(_ type: JSONValue, _ text: JSONValue) -> [Bool?] {
            values.map {
                Marker(owner)
                    .hasMade(["type": type, "description": text, "metadata": [Marker.key: $0]])
            }
        }
        #expect(verdicts("adjustment", "Moved to Sunny") == [true, nil, nil, false])
        #expect(verdicts("adjustment", "Goodwill") == [nil, false, false, false])
        #expect(verdicts("credit_note", "Moved to Sunny") == [false, false, false, false])
    }

    /// A move's request, a shop's, one without a key, and one in the form before 2017-05-25.
    private func events(_ object: JSONValue, _ previous: JSONValue) -> [RelayedEvent] {
        let keys: [JSONValue] = ["sunny_move_1", "shop", .null]
        let requests: [JSONValue] = keys.map { ["id": "req_1", "idempotency_key": $0] }
        return (requests + ["req_1"]).compactMap { request in
            let data: JSONValue = ["object": object, "previous_attributes": previous]
            return RelayedEvent(
                ["type": "updated", "livemode": false, "request": request, "data": data], of: owner)
        }
    }

    @Test("an event shows who has asked for an end")
    func causes() {
        typealias Cause = RelayedEvent.CauseOfEnd
        let (ours, theirs) = (Cause.request(.gateway), Cause.request(.user))
        let plain: JSONValue = ["cancel_at_period_end": true, "current_period_end": 9]
        let marked = Marker(owner).restored(in: plain)
        let mark: JSONValue = ["cancel_at_period_end": false, "metadata": [Marker.key: .null]]
        #expect(events(marked, mark).map(\.causeOfEnd) == [ours, theirs, theirs, ours])
        let again = events(marked, ["cancel_at_period_end": false])
        #expect(again.map(\.causeOfEnd) == [ours, theirs, theirs, theirs])
        let edits = events(plain, ["canceled_at": 5]).map(\.causeOfEnd)
        #expect(edits == [theirs, .earlier(5), .earlier(5), .earlier(5)])
        #expect(events(marked, ["description": "Tea"]).compactMap(\.causeOfEnd) == [])
    }

    @Test("an adjustment that has lost marker and description is still known, or holds the balance")
    func adjustments() {
        let bare: JSONValue = [
            "type": "adjustment", "customer": "cus_1", "amount": 700, "ending_balance": 0,
        ]
        func authors(_ name: String, was old: JSONValue) -> [Author?] {
            events(["id": "cus_1", name: 0], [name: old]).map { $0.author(ofAdjustment: bare) }
        }
        #expect(authors("balance", was: -700) == [.gateway, .user, .user, nil])
        #expect(authors("account_balance", was: -700).first == .gateway)
        #expect(authors("balance", was: -600) == [nil, nil, nil, nil])
        var (proven, unproven) = (BalanceEvidence(owner), BalanceEvidence(owner))
        proven.add(bare, by: .gateway)
        unproven.add(bare, by: nil)
        #expect(proven.sum == 700 && proven.doubt(storedSum: 700) == nil)
        #expect(unproven.doubt(storedSum: 700) != nil && unproven.doubt(storedSum: 0) == nil)
    }

    @Test("a marked adjustment without proof counts only where the books expect it")
    func heldAdjustment() {
        let alike: JSONValue = [
            "type": "adjustment", "amount": 700, "description": "Moved to Sunny",
        ]
        var evidence = BalanceEvidence(owner)
        evidence.add(Marker(owner).restored(in: alike), by: nil)
        #expect([0, 700].map { evidence.isUnproven(expected: [$0], in: nil) } == [true, false])
    }

    @Test("the gateway's endpoint leaves out the event types that Stripe has retired")
    func retiredTypes() {
        let names = Move.Relay.Names(
            old: "we_1", here: .init(stem: owner.merchant.stem),
            events: ["invoiceitem.updated", "invoice.paid"])
        let form = SourceEndpoints([], of: owner, stored: nil)
            .registering(names, origin: "https://pay.test", version: nil).form
        #expect(form.contains("invoice.paid") && !form.contains("invoiceitem.updated"))
        let errors: [JSONValue] = [
            ["message": "You do not have access to the event types: transfer.paid."],
            ["param": "enabled_events[3]"], ["param": "url"],
        ]
        #expect(errors.map { SourceEndpoints.refusesTypes(["error": $0]) } == [true, true, false])
    }

    @Test("an endpoint is the gateway's by its id or its target, whatever its metadata")
    func endpoints() {
        let all: [JSONValue] = [
            ["id": "we_stored", "url": "https://proxy.test"],
            ["id": "we_lost", "url": "https://pay.test/moves/\(owner.merchant)/test"],
            Marker(owner).restored(in: ["id": "we_shop", "url": "https://shop.test"]),
        ]
        let own = SourceEndpoints(all, of: owner, stored: "we_stored").own
        #expect(own == ["we_stored", "we_lost"])
    }
}
