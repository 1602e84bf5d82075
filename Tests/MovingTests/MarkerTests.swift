import Moving
import Payments
import Primitives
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
