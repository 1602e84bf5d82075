import Clearing
import Cluster
import Environment
package import Payments
import Primitives
import StateStore

/// Posts surpluses to the shard's books with their links, on every replica.
enum SurplusBooks {
    static func addKeys(
        of events: [PaymentEvent], _ scope: PaymentScope, _ group: GroupID,
        to keys: inout [AggregateKey]
    ) {
        for case .processor(.surplus(let event)) in events {
            keys.append(
                .books(MerchantMode(scope), event.amount.currency, with: event.link, in: group))
        }
    }

    /// Posts the entries that the payment's surpluses have gained since `before`.
    static func post(
        _ payment: Payment, since before: [Surplus], _ context: EntryContext,
        _ table: inout GatewayMachine.Table
    ) {
        for surplus in payment.surpluses {
            let attempt = payment.attempts[surplus.attempt]
            let count = surplus.number < before.count ? before[surplus.number].ledger.count : 0
            // In a merchant's own account it is none of the gateway's money.
            guard surplus.ledger.count > count, attempt.arrangement?.payee == .gateway else {
                continue
            }
            let (owner, link) = (MerchantMode(PaymentScope(payment)), attempt.trace.link)
            let subject = PostingSubject(.surplus, payment.id.stem, of: payment.merchant)
            GatewayMachine.post(
                surplus.ledger[count...], of: subject, owner, toLink: link, surplus.amount.currency,
                context, &table)
        }
    }
}

/// Opens and resolves the breaks of surpluses in the entries of their payment.
struct SurplusParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        !payment.surpluses.isEmpty
    }

    func followsOthers(on payment: Payment) -> Bool { payment.surpluses.contains(where: \.isDue) }

    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        let rows = await SurplusBreaks(shard).rows(after: step.events, of: step.new)
        return rows.isEmpty ? [] : [.stored(rows)]
    }
}

/// The break of a surplus is open for as long as its way back is refused.
package struct SurplusBreaks {
    let shard: ShardGateway

    package init(_ shard: ShardGateway) { self.shard = shard }

    /// The breaks that these events, which led to the payment, open or resolve.
    package func rows(after events: [PaymentEvent], of payment: Payment, note: String? = nil) async
        -> [MoneyRow]
    {
        var rows: [MoneyRow] = []
        for case .processor(.surplus(let event)) in events {
            let surplus = payment.surpluses[event.number]
            let id = ClearingBreak.id(of: surplus, in: payment.id)
            if case .refused(_, let code) = event.step, surplus.isRefused {
                let credit =
                    "\(surplus.amount.minorUnits) \(surplus.amount.currency.code) "
                    + "of credit \(surplus.credit.id)"
                var detail =
                    "they refused to send \(credit) back to the payer, with code \(code): "
                    + "sunny settlement return \(id)"
                // No processor has refused this one: `WindowOfDoubt` has kept it.
                if code == "crossed" {
                    detail =
                        "\(credit) is kept, as the other credit has gone back. Return it only if "
                        + "the shop ordered that refund; otherwise pay the shop, and run "
                        + "sunny settlement return \(id) --by-hand"
                }
                let found = ClearingBreak(
                    id: id, kind: .state, source: event.link, subject: "\(payment.id)",
                    detail: detail, since: event.at)
                let money = BreakMoney(refused: surplus, of: payment)
                rows.append(.break(found.with(money, in: shard.host.clusterVersion)))
            } else if !surplus.isRefused, !surplus.refunds.isEmpty,
                var found = await shard.replica.clearingBreak(id), found.resolution == nil
            {
                found.explain(note ?? "the payer has the money after all")
                rows.append(.break(found))
            }
        }
        return rows
    }
}
