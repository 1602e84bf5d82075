package import Cluster
package import Payments
import Primitives
package import Records
import StateStore

// Reads sessions and links from a replica.

extension CheckoutSubject {
    fileprivate var id: RecordID {
        switch self {
        case .session(let id): RecordID(.session, id.stem)
        case .link(let id): RecordID(.paymentLink, id.stem)
        }
    }
}

extension Replica where Machine == GatewayMachine {
    /// Nil also for that of another merchant or mode.
    package func record(_ subject: CheckoutSubject, of owner: MerchantMode) async -> CheckoutRecord?
    {
        guard case .checkout(let record)? = await record(subject.id), record.owner == owner else {
            return nil
        }
        return record
    }

    package func session(_ id: SessionID) async -> CheckoutSession? { await stored(id.stem) }

    func link(_ id: PaymentLinkID, of owner: MerchantMode) async -> PaymentLink? {
        if case .link(let link)? = await record(.link(id), of: owner) { link } else { nil }
    }
}
