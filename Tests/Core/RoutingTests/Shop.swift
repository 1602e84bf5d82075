// Glibc brings the square root that replays need.
import Glibc
import Payments
import Primitives
import Routing

let merchant = MerchantID("acct_0000000000000demo")!

func request(
    _ amount: Int64 = 2500, _ currency: String = "usd", brand: CardBrand = .visa,
    country: String? = nil, kind: PaymentKind = .sale, jurisdiction: String = "eu"
) -> RoutingRequest {
    RoutingRequest(
        amount: Money(minorUnits: amount, currency: Currency(code: currency)!), brand: brand,
        country: country, kind: kind, merchant: merchant, jurisdiction: jurisdiction)
}

func card(_ brand: CardBrand = .visa, fingerprint: String = "a") -> PaymentMethodSnapshot {
    PaymentMethodSnapshot(
        id: PaymentMethodID("pm_0a1pppppppppp4242")!,
        instrument: .card(
            CardFacts(
                brand: brand, lastFour: "4242", expiry: CardExpiry(month: 12, year: 2030)!,
                funding: .credit, fingerprint: fingerprint, hasVerificationCode: false)),
        billing: BillingDetails())
}

/// A router with the links a, b and c, and fifty payments a second.
struct Shop {
    var router: Router
    var standings: [Route.Standing?] = [.usable, .usable, .usable]
    var now = MonotonicInstant(nanoseconds: 0)
    var random = SeededRandom(seed: 1)
    var changes: [HealthChange] = []
    var past: [PastRouting] = []
    var latencies: [String: Int64] = [:]

    init(_ change: (inout RoutingSettings) -> Void = { _ in }) {
        var settings = RoutingSettings()
        settings.jurisdiction = "eu"
        change(&settings)
        router = Router(settings, links: ["a", "b", "c"])
    }

    mutating func route(_ asked: RoutingRequest = request()) -> (link: String, route: Route)? {
        router.route(
            asked, by: router.settings.policy, among: standings, at: now, chance: random.next())
    }

    mutating func shares(_ asked: RoutingRequest = request()) -> [UInt16]? {
        route(asked)?.route.candidates.map(\.share)
    }

    /// Returns the attempts of each link. Links that are not named approve everything.
    @discardableResult
    mutating func pay(
        _ count: Int, _ asked: RoutingRequest = request(), percents: [String: UInt64] = [:],
        code: String = "05"
    ) -> [String: Int] {
        var counts = ["a": 0, "b": 0, "c": 0]
        for _ in 0..<count {
            now = now + .milliseconds(20)
            let (link, route) = route(asked)!
            counts[link]! += 1
            let outcome: Router.Outcome =
                random.chance(percents[link] ?? 100, in: 100)
                ? .approved : .declined(responseCode: code)
            let time = latencies[link] ?? 100
            router.began(Segment(asked), link: link, at: now)
            if let change = router.record(
                outcome, of: Segment(asked), link: link, after: .milliseconds(time), at: now)
            {
                changes.append(change)
            }
            past.append(
                PastRouting(
                    at: Timestamp(milliseconds: now.nanoseconds / 1_000_000), request: asked,
                    link: link, route: route, outcome: outcome, milliseconds: time))
        }
        return counts
    }
}
