import Payments
import Primitives
import Records

//   finalizes ─▶ scheduled ─▶ running ─┬─ succeeded ─▶ none (paid)
//                   ▲           ▲      └─ failed ─┬─▶ scheduled, while retries are left
//                   │       requested             ├─▶ held, if it was before
//                   └─────────────────────────────┴─▶ none, and the last resort
//
// Only `scheduled` and `requested` give an attempt, and only an outcome leaves `running`.

/// Takes an invoice through its attempts, and follows its payment.
struct Collecting {
    let work: BillingWork

    /// The invoice's timer.
    func step(_ found: Invoice, until: Timestamp?) throws(BillingStop) {
        var invoice = found
        let subscription = try work.subscription(invoice.subscription)
        let isOrphan = try self.isOrphan(invoice)
        let isDue = invoice.due.map { $0 <= work.context.now } ?? true
        let payment = work.ids.payment(of: invoice.id)
        switch invoice.collection {
        case .none: try Sending(work: work).noticeDeadline(of: &invoice, until: until)
        case .held: break
        case .running:
            if isDue {
                work.outcome.directive = .followPayment(invoice.payment ?? payment, of: invoice.id)
            }
        case .closing:
            // Only an adopted payment replaces the own one, and pays. A session's is not derived.
            let own =
                if case .paid(_, false) = invoice.status { payment } else {
                    invoice.payment ?? payment
                }
            if isDue { work.outcome.directive = .cancelPayment(own, of: invoice.id) }
        case .finalizes(let time):
            guard !work.isCustomerGone, !isOrphan else { return try stop(invoice) }
            guard work.reaches(time, until: until) else { return }
            guard !work.precedesReopening(time) else { return try stop(invoice) }
            if try Timers(work: work).isHeldBack(invoice) { break }
            if try RestoredCredit(work: work).delays(invoice) { return }
            if try Taxing(work: work).blocks(invoice) { return }
            let finalizing = Finalizing(work: work, cause: .timer)
            if let pause = subscription?.collectionPause, invoice.reason != .manual {
                try finalizing.finalize(&invoice, under: pause)
            } else {
                try finalizing.finalize(&invoice)
                schedule(&invoice, at: work.now)
                if found.autoAdvance { Sending(work: work).sendOnce(&invoice) }
            }
        case .scheduled(let time):
            guard !work.isCustomerGone, !isOrphan else { return try stop(invoice) }
            guard work.reaches(time, until: until) else { return }
            guard !work.precedesReopening(time) else { return try stop(invoice) }
            try attempt(&invoice, of: subscription, requested: nil)
        case .requested(let request):
            let isMoot = invoice.tentative != nil && subscription?.status.ended != nil
            guard !work.isCustomerGone, !isOrphan, !isMoot else { return try stop(invoice) }
            if request.isAutomatic, case .scheduled(let time) = invoice.interrupted,
                work.precedesReopening(time)
            {
                return try stop(invoice)
            }
            if invoice.waitsFor == .acquirer {
                work.outcome.directive = .followPayment(invoice.payment ?? payment, of: invoice.id)
            } else {
                try attempt(&invoice, of: subscription, requested: request)
            }
        }
        work.put(invoice)
    }

    /// The customer lists the invoices that outlast their subscription. One that it does not list
    /// may have missed its stop, by a restore or by a crash during a large cancellation.
    private func isOrphan(_ invoice: Invoice) throws(BillingStop) -> Bool {
        try work.subscription(invoice.subscription)?.status.ended != nil
            && !work.billing.invoices.contains(invoice.id)
    }

    /// Makes up for a missed stop, as any other change would list the invoice again.
    func stoppingOrphan(_ invoice: Invoice) throws(BillingStop) -> Invoice {
        // One that waits for a key is in no list. A declined attempt would restart its retries.
        if invoice.collection == .none, invoice.awaitsKey, !work.isCustomerGone,
            NewKey(work: work)
                .hasMissedStop(invoice, of: try work.subscription(invoice.subscription))
        {
            try stop(invoice)
            return try work.invoice(invoice.id) ?? invoice
        }
        let needsStop =
            switch invoice.collection {
            case .finalizes, .scheduled: true
            case .running: invoice.autoAdvance
            // Undoing a tentative invoice changes coupons, so it is left to its own step.
            case .requested: invoice.autoAdvance && invoice.tentative == nil
            case .none, .closing, .held: false
            }
        guard needsStop, !work.isCustomerGone, try isOrphan(invoice) else { return invoice }
        try stop(invoice)
        return try work.invoice(invoice.id) ?? invoice
    }

    /// Plans the first attempt of an invoice that has just been finalized.
    func schedule(_ invoice: inout Invoice, at time: Timestamp) {
        guard invoice.status == .open else { return }
        let isHeld = invoice.interrupted == .held
        invoice.collection =
            isHeld ? .held : invoice.isChargedByTimer ? .scheduled(at: time) : .none
        invoice.interrupted = .none
    }

    /// Lets the invoice wait for the merchant or the payer. A running attempt goes to its end.
    func stop(_ found: Invoice) throws(BillingStop) {
        var invoice = found
        invoice.autoAdvance = false
        // A new default would be tried after a fault.
        if invoice.hasFault { invoice.obstacle = nil }
        if invoice.interrupted != .held { invoice.interrupted = .none }
        switch invoice.collection {
        case .none, .closing, .held: break
        case .finalizes, .scheduled: invoice.collection = .none
        case .running(let isAutomatic, _):
            invoice.collection = .running(isAutomatic: isAutomatic, nextAttempt: nil)
        case .requested:
            (invoice.collection, invoice.interrupted) = (invoice.interrupted, .none)
            if invoice.tentative != nil { try TentativeInvoice(work: work).undo(&invoice) }
        }
        work.put(invoice)
    }

    private func attempt(
        _ invoice: inout Invoice, of subscription: Subscription?, requested: InvoiceAttempt?
    ) throws(BillingStop) {
        let catalog = Catalog(work: work)
        let method =
            if let named = requested?.method {
                try catalog.attached([named])
            } else {
                try catalog.method(preferring: [invoice.defaultMethod, subscription?.defaultMethod])
            }
        guard let method, let payment = invoice.payment else { return try refuse(&invoice) }
        let isAutomatic = requested?.isAutomatic ?? true
        if isAutomatic, try !admits(method, for: &invoice) { return }
        work.outcome.directive = .attempt(
            AttemptPlan(
                invoice: invoice.id, payment: payment, method: method,
                isOffSession: requested?.isOffSession ?? true, isAutomatic: isAutomatic))
    }

    /// Whether the gateway may try a method by itself. If not, the attempt fails or is put off.
    private func admits(
        _ id: PaymentMethodID, for invoice: inout Invoice
    ) throws(BillingStop) -> Bool {
        guard let method: PaymentMethod = try work.record(id.stem) else { return false }
        let blank = CardStanding(
            of: method.snapshot, work.owner, on: work.billing.testClock, digest: work.context.digest
        )
        let standing = try work.record(blank.stem) ?? blank
        let aliases: [Alias] = standing.isStopped ? try work.all(method.aliasStems) : []
        let verdict = standing.verdict(
            on: method, hasAlias: !aliases.isEmpty, amount: invoice.amountDue, at: work.now)
        if verdict == .clear, id != invoice.refusedMethod || standing.releases(invoice) {
            return true
        }
        guard invoice.collection != .requested(.automatic) else {
            invoice.dropAutomaticRequest()
            return false
        }
        switch verdict {
        case .clear: try refuse(&invoice)
        case .paused(let end): invoice.collection = .scheduled(at: end.wholeSeconds)
        // Faults may have used up the limit, and they cost the payer nothing.
        case .limitReached where invoice.hasFault:
            invoice.collection = .scheduled(at: work.now.adding(days: 1))
        case .stopped, .limitReached:
            try refuse(&invoice)
            invoice.obstacle = verdict == .stopped ? .cardStopped : .limitReached
        }
        return false
    }

    /// Ends the attempt that is due, though it was never made. It counts as failed, unless the
    /// refusal is a fault. A scheduled one stays due while its fault can pass.
    func refuse(_ invoice: inout Invoice, by refusal: Refusal? = nil) throws(BillingStop) {
        let dunning = Dunning(work: work)
        let fault = refusal.flatMap { CollectionProgress.Fault(.refused($0), $0.row) }
        switch invoice.collection {
        case .none, .finalizes, .running, .closing, .held: return
        case .scheduled, .requested(.automatic):
            if let fault, fault.canPass { return dunning.note(fault.obstacle, in: &invoice) }
        case .requested: break
        }
        // A challenge of an earlier attempt stays open.
        let wait = invoice.waitsFor
        begin(&invoice, isDirected: true)
        if let fault {
            try dunning.excuse(&invoice, fault)
        } else {
            try dunning.fail(&invoice, .declined)
        }
        if invoice.takesMoney { invoice.waitsFor = wait }
    }

    /// Follows the newest state of the invoice's payment. The caller stores the invoice.
    func follow(_ invoice: inout Invoice, _ progress: CollectionProgress) throws(BillingStop) {
        guard invoice.takesMoney else { return followClosed(&invoice, progress) }
        let isNew = progress.version > invoice.followedVersion
        guard progress.version >= invoice.followedVersion || progress.state == .canceled else {
            return
        }
        invoice.followedVersion = max(invoice.followedVersion, progress.version)
        invoice.chargeNumber = progress.chargeNumber ?? invoice.chargeNumber
        let (dunning, isDirected) = (Dunning(work: work), progress.isDirected && isNew)
        if isDirected { begin(&invoice, isDirected: true) }
        let wasChallenged = invoice.waitsFor == .payer && !isDirected
        let wasAuthorized = invoice.waitsFor == .acquirer
        if wasAuthorized { invoice.waitsFor = nil }
        switch progress.state {
        case .authorized where wasAuthorized: invoice.waitsFor = .acquirer
        case .lapsed:
            // A request gets the second payment with its attempt. Otherwise the timer makes it.
            if case .requested = invoice.collection { return }
            begin(&invoice, isDirected: false)
            invoice.waitsFor = .acquirer
        case .pending:
            begin(&invoice, isDirected: false)
            invoice.waitsFor = nil
        case .debiting, .authorized:
            begin(&invoice, isDirected: false)
            guard !invoice.isSubmitted else { return }
            invoice.waitsFor = progress.state == .debiting ? .bank : .acquirer
            invoice.obstacle = nil
            try TentativeInvoice(work: work).confirm(&invoice)
            try Standing(work: work).recover(by: invoice, saving: progress.method)
        case .challenged(let isPending):
            guard isPending || !wasChallenged || invoice.isRunning else { return }
            guard isNew || invoice.isRunning else { return }
            begin(&invoice, isDirected: false)
            try dunning.challenge(
                &invoice, of: progress.method, isPending: isPending, isTold: wasChallenged)
        case .failed(let isFinal, let needsAuthentication):
            if progress.isBlocked, invoice.refusedMethod == progress.method {
                invoice.refusedMethod = nil
            }
            if invoice.isRunning, let fault = progress.fault {
                try dunning.excuse(&invoice, fault)
            } else if invoice.isRunning {
                if isFinal { invoice.refusedMethod = progress.method }
                try dunning.fail(&invoice, needsAuthentication ? .unauthenticated : .declined)
            } else if wasChallenged, isNew {
                dunning.abandonChallenge(&invoice)
            }
        case .untried: if invoice.isRunning { try dunning.fail(&invoice, .declined) }
        case .canceled:
            if invoice.isRunning { try dunning.fail(&invoice, .declined) }
            // Its one payment takes no attempt any more, so only the merchant can settle it.
            if invoice.isBeingAttempted || Timers.nextStep(of: invoice) != nil {
                try RestoredInvoice(work: work).hold(&invoice)
            }
        case .succeeded(let amount):
            if case .running(true, _) = invoice.collection { invoice.attemptCount += 1 }
            try TentativeInvoice(work: work).confirm(&invoice)
            try Settling(work: work).pay(&invoice, amount: amount)
            // The customer may have chosen another default since the authorization.
            try Standing(work: work)
                .recover(by: invoice, saving: wasAuthorized ? nil : progress.method)
        }
    }

    private func followClosed(_ invoice: inout Invoice, _ progress: CollectionProgress) {
        guard invoice.finalization != nil else { return }
        let isPaidByPayment = if case .paid(_, false) = invoice.status { true } else { false }
        if case .succeeded(let amount) = progress.state, !isPaidByPayment {
            Settling(work: work).credit(amount, of: invoice.payment, for: &invoice)
            invoice.collection = .none
        } else if progress.state == .canceled {
            invoice.collection = .none
        } else if case .succeeded = progress.state {
            invoice.collection = .none
        } else if invoice.collection == .closing, invoice.due ?? work.now <= work.context.now,
            progress.state == .pending || progress.state == .debiting
        {
            invoice.due = work.context.now.adding(seconds: 600)
        }
    }

    /// An attempt that is not the directive's leaves the schedule as it is.
    private func begin(_ invoice: inout Invoice, isDirected: Bool) {
        var isAutomatic = false
        switch invoice.collection {
        case .running, .finalizes, .closing: return
        case .requested: break
        case .scheduled where isDirected: (isAutomatic, invoice.interrupted) = (true, .none)
        case .scheduled, .none, .held: invoice.interrupted = invoice.collection
        }
        let next: Timestamp? =
            if case .scheduled(let time) = invoice.interrupted { time } else { nil }
        invoice.collection = .running(isAutomatic: isAutomatic, nextAttempt: next)
        (invoice.isAttempted, invoice.waitsFor) = (true, nil)
    }
}

extension Invoice {
    var isChargedByTimer: Bool { autoAdvance && !isSent }
    var isRunning: Bool { if case .running = collection { true } else { false } }
}
