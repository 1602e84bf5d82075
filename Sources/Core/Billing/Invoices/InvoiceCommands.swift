import Payments
import Primitives
import Records

/// The merchant's commands about a whole invoice.
struct InvoiceCommands {
    let work: BillingWork

    /// Begins with an invoice that the address names, and shows it.
    func open(_ id: InvoiceID) throws(BillingStop) -> Invoice {
        guard let invoice = try work.invoice(id), invoice.isVisible else {
            throw .noSuch("invoice", id)
        }
        try work.open(invoice.customer, alongWith: invoice.neighbors)
        work.shown = id.row
        return try Collecting(work: work).stoppingOrphan(invoice)
    }

    func create(_ new: NewInvoice) throws(BillingStop) {
        let subscription = try work.subscription(new.subscription)
        if let id = new.subscription,
            subscription?.visibility != .announced
                || new.customer ?? subscription?.customer != subscription?.customer
        {
            throw .noSuch("subscription", id, param: "subscription")
        }
        guard let customer = new.customer ?? subscription?.customer else {
            throw .missing(param: "customer")
        }
        try work.openExisting(customer)
        try work.requireCustody(of: subscription)
        let currency =
            subscription?.currency ?? new.currency ?? work.billing.currency
            ?? CustomerBalance.defaultCurrency
        guard new.currency ?? currency == currency else {
            throw .invalid(
                "The currency of an invoice must be that of its subscription.", param: "currency")
        }
        if work.billing.currency != nil { try CustomerBalance(work: work).use(currency) }
        let drafting = Drafting(work: work)
        let period = Period(
            start: min(subscription?.period.start ?? work.now, work.now), end: work.now)
        var invoice = try drafting.begin(
            work.newID(.invoice), .manual, in: currency, period: period, origin: new.origin,
            of: subscription)
        invoice.discounts = Discounts(work: work).applying(to: [], at: work.now)
        if new.takesPendingItems || subscription != nil { try drafting.takePending(into: &invoice) }
        guard !new.requiresItems || !invoice.lines.isEmpty else {
            throw subscription == nil
                ? .invalid(
                    "Nothing to invoice for customer", code: "invoice_no_customer_line_items")
                : .invalid(
                    "Nothing to invoice for subscription",
                    code: "invoice_no_subscription_line_items")
        }
        try apply(new.details, to: &invoice)
        try SubscriptionInvoice(work: work).followLines(of: invoice, after: nil)
        work.shown = invoice.id.row
    }

    func update(_ id: InvoiceID, _ update: InvoiceUpdate) throws(BillingStop) {
        var invoice = try open(id)
        if invoice.status != .draft {
            let (terms, isTaxed) = (update.invoicing, invoice.automaticTax?.isEnabled == true)
            let fixed = [
                ("automatic_tax", terms.hasAutomaticTax == !isTaxed),
                ("collection_method", ![nil, invoice.collectionMethod].contains(terms.method)),
                ("days_until_due", terms.daysUntilDue != nil), ("due_date", terms.dueDate != nil),
                ("discounts", update.discounts != nil),
                ("default_tax_rates", update.taxRates != nil),
                ("footer", update.footer != .keep), ("custom_fields", update.customFields != nil),
                ("statement_descriptor", update.statementDescriptor != .keep),
            ]
            if let (param, _) = fixed.first(where: \.1) {
                throw .invalid(
                    "Finalized invoices can't be updated in this way", code: "invoice_not_editable",
                    param: param)
            }
        }
        let old = invoice
        try apply(update, to: &invoice)
        if try work.invoice(id) != old { work.tell(.invoiceUpdated, id.row) }
    }

    private func apply(_ update: InvoiceUpdate, to invoice: inout Invoice) throws(BillingStop) {
        let catalog = Catalog(work: work)
        if case .set(let id?) = update.defaultMethod {
            try catalog.check(id, param: "default_payment_method")
        }
        invoice.defaultMethod = update.defaultMethod.applied(to: invoice.defaultMethod)
        invoice.description = update.description.applied(to: invoice.description)
        invoice.footer = update.footer.applied(to: invoice.footer)
        invoice.statementDescriptor =
            update.statementDescriptor.applied(to: invoice.statementDescriptor)
        invoice.customFields = update.customFields ?? invoice.customFields
        invoice.metadata = try update.metadata.checked(on: invoice.metadata)
        if let ids = update.taxRates {
            invoice.taxRates = try catalog.taxRates(
                ids, current: invoice.taxRates, param: "default_tax_rates")
        }
        if let sources = update.discounts {
            invoice.discounts = try Discounts(work: work).resolve(
                sources, keeping: invoice.discounts,
                for: .init(
                    invoice: invoice.id, currency: invoice.currency, subtotal: invoice.subtotal))
        }
        if invoice.status == .draft {
            if let isOn = update.invoicing.hasAutomaticTax {
                invoice.automaticTax = isOn ? invoice.automaticTax ?? AutomaticTax() : nil
            }
            try Sending(work: work).apply(update.invoicing, to: &invoice)
            try Drafting(work: work).refresh(&invoice)
        }
        // A renewal may be beyond the bounds, and must still be open to a change of its collection.
        var content = update
        (content.autoAdvance, content.defaultMethod) = (nil, .keep)
        if content.invoicing.namesOnlyDefaults { content.invoicing = InvoicingUpdate() }
        if content != InvoiceUpdate() {
            // The merchant cannot shorten these, and they have bounds of their own.
            var written = invoice
            (written.issuance, written.credits) = (nil, CreditBook())
            try Drafting.check(written)
        }
        work.put(invoice)
        if let isOn = update.autoAdvance { try advance(invoice, isOn) }
    }

    private func advance(_ found: Invoice, _ isOn: Bool) throws(BillingStop) {
        var invoice = found
        guard isOn != invoice.autoAdvance, [.draft, .open].contains(invoice.status) else { return }
        invoice.dropAutomaticRequest()
        if case .requested = invoice.collection { throw .busy }
        guard isOn else { return try Collecting(work: work).stop(invoice) }
        try requireCustomer()
        try checkCount(beside: invoice)
        invoice.autoAdvance = true
        let time = work.now.adding(hours: 1)
        if invoice.isSent, invoice.status == .open {
            Sending(work: work).sendOnce(&invoice)
        } else if invoice.collection == .none {
            invoice.collection =
                invoice.status == .draft ? .finalizes(at: time) : .scheduled(at: time)
        }
        work.put(invoice)
    }

    func delete(_ id: InvoiceID) throws(BillingStop) {
        var invoice = try open(id)
        guard invoice.status == .draft else {
            throw .invalid("You can only delete draft invoices.")
        }
        guard invoice.reason == .manual else {
            throw .invalid("You can't delete invoices created by subscriptions.")
        }
        let items: [InvoiceItem] = try work.all(invoice.lines.compactMap { $0.item?.stem })
        (invoice.status, invoice.collection) = (.deleted, .none)
        work.put(invoice)
        work.tell(.invoiceDeleted, id.row)
        for item in items { PendingItems(work: work).delete(item) }
        try UnpaidTime(work: work).dropCredits(for: invoice)
    }

    func finalize(_ id: InvoiceID, autoAdvance: Bool?) throws(BillingStop) {
        var invoice = try open(id)
        guard invoice.status == .draft else {
            throw .invalid(
                "This invoice is already finalized, you can't re-finalize a non-draft invoice.")
        }
        if autoAdvance == true, !invoice.autoAdvance { try checkCount(beside: invoice) }
        invoice.autoAdvance = autoAdvance ?? invoice.autoAdvance
        let advances = invoice.autoAdvance
        try finalize(&invoice)
        if advances { Sending(work: work).sendOnce(&invoice) }
        work.put(invoice)
    }

    func send(_ id: InvoiceID) throws(BillingStop) {
        var invoice = try open(id)
        guard let sending = invoice.sending else {
            throw .invalid("Only an invoice with `collection_method=send_invoice` can be sent.")
        }
        guard invoice.voidedAt == nil else { throw .invalid("A void invoice cannot be sent.") }
        guard sending.count < InvoiceSending.countMax else {
            throw .invalid("An invoice can be sent up to \(InvoiceSending.countMax) times.")
        }
        try requireCustomer()
        if invoice.status == .draft { try finalize(&invoice) }
        Sending(work: work).send(&invoice)
        work.put(invoice)
    }

    private func finalize(
        _ invoice: inout Invoice, paying method: PaymentMethodID? = nil
    ) throws(BillingStop) {
        try requireCustomer()
        if invoice.isSent, invoice.testClock != nil { try checkCount(beside: invoice) }
        let planned = Timers.nextStep(of: invoice) ?? work.now.adding(hours: 1)
        if work.billing.currency == nil { try CustomerBalance(work: work).use(invoice.currency) }
        try Finalizing(work: work, cause: .request(paying: method)).finalize(&invoice)
        Collecting(work: work).schedule(&invoice, at: max(planned, work.now))
    }

    /// - Parameter attempt: nil for a payment out of band.
    func pay(_ id: InvoiceID, _ attempt: InvoiceAttempt?) throws(BillingStop) {
        var invoice = try open(id)
        if invoice.status == .draft {
            try finalize(&invoice, paying: attempt?.method)
            guard invoice.status == .open else { return }
        }
        guard invoice.paidAt == nil else { throw .invalid("Invoice is already paid") }
        guard invoice.takesMoney else { throw .invalid("A void invoice cannot be paid.") }
        try requireRest(of: &invoice)
        if let attempt {
            try requireCustomer()
            try FirstPurchase(work: work).admit(invoice)
            try checkMethod(of: attempt, for: invoice)
            (invoice.interrupted, invoice.collection) = (invoice.collection, .requested(attempt))
            work.outcome.awaited = id
        } else {
            try Settling(work: work).payOutOfBand(&invoice)
        }
        work.put(invoice)
    }

    private func checkMethod(of attempt: InvoiceAttempt, for invoice: Invoice) throws(BillingStop) {
        if invoice.waitsFor == .acquirer {
            guard attempt.method != nil else { return }
            throw .invalid(
                "This invoice already has an authorized payment. To capture it, repeat the request "
                    + "without a `payment_method`.")
        }
        let catalog = Catalog(work: work)
        if let id = attempt.method { return try catalog.check(id, param: "payment_method") }
        let own = [
            invoice.defaultMethod, try work.subscription(invoice.subscription)?.defaultMethod,
        ]
        guard try catalog.method(preferring: own) == nil else { return }
        throw .invalid(
            "There is no `default_payment_method` set on this Customer or Invoice. Set a default "
                + "on one of those objects, or specify the Payment Method you wish to use in the "
                + "`payment_method` parameter.")
    }

    func void(_ id: InvoiceID) throws(BillingStop) {
        var invoice = try open(id)
        guard invoice.takesMoney else {
            throw .invalid("You can only pass in open invoices. This invoice isn't open.")
        }
        try requireRest(of: &invoice)
        try Settling(work: work).void(&invoice)
        try UnpaidTime(work: work).dropCredits(for: invoice)
        work.put(invoice)
    }

    func markUncollectible(_ id: InvoiceID) throws(BillingStop) {
        var invoice = try open(id)
        guard invoice.status == .open else {
            throw .invalid("You can only pass in open invoices. This invoice isn't open.")
        }
        try requireRest(of: &invoice)
        guard invoice.waitsFor != .acquirer else {
            throw .invalid("This invoice has an authorized payment. Pay or void it instead.")
        }
        try Settling(work: work).writeOff(&invoice)
        work.put(invoice)
    }

    /// Refuses to act while an attempt may still bring the money.
    private func requireRest(of invoice: inout Invoice) throws(BillingStop) {
        invoice.dropAutomaticRequest()
        guard invoice.isBeingAttempted else { return }
        throw invoice.awaitsAnswer
            ? .busy
            : .invalid(
                "This invoice has a payment that is still processing. Wait for its outcome.")
    }

    private func requireCustomer() throws(BillingStop) {
        guard work.isCustomerGone else { return }
        throw .invalid("The customer of this invoice has been deleted.")
    }

    private func checkCount(beside invoice: Invoice) throws(BillingStop) {
        let others = try work.subscription(invoice.subscription)?.invoices ?? []
        guard max(others.count, work.billing.invoices.count) >= BillingBounds.invoiceCountMax
        else { return }
        throw .invalid(
            "A customer can have up to \(BillingBounds.invoiceCountMax) invoices that advance "
                + "automatically.", param: "auto_advance")
    }
}

extension Invoice {
    var isVisible: Bool { status != .deleted && tentative == nil }

    /// The rows that most of its steps need beside its customer.
    var neighbors: [BillingNeed] {
        (status == .draft ? [.settings, .taxSettings] : [.settings])
            + (subscription.map { [.record($0.row)] } ?? [])
    }
}
