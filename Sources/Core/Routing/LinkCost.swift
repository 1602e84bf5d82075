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

    /// A further price for all but some countries or currencies.
    public struct Surcharge<Subject: Hashable & Sendable>: Hashable, Sendable {
        public let exempt: [Subject]
        public let basisPoints: Int64

        public init(basisPoints: Int64, exempt: [Subject]) {
            self.exempt = exempt
            self.basisPoints = basisPoints
        }

        fileprivate func fee(for amount: Money, of subject: Subject?) -> Int64 {
            guard let subject, !exempt.contains(subject) else { return 0 }
            return FeeSchedule(basisPoints: basisPoints, fixedMinorUnits: 0).fee(for: amount)
        }
    }

    public let link: String
    /// Interchange and scheme fees for cards from beyond the countries in which it acquires.
    public var crossBorder: Surcharge<Country>?
    /// For payments in a currency that it does not settle.
    public var conversion: Surcharge<Currency>?
    /// For the cards that no other price is for.
    public let fees: FeeSchedule
    /// The first that matches counts.
    public let cards: [CardPrice]

    public init(link: String, fees: FeeSchedule, cards: [CardPrice] = []) {
        self.link = link
        self.fees = fees
        self.cards = cards
    }

    /// Sets a candidate's cost, which is never above the amount.
    func price(
        _ candidate: inout Route.Candidate, for request: RoutingRequest, _ origin: CardOrigin?
    ) {
        let amount = request.amount
        var cost = fees(for: origin, request.funding).fee(for: amount)
        func add(_ fee: Int64?) -> Int64 {
            let part = min(fee ?? 0, amount.minorUnits - cost)
            cost += part
            return part
        }
        candidate.surcharges.crossBorder = add(
            crossBorder?.fee(for: amount, of: request.cardCountry))
        candidate.surcharges.conversion = add(conversion?.fee(for: amount, of: amount.currency))
        candidate.cost = cost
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
        return Route.Border(merchant: merchant, origin: CardOrigin(card, for: merchant, in: areas))
    }
}

extension CardOrigin {
    /// - Parameter areas: those beside the EEA.
    public init(_ card: Country, for merchant: Country, in areas: [PriceArea]) {
        func hasBoth(_ area: PriceArea) -> Bool {
            area.countries.contains(card) && area.countries.contains(merchant)
        }
        self =
            card == merchant
            ? .domestic
            : hasBoth(.eea) || areas.contains(where: hasBoth) ? .regional : .international
    }
}
