import Cluster
import Gateway
import Payments
import Records

extension CommandContext {
    /// The fact that ends the wait of a subscription whose `pending_setup_intent` this is, once it
    /// has succeeded or was canceled. The caller holds the lane of the intent's customer.
    func followSubscription(of intent: SetupIntent) async -> [ShardEvent] {
        var method: PaymentMethodID?
        switch intent.status {
        case .succeeded(let saved, _, _): method = saved.id
        case .canceled: break
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing, .accepted:
            return []
        }
        guard let id = intent.facts.customer, let details = await replica.customer(id)?.details
        else {
            return []
        }
        // The waiting one is nearly always the newest.
        for id in details.billing.subscriptions.reversed() {
            guard
                case .subscription(var next)? = await replica.record(
                    RecordID(.subscription, id.stem)),
                next.pendingSetup == intent.facts.id
            else { continue }
            next.version += 1
            next.pendingSetup = nil
            if next.savesDefaultMethod, let method { next.defaultMethod = method }
            return [.recordChanged(.subscription(next), told: .subscriptionUpdated)]
        }
        return []
    }
}
