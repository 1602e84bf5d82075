import Payments
import Primitives

// A seeded world of three acquirers, for the router alone: no nodes, and no fallbacks.
//
//   rate = the segment's own (82 to 92 %) + the acquirer's level + its liking for the brand
//          + its liking for the country + its drift                   each within ±spread
//
// The drift is a wave of 20 to 60 minutes. For the sixth before the last sixth of the time, the
// acquirer that was best until then approves 30 % of what it did. One draw decides a payment at all
// acquirers, so that they are compared on the same payments.

/// Measures the router's approval rate against fixed acquirers and an oracle.
public struct RoutingSimulation: Sendable {
    /// Approval rates over a part of the time.
    public struct Rates: Sendable {
        public fileprivate(set) var count = 0
        fileprivate var routedCount = 0
        fileprivate var oracleCount = 0
        fileprivate var fixedCounts = [0, 0, 0]

        public var routed: Double { rate(routedCount) }
        /// Of a router that knows every true rate.
        public var oracle: Double { rate(oracleCount) }
        /// Of each acquirer alone, the best first.
        public var fixed: [Double] { fixedCounts.sorted(by: >).map(rate) }

        private func rate(_ approved: Int) -> Double { Double(approved) / Double(max(1, count)) }
    }

    /// Before the fault, from a router that knows nothing.
    public private(set) var calm = Rates()
    public private(set) var broken = Rates()
    /// From the start of the fault until a payment finds the link degraded, and from its end until
    /// a hundred in a row do not.
    public private(set) var noticedAfter: Duration?
    public private(set) var recoveredAfter: Duration?

    private struct Acquirer {
        let level: Double
        let brands: [Double]
        let countries: [Double]
        let period: Double
        let phase: Double
        let spread: Double

        func lead(brand: Int, country: Int, seconds: Double) -> Double {
            let turns = seconds / period + phase
            let wave = abs(turns - Double(Int(turns)) - 0.5) * 4 - 1
            return level + brands[brand] + countries[country] + spread * wave
        }
    }

    private static let links = ["a", "b", "c"]
    /// Drawn evenly, so that repeated ones are more common.
    private static let brands: [CardBrand] = [.visa, .visa, .visa, .mastercard, .mastercard, .amex]
    private static let countries = ["US", "DE", "GB", "BR"]
    private static let countryDraws = [0, 0, 0, 0, 1, 1, 2, 3]
    private static let latency = Duration.milliseconds(300)

    /// Runs it.
    ///
    /// - Parameter onAttempt: gets each attempt, as a replay takes them.
    public init(
        seed: UInt64, minutes: Int, perSecond: Int, spreadPoints: Int,
        settings: RoutingSettings = RoutingSettings(), onAttempt: ((PastRouting) -> Void)? = nil
    ) {
        var random = SeededRandom(seed: seed)
        func unit() -> Double { Double(random.next() >> 11) / Double(UInt64(1) << 53) }
        let spread = Double(spreadPoints) / 100
        func points(_ count: Int) -> [Double] { (0..<count).map { _ in (2 * unit() - 1) * spread } }
        // Fixed, so that a seed keeps its world when a brand is added.
        let brandCount = 8
        let acquirers = Self.links.map { _ in
            Acquirer(
                level: points(1)[0], brands: points(brandCount), countries: points(4),
                period: 1200 + 2400 * unit(), phase: unit(), spread: spread)
        }
        let bases = (0..<brandCount * 4).map { _ in 0.82 + 0.1 * unit() }
        guard let currency = Currency(code: "usd"),
            let merchant = MerchantID("acct_0000000000000demo")
        else { preconditionFailure("the simulation's merchant or currency is unknown") }
        var router = Router(settings, links: Self.links)
        let standings: [Route.Standing?] = [.usable, .usable, .usable]
        let count = minutes * 60 * perSecond
        let fault = count * 4 / 6..<count * 5 / 6
        func instant(_ number: Int) -> MonotonicInstant {
            MonotonicInstant(nanoseconds: Int64(number) * 1_000_000_000 / Int64(perSecond))
        }
        var victim = 0
        var lastDegraded = fault.upperBound
        var inFlight: [(due: MonotonicInstant, Router.Outcome, Segment, link: String)] = []
        for number in 0..<count {
            let now = instant(number)
            while let (due, outcome, segment, link) = inFlight.first, due <= now {
                inFlight.removeFirst()
                _ = router.record(outcome, of: segment, link: link, after: Self.latency, at: now)
            }
            if number == fault.lowerBound {
                victim = calm.fixedCounts.firstIndex(of: calm.fixedCounts.max() ?? 0) ?? 0
            }
            let brand = Self.brands[Int(random.next() % 6)]
            let country = Self.countryDraws[Int(random.next() % 8)]
            let request = RoutingRequest(
                amount: Money(minorUnits: 2500, currency: currency), brand: brand,
                country: Self.countries[country], kind: .sale, merchant: merchant, jurisdiction: "")
            let (row, seconds) = (Int(brand.rawValue), Double(now.nanoseconds) / 1e9)
            var rates = acquirers.map {
                bases[row * 4 + country] + $0.lead(brand: row, country: country, seconds: seconds)
            }
            if fault.contains(number) { rates[victim] *= 0.3 }
            guard
                let (link, route) = router.route(
                    request, by: settings.policy, among: standings, at: now, chance: random.next()),
                let chosen = Self.links.firstIndex(of: link)
            else { continue }
            if route.candidates[victim].standing == .degraded {
                lastDegraded = max(lastDegraded, number)
                if fault.contains(number), noticedAfter == nil {
                    noticedAfter = now - instant(fault.lowerBound)
                }
            } else if number == lastDegraded + 100, recoveredAfter == nil {
                recoveredAfter = instant(lastDegraded) - instant(fault.upperBound)
            }
            let draw = unit()
            let outcome: Router.Outcome =
                draw < rates[chosen] ? .approved : .declined(responseCode: "05")
            router.began(Segment(request), link: link, at: now)
            inFlight.append((now + Self.latency, outcome, Segment(request), link))
            onAttempt?(
                PastRouting(
                    at: Timestamp(milliseconds: now.nanoseconds / 1_000_000), request: request,
                    link: link, route: route, outcome: outcome,
                    milliseconds: Self.latency.wholeMilliseconds))
            if number < fault.lowerBound { calm.add(rates, chosen, draw) }
            if fault.contains(number) { broken.add(rates, chosen, draw) }
        }
    }
}

extension RoutingSimulation.Rates {
    fileprivate mutating func add(_ rates: [Double], _ chosen: Int, _ draw: Double) {
        count += 1
        if draw < rates[chosen] { routedCount += 1 }
        if rates.contains(where: { draw < $0 }) { oracleCount += 1 }
        for link in rates.indices where draw < rates[link] { fixedCounts[link] += 1 }
    }
}
