import Clearing
import Cluster
import Connectors
import Links
import Payments
import Primitives

/// Holds a refund for an operator if the reports that have closed its window lack its payment.
/// Another acquirer may settle that, and no report would then show a lost refund. Loop only.
struct UnreportedRefund {
    let shard: ShardGateway

    /// True until the break is stored, which then holds the refund.
    func beginsHold(of effect: Effect, of payment: Payment) async -> Bool {
        guard case .refund(let number) = effect.kind, payment.refunds[number].reason != .duplicate,
            shard.window.recordsHaveReleased(effect, of: payment),
            let books = shard.routing.directory.connector(of: effect.trace.link)
                as? any ProcessorBooks,
            books.hasNumberedReports, await !isReported(payment),
            case let id = HeldOrder.refund(payment.id, number: number).breakID,
            await shard.replica.clearingBreak(id) == nil
        else { return false }
        let money = Money(
            minorUnits: payment.refunds[number].amount, currency: payment.terms.amount.currency)
        let found = ClearingBreak(
            id: id, kind: .unproven, source: effect.trace.link, subject: "\(payment.id)",
            detail: "a refund of \(money.minorUnits) \(money.currency.code) may repeat a lost one, "
                + "as no report has its payment: look it up at \(effect.trace.link)",
            since: shard.clock.now(isLive: payment.isLive)
        ).with(.noted(money), in: shard.host.clusterVersion)
        _ = await shard.proposeCertainly([.stored([.break(found)])])
        shard.services.wake()
        return true
    }

    private func isReported(_ payment: Payment) async -> Bool {
        guard case .capture(let attempt, let number, _)? = payment.captureEffect?.kind,
            payment.isSettled(.capture(attempt: attempt, number: number))
        else { return false }
        for transaction in BalanceTransaction.Source.payment(payment).transactions {
            let overdue = await shard.replica.clearingBreak("\(transaction.id)")
            if overdue?.booking?.action == .elsewhere { return false }
        }
        return true
    }
}
