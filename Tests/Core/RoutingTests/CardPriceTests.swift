import Payments
import Primitives
import Routing
import Testing

@Suite("Prices across borders")
struct CardPriceTests {
    private func fees(_ basisPoints: Int64) -> FeeSchedule {
        FeeSchedule(basisPoints: basisPoints, fixedMinorUnits: 0)
    }

    /// Link a is cheap at home and dear abroad; b and c have one price.
    private func shop(areas: [[String]] = []) -> Shop {
        let cards = [
            LinkCost.CardPrice(origins: [.domestic], fundings: [.debit, .prepaid], fees: fees(20)),
            LinkCost.CardPrice(origins: [.domestic, .regional], fundings: [], fees: fees(100)),
            LinkCost.CardPrice(origins: [.international], fundings: [], fees: fees(300)),
        ]
        return Shop {
            $0.policy.strategy = .cheapest
            $0.costs = [
                LinkCost(link: "a", fees: fees(150), cards: cards),
                LinkCost(link: "b", fees: fees(200)), LinkCost(link: "c", fees: fees(250)),
            ]
            $0.areas = areas.map { PriceArea(countries: $0.compactMap(Country.init(code:))) }
        }
    }

    private func sale(_ card: String, _ funding: CardFunding = .credit, at merchant: String)
        -> RoutingRequest
    {
        var sale = request(10_000)
        (sale.cardCountry, sale.funding) = (Country(code: card), funding)
        sale.merchantCountry = Country(code: merchant)
        return sale
    }

    @Test("the first price that matches counts, and the link's own where a country is unknown")
    func prices() throws {
        var shop = shop(areas: [["US", "CA"]])
        let cases: [(RoutingRequest, CardOrigin?, Int64)] = [
            (sale("DE", .debit, at: "DE"), .domestic, 20), (sale("DE", at: "DE"), .domestic, 100),
            (sale("NO", .debit, at: "DE"), .regional, 100), (sale("CA", at: "US"), .regional, 100),
            (sale("GB", at: "DE"), .international, 300),
            (sale("CA", at: "DE"), .international, 300),
            (sale("", .debit, at: "DE"), nil, 150), (sale("DE", .debit, at: ""), nil, 150),
        ]
        for (sale, origin, cost) in cases {
            let found = shop.route(sale)
            let route = try #require(found).route
            #expect(route.border?.origin == origin)
            #expect(route.candidates.map(\.cost) == [cost, 200, 250])
            #expect(try Route(encoded: route.encoded) == route)
        }
    }

    @Test("a foreign card and a foreign currency make the cheaper link the dearer one")
    func surcharges() throws {
        var cost = LinkCost(link: "a", fees: fees(100))
        cost.crossBorder = .init(basisPoints: 80, exempt: PriceArea.eea.countries)
        cost.conversion = .init(basisPoints: 50, exempt: [Currency(code: "chf")!])
        var shop = Shop {
            $0.policy.strategy = .cheapest
            $0.costs = [
                cost, LinkCost(link: "b", fees: fees(200)), LinkCost(link: "c", fees: fees(250)),
            ]
        }
        for (card, border, link) in [("FR", Int64(0), "a"), ("", 0, "a"), ("BR", 80, "b")] {
            #expect(shop.pay(200, sale(card, at: ""))[link]! > 180)
            let found = shop.route(sale(card, at: ""))
            let route = try #require(found).route
            #expect(route.candidates[0].surcharges.crossBorder == border)
            #expect(try Route(encoded: route.encoded) == route)
            let older = route.withoutSurcharges.candidates[0]
            #expect(older.cost == 150 + border && older.surcharges.sum == 0)
        }
    }

    @Test("foreign cards go to the link that is cheaper for them, also in a replay")
    func choice() {
        var priced = shop()
        #expect(priced.pay(200, sale("FR", at: "DE"))["a"]! > 180)
        #expect(priced.pay(200, sale("BR", at: "DE"))["b"]! > 180)
        var plain = Shop()
        plain.pay(200, sale("BR", at: "DE"))
        let replay = RoutingReplay.compare(priced.router.settings, over: plain.past)
        #expect(replay.shares["b", default: 0] > 0.9)
    }
}
