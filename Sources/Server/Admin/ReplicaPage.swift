import Gateway
import Node
import Payments

/// `/admin/replica?payments=pi_1,pi_2`: those payments as this node's own replicas have them.
/// Unlike `/admin/payments`, it reads no other rows, so its cost does not grow with the cluster.
package struct ReplicaPage: Codable, Sendable {
    /// So many ids fit into the target of a signed request. Further ones are ignored.
    package static let paymentCountMax = 20

    /// Without those that do not exist.
    package private(set) var payments: [PaymentRecord] = []

    /// Nil where this node has no current replica of a payment's shard.
    init?(_ node: Node, _ parameters: [String: String]) async {
        let names = (parameters["payments"] ?? "").split(separator: ",")
        for name in names.prefix(Self.paymentCountMax) {
            guard let id = PaymentID(String(name)) else { continue }
            switch await PaymentFinder(node).history(of: id) {
            case .found(let recorded): payments.append(PaymentRecord(recorded.payment))
            case .missing: continue
            case .unknown: return nil
            }
        }
    }
}
