import Gateway
import Payments
import Records

/// The sessions whose pages wait until the shop has answered `checkout.session.completed`.
///
/// Only the shard's leader knows them. A new one finds them among the unanswered events.
struct AwaitedDeliveries: Sendable {
    private var endpoints: [SessionID: [EndpointID]] = [:]

    /// As long as Stripe's page waits.
    static let patience = Duration.seconds(10)

    func contains(_ session: SessionID) -> Bool { endpoints[session] != nil }

    /// False where no endpoint is waited for.
    mutating func begin(_ session: CheckoutSession, for all: [WebhookEndpoint]) -> Bool {
        let wanting = all.filter { $0.wants(.sessionCompleted) }.map { $0.id }
        guard session.terms.successURL != nil, !wanting.isEmpty else { return false }
        endpoints[session.id, default: []] += wanting
        return true
    }

    /// Any answer counts, and so does a failed connection: a retry comes too late.
    mutating func answered(_ session: SessionID, by endpoint: EndpointID) {
        let rest = endpoints[session]?.filter { $0 != endpoint } ?? []
        endpoints[session] = rest.isEmpty ? nil : rest
    }

    mutating func end(_ session: SessionID) { endpoints[session] = nil }
}
