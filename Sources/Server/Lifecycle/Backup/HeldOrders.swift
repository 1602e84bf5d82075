import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import StateStore

/// Finds the `HeldOrder`s of a closed shard. Loop only.
struct HeldOrders {
    let shard: ShardGateway

    /// The rows of one entry.
    private static let rowCountMax = 256

    /// Commits their breaks, which keep them from being sent once the shard is open.
    func hold() async throws {
        let rows = await breaks().map(MoneyRow.break)
        for start in stride(from: 0, to: rows.count, by: Self.rowCountMax) {
            try await shard.commit([.stored(Array(rows[start...].prefix(Self.rowCountMax)))])
        }
    }

    func breaks() async -> [ClearingBreak] {
        guard let position = await shard.replica.replayPosition() else { return [] }
        var found: [ClearingBreak] = []
        for case .payment(let recorded) in await shard.replica.openAggregates(.payment) {
            let payment = recorded.payment
            for refund in payment.unansweredRefunds.map({ payment.refunds[$0] })
            where position.isLater(refund.created, isLive: payment.isLive) {
                found.append(
                    report(
                        .refund(payment.id, number: refund.number), of: "\(payment.id)",
                        over: Money(
                            minorUnits: refund.amount, currency: payment.terms.amount.currency),
                        at: refund.trace.link, isLive: payment.isLive))
            }
        }
        for case .record(.money(.payout(let payout))) in await shard.replica.openAggregates(.payout)
        where payout.state == .pending {
            let (terms, isLive) = (payout.terms, payout.terms.owner.isLive)
            guard position.isLater(terms.created, isLive: isLive) else { continue }
            found.append(
                report(
                    .payout(payout.id), of: "\(payout.id)", over: terms.amount, at: terms.bank,
                    isLive: isLive))
        }
        return found
    }

    private func report(
        _ order: HeldOrder, of subject: String, over amount: Money, at source: String, isLive: Bool
    ) -> ClearingBreak {
        let name = if case .refund = order { "refund" } else { "payout" }
        return ClearingBreak(
            id: order.breakID, kind: .unproven, source: source, subject: subject,
            detail: "a \(name) of \(amount.minorUnits) \(amount.currency.code) was ordered after "
                + "the restored moment, and is not known as sent",
            since: shard.clock.now(isLive: isLive)
        ).with(.noted(amount), in: shard.host.clusterVersion)
    }
}
