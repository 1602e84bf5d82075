import Billing
import Clearing
import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import Topology
import Treasury
import Vault

/// Keeps a restored shard from charging an invoice that its original may have collected: asks
/// `RepeatRule`, and times its waits.
actor RestoreGuard: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    enum Verdict {
        case clear, wait, hold
        case adopt(Payment)
        case claim(Payment)
    }

    private let shard: ShardGateway
    /// The adopted charges that have stopped an invoice, and the time at which they first did.
    private var unclaimed: [PaymentID: Timestamp] = [:]
    /// The last time at which an invoice has waited for such a charge to be claimed, by `isLive`.
    private var lastWaits: [Bool: Timestamp] = [:]
    /// By `isLive`.
    private var lineChecks: [Bool: (amounts: Set<Money?>, at: MonotonicInstant)] = [:]
    /// The results of `LostSales.charges`.
    private var searches: [MerchantMode: (charges: [PaymentID], at: MonotonicInstant)] = [:]

    /// Twice the scheduler's longest backoff: every waiting invoice has had its turn to claim.
    static let claimMilliseconds: Int64 = 600_000
    /// Twice the time of the slowest records. An invoice is held then, so that its merchant knows.
    private static let waitMilliseconds = 14 * CivilDay.milliseconds
    /// Reading all breaks or lost payments for each invoice of a night would take too long.
    private static let lineCheckLifetime = Duration.seconds(5)

    init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    /// Whether later periods may still wait behind such an invoice, and have yet to take their
    /// charges.
    var delaysRenewals: Bool {
        lastWaits.contains { isLive, time in
            shard.clock.now(isLive: isLive) < time.advanced(byMilliseconds: Self.claimMilliseconds)
        }
    }

    func verdict(on invoice: Invoice, _ payment: Payment, paying method: PaymentMethod?) async
        -> Verdict
    {
        guard let doubt = shard.window.newest(isLive: payment.isLive) else { return .clear }
        var found = await ruling(on: invoice, payment, method?.snapshot, doubt)
        if found == .send, !invoice.isRequested(after: doubt), await billsOldDebt(invoice, doubt) {
            found = await ruling(onDebtsOf: invoice.owner, in: invoice.currency, doubt)
        }
        return await verdict(of: found, doubt)
    }

    private func verdict(of verdict: RepeatVerdict, _ doubt: Doubt) async -> Verdict {
        let now = shard.clock.now(isLive: doubt.isLive)
        switch verdict {
        // A split may have taken the rows away.
        case .send, .watch: return shard.hasEnded ? .wait : .clear
        case .wait:
            return now < doubt.end.advanced(byMilliseconds: Self.waitMilliseconds) ? .wait : .hold
        case .hold(.unclaimed, let charge):
            guard let id = charge.id else { return .hold }
            let since = unclaimed[id] ?? now
            unclaimed[id] = since
            guard now < since.advanced(byMilliseconds: Self.claimMilliseconds) else { return .hold }
            lastWaits[doubt.isLive] = now
            return .wait
        case .hold, .fail: return .hold
        case .same(let charge), .claim(let charge):
            guard let id = charge.id, let found = await shard.replica.payment(id),
                found.amountReceived > 0
            else { return .wait }
            return verdict == .same(charge) ? .adopt(found) : .claim(found)
        }
    }

    /// Nil where the shard was never restored. Loop only.
    static func of(_ shard: ShardGateway, isLive: Bool) -> RestoreGuard? {
        guard shard.window.newest(isLive: isLive) != nil else { return nil }
        return shard.services.first(InvoicingService.self)?.collector.restore
    }

    /// Whether an attempt of the merchant or the payer may collect a debt again.
    func refusesRequest(for invoice: Invoice) async -> Bool {
        guard let doubt = shard.window.newest(isLive: invoice.owner.isLive),
            await billsOldDebt(invoice, doubt)
        else { return false }
        return await refusesDebts(of: invoice.owner, in: invoice.currency, doubt)
    }

    /// The same for a page that adds its customer's debt or credit to a new subscription.
    func refusesRequest(for quote: SubscriptionQuote, of session: CheckoutSession) async -> Bool {
        if await CreditDoubts(shard: shard).areTaken(by: quote, of: session) { return true }
        guard quote.due > quote.total, let customer = session.terms.customer,
            let currency = session.terms.currency,
            let doubt = shard.window.newest(isLive: session.owner.isLive),
            await isOld(customer, doubt)
        else { return false }
        return await refusesDebts(of: session.owner, in: currency, doubt)
    }

    /// Whether a card that the merchant or the payer presents is only authorized for now, as a host
    /// may have charged the invoice. A processor would know a second attempt by its key.
    ///
    /// - Parameter isCompared: whether the merchant has looked among the adopted sales.
    func delaysCapture(
        of payment: Payment, _ invoice: Invoice, paying method: PaymentMethodSnapshot,
        isCompared: Bool
    ) async -> Bool {
        guard method.instrument.regional == nil, invoice.testClock == nil,
            // A session may be paid without its invoice, and is a payment like any other.
            payment.terms.details.session == nil,
            shard.host.clusterVersion.supports(.adoptionFacts),
            let doubt = shard.window.newest(isLive: payment.isLive),
            invoice.earliestCharge < doubt.end, !hosts(in: doubt).isEmpty
        else { return false }
        if await hostsMayHide(payment, doubt) { return true }
        guard !isCompared else { return false }
        return await ruling(onRequest: invoice, payment, method, doubt) != .send
    }

    /// For a payment whose capture is delayed. `clear` captures it.
    func verdict(onAuthorized payment: Payment, of invoice: Invoice) async -> Verdict {
        guard let doubt = shard.window.newest(isLive: payment.isLive),
            let attempt = payment.attempts.last, let lastDay = attempt.lastDayOfHold
        else { return .clear }
        // Taken before the reads, as records close their window after their last adoption.
        let awaitsRecords = shard.window.mayLackAttempts(of: invoice.owner)
        let awaitsHosts = await hostsMayHide(payment, doubt)
        let found = await ruling(onRequest: invoice, payment, attempt.method, doubt)
        switch found {
        case .same(let charge), .claim(let charge):
            // The merchant may have refunded it, and asked the payer to pay again.
            if let id = charge.id, await shard.replica.payment(id)?.amountRefunded ?? 0 > 0 {
                return .hold
            }
        default:
            let hasTime = shard.clock.now(isLive: payment.isLive) < lastDay
            if awaitsHosts { return hasTime ? .wait : .hold }
            // A processor's window may outlast every hold, and its keys stop most repetitions.
            if awaitsRecords, hasTime { return .wait }
        }
        return await verdict(of: found, doubt)
    }

    private func hosts(in doubt: Doubt) -> [Doubt] {
        shard.window.all.filter {
            $0.isLive == doubt.isLive && !$0.isBank && $0.kind != .books && $0.kind != .statements
        }
    }

    /// Whether a lost sale of the payment's amount may yet be adopted.
    private func hostsMayHide(_ payment: Payment, _ doubt: Doubt) async -> Bool {
        if hosts(in: doubt).contains(where: { $0.mayLackAttempts(isLive: doubt.isLive) }) {
            return true
        }
        let own = payment.terms.amount
        return await linesWithoutMerchant(doubt).contains {
            $0 == own || $0?.currency != own.currency
        }
    }

    /// Only a sale of the invoice's amount stops a request. Its line may lack the card's digits,
    /// and the payer may have used another card.
    private func ruling(
        onRequest invoice: Invoice, _ payment: Payment, _ method: PaymentMethodSnapshot,
        _ doubt: Doubt
    ) async -> RepeatVerdict {
        let rule = RepeatRule(for: .invoice, age: .old, awaitsRecords: false)
        let verdict = await ruling(by: rule, onChargesOf: invoice, payment, method, doubt)
        guard verdict == .send else { return verdict }
        let own = invoice.clues(of: payment, paying: nil, doubt)
        let sale = await LostCharges(shard).firstUnclaimedSale(of: invoice.owner) {
            own.likeness(to: $0) == .amount
                && rule.verdict(on: own, among: [$0]) == .hold(.unclaimed, $0)
        }
        return sale.map { .hold(.unclaimed, $0) } ?? .send
    }

    /// For a draft with all its customer's credits, as the original would have finalized it.
    func lostCharge(of draft: Invoice, paying method: PaymentMethodID?) async -> LostCharge {
        let owner = draft.owner
        guard let doubt = shard.window.newest(isLive: owner.isLive) else {
            return .excluded(waits: false)
        }
        let isNew = draft.age(at: doubt) == .new
        // Taken before the reads, as records close their window after their last adoption.
        let others = isNew ? .send : await ruling(onDebtsOf: owner, in: draft.currency, doubt)
        let id = BillingIDs(of: owner) { sha256Digest(of: $0) }.payment(of: draft.id)
        if let named = await shard.replica.payment(id) {
            return .found(amount: named.terms.amount.minorUnits)
        }
        if !isNew, draft.amountDue > 0, let method, let card = await shard.replica.method(method),
            case .claim = await ruling(on: draft, draft.futurePayment(id), card.snapshot, doubt)
        {
            return .found(amount: draft.amountDue)
        }
        // Its attempt would wait anyway, and a confirmation meanwhile gives the payer its credit.
        let waits = await RenewalWaitService.effect(on: draft, in: shard) == .wait
        // A split may have taken the rows away.
        if shard.hasEnded { return .possible(waits: true) }
        if others == .send { return .excluded(waits: waits) }
        let end = doubt.end.advanced(byMilliseconds: Self.waitMilliseconds)
        let awaitsRecords = others == .wait && shard.clock.now(isLive: owner.isLive) < end
        return .possible(waits: waits || awaitsRecords)
    }

    /// Only the merchant has seen the lost invoices, and its confirmation says that it has
    /// corrected the balances. A request is also its way to release a held invoice.
    private func refusesDebts(of owner: MerchantMode, in currency: Currency, _ doubt: Doubt) async
        -> Bool
    {
        let notices = await RenewalWaitService.notices(of: owner, in: shard)
        guard notices.contains(where: { $0.confirmed == nil }) else { return false }
        return await ruling(onDebtsOf: owner, in: currency, doubt) != .send
    }

    /// Reads the strongest evidence first, and stops at the first that decides.
    private func ruling(
        on invoice: Invoice, _ payment: Payment, _ method: PaymentMethodSnapshot?, _ doubt: Doubt
    ) async -> RepeatVerdict {
        let lost = LostCharges(shard)
        // Taken before the reads, as records close their window after their last adoption.
        let rule = lost.rule(for: .invoice, of: invoice.owner, age: invoice.age(at: doubt))
        let own = invoice.clues(of: payment, paying: method, doubt)
        let verdict = await ruling(by: rule, onChargesOf: invoice, payment, method, doubt)
        guard verdict == .send, rule.age == .old else { return verdict }
        if await !linesWithoutMerchant(doubt).isEmpty {
            return rule.verdict(on: own, among: [ChargeClues()])
        }
        let other = await lost.firstUnclaimedSale(of: invoice.owner) {
            rule.verdict(on: own, among: [$0]) != .send
        }
        return other.map { rule.verdict(on: own, among: [$0]) } ?? verdict
    }

    /// Reads the charges that name the payment, or else have its amount and digits.
    private func ruling(
        by rule: RepeatRule, onChargesOf invoice: Invoice, _ payment: Payment,
        _ method: PaymentMethodSnapshot?, _ doubt: Doubt
    ) async -> RepeatVerdict {
        let (lost, own) = (LostCharges(shard), invoice.clues(of: payment, paying: method, doubt))
        var charges = await lost.charges(naming: payment)
        if charges.isEmpty, rule.age != .new, let method {
            charges = await lost.sales(like: payment, paying: method) {
                rule.verdict(on: own, among: [$0]) == .claim($0)
            }
        }
        return rule.verdict(on: own, among: charges)
    }

    /// Whether the copy has put a debt or pending items on it, which the original may have
    /// collected with an invoice that the archive lacks.
    private func billsOldDebt(_ invoice: Invoice, _ doubt: Doubt) async -> Bool {
        guard let finalized = invoice.finalization?.at, finalized >= doubt.oldestEnd,
            await isOld(invoice.customer, doubt)
        else { return false }
        if invoice.amountDueAtIssue > invoice.total { return true }
        var sum: Int64 = 0
        for line in invoice.lines where invoice.created >= doubt.oldestEnd {
            guard let id = line.item, let item: InvoiceItem = await shard.replica.stored(id.stem),
                item.created < doubt.end
            else { continue }
            sum += line.billed.amount
        }
        return sum > 0
    }

    /// An imported customer has the time of its creation at Stripe.
    private func isOld(_ id: CustomerID, _ doubt: Doubt) async -> Bool {
        guard let customer = await shard.replica.customer(id) else { return false }
        return customer.created < doubt.end && customer.details?.billing.testClock == nil
    }

    /// Asks for a lost invoice, of which only the merchant is known.
    private func ruling(onDebtsOf owner: MerchantMode, in currency: Currency, _ doubt: Doubt) async
        -> RepeatVerdict
    {
        let sales = LostSales(shard)
        let isSearching =
            shard.clock.now(isLive: owner.isLive)
            < doubt.end.advanced(byMilliseconds: LostSales.searchMilliseconds)
        let rule = LostCharges(shard).rule(for: .invoice, of: owner, age: .old)
        let own = ChargeClues(owner: owner)
        guard rule.verdictWithoutCharges == .send else { return rule.verdictWithoutCharges }
        if isSearching, await !linesWithoutMerchant(doubt).isEmpty {
            searches = [:]
            return rule.verdict(on: own, among: [ChargeClues()])
        }
        var search = searches[owner]
        if search.map({ loop.now >= $0.at + Self.lineCheckLifetime }) ?? true {
            search = (await sales.charges(of: owner), loop.now)
            searches[owner] = search
        }
        for id in search?.charges ?? [] {
            guard let charge = await sales.unexplained(id, isSearching: isSearching),
                charge.terms.amount.currency == currency
            else { continue }
            let verdict = rule.verdict(on: own, among: [ChargeClues(charged: charge)])
            if verdict != .send { return verdict }
        }
        return .send
    }

    /// The amounts of the charges that wait for an operator to name their merchants; nil for an
    /// unknown one. A break stays in the shard that has sent it, which may have split since.
    private func linesWithoutMerchant(_ doubt: Doubt) async -> Set<Money?> {
        if let check = lineChecks[doubt.isLive], loop.now < check.at + Self.lineCheckLifetime {
            return check.amounts
        }
        var (breaks, group) = (await shard.replica.openBreaks(), shard.group)
        let directory = shard.place.directory
        while let parent = directory.slots.parent(of: group) {
            // A child may close its window before its parent has read the same file.
            guard let slots = directory.slots.range(of: parent),
                case .doubts(let doubts)? = await directory.shard(parent)?.ask(
                    ClearingAsk.within(slots, .window(.doubts(source: nil))),
                    deadline: loop.now + .seconds(10)),
                !doubts.contains(where: {
                    $0.mayLackAttempts(isLive: doubt.isLive) && $0.merchant == nil
                }),
                case .breaks(let more)? = await directory.shard(parent)?.ask(
                    ClearingAsk.within(slots, .breaks(areOpen: true)),
                    deadline: loop.now + .seconds(10)),
                more.count < ClearingBreak.listedCountMax
            else { return [nil] }
            (breaks, group) = (breaks + more, parent)
        }
        let lines = breaks.filter { found in
            // A merchant's own account yields no charge of another, and must not hold all up.
            guard let line = found.line, let source = shard.window[found.source] else {
                return false
            }
            return !line.isRefund && found.since >= doubt.oldestEnd
                && source.isLive == doubt.isLive && source.merchant == nil
        }
        // A processor's line may be net of its fee.
        let amounts = Set<Money?>(
            lines.map { found in if case .host? = found.line { found.difference } else { nil } })
        lineChecks[doubt.isLive] = (amounts, loop.now)
        return amounts
    }
}

extension Invoice {
    /// The time from which any cluster may have collected it. A copy drafts a renewal late.
    fileprivate var earliestCharge: Timestamp {
        reason == .cycle ? min(created, period.end) : created
    }

    fileprivate func clues(
        of payment: Payment, paying method: PaymentMethodSnapshot?, _ doubt: Doubt
    ) -> ChargeClues {
        ChargeClues(
            id: payment.id, owner: owner, amount: payment.terms.amount,
            digits: LastFour(method?.instrument.card?.lastFour),
            time: min(earliestCharge, doubt.from))
    }

    /// A draft's payment, as far as lost charges are compared with it.
    fileprivate func futurePayment(_ id: PaymentID) -> Payment {
        let terms = PaymentTerms(
            amount: Money(minorUnits: amountDue, currency: currency), capture: .automatic,
            description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [], details: TermsDetails(customer: customer))
        return Payment(
            PaymentCreated(
                id: id, merchant: owner.merchant, isLive: owner.isLive, at: created, terms: terms,
                clientSecret: "", method: nil))
    }

    /// Whether the original may have had it.
    func precedes(_ doubt: Doubt) -> Bool {
        earliestCharge < doubt.end.advanced(byMilliseconds: Doubt.marginMilliseconds)
    }

    /// The original has made the attempts that were requested before the restored moment.
    fileprivate func isRequested(after doubt: Doubt) -> Bool {
        guard case .requested(let attempt) = collection, !attempt.isAutomatic, let due
        else { return false }
        return due >= doubt.end
    }

    /// An attempt that the merchant requests after the opening counts as a shop's retry.
    fileprivate func age(at doubt: Doubt) -> RepeatRule.Age {
        guard testClock == nil else { return .new }
        if precedes(doubt) { return isRequested(after: doubt) ? .recent : .old }
        let keysEnd = doubt.end.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds)
        return reason != .cycle && created < keysEnd ? .recent : .new
    }
}
