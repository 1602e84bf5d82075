public import Payments
public import Primitives
public import Records

/// The next state of a customer who moves from Stripe, or back.
public struct BillingMove: Sendable {
    /// A new customer, or the stored one with other details. Its balance and its lists are ignored.
    public var customer: Customer
    /// Copies of Stripe's subscriptions. None replaces one that has left Stripe's custody.
    public var mirrors: [Subscription] = []
    /// Subscriptions whose custody, period or terms the handover has decided.
    public var handed: [Subscription] = []
    public var adjustment: Money?

    public init(_ customer: Customer) { self.customer = customer }
}

/// Stores a `BillingMove`. Stripe tells the shop of its own objects, so only the changes of a
/// subscription that stays here are told.
struct MovedCustomer {
    let work: BillingWork

    func store(_ move: BillingMove) throws(BillingStop) {
        let id = RecordID(.customer, move.customer.id.stem)
        try work.load(
            [.record(id)] + (move.mirrors + move.handed).map { .record($0.id.row) })
        let stored: Customer? = try work.record(id.stem)
        if var details = move.customer.details, stored == nil || stored?.details != nil {
            let own = stored?.details?.billing ?? CustomerBilling()
            details.billing = details.billing.keepingBooks(of: own)
            try work.open(stored?.amending(details) ?? move.customer.amending(details))
            if details != stored?.details {
                if let stored { try work.open(stored.with(details)) }
                work.shown = id
            }
        } else {
            try work.open(move.customer.erased)
        }
        if let money = move.adjustment, money.minorUnits != 0, !work.isCustomerGone {
            _ = try CustomerBalance(work: work).adjust(
                by: money, stored == nil ? .initial : .adjustment, param: "balance")
        }
        for one in move.mirrors where !work.isCustomerGone {
            if try work.subscription(one.id)?.custody ?? .source == .source { try store(one) }
        }
        for one in move.handed { try store(one) }
    }

    private func store(_ given: Subscription) throws(BillingStop) {
        var new = given
        let old = try work.subscription(new.id)
        if let old {
            (new.version, new.due, new.latestInvoice) = (old.version, old.due, old.latestInvoice)
            (new.invoices, new.isWaiting) = (old.invoices, old.isWaiting)
            new.isTrialEndTold = old.isTrialEndTold && old.trial == new.trial
            new.announcedRenewal = old.announcedRenewal
            if old.isErased { new = new.erased }
        }
        // One that has renewed here has the debits of its invoices.
        if old?.custody != .own,
            old?.custody == .source || old?.items != new.items || old?.period != new.period
        {
            Proration(work: work).assumeBilled(&new)
        }
        if new.status.ended != nil {
            new.isWaiting = old?.lacksInvoices == true
            // Release 0.4.0 canceled without the mark, and Stripe may have billed a shorter period.
            if let old, case .promised = old.custody, old.status.ended != nil, !new.isWaiting {
                try LateDrafts(work: work).mark(&new)
            }
            if old?.lacksInvoices == true { new.dropLaterCancellation() }
        }
        work.put(new)
        if new.status.ended != nil, old?.status.ended == nil {
            try SubscriptionEnding(work: work).stopInvoices(of: new)
        }
    }

    func told(_ facts: [BillingDecision.Fact]) -> [BillingDecision.Fact] {
        func isTold(_ record: MerchantRecord) -> Bool {
            guard case .subscription(let new) = record else { return record.kind == .invoice }
            let old = work.stored[new.id.row].flatMap(Subscription.init)
            return new.custody != .source && old?.custody ?? .source != .source
        }
        return facts.compactMap { fact in
            switch fact {
            case .store(let record, _): isTold(record) ? fact : .store(record, told: nil)
            case .tell(let record, _): isTold(record) ? fact : nil
            }
        }
    }
}

extension CustomerBilling {
    /// With the facts that only the engine changes.
    fileprivate func keepingBooks(of own: CustomerBilling) -> CustomerBilling {
        var next = self
        (next.balance, next.lastCreated) = (own.balance, own.lastCreated)
        (next.subscriptions, next.invoices) = (own.subscriptions, own.invoices)
        (next.pendingItems, next.hasPaid) = (own.pendingItems, hasPaid || own.hasPaid)
        (next.firstPurchase, next.restoreTally) = (own.firstPurchase, own.restoreTally)
        if own.balance != 0 || currency == nil { next.currency = own.currency }
        return next
    }
}

extension CustomerBilling {
    /// Stands in `seenAtSource` while a method that only Stripe can charge is a default there.
    ///
    /// - Parameter stem: of the customer or the subscription with that default.
    public static func stayingDefaultMark(of stem: IdentifierStem) -> UInt64 {
        // FNV-1a.
        stem.text(prefix: "").utf8.reduce(0xcbf2_9ce4_8422_2325) { (hash: UInt64, byte: UInt8) in
            (hash ^ UInt64(byte)) &* 0x100_0000_01b3
        }
    }

    func hasStayingDefault(for subscription: Subscription) -> Bool {
        [subscription.id.stem, subscription.customer.stem].contains {
            seenAtSource.contains(Self.stayingDefaultMark(of: $0))
        }
    }
}

extension BillingWork {
    /// Whether its payer has a method with which Stripe would have renewed it, and the gateway
    /// cannot. The move must not end such a subscription.
    func isStranded(_ subscription: Subscription) throws(BillingStop) -> Bool {
        guard billing.hasStayingMethod else { return false }
        guard let id = try Catalog(work: self).method(preferring: [subscription.defaultMethod]),
            let method: PaymentMethod = try record(id.stem)
        else { return true }
        return method.lacksCardMandate
    }

    /// Refuses a command that Stripe would never learn of. A promised subscription is frozen while
    /// its customer is on the way back.
    func requireCustody(of subscription: Subscription? = nil) throws(BillingStop) {
        let custody = subscription?.custody
        guard !isPreview, custody == .source || billing.isAtSource && custody != .own else {
            return
        }
        throw .moving(.billedAtStripe)
    }
}

extension BillingStop {
    static func moving(_ refusal: MoveRefusal) -> Self {
        .invalid(refusal.text, code: MoveRefusal.billedAtStripe.rawValue)
    }
}
