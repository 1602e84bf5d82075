public import Payments

/// An acquirer's price for an approved attempt.
public struct LinkCost: Hashable, Sendable {
    /// The price of the cards that meet both conditions.
    public struct CardPrice: Hashable, Sendable {
        /// An empty list is no condition.
        public let origins: [CardOrigin]
        public let fundings: [CardFunding]
        public let fees: FeeSchedule

        public init(origins: [CardOrigin], fundings: [CardFunding], fees: FeeSchedule) {
            self.origins = origins
            self.fundings = fundings
            self.fees = fees
        }

        /// Whether it leaves no card to a later price.
        public func hides(_ later: CardPrice) -> Bool {
            func covers<Value: Equatable>(_ own: [Value], _ other: [Value]) -> Bool {
                own.isEmpty || !other.isEmpty && other.allSatisfy(own.contains)
            }
            return covers(origins, later.origins) && covers(fundings, later.fundings)
        }
    }

    public let link: String
    /// For the cards that no other price is for.
    public let fees: FeeSchedule
    /// The first that matches counts.
    public let cards: [CardPrice]

    public init(link: String, fees: FeeSchedule, cards: [CardPrice] = []) {
        self.link = link
        self.fees = fees
        self.cards = cards
    }

    /// - Parameter origin: nil unless the countries of card and merchant are known.
    func fees(for origin: CardOrigin?, _ funding: CardFunding) -> FeeSchedule {
        cards.first { price in
            (price.origins.isEmpty || origin.map(price.origins.contains) == true)
                && (price.fundings.isEmpty || price.fundings.contains(funding))
        }?.fees ?? fees
    }
}

/// Countries between which a payment is regional.
public struct PriceArea: Hashable, Sendable {
    public let countries: [Country]

    public init(countries: [Country]) { self.countries = countries }

    /// The European Economic Area: the EU with Iceland, Liechtenstein and Norway, and the parts of
    /// the EU that have codes of their own.
    public static let eea = PriceArea(
        countries: """
            AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IT LT LU LV MT NL PL PT RO SE SI SK \
            IS LI NO AX GF GP MF MQ RE YT
            """.split(separator: " ").compactMap { Country(code: String($0)) })
}

extension RoutingSettings {
    /// Nil unless the countries of card and merchant are known.
    func border(of request: RoutingRequest) -> Route.Border? {
        guard let card = request.cardCountry, let merchant = request.merchantCountry else {
            return nil
        }
        func hasBoth(_ area: PriceArea) -> Bool {
            area.countries.contains(card) && area.countries.contains(merchant)
        }
        let origin: CardOrigin =
            card == merchant
            ? .domestic
            : hasBoth(.eea) || areas.contains(where: hasBoth) ? .regional : .international
        return Route.Border(merchant: merchant, origin: origin)
    }
}
