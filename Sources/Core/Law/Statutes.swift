public import Payments
public import Primitives

/// The packs that decide together in one jurisdiction.
public final class Statutes: Sendable {
    public let packs: [RulePack]

    public init(_ packs: [RulePack]) { self.packs = packs }

    public func ruling(on facts: LawFacts, at time: Timestamp) -> Ruling {
        var ruling = Ruling()
        for pack in packs { pack.decide(facts, at: time, into: &ruling) }
        return ruling
    }

    /// The value of a parameter in each pack that has it, for merchants of a country or for any.
    public func figures(_ name: String, at time: Timestamp, in country: Country? = nil)
        -> [LawFigure]
    {
        packs.compactMap { $0.covers(country) ? $0.figure(name, at: time) : nil }
    }

    /// Throws if, now or on a later date, no ordinary payment of some pack's merchants would pass.
    ///
    /// - Parameter links: the names of the links of each mode that has any.
    public func checkPassage(from now: Timestamp, links: [[String]]) throws(LawError) {
        let times = Set(packs.flatMap { $0.turningPoints(from: now) }).sorted()
        func obstacle(to facts: LawFacts, at time: Timestamp) -> String? {
            let ruling = ruling(on: facts, at: time)
            if let ground = ruling.refusal { return "\(ground.pack): \(ground.rule) refuses them" }
            guard let route = ruling.route,
                route.links.isEmpty
                    || links.contains(where: { !$0.contains(where: route.links.contains) })
            else { return nil }
            return "\(route.ground.pack): \(route.ground.rule) leaves test or live mode no link"
        }
        for payments in packs.map(Self.ordinaryPayments) {
            for time in times {
                guard let reason = obstacle(to: payments[0], at: time),
                    payments.allSatisfy({ obstacle(to: $0, at: time) != nil })
                else { continue }
                throw LawError(
                    "the rules would block every card payment from \(CivilDay(time)) (\(reason))")
            }
        }
    }

    /// Domestic card payments in the currencies of a pack's examples: at least one.
    private static func ordinaryPayments(under pack: RulePack) -> [LawFacts] {
        let named = pack.text.examples.compactMap { try? LawFacts(written: $0.facts).amount }
        let currencies = named.isEmpty ? [RateTable.euro] : Set(named.map(\.currency)).sorted()
        let countries = pack.countries.isEmpty ? Country.all : pack.countries
        var payments: [LawFacts] = []
        for currency in currencies.prefix(4) {
            for country in [countries.first, countries.last] {
                for (brand, funding) in [
                    (CardBrand.visa, CardFunding.credit), (.mastercard, .debit),
                ] {
                    for units in [100, 2000, 50_000] as [Int64] {
                        var facts = LawFacts()
                        facts.amount = Money(minorUnits: units, currency: currency)
                        (facts.cardCountry, facts.merchantCountry) = (country, country)
                        (facts.brand, facts.funding) = (brand, funding)
                        payments.append(facts)
                    }
                }
            }
        }
        return payments
    }
}
