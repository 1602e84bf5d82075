public import Environment
public import Payments
public import Primitives
public import Records
import Risk
public import Routing

/// The gateway's settings.
public struct GatewayOptions: Sendable {
    /// The time for which the answer to a capture or refund waits for the acquirer.
    public var advicePatience: Duration = .seconds(3)
    /// The same for commands whose caller is gone: their record is completed soon.
    public var adoptedPatience: Duration = .seconds(30)
    /// The largest age of a decision when its message is written.
    public var sendWithin: Duration = .seconds(5)
    /// The longest pause between two attempts to deliver an effect: unknown outcomes must resolve
    /// within a minute.
    public var retryMax: Duration = .seconds(5)
    public var fees = FeeSchedule(basisPoints: 290, fixedMinorUnits: 30)
    /// The options that links grant to holds. Partial approvals are not among them: they are
    /// reversed.
    public var offer = HoldOptions(
        allowsIncrements: true, allowsMulticapture: true, overcapturePercent: 15)
    /// The lifetime of holds in test mode: as in live mode, unless a test wants to see them end.
    public var testHoldSeconds = Hold.lifetimeSeconds
    /// The test clock's lead in a shard that has stored none, in milliseconds. It is negative in a
    /// demo with sample data, whose test time begins in the past.
    public var firstTestLead: Int64 = 0
    /// The lowest balances that refunds may lead to; unlimited by default.
    public var balanceLimits = BalanceLimits()
    /// The names and profiles of the merchants in the nodes' files.
    public var names: [MerchantID: String] = [:]
    public var profiles: [MerchantID: MerchantProfile] = [:]
    /// By link, for those whose acquirers assign merchant numbers and terminals.
    public var identities: [String: LinkIdentities] = [:]
    /// The acquirers and banks that exchange files.
    public var sources: [ClearingSource] = []
    /// Nil for the first usable link, without fallbacks.
    public var routing: RoutingSettings?
    /// The rows that a split reads at a time: some milliseconds of the loop, and more than payments
    /// change meanwhile.
    public var splitRowCount = 2048
    public var bounds = WorkBounds()
    /// The cards of the jurisdiction whose histories the node keeps.
    public var cardHistoryCount = CardTable.usualCountMax
    /// Set by the node.
    public var rates: (any RateSource)?
    public var law: (any LawSource)?
    public var sanctions: (any SanctionsSource)?
    /// Whether a feature flag is on for a merchant. Loop only.
    public var isOn: @Sendable (FeatureFlag, MerchantID) -> Bool = { _, _ in true }
    /// Finds the time zone of a report by its name.
    public var timeZone: @Sendable (String) -> ZoneOffsets? = { _ in nil }
    public var atlas: (any AddressAtlas)?

    public init() {}

    /// A merchant's profile: its account's, or the file's until the account has taken that over.
    package func profile(of merchant: MerchantID, _ account: Account?) -> MerchantProfile {
        if let account, !account.followsFiles || !account.settings.profile.isEmpty {
            return account.settings.profile
        }
        return profiles[merchant] ?? MerchantProfile()
    }

    /// Nil for a merchant with one price for all methods.
    package func prices(of account: Account?) -> PriceList? {
        guard let account, !account.settings.prices.isEmpty else { return nil }
        let (home, areas) = (profile(of: account.id, account).country, routing?.areas ?? [])
        return PriceList(account.settings.prices) { issuer in
            home.map { CardOrigin(issuer, for: $0, in: areas) }
        }
    }

    package func offer(isLive: Bool) -> HoldOptions {
        isLive ? offer : offer.lasting(seconds: testHoldSeconds)
    }
}
