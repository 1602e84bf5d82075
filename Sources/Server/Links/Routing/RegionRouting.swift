package import Payments
package import Primitives
import Resilience
package import Routing

/// One node's learned figures of a region's links, for operators.
package struct RoutingStatus: Sendable {
    package let region: String
    package let links: [LinkHealth]
    /// The oldest first.
    package let changes: [(at: Timestamp, change: HealthChange)]
    package let fallbackCount: Int
    /// Fallbacks that the schemes' limits or the budget prevented.
    package let withheldCount: Int
}

/// A node's routing for one region: the router, and the limits of fallbacks. Shards store its
/// decisions, and from time to time its rates.
struct RegionRouting: Sendable {
    var router: Router
    var declines = DeclineHistory()
    /// When an issuer is down every acquirer declines: fallbacks must not double their load.
    var budget: RetryBudget
    var changes: [(at: Timestamp, change: HealthChange)] = []
    var fallbackCount = 0
    var withheldCount = 0

    /// A screenful.
    static let changeCountMax = 20

    init(_ settings: RoutingSettings, links: [LinkOptions], at now: MonotonicInstant) {
        router = Router(settings, links: links.map(\.name))
        guard let budget = RetryBudget(percent: 20, minimumPerSecond: 10, at: now) else {
            preconditionFailure("the budget of fallbacks is out of range")
        }
        self.budget = budget
    }
}

extension RoutingRequest {
    package init(
        _ payment: Payment, _ method: PaymentMethodSnapshot, _ kind: PaymentKind,
        jurisdiction: String, merchantCountry: Country? = nil
    ) {
        self.init(
            amount: payment.terms.amount, brand: method.instrument.brand,
            country: method.billing.country,
            kind: kind, merchant: payment.merchant, jurisdiction: jurisdiction)
        funding = method.instrument.card?.funding ?? .unknown
        cardCountry = method.instrument.card?.issuance.country
        self.merchantCountry = merchantCountry
    }
}

extension LinkStatus {
    /// Whether the link can take an attempt. One whose owner is new counts as down.
    func routeStanding(for kind: PaymentKind?) -> Route.Standing {
        guard standing == .open else { return .drained }
        guard connection == .up else { return .down }
        return mayAdmit && kind.map(shutKinds.contains) != true ? .usable : .breakerOpen
    }
}
