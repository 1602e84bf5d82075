import Node
import Payments

/// `/admin/replica?payments=pi_1,pi_2`: those payments as this node's own replicas have them.
/// Unlike `/admin/payments`, it reads no other rows, so its cost does not grow with the cluster.
package struct ReplicaPage: Codable, Sendable {
    /// So many ids fit into the target of a signed request. Further ones are ignored.
    package static let paymentCountMax = 100

    /// Without those that this node does not have.
    package let payments: [PaymentRecord]

    /// Nil when this node's replicas cannot be made current.
    init?(_ node: Node, _ parameters: [String: String]) async {
        let names = (parameters["payments"] ?? "").split(separator: ",")
        let ids = names.prefix(Self.paymentCountMax).compactMap { PaymentID(String($0)) }
        guard let found = await PaymentFinder(node).ownCopies(of: ids) else { return nil }
        payments = found.map { PaymentRecord($0) }
    }
}
