import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import StateStore

// The original of a restored cluster may have sold a subscription after the archive's end.
//
//   an adopted charge                                     leads to
//   ----------------------------------------------------  ----------------------------
//   is the payment of a session, with its quote's amount  `SettleSession`
//   is taken by an invoice                                nothing
//   is any other of a merchant with a recurring price     the break `PAYMENT:unclaimed`

/// Finds the adopted charges whose payers may lack a subscription. It stores only its results, so
/// each term searches again. Loop only.
struct LostSales {
    private let shard: ShardGateway
    /// The charges without an invoice, and the time since which one could have taken them.
    private var unclaimed: [PaymentID: Timestamp] = [:]

    /// Twice the time for which the slowest records are adopted.
    static let searchMilliseconds = 60 * CivilDay.milliseconds
    /// The breaks of one entry, and the rows of one read.
    private static let pageSize = 200

    init(_ shard: ShardGateway) { self.shard = shard }

    var isWaiting: Bool { !unclaimed.isEmpty }

    /// Returns false if a session could not be settled, and the search has to be repeated.
    mutating func search() async -> Bool {
        var isDone = true
        for merchant in await AdoptionClerk(shard).merchants() {
            for isLive in [false, true] where shard.holds(merchant.stem.slot) && !shard.hasEnded {
                let owner = MerchantMode(merchant: merchant, isLive: isLive)
                let doubts = shard.window.all.filter { $0.isLive == isLive }
                guard let from = doubts.map(\.from).min(), let end = doubts.map(\.end).max(),
                    await hasRecurringPrice(owner)
                else { continue }
                let first = from.milliseconds - Doubt.marginMilliseconds
                let last = end.milliseconds + Doubt.marginMilliseconds
                let life = CheckoutSession.lifetimeSeconds.upperBound * 1000
                if await !settleSessions(of: owner, created: first - life...last) { isDone = false }
                let now = shard.clock.now(isLive: isLive)
                let found =
                    await all(.payment, of: owner, created: first...last) {
                        guard case .payment(let row) = $0, row.payment.isUnclaimed else {
                            return nil
                        }
                        return row.payment.id
                    } as [PaymentID]
                for id in found where unclaimed[id] == nil {
                    if await shard.replica.clearingBreak(id.unclaimedBreak) == nil {
                        unclaimed[id] = now
                    }
                }
            }
        }
        return isDone
    }

    /// Opens the breaks of the charges that every invoice has had its turn to take.
    mutating func report() async {
        var breaks: [PaymentID: ClearingBreak] = [:]
        for (id, since) in unclaimed.sorted(by: { $0.key.stem < $1.key.stem }) {
            guard breaks.count < Self.pageSize else { break }
            guard let payment = await shard.replica.payment(id), payment.isUnclaimed,
                await shard.replica.clearingBreak(id.unclaimedBreak) == nil
            else {
                unclaimed[id] = nil
                continue
            }
            let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
            let now = shard.clock.now(isLive: payment.isLive)
            if shard.window.mayLackAttempts(of: owner) {
                unclaimed[id] = now
            } else if now >= since.advanced(byMilliseconds: RestoreGuard.claimMilliseconds) {
                breaks[id] = ClearingBreak(
                    id: id.unclaimedBreak, kind: .unproven,
                    source: payment.attempts.last?.trace.link ?? "", subject: "\(id)",
                    detail: "the restore has lost its order, which may be a subscription: "
                        + "have \(payment.merchant) find the order, "
                        + "and create its subscription or refund the payment",
                    since: now)
            }
        }
        guard !breaks.isEmpty else { return }
        let rows = breaks.values.sorted { $0.id < $1.id }.map(MoneyRow.break)
        _ = await shard.proposeCertainly([.stored(rows)])
    }

    private func settleSessions(of owner: MerchantMode, created: ClosedRange<Int64>) async -> Bool {
        let sessions: [SessionID] = await all(AggregateKind(.session), of: owner, created: created)
        {
            guard case .record(.checkout(.session(let session))) = $0,
                session.terms.subscription != nil,
                session.status == .open || session.status == .expired
            else { return nil }
            return session.id
        }
        var isDone = true
        for id in sessions {
            guard await shard.replica.payment(PaymentID(stem: id.intent))?.statusName == .succeeded
            else { continue }
            let reply = await CommandContext(shard, of: owner).commit(SettleSession(id: id))
            if case .failure = reply { isDone = false }
        }
        return isDone
    }

    /// Also true for more prices than one read has.
    private func hasRecurringPrice(_ owner: MerchantMode) async -> Bool {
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
                    limit: Self.pageSize))
            found += page.compactMap(pick)
            guard page.count == Self.pageSize, let last = page.last?.place else { break }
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

extension Payment {
    fileprivate var isUnclaimed: Bool {
        hasPayersMoney && terms.details.invoice == nil
            && terms.metadata.contains { $0.key == "sunny_adopted" }
    }
}

extension PaymentID {
    fileprivate var unclaimedBreak: String { "\(self):unclaimed" }
}
