import Billing
import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Records

/// Keeps an invoice in step with its payment, in the payment's own entries, and keeps the payment
/// in the hands of its invoice.
struct InvoiceParticipant: CollectingParticipant {
    /// The directive of a command of the `Collector`, with the input that gave it.
    var errand: (directive: BillingDecision.Directive, input: BillingInput)?

    /// Whether the merchant or the payer has asked for the command.
    private var isRequested: Bool {
        if case .attempt(let plan)? = errand?.directive { !plan.isAutomatic } else { true }
    }

    func followsOthers(on payment: Payment) -> Bool { true }

    func lanes(for step: PaymentStep, in shard: ShardGateway) async -> [Lane] {
        if let found = await recount(in: step, shard) { return [.customer(found.invoice.customer)] }
        guard let invoice = await invoice(in: step, shard) else {
            return await CreditedRefunds(shard: shard).lanes(of: step.new)
        }
        guard invoice.tentative != nil else { return [.customer(invoice.customer)] }
        // Its end may change coupons and their codes, and a command is not decided yet.
        var lanes = [Lane.customer(invoice.customer)]
        let ends: [CollectionProgress.State] = [
            .failed(isFinal: false, needsAuthentication: false),
            .succeeded(amount: invoice.amountDue),
        ]
        for state in ends {
            var progress = CollectionProgress(state, version: .max)
            progress.isDirected = true
            lanes += await BillingDesk(shard, of: invoice.owner)
                .lanes(for: .payment(invoice.id, progress))
        }
        return lanes
    }

    /// A command's lanes precede its decision, so a first refund counts with its answer. The cancel
    /// of one gets no answer, and has the lanes of `CreditedRefunds`.
    private func recount(in step: PaymentStep, _ shard: ShardGateway) async
        -> (input: BillingInput, invoice: Invoice)?
    {
        if step.isCommand, step.old.refunds.isEmpty { return nil }
        let found = await InvoicePayment(shard).recount(of: step.new)
        if case .doubledCredit? = found?.input { return found }
        return step.isCommand ? nil : found
    }

    /// Nil also for the refunds, disputes and settlements of a payment that has paid its invoice.
    private func invoice(in step: PaymentStep, _ shard: ShardGateway) async -> Invoice? {
        guard let invoice = await InvoicePayment(shard).invoice(following: step.new) else {
            return nil
        }
        let isSettled =
            step.old.statusName == .succeeded && step.new.statusName == .succeeded
            && invoice.payment == step.new.id && invoice.amountPaid > 0
            && invoice.paidAt.map { invoice.status == .paid(at: $0, isOutOfBand: false) } == true
        // A command's lanes precede its decision.
        let isReturned = !step.isCommand && step.old.amountReturned != step.new.amountReturned
        return isSettled && !isReturned ? nil : invoice
    }

    // MARK: Commands

    func admit(
        _ order: inout PaymentOrder, on payment: Payment, in shard: ShardGateway
    ) async -> Objection? {
        if let refusal = await CreditedRefunds(shard: shard).refusal(of: order.command, on: payment)
        {
            return .refusal(refusal)
        }
        let found = await InvoicePayment(shard).invoice(following: payment)
        // A session's payment is its page's until it has brought the invoice about.
        if found == nil, errand == nil, payment.terms.details.session != nil { return nil }
        if let errand {
            guard let found else { return .failure(.unavailable) }
            if let objection = await objection(to: errand, on: found, in: shard) {
                return objection
            }
        } else if let refusal = refusal(of: order, on: payment, found) {
            return .refusal(refusal)
        }
        guard let found else { return nil }
        if case .authenticated(_, .some) = order.command,
            await refusal(ofCodeOn: found, in: shard) != nil
        {
            return .refusal(.noSuchChallenge)
        }
        // A challenge from before a restore would end in a sale. Its payer can confirm again.
        if case .authenticated(_, .some) = order.command,
            case .requiresAction(let challenge) = payment.status, !challenge.presence.delaysCapture,
            await delaysCapture(of: payment, found, paying: challenge.method, shard)
        {
            return .refusal(.noSuchChallenge)
        }
        guard case .confirm(let given, var presence, let authenticates) = order.command else {
            return nil
        }
        if let refusal = await refusal(ofCodeOn: found, in: shard) { return .refusal(refusal) }
        if errand == nil, await shard.replica.customer(found.customer)?.details == nil {
            return .refusal(Refusal(.invoiceClosed))
        }
        if isRequested, let restore = RestoreGuard.of(shard, isLive: payment.isLive),
            await restore.refusesRequest(for: found)
        {
            return .refusal(Refusal(.restoreUnconfirmed))
        }
        if isRequested, let method = given ?? payment.method,
            await delaysCapture(of: payment, found, paying: method, shard)
        {
            presence.delaysCapture = true
            order.command = .confirm(method: given, presence, authenticates: authenticates)
        }
        // An invoice waits for a link anyway, and needs no promise that an issuer may break.
        order.deferral = .forbidden
        await markSeries(in: &order, on: payment, found, shard)
        return nil
    }

    private func delaysCapture(
        of payment: Payment, _ invoice: Invoice, paying method: PaymentMethodSnapshot,
        _ shard: ShardGateway
    ) async -> Bool {
        // The merchant of a held invoice has been told to compare it with the adopted sales.
        await RestoreGuard.of(shard, isLive: payment.isLive)?.delaysCapture(
            of: payment, invoice, paying: method,
            isCompared: errand != nil && invoice.interrupted == .held) == true
    }

    private func refusal(ofCodeOn invoice: Invoice, in shard: ShardGateway) async -> Refusal? {
        guard invoice.hasCode else { return nil }
        let found = await BillingDesk(shard, of: invoice.owner).run {
            (context) throws(BillingStop) in try FirstPurchase.admit(invoice, in: context)
        }
        guard case .failure(let refusal) = found.result else { return nil }
        return Refusal(refusal)
    }

    /// The directive was given outside the lanes. A void, a payer or a detachment may have come.
    private func objection(
        to errand: (directive: BillingDecision.Directive, input: BillingInput),
        on invoice: Invoice, in shard: ShardGateway
    ) async -> Objection? {
        let decision = try? await BillingDesk(shard, of: invoice.owner).decide(errand.input)
        guard decision?.directive == errand.directive else { return .failure(.lockTimeout) }
        guard case .attempt(let plan) = errand.directive else { return nil }
        var facts: [ShardEvent] = []
        do throws(Refusal) {
            _ = try await MethodResolver(CommandContext(shard, of: invoice.owner))
                .resolve(.stored(plan.method), for: invoice.customer, &facts)
            return nil
        } catch { return .refusal(error) }
    }

    /// The reason against a command of the merchant or the payer.
    private func refusal(of order: PaymentOrder, on payment: Payment, _ invoice: Invoice?)
        -> Refusal?
    {
        if case .update(let update) = order.browser, update.changesDebt(of: payment.terms) {
            return Refusal(.termsOfInvoice)
        }
        let takesMoney = invoice.map { $0.takesMoney && $0.tentative == nil } ?? false
        switch order.command {
        case .update(let update, _) where update.changesDebt(of: payment.terms):
            return Refusal(.termsOfInvoice)
        case .authenticated(_, .some) where !takesMoney: return .noSuchChallenge
        default: break
        }
        // The refusal of a payment that has ended names its status.
        if payment.statusName == .succeeded || payment.statusName == .canceled { return nil }
        switch order.command {
        case .confirm where !takesMoney: return Refusal(.invoiceClosed)
        case .cancel: return Refusal(.cancelOfInvoice)
        case .capture where payment.hasDelayedCapture:
            return .unexpectedStatus(operation: .capture, status: payment.statusName)
        default: return nil
        }
    }

    /// Tells the issuer that a card pays for a subscription, and saves the card where that is due.
    private func markSeries(
        in order: inout PaymentOrder, on payment: Payment, _ invoice: Invoice,
        _ shard: ShardGateway
    ) async {
        guard case .confirm(let given, let presence, let authenticates) = order.command,
            let method = given ?? payment.method, method.instrument.regional == nil,
            let id = invoice.subscription
        else { return }
        var credential = presence.credential
        var update = PaymentUpdate()
        if case .update(let own) = order.browser { update = own }
        if !presence.isOffSession, update.futureUsage == .keep {
            let stored = await shard.replica.method(method.id)
            // Renewals are exempt from authentication only by the id of an earlier payment.
            let lacksID =
                stored?.customer == invoice.customer && stored?.networkTransactionID == nil
            if invoice.keepsCard(of: await shard.replica.stored(id.stem)) || lacksID {
                update.futureUsage = .set(.offSession)
                credential = credential ?? .init(initiator: .cardholder, networkTransactionID: nil)
            } else if payment.version > 1, payment.statusName != .requiresConfirmation {
                // An earlier card has set it, and this one's holder has agreed to nothing.
                update.futureUsage = .set(nil)
            }
            order.browser = .update(update)
        }
        guard let credential else { return }
        let marked = StoredCredential(
            initiator: credential.initiator, networkTransactionID: credential.networkTransactionID,
            isRecurring: invoice.isRecurring)
        order.command = .confirm(method: given, presence.with(marked), authenticates: authenticates)
    }

    // MARK: Following

    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        await invoiceFacts(of: step, in: shard)
            + CreditedRefunds(shard: shard).facts(following: step.new)
    }

    private func invoiceFacts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        if let found = await recount(in: step, shard) {
            let desk = BillingDesk(shard, of: found.invoice.owner)
            guard let decision = try? await desk.decide(found.input) else { return [] }
            return await desk.facts(of: decision)
        }
        guard let invoice = await invoice(in: step, shard) else { return [] }
        let isDirected = if case .attempt? = errand?.directive { true } else { false }
        let desk = BillingDesk(shard, of: invoice.owner)
        let input = await InvoicePayment(shard)
            .input(about: step.new, of: invoice, isDirected: isDirected)
        guard let decision = try? await desk.decide(input) else { return [] }
        var facts = await desk.facts(of: decision)
        // The original's charge may still be adopted, long after its window has closed.
        if step.new.isFirstPaid(since: step.old), !step.events.isEmpty,
            shard.window.newest(isLive: step.new.isLive).map(invoice.precedes) == true
        {
            facts.append(WatchedCharge(step.new, .later).fact)
        }
        return facts
    }
}

extension PaymentUpdate {
    fileprivate func changesDebt(of terms: PaymentTerms) -> Bool {
        amount ?? terms.amount != terms.amount || capture ?? terms.capture != terms.capture
            || customer.applied(to: terms.details.customer) != terms.details.customer
    }
}

extension BillingRefusal {
    fileprivate static let termsOfInvoice = BillingRefusal(
        .invalid,
        "The amount, currency, customer and capture method of a PaymentIntent that was created by "
            + "an invoice cannot be changed. Void the invoice, and create another.")

    fileprivate static let cancelOfInvoice = BillingRefusal(
        .invalid,
        "You cannot cancel a PaymentIntent that was created by an invoice. Void the invoice "
            + "instead.")

    fileprivate static let invoiceClosed = BillingRefusal(
        .invalid, "This PaymentIntent cannot be confirmed, as its invoice takes no payment.",
        code: "payment_intent_unexpected_state")
}
