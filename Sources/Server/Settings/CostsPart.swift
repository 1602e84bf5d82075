import ConfigText
import Payments
import Routing

/// The keys `routing.costs` and `routing.areas` of a node's file.
enum CostsPart {
    private static let feeKeys = ["basis_points", "fixed_minor_units"]

    static func costs(
        _ section: ConfigurationSection, _ links: [String], unrivaled: [String]
    ) throws(CommandFailure) -> [LinkCost] {
        var costs: [LinkCost] = []
        for cost in try section.sections(
            "costs", keys: ["link", "cards"] + feeKeys + SurchargePart.keys)
        {
            let link = try cost.name("link")
            try RoutingPart.check([link], "link", of: cost, links)
            guard !costs.contains(where: { $0.link == link }) else {
                throw cost.failure("link", "\(link) has a cost already", remedy: "remove one")
            }
            let usual = try fees(cost, else: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
            let cards = cost.has("cards") ? try prices(cost, else: usual) : []
            costs.append(
                try SurchargePart.add(cost, to: LinkCost(link: link, fees: usual, cards: cards)))
        }
        // A link without a price would look free.
        let known = costs.map(\.link) + unrivaled
        if !costs.isEmpty, let missing = links.first(where: { !known.contains($0) }) {
            throw section.failure("costs", "\(missing) has no cost", remedy: "add it")
        }
        return costs
    }

    private static func fees(
        _ section: ConfigurationSection, else usual: FeeSchedule
    ) throws(CommandFailure) -> FeeSchedule {
        FeeSchedule(
            basisPoints: Int64(
                try section.integer("basis_points", in: 0...10_000, else: Int(usual.basisPoints))),
            fixedMinorUnits: Int64(
                try section.integer(
                    "fixed_minor_units", in: 0...100_000, else: Int(usual.fixedMinorUnits))))
    }

    /// No price may hide a later one, which also bounds their number.
    private static func prices(
        _ cost: ConfigurationSection, else usual: FeeSchedule
    ) throws(CommandFailure) -> [LinkCost.CardPrice] {
        var prices: [LinkCost.CardPrice] = []
        for part in try cost.sections("cards", keys: ["origin", "funding"] + feeKeys) {
            let price = LinkCost.CardPrice(
                origins: try words(part, "origin", \CardOrigin.name),
                fundings: try words(part, "funding", \CardFunding.name),
                fees: try fees(part, else: usual))
            guard !price.origins.isEmpty || !price.fundings.isEmpty else {
                throw part.failure(
                    "origin", "this price has no condition", remedy: "name an origin or a funding")
            }
            guard !prices.contains(where: { $0.hides(price) }) else {
                throw part.failure(
                    price.origins.isEmpty ? "funding" : "origin",
                    "an earlier price already matches all these cards",
                    remedy: "put the more specific price first")
            }
            prices.append(price)
        }
        return prices
    }

    private static func words<Word: CaseIterable>(
        _ section: ConfigurationSection, _ key: String, _ name: (Word) -> String
    ) throws(CommandFailure) -> [Word] {
        guard section.has(key) else { return [] }
        let all = Word.allCases.map(name).joined(separator: ", ")
        let words = try section.list(key, expecting: "some of \(all)") { text in
            Word.allCases.first { name($0) == text }
        }
        guard !words.isEmpty else {
            throw section.failure(key, "the list is empty", remedy: "name at least one")
        }
        return words
    }

    static func countries(_ part: ConfigurationSection) throws(CommandFailure) -> [Country] {
        try part.list("countries", expecting: "countries of two letters, such as DE, or eea") {
            $0.lowercased() == "eea" ? PriceArea.eea.countries : Country(code: $0).map { [$0] }
        }.flatMap { $0 }
    }

    static func areas(_ section: ConfigurationSection) throws(CommandFailure) -> [PriceArea] {
        var areas: [PriceArea] = []
        for part in try section.sections("areas", keys: ["countries"]) {
            let countries = try countries(part)
            guard countries.count > 1 else {
                throw part.failure(
                    "countries", "an area needs two countries or more", remedy: "add one")
            }
            areas.append(PriceArea(countries: countries))
        }
        return areas
    }

    // MARK: As the file writes them

    private typealias Pair = ConfigurationTree.Pair

    static func tree(_ cost: LinkCost) -> ConfigurationTree {
        let cards: [ConfigurationTree] = cost.cards.map { price in
            let lists = [
                ("origin", price.origins.map(\.name)), ("funding", price.fundings.map(\.name)),
            ]
            let conditions = lists.filter { !$1.isEmpty }.map { key, words in
                Pair(key: key, value: .list(words.map { .text($0) }))
            }
            return .mapping(conditions + pairs(price.fees))
        }
        return .mapping(
            [Pair(key: "link", value: .text(cost.link))] + pairs(cost.fees)
                + SurchargePart.pairs(cost)
                + (cards.isEmpty ? [] : [Pair(key: "cards", value: .list(cards))]))
    }

    static func tree(_ area: PriceArea) -> ConfigurationTree {
        ["countries": .list(area.countries.map { .text($0.code) })]
    }

    private static func pairs(_ fees: FeeSchedule) -> [Pair] {
        [
            Pair(key: "basis_points", value: .number(Int(fees.basisPoints))),
            Pair(key: "fixed_minor_units", value: .number(Int(fees.fixedMinorUnits))),
        ]
    }
}
