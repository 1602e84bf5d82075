package import Clearing
import Cluster
package import Links
package import Payments
package import Primitives
import Records
import StateStore

/// Gives adoptions their context and their facts, in a closed shard and in an open one. Loop only.
package struct AdoptionClerk {
    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }

    package init(_ shard: ShardGateway) { self.shard = shard }

    /// Those with an account or with events, and those of the nodes' files.
    package func merchants() async -> [MerchantID] {
        var found = Set(await replica.feedOwners().map(\.merchant))
        for case .record(.account(let account)) in await replica.allAggregates(.account) {
            found.insert(account.id)
        }
        return found.union(shard.options.names.keys.filter { shard.holds($0.stem.slot) }).sorted()
    }

    package func context(of merchant: MerchantID, at link: LinkOptions) async -> DecisionContext {
        let account = await replica.account(merchant)
        let settings = account?.settings
        var context = DecisionContext(
            now: shard.clock.now(isLive: link.isLive), link: link.name,
            fees: settings?.fees ?? shard.options.fees,
            offer: shard.options.offer(isLive: link.isLive), currencies: link.currencies,
            clusterVersion: shard.host.clusterVersion)
        context.prices = shard.options.prices(of: account)
        if settings?.settlement != nil || context.fees.currency != nil {
            context.converter = await shard.decider.converter(
                settings?.settlement, isLive: link.isLive, adopts: true)
        }
        return context
    }

    /// The payment that a record names, and its stand-in, as far as they exist.
    package func namesakes(of record: ProcessorRecord, _ merchant: MerchantID) async -> [Payment] {
        guard let id = record.payment(of: merchant) else { return [] }
        return [await replica.payment(id), await replica.payment(id.standIn)].compactMap { $0 }
    }

    /// All facts of an adopted attempt.
    package func facts(of lost: LostPayment) -> [ShardEvent] {
        let (payment, events) = (lost.clearing.payment, lost.clearing.events)
        let all = facts(
            of: (payment, events), creation: lost.creation, method: lost.method,
            namesake: lost.namesake)
        guard let attempt = payment.attempts.last, attempt.arrangement == nil else { return all }
        let digits = attempt.method.instrument.lastFour
        let part = AdoptedKey.part(payment.terms.amount.currency, digits: digits, payment.mode)
        return all + [part.fact(naming: payment.id)]
    }

    /// - Parameter method: a card that has no row yet.
    package func facts(
        of adoption: (payment: Payment, events: [PaymentEvent]), creation: PaymentCreated? = nil,
        method: PaymentMethodSnapshot? = nil, namesake: PaymentID? = nil
    ) -> [ShardEvent] {
        let (payment, events) = adoption
        guard !events.isEmpty else { return [] }
        var facts = [creation?.method ?? method].compactMap { $0 }.map {
            ShardEvent.methodCreated(
                PaymentMethod(
                    id: $0.id, merchant: payment.merchant, isLive: payment.isLive,
                    created: payment.created, instrument: $0.instrument, sealedCard: [],
                    billing: BillingDetails(), metadata: [], owner: .detached))
        }
        let base = creation == nil ? payment.version - UInt64(events.count) : 0
        let first = creation.map { [PaymentEvent.created($0)] } ?? []
        facts.append(.payment(PaymentScope(payment), base: base, events: first + events))
        if creation != nil, payment.hasPayersMoney,
            shard.host.clusterVersion.supports(.windowOfDoubt)
        {
            facts += WatchedCharge(payment, .lost, namesake: namesake).facts(of: payment)
        }
        return facts + requests(behind: events, of: payment) + fee(of: payment, after: events)
    }

    /// The rows of a known payment that the adoption of a closed copy pays. If it began after an
    /// earlier restore, it may repeat a charge which that one has lost.
    package func repetition(from old: Payment, to new: Payment) async -> [ShardEvent] {
        guard new.isFirstPaid(since: old),
            let earlier = await shard.replica.windowOfDoubt().newest(isLive: new.isLive),
            let attempt = new.attempts.last, attempt.created >= earlier.oldestEnd
        else { return [] }
        return WatchedCharge(new, .later).facts(of: new)
    }

    /// The fact that gives the fee of a returned credit back.
    package func fee(of payment: Payment, after events: [PaymentEvent], lostFrom: Timestamp? = nil)
        -> [ShardEvent]
    {
        guard shard.host.clusterVersion.supports(.breakActions),
            let fee = Adjustment(
                feeOf: payment, after: events, lostFrom: lostFrom, random: shard.random)
        else { return [] }
        return [.recordChanged(.money(.adjustment(fee)), told: nil)]
    }

    /// The rows by which the repetitions of adopted requests are refused.
    package func requests(behind events: [PaymentEvent], of payment: Payment) -> [ShardEvent] {
        events.compactMap { event -> AdoptedKey? in
            switch event {
            case .attemptStarted(let start)
            where [.succeeded, .requiresCapture].contains(payment.status.name):
                .charge(
                    payment.terms.amount, digits: start.method.instrument.lastFour, payment.mode)
            case .captured(let capture): .capture(payment.id, amount: capture.amount)
            case .refundCreated(let refund): .refund(payment.id, amount: refund.amount)
            default: nil
            }
        }.map { $0.fact(naming: payment.id) }
    }

    /// The facts that list the new sales of an adoption's entry, so that invoices can claim them.
    /// Adoptions do not overlap.
    package func listing(_ facts: [ShardEvent]) async -> [ShardEvent] {
        var (ends, listed) = ([String: PaymentID](), [ShardEvent]())
        for case .payment(_, _, let events) in facts {
            guard case .created(let new)? = events.first,
                let digits = new.method?.instrument.lastFour, !Self.namesPayment(events)
            else { continue }
            if new.terms.capture == .manual, await !mayBeOfInvoice(new) { continue }
            let owner = MerchantMode(merchant: new.merchant, isLive: new.isLive)
            for list: AdoptedKey.List in [
                .all(owner), .alike(new.terms.amount, digits: digits, owner),
            ] {
                let end = AdoptedKey.last(list)
                var last = ends.updateValue(new.id, forKey: end.id)
                if last == nil { last = await replica.adopted(end) }
                listed += [AdoptedKey.after(last, list), end].map { $0.fact(naming: new.id) }
            }
        }
        return listed
    }

    /// Only the copy of an earlier restore has charged invoices by a hold. Its capture may come in
    /// a later entry, and invoices ignore it until then.
    private func mayBeOfInvoice(_ hold: PaymentCreated) async -> Bool {
        guard let doubt = await replica.windowOfDoubt().newest(isLive: hold.isLive) else {
            return false
        }
        // A closed copy has only the windows of earlier restores.
        return await shard.isClosed || doubt.oldestEnd < doubt.end
    }

    private static func namesPayment(_ events: [PaymentEvent]) -> Bool {
        for case .attemptStarted(let start) in events {
            if case .payment? = start.arrangement?.naming { return true }
        }
        return false
    }

    /// The facts of a payout that the original has sent; none if the shard has sent it too. A lost
    /// one is adopted as a manual one.
    ///
    /// - Parameters:
    ///   - line: its order, or the bank's word about it.
    ///   - time: that of a lost one whose line has no day of arrival.
    /// - Returns: the facts of one entry each, as an entry has one version of a payout.
    package func facts(
        ofPayout line: ClearingLine, at bank: String, among merchants: [MerchantID],
        time: Timestamp? = nil
    ) async throws(ClearingError) -> [ShardEvent] {
        guard let id = PayoutID(line.reference), shard.holds(id.stem.slot) else { return [] }
        var facts: [ShardEvent] = []
        var payout = await replica.payout(id)
        if payout == nil {
            // A bank's journal still has those that retention has removed.
            let removed = await replica.sweepRecord().movements
            if removed.covers(payoutAt: bank, due: line.due ?? time.map(CivilDay.init)) {
                return []
            }
            let terms = try await terms(of: line, id, at: bank, merchants, time)
            let mark = MetadataEntry(key: MetadataEntry.adoptedKey, value: bank)
            guard case .success(let new) = Payout.create(id, terms, metadata: [mark], payable: .max)
            else { throw ClearingError("its amount cannot be paid out") }
            let adopted = new.recording(isAdopted: true, in: shard.host.clusterVersion)
            (payout, facts) = (adopted, [adopted.fact(after: nil)])
        }
        guard let payout,
            case .success(let sent) = payout.decide(
                .send, at: shard.clock.now(isLive: payout.terms.owner.isLive))
        else { return facts }
        return facts + [sent.fact(after: payout)]
    }

    /// A bank names no merchant: only the slot of the id tells the possible ones.
    private func terms(
        of line: ClearingLine, _ id: PayoutID, at name: String, _ merchants: [MerchantID],
        _ time: Timestamp?
    ) async throws(ClearingError) -> PayoutTerms {
        guard let bank = shard.options.sources.first(where: { $0.name == name }),
            let currency = Currency(code: line.currency)
        else { throw ClearingError("its bank or its currency is unknown") }
        var plans: [PayoutPlan] = []
        for merchant in merchants where merchant.stem.slot == id.stem.slot {
            plans.append(
                await replica.plan(of: MerchantMode(merchant: merchant, isLive: bank.isLive)))
        }
        return try PayoutTerms(
            lost: line, id, in: currency, at: bank.name, among: plans,
            time: time ?? shard.clock.now(isLive: bank.isLive))
    }
}
