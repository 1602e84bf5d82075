import Cluster
package import Payments
import Primitives
package import Records
import StateStore

/// Finds a card's declines from before version 26 of the cluster, which have left no standing, in
/// the payments of its customer. A pass over all payments would hold up renewals. Loop only.
package struct EarlierDeclines {
    private let shard: ShardGateway

    /// The payments that are read. The first few show the last approval of most cards. Release
    /// 0.4.0 tried a stopped card for every invoice, so its last decline is a recent one.
    private static let counts = (first: 3, most: 100)

    package init(_ shard: ShardGateway) { self.shard = shard }

    /// The card's standing with those declines; nil if it lacks none.
    ///
    /// - Parameter own: a payment that is read whatever its age.
    package func standing(of method: PaymentMethod, with own: PaymentID? = nil) async
        -> CardStanding?
    {
        guard let customer = method.customer,
            let stored = await shard.replica.standing(of: method.snapshot, payingFor: customer),
            stored.mayLackStop
        else { return nil }
        var standing = stored
        for attempt in await attemptsSinceApproval(of: method, customer, own) {
            if case .declined(let decline) = attempt.state, attempt.arrangement != nil,
                Self.mayBeGuessed(decline)
            {
                continue
            }
            // A stored standing may have counted the other declines.
            guard let row = attempt.issuersRow, stored.version == 0 || row.retry == .never,
                let tried = await shard.replica.method(attempt.method.id), tried.owner != .none,
                await !isVerified(tried, since: attempt)
            else { continue }
            let lead = method.isLive ? 0 : shard.clock.testLead
            standing.decline(
                row, amount: attempt.amount, link: attempt.trace.link,
                at: await shard.replica.frozenTime(of: customer) ?? attempt.created,
                stamp: max(tried.created, attempt.created.advanced(byMilliseconds: -lead)))
        }
        return standing == stored ? nil : standing
    }

    /// Release 0.4.0 gave code 57 also to a processor's refusal of a currency, or of a retry.
    package static func mayBeGuessed(_ decline: Decline) -> Bool {
        decline == Decline(reason: .transactionNotAllowed, responseCode: "57")
    }

    /// A setup gives a card another network id. A card file may bring an imported card's first.
    private func isVerified(_ method: PaymentMethod, since attempt: Attempt) async -> Bool {
        let sent = attempt.presence.credential?.networkTransactionID
        guard sent != method.networkTransactionID else { return false }
        guard sent == nil else { return true }
        return await !shard.replica.hasAlias(method) && method.reference?.origin != .broughtIn
    }

    /// Oldest first.
    private func attemptsSinceApproval(
        of method: PaymentMethod, _ customer: CustomerID, _ own: PaymentID?
    ) async -> ArraySlice<Attempt> {
        // The retry of an old invoice may have failed after a newer one was paid.
        let hasFailed =
            await shard.replica.customer(customer)?.details?.billing.isDelinquent == true
        let list = objectOwner(method.merchant, isLive: method.isLive, of: customer)
        var found: [Attempt] = []
        for count in (hasFailed ? [] : [Self.counts.first]) + [Self.counts.most] {
            let ids = await newestPayments(in: list, count: count)
            found = await attempts(
                of: method, in: ids.filter { $0 != own } + (own.map { [$0] } ?? []))
            if let last = found.lastIndex(where: { $0.hold != nil }) { return found[(last + 1)...] }
            if ids.count < count { break }
        }
        return found[...]
    }

    private func newestPayments(in list: String, count: Int) async -> [PaymentID] {
        let query = AggregateQuery(
            group: shard.group, kind: .customerPayment, owner: list, limit: count)
        let place: @Sendable (GatewayAggregate) -> PaymentIndexEntry? = {
            if case .place(let one) = $0, one.owner == list { one } else { nil }
        }
        // The plain list would encode all unwritten rows, for each renewal.
        let places = await shard.replica.list(
            query, unwritten: { place($0) != nil }, { $0.compactMap(place) })
        return (places ?? []).sorted {
            ($0.created, $0.payment.stem) < ($1.created, $1.payment.stem)
        }
        .suffix(count).map(\.payment)
    }

    private func attempts(of method: PaymentMethod, in ids: [PaymentID]) async -> [Attempt] {
        await shard.replica.prefetch(ids.map { .payment($0, in: shard.group) })
        let number = method.instrument.card?.fingerprint ?? ""
        var all: [Attempt] = []
        for id in ids { all += await shard.replica.payment(id)?.attempts ?? [] }
        return all.filter {
            number.isEmpty ? $0.method.id == method.id : $0.method.instrument.fingerprint == number
        }.sorted { $0.created < $1.created }
    }
}
