public import Payments
import Primitives

/// The facts of an attempt that routing may look at.
public struct RoutingRequest: Hashable, Sendable {
    public let amount: Money
    public let brand: CardBrand
    /// Of the billing address, in capitals.
    public let country: String?
    public let kind: PaymentKind
    public let merchant: MerchantID
    /// The law under which the merchant's cards are kept.
    public let jurisdiction: String
    /// These three choose among a link's prices.
    public var funding = CardFunding.unknown
    public var cardCountry: Country?
    public var merchantCountry: Country?

    public init(
        amount: Money, brand: CardBrand, country: String?, kind: PaymentKind, merchant: MerchantID,
        jurisdiction: String
    ) {
        self.amount = amount
        self.brand = brand
        self.country = country
        self.kind = kind
        self.merchant = merchant
        self.jurisdiction = jurisdiction
    }
}

/// The way in which one of the permitted links is chosen.
public enum RoutingStrategy: String, Sendable, CaseIterable {
    /// The highest chance of an approval, less cost and latency at their weights.
    case best
    case cheapest, fastest
    /// The first that can take the attempt.
    case ordered
    /// By chance, in the proportion of a rule's weights.
    case weighted
}

/// Restricts the attempts that meet all its conditions to some links.
public struct RoutingRule: Hashable, Sendable {
    public var name: String
    /// An empty list is no condition.
    public var currencies: [Currency] = []
    public var brands: [CardBrand] = []
    public var countries: [String] = []
    public var kinds: [PaymentKind] = []
    public var merchants: [MerchantID] = []
    public var jurisdictions: [String] = []
    /// In minor units.
    public var amounts: ClosedRange<Int64> = 0...Money.chargeMaximum
    /// In order of preference. No other link gets the attempt, not even as a fallback.
    public var links: [String]
    /// One for each link, or none.
    public var weights: [Int] = []
    /// Nil for the policy's.
    public var strategy: RoutingStrategy?

    public init(name: String, links: [String]) {
        self.name = name
        self.links = links
    }

    var isAboutPayments: Bool {
        !currencies.isEmpty || !kinds.isEmpty || amounts != 0...Money.chargeMaximum
    }

    func matches(_ request: RoutingRequest) -> Bool {
        amounts.contains(request.amount.minorUnits)
            && (currencies.isEmpty || currencies.contains(request.amount.currency))
            && (kinds.isEmpty || kinds.contains(request.kind))
            && matches(request.brand, request.country, request.merchant, request.jurisdiction)
    }

    func matches(
        _ brand: CardBrand, _ country: String?, _ merchant: MerchantID, _ jurisdiction: String
    ) -> Bool {
        (brands.isEmpty || brands.contains(brand))
            && (countries.isEmpty || countries.contains(country ?? ""))
            && (merchants.isEmpty || merchants.contains(merchant))
            && (jurisdictions.isEmpty || jurisdictions.contains(jurisdiction))
    }
}

/// The rules and weights by which links are chosen.
public struct RoutingPolicy: Hashable, Sendable {
    public var name = "main"
    public var strategy = RoutingStrategy.best
    /// The first that matches counts.
    public var rules: [RoutingRule] = []
    /// The largest share of attempts for other links than the preferred one, 0 to 50 per cent.
    public var explorationPercent = 10
    /// The points of approval rate that a cost of one per cent of the amount is worth.
    public var costWeight = 1
    /// The points of approval rate that a second of latency is worth.
    public var latencyWeight = 1
    /// The further acquirers that one request may ask.
    public var fallbackCountMax = 1
    /// The declines that are followed by a fallback: by default those about the way to the issuer,
    /// not about the card.
    public var fallbackCodes = ["03", "19", "58", "91", "92", "96"]

    /// Each is compared with every attempt.
    public static let ruleCountMax = 100

    public init() {}
}

/// The part `routing` of a node's file.
public struct RoutingSettings: Hashable, Sendable {
    public var policy = RoutingPolicy()
    /// Decides `experimentPercent` of the payments.
    public var experiment: RoutingPolicy?
    public var experimentPercent = 0
    /// Decides nothing; its choice is recorded.
    public var shadow: RoutingPolicy?
    public var costs: [LinkCost] = []
    /// Besides the EEA.
    public var areas: [PriceArea] = []
    /// The node's, which is that of the shards it leads.
    public var jurisdiction = ""

    public init() {}

    /// The policy of a payment: the same for all its attempts, at every node.
    public func policy(of payment: PaymentID) -> RoutingPolicy {
        guard let experiment else { return policy }
        // FNV-1a, with the name, so that the next experiment gets other payments.
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in experiment.name.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        for byte in payment.stem.text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        return Int((hash >> 16) % 100) < experimentPercent ? experiment : policy
    }
}
