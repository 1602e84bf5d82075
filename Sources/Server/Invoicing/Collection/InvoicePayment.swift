import Billing
import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Vault
import WebWire

/// The link between an invoice and its one payment. Loop only.
struct InvoicePayment {
    private let shard: ShardGateway

    /// The length of the line on a cardholder's statement.
    private static let statementCountMax = 22

    init(_ shard: ShardGateway) { self.shard = shard }

    /// The facts that give a finalized invoice its payment, for the holder of that one's lane.
    func creation(
        _ id: PaymentID, _ given: PaymentTerms, for invoice: Invoice, _ subscription: Subscription?
    ) async -> [ShardEvent] {
        // A restore has adopted the original's charge before this finalization.
        if let adopted = await shard.replica.payment(id) { return linking(adopted, to: invoice) }
        let (owner, account) = (invoice.owner, await shard.replica.account(invoice.owner.merchant))
        var terms = given
        if invoice.keepsCard(of: subscription) { terms.details.futureUsage = .offSession }
        if !invoice.origin.isEmpty { terms.details.receiptOrigin = invoice.origin }
        let name = account?.settings.name ?? shard.options.names[owner.merchant] ?? ""
        let text = LatinText.ascii(invoice.statementDescriptor ?? name)
        if !text.isEmpty { terms.details.statementText = "\(text.prefix(Self.statementCountMax))" }
        terms.details.methods = await methods(under: terms, of: owner, subscription?.methodTypes)
        let method = await savedMethod(for: invoice, subscription, under: terms)
        let new = PaymentCreated(
            id: id, merchant: owner.merchant, isLive: owner.isLive,
            at: shard.clock.now(isLive: owner.isLive), terms: terms,
            clientSecret: Base62.random(25, from: shard.random), method: method)
        return [.payment(PaymentScope(Payment(new)), base: 0, events: [.created(new)])]
    }

    /// The default method, for an invoice that `default_incomplete` leaves to a confirmation.
    private func savedMethod(
        for invoice: Invoice, _ subscription: Subscription?, under terms: PaymentTerms
    ) async -> PaymentMethodSnapshot? {
        guard invoice.reason == .creation || invoice.reason == .update, invoice.status == .open,
            // The claim for a returned debit has no lines.
            invoice.collection == .none, !invoice.lines.isEmpty,
            let method = await method(for: invoice, subscription)
        else { return nil }
        return MethodRefusal(of: method.instrument, under: terms) == nil ? method.snapshot : nil
    }

    /// The first of the defaults that is attached.
    func method(for invoice: Invoice, _ subscription: Subscription?) async -> PaymentMethod? {
        let fallback = await shard.replica.customer(invoice.customer)?.details?.defaultMethod
        for case let id? in [invoice.defaultMethod, subscription?.defaultMethod, fallback] {
            if let found = await shard.replica.method(id), found.customer == invoice.customer {
                return found
            }
        }
        return nil
    }

    /// The methods that fit, of those that the subscription names or the merchant has switched on.
    private func methods(
        under terms: PaymentTerms, of owner: MerchantMode, _ named: [String]?
    ) async -> MethodTerms? {
        func fits(_ kind: Instrument.Kind) -> Bool {
            kind.rules?.isReusable != false && MethodRefusal(of: kind, under: terms) == nil
        }
        var kinds = named?.compactMap { Instrument.Kind(name: $0) }.filter(fits)
        if named == nil {
            kinds = await MethodKinds(CommandContext(shard, of: owner)).automatic(fitting: fits)
        }
        return kinds.flatMap { $0.isEmpty ? nil : MethodTerms(kinds: $0).unlessPlain }
    }

    /// The facts that name the invoice and its customer in an adopted payment.
    func linking(_ adopted: Payment, to invoice: Invoice) -> [ShardEvent] {
        var terms = adopted.terms
        (terms.details.invoice, terms.details.customer) = (invoice.id, invoice.customer)
        guard terms != adopted.terms else { return [] }
        let events = [PaymentEvent.updated(terms, method: nil)]
        return [.payment(PaymentScope(adopted), base: adopted.version, events: events)]
    }

    /// The invoice that follows this payment; nil for a payment that has paid in place of its own.
    func invoice(following payment: Payment) async -> Invoice? {
        guard let id = payment.terms.details.invoice,
            let invoice: Invoice = await shard.replica.stored(id.stem)
        else { return nil }
        let ids = BillingIDs(of: invoice.owner) { sha256Digest(of: $0) }
        guard payment.terms.details.session == nil else { return invoice }
        let isOwn =
            ids.payment(of: id) == payment.id
            ? invoice.payment == payment.id || invoice.payment != ids.secondPayment(of: id)
            : ids.secondPayment(of: id) == payment.id
        return isOwn ? invoice : nil
    }

    /// Whether the invoice needs a second payment, as its first is a restore's hold that has ended.
    func isEndedHold(_ payment: Payment, of invoice: Invoice) -> Bool {
        let isHold = payment.isAdopted || payment.attempts.last?.presence.delaysCapture == true
        guard payment.statusName == .canceled,
            isHold && payment.amountCaptured == 0 || payment.hasLostCapture,
            invoice.takesMoney, invoice.payment == payment.id,
            shard.host.clusterVersion.supports(.adoptionFacts)
        else { return false }
        let ids = BillingIDs(of: invoice.owner) { sha256Digest(of: $0) }
        return ids.payment(of: invoice.id) == payment.id
    }

    /// The input for a payment that has lost or regained money which its invoice has taken, also
    /// in place of the invoice's own payment.
    func recount(of payment: Payment) async -> (input: BillingInput, invoice: Invoice)? {
        guard payment.amountCaptured > 0, let id = await invoiceID(of: payment),
            let invoice: Invoice = await shard.replica.stored(id.stem),
            let input = BillingInput(recounting: payment, of: invoice)
        else { return nil }
        return (input, invoice)
    }

    /// The invoice that has taken its money.
    func invoice(paidBy payment: Payment) async -> Invoice? {
        guard let id = await invoiceID(of: payment),
            let invoice: Invoice = await shard.replica.stored(id.stem)
        else { return nil }
        return invoice.payment == payment.id ? invoice : nil
    }

    /// A stand-in that has paid in an entry of the invoice's own payment does not name the invoice.
    private func invoiceID(of payment: Payment) async -> InvoiceID? {
        if let id = payment.terms.details.invoice { return id }
        guard payment.id == payment.id.standIn else { return nil }
        let key = AggregateKey.backup(WatchedCharge(payment, .lost).id, in: shard.group)
        guard case .backup(.charge(let charge))? = await shard.replica.fetch(key),
            let namesake = charge.namesake
        else { return nil }
        return await shard.replica.payment(namesake)?.terms.details.invoice
    }

    /// The engine's input for a payment's newest state.
    func input(about payment: Payment, of invoice: Invoice, isDirected: Bool = false) async
        -> BillingInput
    {
        var progress = CollectionProgress(payment)
        if let fault = progress.fault {
            let cards = ProcessorCards(shard)
            progress.fault?.hasKey = cards.keyChange(for: payment) != nil
            if fault.lacksCard, await cards.hasProvenKey(for: payment) { progress.fault = nil }
        }
        if isEndedHold(payment, of: invoice) {
            let failed = CollectionProgress.State.failed(isFinal: false, needsAuthentication: false)
            progress.state = invoice.waitsFor == .acquirer ? .lapsed : failed
            progress.fault = .endedHold
        }
        // A payment whose money a restore has adopted elsewhere ends as a duplicate.
        if payment.statusName == .canceled, invoice.takesMoney,
            let other = await LostCharges(shard).standIn(of: payment)
        {
            if other.amountReceived > 0 {
                return .adopt(invoice.id, other.id, amount: other.amountReceived)
            }
            // The invoice keeps its timer while that money may still come.
            if [.pending, .debiting].contains(CollectionProgress(other).state) {
                progress.state = .untried
            }
        }
        progress.isDirected = isDirected
        return .payment(invoice.id, progress)
    }
}

extension Invoice {
    /// Whether the schemes count its payment in a series. Prorations follow no schedule.
    var isRecurring: Bool { reason == .creation || reason == .cycle }
}
