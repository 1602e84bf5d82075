import Cluster
package import Environment
package import Gateway
package import Payments
import Primitives

/// Starts the payments of invoices that are due.
package actor InvoiceService: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    package nonisolated let dueKinds = [RecordKind.invoice]
    private let shard: ShardGateway

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    package func perform(due id: RecordID) async {
        guard let invoice: Invoice = await shard.replica.stored(id.stem), let due = invoice.due
        else { return }
        let new = NewPayment(
            terms: invoice.terms, method: .stored(invoice.card), confirm: true,
            presence: ConfirmationContext(isOffSession: true))
        let context = CommandContext(shard, of: invoice.owner)
        switch await shard.startPayment(
            new, of: invoice.owner, with: InvoicePayment(id: id, due: due),
            deadline: loop.now + .seconds(25))
        {
        // Left to the merchant: the card is gone, or may have been charged before a restore.
        case .failure(.adopted), .outcome(.refused(.noSuchPaymentMethod, _), _):
            _ = await context.commit(EndInvoice(id: id))
        // The invoice has its payment, or stays due and is retried.
        case .outcome, .failure: break
        }
    }
}

private struct InvoicePayment: PaymentStarter {
    let id: RecordID
    let due: Timestamp
    var lane: Lane { .record(id) }

    func naming(_ payment: PaymentID, in shard: ShardGateway) async -> MerchantRecord? {
        let invoice: Invoice? = await shard.replica.stored(id.stem)
        return invoice?.ended(by: payment).map { .invoice($0) }
    }
}

private struct EndInvoice: RecordCommand {
    let id: RecordID

    func lanes(in context: CommandContext) -> [Lane] { [.record(id)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let invoice: Invoice? = await context.shard.replica.stored(id.stem)
        guard let next = invoice?.ended(by: nil) else { return .reply(.failure(.unavailable)) }
        return try .storing(.invoice(next))
    }
}
