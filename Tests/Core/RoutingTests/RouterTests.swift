import Payments
import Primitives
import Routing
import Testing

@Suite("Rules and strategies")
struct RouterTests {
    @Test("a rule needs all its conditions, and the first that matches counts")
    func conditions() {
        var rule = RoutingRule(name: "narrow", links: ["c"])
        (rule.currencies, rule.brands) = ([Currency(code: "eur")!], [.amex])
        (rule.countries, rule.kinds, rule.amounts) = (["DE"], [.hold], 100...200)
        (rule.merchants, rule.jurisdictions) = ([merchant], ["eu"])
        var shop = Shop { $0.policy.rules = [rule, RoutingRule(name: "rest", links: ["b"])] }
        #expect(shop.route(request(200, "eur", brand: .amex, country: "DE", kind: .hold))?.0 == "c")
        for other in [
            request(201, "eur", brand: .amex, country: "DE", kind: .hold),
            request(200, "usd", brand: .amex, country: "DE", kind: .hold),
            request(200, "eur", country: "DE", kind: .hold),
            request(200, "eur", brand: .amex, kind: .hold),
            request(200, "eur", brand: .amex, country: "DE"),
            request(200, "eur", brand: .amex, country: "DE", kind: .hold, jurisdiction: "us"),
        ] { #expect(shop.route(other)?.route.rule == "rest") }
    }

    @Test("a rule holds also when its links are gone, and for the verification of a card")
    func binding() {
        var law = RoutingRule(name: "law", links: ["c"])
        law.jurisdictions = ["eu"]
        var small = RoutingRule(name: "small", links: ["b"])
        small.amounts = 0...99
        var shop = Shop { $0.policy.rules = [small, law] }
        #expect(shop.router.link(toVerify: card(), of: merchant, among: shop.standings) == "c")
        shop.standings[2] = .down
        #expect(shop.route() == nil)
        #expect(shop.router.link(toVerify: card(), of: merchant, among: shop.standings) == nil)
        // Its link is of the other mode.
        shop.standings[2] = nil
        #expect(shop.route()?.route.rule == nil && shop.shares()?.count == 2)
    }

    @Test("weights split among the usable links, and a weight of 0 is a spare")
    func weights() {
        var rule = RoutingRule(name: "split", links: ["c", "b", "a"])
        (rule.weights, rule.strategy) = ([0, 1, 2], .weighted)
        var shop = Shop { $0.policy.rules = [rule] }
        #expect(shop.shares() == [6666, 3334, 0])
        #expect(abs(shop.pay(3000)["a"]! - 2000) < 100)
        shop.standings = [.down, .drained, .usable]
        #expect(shop.shares() == [0, 0, 10_000])
    }

    @Test("cost and latency decide among equals, and a much better rate outweighs them")
    func costAndLatency() {
        let costs = zip(["a", "b", "c"], [300, 200, 250] as [Int64]).map {
            LinkCost(link: $0, fees: FeeSchedule(basisPoints: $1, fixedMinorUnits: 0))
        }
        var priced = Shop { $0.costs = costs }
        #expect(priced.pay(1000)["b"]! > 850)
        priced.pay(4000, percents: ["b": 85])
        #expect(priced.pay(1000, percents: ["b": 85])["c"]! > 850)
        var cheap = Shop { ($0.costs, $0.policy.strategy) = (costs, .cheapest) }
        #expect(cheap.pay(1000, percents: ["b": 90])["b"]! > 950)
        #expect(cheap.pay(1000, percents: ["b": 0])["c"]! > 900)
        var fast = Shop { $0.policy.strategy = .fastest }
        fast.latencies = ["a": 900, "b": 500, "c": 200]
        #expect(fast.pay(1000)["c"]! > 950)
    }

    @Test("shares add up, and only usable links have any, for all standings and strategies")
    func shares() {
        let standings: [Route.Standing?] = [nil] + Route.Standing.allCases
        for strategy in RoutingStrategy.allCases {
            var shop = Shop { ($0.policy.strategy, $0.policy.explorationPercent) = (strategy, 50) }
            shop.pay(100, percents: ["a": 0])
            for number in 0..<standings.count * standings.count * standings.count {
                let count = standings.count
                shop.standings = [number, number / count, number / count / count].map {
                    standings[$0 % count]
                }
                let found = shop.route()
                #expect((found != nil) == shop.standings.contains { $0?.isUsable == true })
                guard let candidates = found?.route.candidates else { continue }
                #expect(candidates.reduce(0) { $0 + $1.share } == Route.whole)
                #expect(candidates.allSatisfy { $0.share == 0 || $0.standing.isUsable })
            }
        }
    }

    @Test("an experiment gets its share of the payments")
    func experiment() {
        var settings = RoutingSettings()
        settings.experiment = RoutingPolicy()
        settings.experiment?.name = "new"
        settings.experimentPercent = 20
        let count = (10_000..<15_000).count {
            settings.policy(of: PaymentID("pi_0a1ABCDEFGHa\($0)")!).name == "new"
        }
        #expect(abs(count - 1000) < 100)
    }
}

@Suite("Learning")
struct LearningTests {
    @Test("a link that declines loses its traffic, and gets it back")
    func faultAndRecovery() {
        var shop = Shop()
        #expect(shop.pay(300)["a"]! > 250)
        #expect(shop.pay(20, percents: ["a": 0])["a"]! <= 7)
        #expect(shop.pay(3000, percents: ["a": 0])["a"]! <= 20)
        shop.pay(500)
        #expect(shop.pay(300)["a"]! > 250)
        #expect(shop.changes.map(\.isDegraded) == [true, false])
    }

    @Test("a fault of one brand moves that brand alone")
    func segments() {
        var shop = Shop()
        let amex = request(brand: .amex)
        for round in 0..<200 {
            shop.pay(9)
            shop.pay(1, amex, percents: round < 100 ? [:] : ["a": 0])
        }
        #expect(shop.changes.map { $0.segment?.description } == ["amex sale"])
        #expect(shop.pay(100)["a"]! > 80 && shop.pay(100, amex, percents: ["a": 0])["a"]! < 5)
    }

    @Test("rates are by the issuer's country, and rules by the billing country")
    func countries() {
        var rule = RoutingRule(name: "brazil", links: ["c"])
        rule.countries = ["BR"]
        var shop = Shop { ($0.policy.rules, $0.policy.strategy) = ([rule], .ordered) }
        var abroad = request(country: "DE")
        #expect(Segment(abroad).description == "visa DE sale")
        abroad.cardCountry = Country(code: "BR")
        #expect(Segment(abroad).description == "visa BR sale")
        #expect(shop.route(abroad)?.link == "a")
    }

    @Test("declines of the card's data, funds or state say nothing about a link")
    func cardData() {
        var shop = Shop()
        for code in ["54", "N7", "1A", "14", "51", "61", "41", "43", "46", "R1", ""] {
            shop.pay(50, percents: ["a": 0], code: code)
        }
        #expect(shop.changes.isEmpty && shop.pay(100)["a"]! > 80)
    }

    @Test("a rate that was always low becomes the usual one")
    func lowFromTheStart() {
        var shop = Shop()
        shop.pay(6000, percents: ["a": 50, "b": 50, "c": 50])
        let late = shop.past.suffix(500).count { past in
            past.route.candidates.contains { $0.link == past.link && $0.standing == .degraded }
        }
        #expect(late < 50)
    }

    @Test("in simulation: above fixed acquirers, and near the oracle after a fault")
    func goals() {
        let runs = (1...2).map {
            RoutingSimulation(seed: $0, minutes: 90, perSecond: 40, spreadPoints: 3)
        }
        func mean(_ value: (RoutingSimulation) -> Double) -> Double {
            runs.map(value).reduce(0, +) / 2
        }
        #expect(mean { $0.calm.routed - $0.calm.fixed[1] } > 0.02)
        #expect(mean { $0.calm.routed - $0.calm.fixed[0] } > 0)
        #expect(mean { $0.broken.oracle - $0.broken.routed } < 0.01)
        #expect(runs.allSatisfy { $0.recoveredAfter.map { $0 < .seconds(30) } == true })
    }

    @Test("the schemes' limits count a card's declines since its last approval")
    func declines() {
        var history = DeclineHistory()
        let (facts, now) = (card().instrument, Timestamp(milliseconds: 1))
        for _ in 0..<20 {
            #expect(history.allowsAttempt(facts, amount: 1, at: now))
            history.declined(facts, PastDecline(at: now, amount: 1))
        }
        #expect(!history.allowsAttempt(facts, amount: 1, at: now))
        #expect(history.allowsAttempt(card(fingerprint: "b").instrument, amount: 1, at: now))
        #expect(history.hasDeclines(facts))
        history.approved(facts)
        #expect(!history.hasDeclines(facts))
        #expect(history.allowsAttempt(facts, amount: 1, at: now))
    }
}

@Suite("Replays")
struct ReplayTests {
    private let percents: [String: UInt64] = ["a": 80, "b": 90, "c": 70]

    private func only(_ link: String) -> RoutingPolicy {
        var policy = RoutingPolicy()
        policy.name = link
        policy.rules = [RoutingRule(name: "all", links: [link])]
        return policy
    }

    @Test("find the true difference, for a shadow and for a new policy")
    func estimate() throws {
        var shop = Shop { ($0.policy.strategy, $0.shadow) = (.weighted, only("b")) }
        shop.pay(6000, percents: percents)
        let shadow = try #require(RoutingReplay.shadows(over: shop.past)["b"])
        #expect(shadow.verdict == .better && abs(shadow.difference - 0.1) < 0.02)
        #expect(shadow.margin > 0.005 && shadow.margin < 0.03)
        var settings = RoutingSettings()
        settings.policy = only("c")
        let worse = RoutingReplay.compare(settings, over: shop.past)
        #expect(worse.verdict == .worse && abs(worse.difference + 0.1) < 0.02)
        let same = RoutingReplay.compare(shop.router.settings, over: shop.past)
        #expect(same.verdict == .undecided && same.changed < 0.001)
    }

    @Test("do not judge links that never had a chance")
    func uncovered() {
        var shop = Shop { $0.policy.strategy = .ordered }
        shop.pay(500, percents: percents)
        var settings = RoutingSettings()
        settings.policy = only("b")
        let found = RoutingReplay.compare(settings, over: shop.past)
        #expect(found.verdict == .unknown && found.uncovered == 1)
    }

    @Test("have a wide margin for a link that had a chance, and was never drawn")
    func rare() {
        var rule = RoutingRule(name: "rare", links: ["a", "b"])
        (rule.weights, rule.strategy) = ([1000, 1], .weighted)
        var shop = Shop { ($0.policy.rules, $0.shadow) = ([rule], only("b")) }
        shop.pay(200)
        #expect(RoutingReplay.shadows(over: shop.past.filter { $0.link == "a" })["b"]!.margin > 0.3)
    }
}
