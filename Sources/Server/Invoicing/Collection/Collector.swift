import Billing
import Clearing
import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import Vault

// An invoice stays due until its directive is done, so any leader repeats it.
//
//   attempt ─▶ payment is busy, or over ─────────────▶ the invoice follows it
//           ─▶ a restore's original may have paid ───▶ adopt, wait or hold
//           ─▶ a restore may have lost a cancel ─────▶ wait or hold
//           ─▶ confirm ─┬─ committed ────────────────▶ `InvoiceParticipant` has the rest
//                       ├─ no link, vault or room ───▶ nothing: it stays due, and does not count
//                       └─ refused ──────────────────▶ as the table of refusals says
//
//   delayed capture ─▶ a host's records are awaited ─▶ wait; on its last day, hold the invoice
//                   ─▶ a lost sale fits ─────────────▶ adopt it, and cancel the payment
//                   ─▶ one has only the amount ──────▶ hold the invoice
//                   ─▶ none, or the merchant's word ─▶ capture

/// Does the billing engine's directives. Callers hold no lane. Loop only.
struct Collector: Sendable {
    private let shard: ShardGateway
    let restore: RestoreGuard

    init(_ shard: ShardGateway) { (self.shard, restore) = (shard, RestoreGuard(shard)) }

    /// Returns whether the invoice has changed.
    ///
    /// - Parameter input: the one that gave the directive. It is decided again in the lanes.
    func perform(
        _ directive: BillingDecision.Directive, from input: BillingInput, of owner: MerchantMode,
        deadline: MonotonicInstant
    ) async -> Bool {
        let (id, paymentID) = directive.subjects
        guard let invoice: Invoice = await shard.replica.stored(id.stem) else { return false }
        let errand = Errand(
            shard: shard, invoice: invoice, directive: directive, input: input, deadline: deadline)
        var payment = await shard.replica.payment(paymentID)
        // An invoice that an adopted charge has paid no longer names its second payment.
        if case .cancelPayment = directive, payment?.statusName == .canceled,
            case let ids = BillingIDs(of: owner, digest: { sha256Digest(of: $0) }),
            let second = await shard.replica.payment(ids.secondPayment(of: id)),
            second.hasDelayedCapture
        {
            payment = second
        }
        switch (directive, payment) {
        case (.followPayment, let payment?) where payment.hasDelayedCapture:
            await decide(onAuthorized: payment, errand)
        case (.followPayment, let payment?)
        where invoice.waitsFor == .acquirer && !invoice.isReleased
            && InvoicePayment(shard).isEndedHold(payment, of: invoice):
            // A further restore may have lost its capture.
            let end = shard.window.newest(isLive: owner.isLive)?.end
            let isOld = end.map { end in payment.attempts.allSatisfy { $0.created < end } } == true
            if isOld, shard.window.mayLackAttempts(of: owner) {
                await errand.commit(.hold(id))
            } else {
                await errand.replace(payment)
            }
        case (.cancelPayment, let payment?) where payment.hasDelayedCapture:
            let reason: CancellationReason = invoice.paidAt == nil ? .automatic : .duplicate
            _ = await errand.run(.cancelPayment(payment.id, reason: reason))
        case (.attempt(let plan), let payment?)
        where payment.takesAttempt || InvoicePayment(shard).isEndedHold(payment, of: invoice):
            await attempt(plan, on: payment, errand)
        case (.cancelPayment, let payment?) where payment.takesAttempt:
            _ = await errand.run(.cancelPayment(paymentID, reason: .automatic))
        // The original has died between its hold and its capture.
        case (.followPayment, let payment?)
        where payment.openHold != nil && payment.terms.amount.minorUnits == invoice.amountDue:
            _ = await errand.run(.capturePayment(paymentID, amount: nil, isFinal: true))
        // A challenge at a processor is closed there.
        case (.cancelPayment, let payment?) where payment.statusName == .requiresAction:
            _ = await errand.run(.cancelPayment(paymentID, reason: .automatic))
        default: await follow(paymentID, of: id)
        }
        let after: Invoice? = await shard.replica.stored(id.stem)
        return after?.version != invoice.version
    }

    /// Lets a restored invoice follow a charge that was adopted before its finalization. No
    /// directive would, if it has no method to try. Returns whether there was one.
    func followAdopted(by invoice: Invoice) async -> Bool {
        guard invoice.takesMoney, await shard.openedAt != nil, let id = invoice.payment,
            let payment = await shard.replica.payment(id), payment.statusName == .succeeded
        else { return false }
        await follow(id, of: invoice.id)
        return (await shard.replica.stored(invoice.id.stem) as Invoice?)?.takesMoney == false
    }

    /// Lets a blocked renewal be screened again. Release 0.4.0 has stored its card as refused.
    func releaseBlocked(_ invoice: Invoice) async {
        guard let refused = invoice.refusedMethod, case .scheduled = invoice.collection,
            let id = invoice.payment, let payment = await shard.replica.payment(id),
            case let progress = CollectionProgress(payment),
            progress.isBlocked, progress.method == refused
        else { return }
        await follow(id, of: invoice.id)
    }

    /// Gives an invoice the newest state of its payment.
    func follow(_ id: PaymentID, of invoiceID: InvoiceID) async {
        await shard.lanes.enter(.payment(id))
        defer { shard.lanes.leave(.payment(id)) }
        guard let invoice: Invoice = await shard.replica.stored(invoiceID.stem) else { return }
        var input = BillingInput.payment(
            invoiceID, CollectionProgress(.canceled, version: invoice.followedVersion + 1))
        if let payment = await shard.replica.payment(id) {
            input = await InvoicePayment(shard).input(about: payment, of: invoice)
        }
        _ = await BillingDesk(shard, of: invoice.owner).commit(input, of: invoice.customer)
    }

    // MARK: Attempts

    private func attempt(_ plan: AttemptPlan, on payment: Payment, _ errand: Errand) async {
        let invoice = errand.invoice
        // A late approval of an earlier attempt is being reversed.
        guard !payment.hasUnfinishedWork else { return }
        if plan.isAutomatic, payment.mayHaveUnseenCharge {
            return await errand.commit(.hold(invoice.id))
        }
        let method = await shard.replica.method(plan.method)
        switch await restore.verdict(on: invoice, payment, paying: method) {
        case .clear: break
        case .wait: return
        case .hold: return await errand.commit(.hold(invoice.id))
        case .adopt(let charge): return await errand.adopt(charge)
        // The merchant may have refunded it in order to charge anew.
        case .claim(let charge) where charge.amountRefunded > 0 && !plan.isAutomatic: break
        case .claim(let charge): return await errand.adopt(charge, claimingFor: plan.method)
        }
        if plan.isAutomatic {
            switch await RenewalWaitService.effect(on: invoice, in: shard) {
            case .send: break
            case .wait: return
            case .hold: return await errand.commit(.holdCanceled(invoice.id))
            }
        }
        guard payment.takesAttempt else {
            // Until the window closes, the records may still show the hold's capture.
            if !shard.window.mayLackAttempts(of: invoice.owner) {
                await errand.replace(payment)
            } else if !plan.isAutomatic {
                await errand.commit(.hold(invoice.id))
            }
            return
        }
        if plan.isAutomatic, let method,
            let standing = await EarlierDeclines(shard).standing(of: method, with: payment.id),
            await !errand.goesOn(under: standing, of: method)
        {
            return
        }
        // A tentative invoice is gone before any payer could come to it.
        let asksPayer = invoice.tentative == nil && !invoice.origin.isEmpty
        let presence = ConfirmationContext(
            isOffSession: plan.isOffSession, declinesOnAction: !asksPayer,
            redirect: asksPayer ? Redirect(origin: invoice.origin, returnURL: nil) : nil)
        let reply = await errand.run(
            .confirmPayment(payment.id, method: .stored(plan.method), presence),
            after: await listing(method?.instrument.kind, in: payment, invoice))
        switch reply {
        case .failure(let failure):
            if failure.row.costsAttempt { await errand.commit(.attemptRefused(invoice.id)) }
        // Another attempt has come first.
        case .outcome(.refused(.unexpectedStatus, _), _): break
        case .outcome(.refused(let refusal, _), _):
            // As with any payment, a caller waits for a link, and is told of a missing rate.
            let isAboutRate = if case .object(.rate) = refusal { true } else { false }
            guard plan.isAutomatic || !refusal.row.canPass || isAboutRate || refusal.isByControl
            else { return }
            await errand.commit(.attemptRefused(invoice.id, by: refusal))
        case .outcome: break
        }
    }

    private func decide(onAuthorized payment: Payment, _ errand: Errand) async {
        let invoice = errand.invoice
        guard invoice.waitsFor == .acquirer else { return await follow(payment.id, of: invoice.id) }
        switch await restore.verdict(onAuthorized: payment, of: invoice) {
        case .wait where !invoice.isReleased: break
        case .hold where !invoice.isReleased: await errand.commit(.hold(invoice.id))
        case .clear, .wait, .hold:
            _ = await errand.run(.capturePayment(payment.id, amount: nil, isFinal: true))
        case .adopt(let charge): await errand.adopt(charge)
        case .claim(let charge):
            await errand.adopt(charge, claimingFor: payment.attempts.last?.method.id)
        }
    }

    /// The update that lets a customer's mandate pay, also where the merchant does not offer its
    /// kind to new payers.
    private func listing(_ kind: Instrument.Kind?, in payment: Payment, _ invoice: Invoice) async
        -> PaymentUpdate?
    {
        let listed = payment.terms.details.methods
        guard let kind, MethodRefusal(of: kind, in: listed) != nil else { return nil }
        if let id = invoice.subscription,
            let subscription: Subscription = await shard.replica.stored(id.stem),
            subscription.methodTypes?.contains(kind.name) == false
        {
            return nil
        }
        var update = PaymentUpdate()
        update.methods = .set(MethodTerms(kinds: (listed?.kinds ?? [.card]) + [kind]))
        return update
    }
}

/// The entries of one directive. Each is committed only if the engine still gives that directive.
private struct Errand {
    let shard: ShardGateway
    let invoice: Invoice
    let directive: BillingDecision.Directive
    let input: BillingInput
    let deadline: MonotonicInstant

    private var desk: BillingDesk { BillingDesk(shard, of: invoice.owner) }

    func run(_ command: MerchantCommand, after update: PaymentUpdate? = nil) async -> CommandReply {
        await shard.collect(
            command, after: update, of: invoice.owner,
            with: InvoiceParticipant(errand: (directive, input)), deadline: deadline)
    }

    func commit(_ next: BillingInput) async { await commit(next, holding: []) { [] } }

    /// Stores a standing that has gained earlier declines, and has the attempt decided again.
    func goesOn(under standing: CardStanding, of method: PaymentMethod) async -> Bool {
        guard shard.host.clusterVersion.supports(.cardStops) else {
            let verdict = await shard.replica.verdict(
                of: standing, on: method, amount: invoice.amountDue,
                at: shard.clock.now(isLive: method.isLive))
            if verdict == .stopped { await commit(.attemptRefused(invoice.id)) }
            return verdict != .stopped
        }
        let isStored = await shard.lanes.holding {
            [.customer(invoice.customer), standing.lane]
        } _: {
            // An answer, a consent or an erasure may have come.
            let stored: CardStanding? = await shard.replica.stored(standing.stem)
            guard stored?.version ?? 0 == standing.version,
                await shard.replica.method(method.id) == method
            else { return false }
            return await shard.proposeCertainly([standing.storing])
        }
        return await desk.commit(input, of: invoice.customer)?.directive == directive && isStored
    }

    /// Gives the invoice a second payment, unless its first has changed meanwhile.
    func replace(_ ended: Payment) async {
        await commit(.replacePayment(invoice.id), holding: [.payment(ended.id)]) {
            await shard.replica.payment(ended.id)?.version == ended.version ? [] : nil
        }
    }

    /// Lets an adopted charge pay the invoice.
    ///
    /// - Parameter card: for a charge that is only alike. No other invoice gets it then, and a
    ///   break has it checked.
    func adopt(_ charge: Payment, claimingFor card: PaymentMethodID? = nil) async {
        let next = BillingInput.adopt(invoice.id, charge.id, amount: charge.amountReceived)
        await commit(next, holding: [.payment(charge.id)]) {
            guard let newest = await shard.replica.payment(charge.id),
                newest.amountReceived == charge.amountReceived
            else { return nil }
            let link = InvoicePayment(shard).linking(newest, to: invoice)
            guard let card else { return link }
            let charges = LostCharges(shard)
            guard await !charges.isClaimed(charge.id) else { return nil }
            let found = charge.claimBreak(
                by: invoice.id, at: shard.clock.now(isLive: charge.isLive))
            return link + charges.claims(charge.id, for: card) + [.stored([.break(found)])]
        }
    }

    /// - Parameter further: the entry's other facts; nil to commit nothing.
    private func commit(
        _ next: BillingInput, holding lanes: [Lane], _ further: () async -> [ShardEvent]?
    ) async {
        await shard.lanes.holding {
            await desk.lanes(for: next) + lanes + [.customer(invoice.customer)]
        } _: {
            guard (try? await desk.decide(input))?.directive == directive,
                let decision = try? await desk.decide(next), !decision.facts.isEmpty,
                let facts = await further()
            else { return }
            _ = await shard.proposeCertainly(facts + desk.facts(of: decision))
        }
    }
}

extension BillingDecision.Directive {
    fileprivate var subjects: (InvoiceID, PaymentID) {
        switch self {
        case .attempt(let plan): (plan.invoice, plan.payment)
        case .cancelPayment(let payment, let invoice), .followPayment(let payment, let invoice):
            (invoice, payment)
        }
    }
}

extension Invoice {
    /// Whether the merchant has asked to capture its authorization. Only a held one takes that.
    fileprivate var isReleased: Bool {
        if case .requested(let attempt) = collection { !attempt.isAutomatic } else { false }
    }
}

extension Payment {
    /// Whether it has no money, and no attempt whose outcome is unknown.
    fileprivate var takesAttempt: Bool {
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction: true
        case .processing, .deferred, .requiresCapture, .succeeded, .canceled: false
        }
    }
}
