import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

// The original of a restored cluster may have taken orders after the archive's end.
//
//   an adopted charge                                     leads to
//   ----------------------------------------------------  ----------------------------
//   is the payment of a session, with its amount          `SettleSession`
//   is taken by an invoice, with its amount               nothing
//   may be of another order, by `RepeatRule`              the break `PAYMENT:unclaimed`
//   is taken by an invoice of another amount              the same
//
// No record tells which debt or credit a charge includes. Only the shop has seen the lost invoice.

/// Finds the adopted charges whose payers may lack their orders. It stores only its results, so
/// each term searches again. Loop only.
struct LostSales {
    private let shard: ShardGateway
    /// The charges without an invoice, and the time since which one could have taken them.
    private var unclaimed: [PaymentID: (pair: Pair, since: Timestamp)] = [:]

    /// An adopted charge, and the order that is most like it.
    private typealias Pair = (order: ChargeClues, charge: ChargeClues)

    /// The sessions that no charge has completed.
    private struct Unpaid {
        /// Also by the ids of their stand-ins.
        var payments: [PaymentID: ChargeClues] = [:]
        /// A host's record names no payment.
        var amounts: [Money: ChargeClues] = [:]
        /// A subscription's or an invoice's, which the archive may lack altogether.
        var lost: ChargeClues?
        var areSettled = true

        func pair(for payment: Payment) -> Pair? {
            let named = payments[payment.id]
            guard let order = named ?? amounts[payment.terms.amount] ?? lost else { return nil }
            return (order, ChargeClues(charged: payment, madeFor: named?.id))
        }
    }

    /// Twice the time for which the slowest records are adopted.
    static let searchMilliseconds = 60 * CivilDay.milliseconds
    /// The breaks of one entry, and the rows of one read.
    private var pageSize: Int { shard.options.bounds.page(200) }

    init(_ shard: ShardGateway) { self.shard = shard }

    var isWaiting: Bool { !unclaimed.isEmpty }

    /// Returns false if a session could not be settled, and the search has to be repeated.
    mutating func search() async -> Bool {
        var isDone = true
        for merchant in await AdoptionClerk(shard).merchants() {
            for isLive in [false, true] where shard.holds(merchant.stem.slot) && !shard.hasEnded {
                let owner = MerchantMode(merchant: merchant, isLive: isLive)
                guard let (first, last) = lostTime(isLive: isLive) else { continue }
                let life = CheckoutSession.lifetimeSeconds.upperBound * 1000
                var unpaid = await settleSessions(of: owner, created: first - life...last)
                if !unpaid.areSettled { isDone = false }
                if await usesBilling(owner) { unpaid.lost = ChargeClues(owner: owner) }
                guard unpaid.lost != nil || !unpaid.payments.isEmpty else { continue }
                let now = shard.clock.now(isLive: isLive)
                let found: [Pair] = await all(.payment, of: owner, created: first...last) {
                    guard case .payment(let row) = $0, row.payment.isLostSale else { return nil }
                    return unpaid.pair(for: row.payment)
                }
                for pair in found {
                    guard let id = pair.charge.id, unclaimed[id] == nil else { continue }
                    if await shard.replica.clearingBreak(id.unclaimedBreak) == nil {
                        unclaimed[id] = (pair, now)
                    }
                }
            }
        }
        return isDone
    }

    /// Opens the breaks of the charges that every invoice has had its turn to take.
    mutating func report() async {
        var breaks: [PaymentID: ClearingBreak] = [:]
        for (id, (pair, since)) in unclaimed.sorted(by: { $0.key.stem < $1.key.stem }) {
            guard breaks.count < pageSize else { break }
            guard let payment = await shard.replica.payment(id), payment.isLostSale,
                let detail = await question(about: payment),
                await shard.replica.clearingBreak(id.unclaimedBreak) == nil
            else {
                unclaimed[id] = nil
                continue
            }
            let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
            let now = shard.clock.now(isLive: payment.isLive)
            let verdict = LostCharges(shard).rule(for: .session, of: owner, age: .old)
                .verdict(on: pair.order, among: [pair.charge])
            if verdict == .send {
                unclaimed[id] = nil
            } else if verdict == .wait {
                unclaimed[id]?.since = now
            } else if now >= since.advanced(byMilliseconds: RestoreGuard.claimMilliseconds) {
                breaks[id] = ClearingBreak(
                    id: id.unclaimedBreak, kind: .unproven,
                    source: payment.attempts.last?.trace.link ?? "", subject: "\(id)",
                    detail: detail, since: now)
            }
        }
        guard !breaks.isEmpty else { return }
        let rows = breaks.values.sorted { $0.id < $1.id }.map(MoneyRow.break)
        _ = await shard.proposeCertainly([.stored(rows)])
    }

    /// The text of its break; nil if an invoice explains all of its money.
    private func question(about payment: Payment) async -> String? {
        if let invoice = await InvoicePayment(shard).invoice(paidBy: payment) {
            guard payment.terms.amount.minorUnits != invoice.amountDue else { return nil }
            return "it has paid \(invoice.id) with another amount: have \(payment.merchant) repeat "
                + "the lost change, and check the balance of \(invoice.customer)"
        }
        guard payment.isUnclaimed else { return nil }
        return "the restore has lost its order, which may be undelivered: "
            + "have \(payment.merchant) find the order, "
            + "and deliver it, create its subscription, or refund the payment; "
            + "if it included a debt, a credit or a pending item, correct the customer's balance"
    }

    /// The merchant's adopted charges that name no order. It reads all payments of their time.
    func charges(of owner: MerchantMode) async -> [PaymentID] {
        guard let (first, last) = lostTime(isLive: owner.isLive) else { return [] }
        return await all(.payment, of: owner, created: first...last) {
            guard case .payment(let row) = $0, row.payment.isUnclaimed else { return nil }
            return row.payment.id
        }
    }

    /// The charge, while neither an invoice nor the end of its break explains it. One without a
    /// break counts for as long as the search lasts.
    func unexplained(_ id: PaymentID, isSearching: Bool) async -> Payment? {
        let found = await shard.replica.clearingBreak(id.unclaimedBreak)
        guard found.map({ $0.resolution == nil }) ?? isSearching,
            let payment = await shard.replica.payment(id), payment.isUnclaimed,
            await InvoicePayment(shard).invoice(paidBy: payment) == nil
        else { return nil }
        return payment
    }

    private func lostTime(isLive: Bool) -> (first: Int64, last: Int64)? {
        let doubts = shard.window.all.filter { $0.isLive == isLive }
        guard let from = doubts.map(\.from).min(), let end = doubts.map(\.end).max()
        else { return nil }
        let first = min(from, end).milliseconds - Doubt.marginMilliseconds
        return (first, end.milliseconds + Doubt.marginMilliseconds)
    }

    private func settleSessions(of owner: MerchantMode, created: ClosedRange<Int64>) async -> Unpaid
    {
        let sessions: [SessionID] = await all(AggregateKind(.session), of: owner, created: created)
        {
            guard case .record(.checkout(.session(let session))) = $0, session.isUnpaid
            else { return nil }
            return session.id
        }
        var unpaid = Unpaid()
        for id in sessions {
            let payment = PaymentID(stem: id.intent)
            if await shard.replica.payment(payment)?.statusName == .succeeded {
                let reply = await CommandContext(shard, of: owner).commit(SettleSession(id: id))
                if case .failure = reply { unpaid.areSettled = false }
            }
            guard let session = await shard.replica.session(id), session.isUnpaid,
                let amount = session.terms.payment?.amount
            else { continue }
            let order = ChargeClues(id: payment, owner: owner, amount: amount)
            for id in [payment, payment.standIn] { unpaid.payments[id] = order }
            unpaid.amounts[amount] = order
        }
        return unpaid
    }

    /// Whether it has invoice items, balances, a recurring price, or more prices than one read has.
    private func usesBilling(_ owner: MerchantMode) async -> Bool {
        for kind: RecordKind in [.invoiceItem, .customerTransaction] {
            let first = AggregateQuery(
                group: shard.group, kind: AggregateKind(kind), owner: owner.listText, limit: 1)
            if await !shard.replica.list(first).isEmpty { return true }
        }
        let query = AggregateQuery(
            group: shard.group, kind: AggregateKind(.price), owner: owner.listText,
            limit: AggregateQuery.limitMax)
        let page = await shard.replica.list(query)
        for case .record(.price(let price)) in page where price.recurring != nil { return true }
        return page.count == query.limit && shard.host.clusterVersion.supports(.billing)
    }

    private func all<Value>(
        _ kind: AggregateKind, of owner: MerchantMode, created: ClosedRange<Int64>,
        picking pick: (GatewayAggregate) -> Value?
    ) async -> [Value] {
        var (found, cursor) = ([Value](), ListCursor?.none)
        while !shard.hasEnded {
            let page = await shard.replica.list(
                AggregateQuery(
                    group: shard.group, kind: kind, owner: owner.listText, cursor: cursor,
                    createdFrom: created.lowerBound, createdThrough: created.upperBound,
                    limit: pageSize))
            found += page.compactMap(pick)
            guard page.count == pageSize, let last = page.last?.place else { break }
            cursor = .after(last)
        }
        return found
    }
}

extension GatewayAggregate {
    fileprivate var place: ListPosition? {
        guard case .payment(let row) = self else { return record?.listPosition }
        return ListPosition(created: row.payment.created.milliseconds, id: row.payment.id.stem.text)
    }
}

extension CheckoutSession {
    fileprivate var isUnpaid: Bool { status == .open || status == .expired }
}

extension Payment {
    /// A disputed one counts, as the merchant may win, and nothing searches for it again then.
    fileprivate var isLostSale: Bool {
        isAdopted && mayKeepPayersMoney && terms.details.session == nil
    }
    fileprivate var isUnclaimed: Bool { isLostSale && terms.details.invoice == nil }
}

extension PaymentID {
    fileprivate var unclaimedBreak: String { "\(self):unclaimed" }
}
