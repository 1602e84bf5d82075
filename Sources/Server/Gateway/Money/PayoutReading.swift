import Clearing
package import Cluster
package import Payments
import Primitives
package import Records
import StateStore

extension ShardGateway {
    /// The rule with its obstacles alone, which are cheap to read.
    package nonisolated func payoutRule(of owner: MerchantMode) async -> PayoutRule {
        var rule = PayoutRule(await replica.plan(of: owner))
        rule.hasBank = options.sources.contains { $0.isBank && $0.isLive == owner.isLive }
        rule.isHeld = await replica.holdsPayouts(of: owner.merchant)
        rule.isInDoubt = window.holdsPayouts(isLive: owner.isLive)
        rule.countsDebts = host.clusterVersion.supports(.merchantControls)
        return rule
    }

    /// The same with the merchant's money in all currencies.
    package nonisolated func withFunds(_ bare: PayoutRule) async -> PayoutRule {
        var rule = bare
        let owner = rule.plan.owner
        let today = CivilDay(clock.now(isLive: owner.isLive))
        for currency in await replica.balance(of: owner).funds.map(\.currency) {
            let kept = await replica.withholding(of: owner, currency, on: today)
            let books = LedgerBalances(await replica.fetch(.books(owner, currency, in: group)))
            rule.funds.append(PayoutRule.Funds(books, in: currency, kept))
        }
        if rule.funds.count > 1 { rule.rates = await decider.converter(nil, isLive: owner.isLive) }
        return rule
    }

    nonisolated func heldFunds(of owner: MerchantMode) async -> [HeldFunds] {
        var rule = await withFunds(payoutRule(of: owner))
        // The hold of a converted payment's dispute is in its link's books. Each view of a balance
        // asks, so only the newest disputes are read, and only where payments are converted.
        if await replica.account(owner.merchant)?.settings.settlement != nil {
            let query = AggregateQuery(
                group: group, kind: .disputePlace, owner: owner.listText, limit: 1000)
            var places: [PaymentIndexEntry] = []
            for case .place(let place) in await replica.list(query) { places.append(place) }
            await replica.prefetch(places.map { .payment($0.payment, in: group) })
            for place in places {
                guard let payment = await replica.payment(place.payment),
                    let currency = payment.conversion?.currency, !payment.isPaidToMerchant,
                    payment.disputes[place.number].status.isOpen,
                    let own = rule.funds.firstIndex(where: { $0.currency == currency })
                else { continue }
                for entry in payment.settlementLedger where entry.cause.dispute == place.number {
                    var postings = LedgerPostings()
                    postings.append(.conversion, debit: -entry.merchantGross)
                    postings.append(.disputeHold, debit: entry.merchantGross)
                    let hold = LedgerEntry(.batchLine, .direct, at: entry.at, postings)
                    rule.funds[own].books.post(hold) { $0 == .disputeHold }
                }
            }
        }
        guard rule.stop != nil || !rule.debts.isEmpty else { return rule.held(beside: []) }
        // While payouts wait, no new ones are made, so they are the newest.
        let query = AggregateQuery(group: group, kind: .payout, owner: owner.listText, limit: 1000)
        let newest = await replica.list(query).compactMap { $0.record.flatMap(Payout.init) }
        return rule.held(beside: newest.filter { $0.state == .pending })
    }
}

extension Replica where Machine == GatewayMachine {
    /// The scheduled payout that has paid each transaction; nil while none has.
    package func payouts(of ids: [BalanceTransactionID], _ owner: MerchantMode) async
        -> [PayoutMention?]
    {
        let keys = ids.map { AggregateKey(group: group, kind: .share, id: $0.description) }
        await prefetch(keys)
        var lines: [TransactionLine?] = []
        for key in keys {
            if case .money(.share(let line))? = await fetch(key) {
                lines.append(line)
            } else {
                lines.append(nil)
            }
        }
        var wanted = Set(lines.compactMap { $0?.list })
        // No payout has ended the open period: the search for it would read all later ones.
        for list in wanted.sorted() {
            guard let code = list.split(separator: ":").dropLast().last,
                let currency = Currency(code: String(code)),
                case .money(.purse(let purse))? = await fetch(
                    .purse(owner, currency, in: group))
            else { continue }
            wanted.remove(purse.list)
        }
        var found: [String: PayoutMention] = [:]
        // A payout is younger than its transactions; the day is for leaders with other clocks.
        var position = lines.compactMap { $0?.created.milliseconds }.min().map {
            ListPosition(created: $0 - CivilDay.milliseconds, id: "")
        }
        while let start = position, !wanted.isEmpty {
            let query = AggregateQuery(
                group: group, kind: .payout, owner: owner.listText, cursor: .before(start),
                limit: 100)
            let page = await list(query).compactMap { $0.record.flatMap { Payout(record: $0) } }
            for payout in page {
                guard let period = payout.terms.period else { continue }
                let currency = payout.terms.amount.currency
                let name = Purse(owner: owner, currency: currency, period: period).list
                if wanted.remove(name) != nil { found[name] = PayoutMention(payout) }
            }
            position = page.first.map {
                ListPosition(created: $0.terms.created.milliseconds, id: $0.id.stem.text)
            }
        }
        return lines.map { $0.flatMap { found[$0.list] } }
    }
}
