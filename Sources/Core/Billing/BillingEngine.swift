import Payments
public import Primitives
public import Records

// Safety, as far as it is decided here:
// - A period and its invoice are one decision, and the invoice's id follows from the period.
// - Every period that began before a subscription's end gets its invoice: see `LateDrafts`.
// - An invoice gets its one payment in the decision that finalizes it. A restore may replace it.
// - No attempt is directed, and no invoice voided or paid otherwise, while an attempt is running.
// - A customer's balance changes only together with a transaction of that amount.
// - A period or an attempt that was due before a reopening is charged only by the merchant's wish.
// - Money that a payment loses after its success becomes its customer's debt, once.
// - No invoice takes a credit for time that is not paid for.
// - A subscription begins a period only in the custody `own`.
// - Only commands are refused. A timer's step takes what fits, and leaves the rest for later.

/// Decides every change of subscriptions, invoices and customers' balances.
public enum BillingEngine {
    /// An idempotency key can be used again after a day. So many uses get ids that follow from it,
    /// and later ones random ids.
    private static let seedUseCountMax: UInt8 = 3

    public static func decide(
        _ input: BillingInput, in context: BillingContext
    ) throws(BillingStop) -> BillingDecision {
        for use in 0..<seedUseCountMax where !context.seed.isEmpty {
            let work = BillingWork(context, seed: context.seed + [use])
            try apply(input, to: work)
            if try work.hasFreeIDs() { return try decision(of: work, on: input) }
        }
        let work = BillingWork(context, seed: context.entropy)
        try apply(input, to: work)
        return try decision(of: work, on: input)
    }

    /// The draft that would follow some changes. Its reason is `upcoming`.
    public static func preview(
        _ question: InvoicePreview, in context: BillingContext
    ) throws(BillingStop) -> Invoice {
        let work = BillingWork(context, seed: context.entropy, isPreview: true)
        return try Preview(work: work, question: question).invoice()
    }

    /// The first invoice that a subscription of Stripe's would get after a cut-over; nil for none.
    /// It takes the steps of the cut-over and of the renewal, and throws their changes away.
    public static func preview(
        moved copy: Subscription, of customer: Customer, balance: Int64, in context: BillingContext
    ) throws(BillingStop) -> Invoice? {
        let work = BillingWork(context, seed: context.entropy, isPreview: true)
        var move = BillingMove(customer)
        move.handed = [copy]
        move.handed[0].custody = .own
        try MovedCustomer(work: work).store(move)
        (work.billing.isAtSource, work.billing.balance) = (false, balance)
        let question = InvoicePreview(origin: copy.origin, mode: copy.mode)
        return try work.invoice(Preview(work: work, question: question).renewal(of: copy.id))
    }

    /// The time of a subscription's or an invoice's next step, by its customer's clock. Nil while
    /// it waits for an attempt.
    public static func nextStep(of record: MerchantRecord) -> Timestamp? {
        if case .subscription(let one) = record { return Timers.nextStep(of: one) }
        if case .invoice(let one) = record { return Timers.nextStep(of: one) ?? one.deadline }
        return nil
    }

    /// Whether a version of an invoice only ends its automatic collection, as its merchant may at
    /// any time. A subscription's end brings up to 500 of them, so they may be committed apart from
    /// their decision, in entries of their own.
    public static func onlyStops(_ record: MerchantRecord, after stored: MerchantRecord?) -> Bool {
        guard case .invoice(var new) = record, case .invoice(let old)? = stored,
            old.autoAdvance, !new.autoAdvance, new.isRunning == old.isRunning,
            new.isRunning || new.collection == .none
        else { return false }
        (new.autoAdvance, new.collection, new.interrupted) = (true, old.collection, old.interrupted)
        (new.due, new.version, new.obstacle) = (old.due, old.version, old.obstacle)
        return new == old
    }

    private static func apply(_ input: BillingInput, to work: BillingWork) throws(BillingStop) {
        let (collecting, restored) = (Collecting(work: work), RestoredInvoice(work: work))
        switch input {
        case .command(let command):
            try run(command, in: work)
            try FirstPurchase(work: work).giveBack()
            try NewDefault(work: work).followChanges()
            try PendingItems(work: work).checkCount()
            if case .advancing? = work.clock?.status {
                throw .invalid("Test clock advancement underway - cannot perform modifications.")
            }
        case .due(let id, let until) where id.kind == .subscription:
            guard let found: Subscription = try work.record(id.stem) else { return }
            try work.open(found.customer, alongWith: Renewal(work: work).needs(of: found))
            // A restore may have carried an ended subscription with a timer or a place in a list.
            work.put(found)
            try LateDrafts(work: work).draftNext(of: found)
            try Renewal(work: work).step(found, until: until)
            try FirstPurchase(work: work).giveBack()
        case .due(let id, let until):
            guard id.kind == .invoice, let found = try open(InvoiceID(stem: id.stem), in: work)
            else { return }
            try collecting.step(found, until: until)
        case .payment(let id, let progress):
            guard var invoice = try open(id, in: work) else { return }
            let wasOpen = invoice.takesMoney && invoice.waitsFor != .acquirer
            try collecting.follow(&invoice, progress)
            work.put(invoice)
            if wasOpen, invoice.paidAt != nil || invoice.waitsFor == .acquirer,
                progress.keepsMethod, let method = progress.method
            {
                try Standing(work: work).keep(method, thatPaid: invoice)
            }
            if let amount = progress.amountReturned {
                try ReturnedDebit(work: work).follow(amount, at: progress.version, of: invoice)
            }
            try NewDefault(work: work).followChanges()
        case .defaultChanged(let id):
            try work.open(id)
            try NewDefault(work: work).followCustomer()
        case .attemptRefused(let id, let refusal):
            guard var invoice = try open(id, in: work) else { return }
            try collecting.refuse(&invoice, by: refusal)
            work.put(invoice)
        case .keyChecked(let id, let isNew):
            guard let invoice = try open(id, in: work) else { return }
            try NewKey(work: work).follow(invoice, isNew: isNew)
        case .hold(let id):
            guard var invoice = try open(id, in: work) else { return }
            try restored.hold(&invoice)
            work.put(invoice)
        case .holdCanceled(let id):
            guard var invoice = try open(id, in: work) else { return }
            try restored.hold(&invoice)
            invoice.obstacle = .mayBeCanceled
            work.put(invoice)
        case .adopt(let id, let payment, let amount):
            guard var invoice = try open(id, in: work) else { return }
            try restored.adopt(payment, of: amount, for: &invoice)
            work.put(invoice)
        case .replacePayment(let id):
            guard var invoice = try open(id, in: work) else { return }
            try restored.replacePayment(of: &invoice)
            work.put(invoice)
        case .recount(let id, let payment, let amount):
            guard var invoice = try open(id, in: work) else { return }
            Settling(work: work).recount(payment, as: amount, for: &invoice)
            work.put(invoice)
        case .doubledCredit(let id, let amount, let version):
            guard let invoice = try open(id, in: work) else { return }
            ReturnedDebit(work: work).takeBackCredit(amount, at: version, of: invoice)
        case .searched(let id, let version, let found, let place):
            // A credit that came during the step may have escaped it, and has changed the version.
            guard let invoice = try open(id, in: work), invoice.version == version else { return }
            try ReturnedDebit(work: work).advanceSearch(of: invoice, past: found, to: place)
        case .customer(let customer, let update):
            try CustomerCommands(work: work).store(customer, update)
        case .customerDeleted(let id): try CustomerCommands(work: work).delete(id)
        case .plan(let id):
            guard let found = try work.subscription(id) else { return }
            try work.open(found.customer)
            work.put(found)
        case .move(let move): try MovedCustomer(work: work).store(move)
        }
    }

    private static func open(_ id: InvoiceID, in work: BillingWork) throws(BillingStop) -> Invoice?
    {
        guard let invoice = try work.invoice(id) else { return nil }
        try work.open(invoice.customer, alongWith: invoice.neighbors)
        return try Collecting(work: work).stoppingOrphan(invoice)
    }

    private static func run(_ command: BillingCommand, in work: BillingWork) throws(BillingStop) {
        let (change, customers) = (SubscriptionChange(work: work), CustomerCommands(work: work))
        let (invoices, items) = (InvoiceCommands(work: work), ItemCommands(work: work))
        switch command {
        case .createSubscription(let new):
            try work.openExisting(new.customer)
            try SubscriptionStart(work: work).run(new)
        case .updateSubscription(let id, let update): try change.update(change.open(id), update)
        case .cancelSubscription(let id, let end):
            try SubscriptionEnding(work: work).cancel(change.open(id), end)
        case .resumeSubscription(let id, let update): try change.resume(change.open(id), update)
        case .createInvoice(let new): try invoices.create(new)
        case .updateInvoice(let id, let update): try invoices.update(id, update)
        case .deleteInvoice(let id): try invoices.delete(id)
        case .finalizeInvoice(let id, let isOn): try invoices.finalize(id, autoAdvance: isOn)
        case .payInvoice(let id, let attempt): try invoices.pay(id, attempt)
        case .payOutOfBand(let id): try invoices.pay(id, nil)
        case .sendInvoice(let id): try invoices.send(id)
        case .voidInvoice(let id): try invoices.void(id)
        case .markUncollectible(let id): try invoices.markUncollectible(id)
        case .credit(let command): try CreditCommands(work: work).run(command)
        case .createItem(let new): try items.create(new)
        case .updateItem(let id, let update): try items.update(id, update)
        case .deleteItem(let id): try items.delete(id)
        case .changeLines(let id, let changes, let metadata):
            try items.changeLines(of: id, changes, metadata)
        case .adjustBalance(let id, let amount, let description, let metadata):
            try customers.adjustBalance(of: id, by: amount, description, metadata)
        case .updateTransaction(let customer, let id, let description, let metadata):
            try customers.update(id, of: customer, description, metadata)
        }
    }

    /// Keeps a decision within one entry, apart from the invoices that it only stops. Only records
    /// near all their bounds at once exceed it: a command is then refused, and any other step loses
    /// its last events before it gets stuck.
    private static func decision(
        of work: BillingWork, on input: BillingInput
    ) throws(BillingStop) -> BillingDecision {
        var decision = try work.decision()
        if case .move = input { decision.facts = MovedCustomer(work: work).told(decision.facts) }
        var excess = -BillingBounds.decisionByteCountMax
        for fact in decision.facts {
            if case .store(let record, nil) = fact,
                onlyStops(record, after: record.id.flatMap { work.stored[$0] })
            {
                continue
            }
            excess += fact.byteCount
        }
        if excess > 0, case .command = input {
            throw .invalid(
                "This request changes too much at once. Use less metadata or fewer items.")
        }
        for place in decision.facts.indices.reversed() where excess > 0 {
            guard case .tell = decision.facts[place] else { continue }
            excess -= decision.facts.remove(at: place).byteCount
        }
        return decision
    }
}
