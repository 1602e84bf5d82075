import Cluster
import Environment
package import Payments
package import Primitives
package import Records
import StateStore

/// Reserves refunds and payouts against merchants' balances from their decision until their
/// proposal has ended, so that those in flight see each other.
///
/// No await lies between reading a balance and reserving against it.
package actor BalanceReserves: LoopActor {
    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let replica: Replica<GatewayMachine>
    private var group: GroupID { replica.group }
    /// Reserved refunds of merchants with a limit.
    private var tentative = TentativeDebits()
    /// The payout that is being proposed.
    private var pendingPayout: PayoutTerms?

    init(_ replica: Replica<GatewayMachine>) {
        self.replica = replica
        loop = replica.host.loop
    }

    /// Has a command decided, and reserves its debits.
    ///
    /// - Parameters:
    ///   - limit: how far the merchant's balance may fall below zero, in minor units.
    ///   - decide: takes the largest refund: the balance, less the reserves, plus the limit.
    func decide(
        _ command: PaymentCommand, on payment: Payment, limit: Int64,
        by decide: @Sendable (_ refundMaximum: Int64) -> Result<[PaymentEvent], Refusal>
    ) async -> Result<[PaymentEvent], Refusal> {
        let books = AggregateKey.merchantBooks(PaymentScope(payment), in: group)
        var found: GatewayAggregate?
        if case .refund = command { found = await replica.fetch(books) }
        // The books may have changed since they were fetched; they are still in memory then.
        var balance: Int64 = 0
        if case .books(let sums, _)? = replica.aggregate(books) ?? found {
            balance = sums.merchantBalance
        }
        let taken = reserved(in: books)
        let (least, isBeyond) = balance.subtractingReportingOverflow(taken)
        let decision = decide(isBeyond ? 0 : max(0, least + limit))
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
    package func decidePayout(
        _ terms: PayoutTerms, _ metadata: Metadata, by read: PayoutRule, random: any RandomSource
    ) async -> Result<Payout, Refusal> {
        var rule = read
        let keys = rule.funds.map { AggregateKey.books(terms.owner, $0.currency, in: group) }
        for (place, key) in keys.enumerated() {
            rule.funds[place].books = LedgerBalances(await replica.fetch(key))
        }
        // Refunds need no lane. Books that they have changed meanwhile are still in memory.
        for (place, key) in keys.enumerated() {
            if let newer = replica.aggregate(key) { rule.funds[place].books = .init(newer) }
            rule.funds[place].inFlight = reserved(in: key)
        }
        let id = PayoutID(
            stem: IdentifierStem(slot: terms.owner.merchant.stem.slot, random: random))
        let payable = rule.share(of: terms.amount.currency).payable
        let booksHold = replica.host.clusterVersion.supports(.heldFunds)
        let decision =
            terms.period == nil
            ? Payout.create(id, terms, metadata: metadata, payable: payable)
            : Payout.schedule(id, terms, payable: payable, booksHold: booksHold)
        if case .success(let payout) = decision { pendingPayout = payout.terms }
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
