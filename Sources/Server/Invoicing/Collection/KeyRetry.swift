import Billing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Brings an invoice's next attempt forward when its link has got another credential. The scheduler
/// then paces the attempts. The caller holds no lane. Loop only.
struct KeyRetry {
    let shard: ShardGateway

    /// False if the invoice has to be checked again, also without a further change.
    func check(_ id: InvoiceID) async -> Bool {
        guard let invoice: Invoice = await shard.replica.stored(id.stem) else { return true }
        switch invoice.collection {
        case .none, .scheduled: break
        case .finalizes, .requested, .running, .closing, .held: return false
        }
        let isNew = await mayHaveNewKey(invoice)
        guard isNew || invoice.collection == .none else { return true }
        guard let mark = shard.work.beginUnlessHeld(.timer(.invoice, id.stem, invoice.owner))
        else { return false }
        defer { mark.end() }
        let decision = await BillingDesk(shard, of: invoice.owner)
            .commit(.keyChecked(id, isNew: isNew), of: invoice.customer)
        guard let decision else { return false }
        return !isNew || invoice.collection != .none || !decision.facts.isEmpty
    }

    private func mayHaveNewKey(_ invoice: Invoice) async -> Bool {
        // A refusal has no time, and another one takes none of the payment's attempts.
        if case .refused? = invoice.obstacle { return true }
        guard let id = invoice.payment,
            case .payment(let recorded)? = await shard.replica.fetch(.payment(id, in: shard.group)),
            let sent = recorded.payment.attempts.last?.trace.transmittedAt,
            let changed = ProcessorCards(shard).keyChange(for: recorded.payment)
        else { return false }
        // In test mode only the payment's stamp is by the real clock.
        return changed >= min(sent, recorded.changed ?? sent)
    }
}
