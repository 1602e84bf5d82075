import Cluster
import Environment
import Payments
import Primitives
import StateStore

// The largest refund that a merchant's balance allows: the balance, less the proposals in flight,
// plus the merchant's limit below zero.

extension ShardGateway {
    /// Decides a command on the payment's present state, with no await between reading the balance
    /// and reserving the refund.
    func decideWithinBalance(
        _ payment: Payment, _ command: PaymentCommand
    ) async -> Result<[PaymentEvent], Refusal> {
        let account = await account(payment.merchant)
        let fees = account?.settings.fees ?? options.fees
        let wanted =
            account.map { $0.settings.balanceLimit(isLive: payment.isLive) }
            ?? options.balanceLimits[payment.merchant, isLive: payment.isLive]
        guard let limit = wanted?.minorUnits(in: payment.terms.amount.currency) else {
            return decide(payment, command, fees: fees, refundMaximum: nil)
        }
        let books = AggregateKey.merchantBooks(PaymentScope(payment), in: group)
        var found: GatewayAggregate?
        if case .refund = command { found = await replica.fetch(books) }
        return decide(payment, command, fees, limit: limit, books: books, found: found)
    }

    private func decide(
        _ payment: Payment, _ command: PaymentCommand, _ fees: FeeSchedule, limit: Int64,
        books: AggregateKey, found: GatewayAggregate?
    ) -> Result<[PaymentEvent], Refusal> {
        // The books may have changed since they were fetched; they are still in memory then.
        var balance: Int64 = 0
        if case .books(let sums, _)? = replica.aggregate(books) ?? found {
            balance = sums.merchantBalance
        }
        let taken = reserved(in: books)
        let (least, isBeyond) = balance.subtractingReportingOverflow(taken)
        let decision = decide(
            payment, command, fees: fees, refundMaximum: isBeyond ? 0 : max(0, least + limit))
        if case .success(let events) = decision {
            tentative.reserve(events, of: payment, from: books)
        }
        return decision
    }

    /// The debits of proposals in flight, in minor units.
    private func reserved(in books: AggregateKey) -> Int64 {
        let refunds = tentative.sum(from: books) { payment in
            let key = AggregateKey.payment(payment, in: group)
            guard case .payment(let current)? = replica.aggregate(key) else { return nil }
            return current.payment.version
        }
        guard let pendingPayout,
            books == .books(pendingPayout.owner, pendingPayout.amount.currency, in: group)
        else {
            return refunds
        }
        return refunds + pendingPayout.amount.minorUnits
    }

    /// Decides a new payout, and reserves its amount. In the treasury's lane.
    func decidePayout(_ terms: PayoutTerms, _ metadata: Metadata) async -> Result<Payout, Refusal> {
        let key = AggregateKey.books(terms.owner, terms.amount.currency, in: group)
        let found = await replica.fetch(key)
        let books = LedgerBalances(replica.aggregate(key) ?? found)
        let id = PayoutID(stem: newStem(in: terms.owner.merchant.stem.slot))
        let decision = Payout.create(
            id, terms, metadata: metadata, payable: books.payable(reserved: reserved(in: key)))
        if case .success = decision { pendingPayout = terms }
        return decision
    }

    /// Releases the reservation: the proposal is in the books now, or was rejected.
    func release(_ facts: [ShardEvent]) {
        if case .recordChanged(.money(.payout), _)? = facts.first { pendingPayout = nil }
        guard !tentative.isEmpty else { return }
        for case .payment(let scope, _, _) in facts {
            tentative.release(scope.payment, from: .merchantBooks(scope, in: group))
        }
    }
}
