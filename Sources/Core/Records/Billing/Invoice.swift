public import Payments
public import Primitives

//   draft ─▶ open ─┬─▶ paid ◀──────────┐
//     │            ├─▶ uncollectible ──┤
//     ▼            └─▶ void ◀──────────┘
//   deleted

/// A bill for a customer. Finalization fixes its lines, and gives it its one payment.
public struct Invoice: Hashable, Sendable {
    public enum Status: Hashable, Sendable {
        case draft
        case open
        case paid(at: Timestamp, isOutOfBand: Bool)
        case void(at: Timestamp)
        case uncollectible(at: Timestamp)
        /// A draft that the merchant has deleted, or a tentative invoice whose payment has failed.
        case deleted

        public var name: String {
            switch self {
            case .draft, .deleted: "draft"
            case .open: "open"
            case .paid: "paid"
            case .void: "void"
            case .uncollectible: "uncollectible"
            }
        }
    }

    public enum Reason: String, CaseIterable, Sendable, BinaryCodable {
        case manual, upcoming
        case creation = "subscription_create"
        case cycle = "subscription_cycle"
        case update = "subscription_update"
    }

    /// The facts of an invoice that is no draft any more.
    public struct Finalization: Hashable, Sendable {
        public let at: Timestamp
        public let numberPrefix: String
        /// The unguessable part of the address of its page.
        public let secret: String
        /// The customer's balance before and after.
        public let startingBalance: Int64
        public let endingBalance: Int64
        public let amountDue: Int64
        /// Nil in a decision: the shard's state machine assigns it.
        public var number: InvoiceNumber?
        /// Nil where nothing is due.
        public var payment: PaymentID?

        public init(
            at: Timestamp, numberPrefix: String, secret: String, startingBalance: Int64,
            endingBalance: Int64, amountDue: Int64
        ) {
            self.at = at
            self.numberPrefix = numberPrefix
            self.secret = secret
            self.startingBalance = startingBalance
            self.endingBalance = endingBalance
            self.amountDue = amountDue
        }
    }

    /// The next step that the gateway takes by itself. Times are by the customer's clock.
    public enum Collection: Hashable, Sendable {
        /// It waits for the merchant or the payer, or is settled.
        case none
        case finalizes(at: Timestamp)
        /// A request waits for this attempt.
        case requested(InvoiceAttempt)
        case scheduled(at: Timestamp)
        /// The outcome of an attempt is not known, so no other starts. `nextAttempt` is the
        /// scheduled one that an attempt of the merchant or the payer has come before.
        case running(isAutomatic: Bool, nextAttempt: Timestamp?)
        /// The invoice takes no money any more, and its payment has yet to be canceled.
        case closing
        /// The cluster was restored, and its original may have charged it. Only the merchant or the
        /// payer starts an attempt.
        case held
    }

    /// Makes an invoice of `error_if_incomplete` invisible until it is paid. It has no number.
    public struct Tentative: Hashable, Sendable {
        /// The subscription with the changes that the payment confirms; nil for a new one.
        public var later: Subscription?
        /// A failure deletes these items, and takes back these redemptions.
        public var newItems: [InvoiceItemID] = []
        public var redeemed: [Discount] = []

        public init() {}
    }

    /// The money of a payment that has paid the invoice, or was credited to its customer.
    public struct Receipt: Hashable, Sendable {
        public let payment: PaymentID
        /// Each later change of it is booked to the customer's balance.
        public var amount: Int64

        public init(payment: PaymentID, amount: Int64) {
            self.payment = payment
            self.amount = amount
        }
    }

    /// The party that an attempt waits for, after its first answer.
    public enum Wait: String, Sendable, BinaryCodable {
        /// To pass a challenge.
        case payer
        /// To settle a debit.
        case bank
        /// To show whether a restore has lost another payment. The card is authorized meanwhile,
        /// also while the invoice is held. From version 26 of the cluster on.
        case acquirer
    }

    /// The reason why the last attempt has reached no issuer. From version 26 of the cluster on.
    public enum Obstacle: Hashable, Sendable {
        /// The gateway could not start it.
        indirect case refused(Refusal)
        /// It has ended at the gateway, or at a processor account.
        case failed(Decline.Reason)
        /// This and the next case follow from the card's standing.
        case cardStopped
        case limitReached
        /// It is held, as its subscription's cancellation may repeat one that a restore has lost.
        case mayBeCanceled
    }

    public let id: InvoiceID
    public let owner: MerchantMode
    public let created: Timestamp
    public let customer: CustomerID
    public let currency: Currency
    public var reason: Reason
    public var period: Period
    /// Scheme and authority of its page.
    public var origin: String
    public var version: UInt64 = 1
    public var status = Status.draft
    public var finalization: Finalization?
    @Boxed public var tentative: Tentative?
    public var collection = Collection.none
    /// The schedule or the hold that goes on if the requested or running attempt fails. For a draft
    /// it is `held` if finalization shall lead there.
    public var interrupted = Collection.none
    public var waitsFor: Wait?
    /// The time of its next step by the clock of its mode; nil while only a test clock moves it.
    public var due: Timestamp?
    public var autoAdvance = false
    public var subscription: SubscriptionID?
    public var subscriptionMetadata: Metadata = []
    public var testClock: TestClockID?
    public var lines: [InvoiceLine] = []
    public var nextLineNumber = 0
    /// All that apply: its own, or those of its subscription or customer.
    public var discounts: [Discount] = []
    /// For lines without their own.
    public var taxRates: [TaxRate] = []
    /// The customer's balance while it is a draft.
    public var draftBalance: Int64 = 0
    public var amountPaid: Int64 = 0
    /// Money that has arrived beyond the amount due, and has gone to the customer's balance.
    public var amountOverpaid: Int64 = 0
    public var returns = ReturnBook()
    /// At most two, as an invoice is paid once and credits its customer once.
    public var receipts: [Receipt] = []
    /// Whether an attempt has begun, or none was needed.
    public var isAttempted = false
    /// The first attempt and the automatic ones.
    public var attemptCount = 0
    /// All attempts that have failed, or have needed the payer. It only rises.
    public var failureCount = 0
    /// The number of its payment's newest attempt that shows as a charge.
    public var chargeNumber: Int?
    /// The version of its payment that it has last followed.
    public var followedVersion: UInt64 = 0
    /// A card whose decline is final: automatic attempts wait for another.
    public var refusedMethod: PaymentMethodID?
    public var obstacle: Obstacle?
    public var defaultMethod: PaymentMethodID?
    /// Kept when a written-off invoice is paid or voided.
    public var markedUncollectible: Timestamp?
    public var recipient = BillingDetails()
    public var shipping: BillingDetails?
    public var taxExemption = CustomerBilling.TaxExemption.none
    public var taxIDs: [CustomerTaxID.Number] = []
    public var description: String?
    public var footer: String?
    public var statementDescriptor: String?
    public var customFields: Metadata = []
    public var metadata: Metadata = []
    public var isErased = false
    /// Nil for a draft. This and the next fields are stored from version 26 of the cluster on.
    @Boxed public var issuance: Issuance?
    /// Nil under fixed tax rates.
    public var automaticTax: AutomaticTax?
    /// Nil if it is charged automatically.
    public var sending: InvoiceSending?
    public var credits = CreditBook()

    public init(
        id: InvoiceID, owner: MerchantMode, created: Timestamp, customer: CustomerID,
        currency: Currency, reason: Reason, period: Period, origin: String
    ) {
        self.id = id
        self.owner = owner
        self.created = created
        self.customer = customer
        self.currency = currency
        self.reason = reason
        self.period = period
        self.origin = origin
    }

    public var payment: PaymentID? { finalization?.payment }
    public var subtotal: Int64 { lines.reduce(0) { $0 + $1.billed.amount } }
    public var discountAmount: Int64 { lines.reduce(0) { $0 + $1.discountAmount } }
    public var taxAmount: Int64 { lines.reduce(0) { $0 + $1.taxAmount } }
    public var total: Int64 { lines.reduce(0) { $0 + $1.total } }
    /// Before any credit note.
    public var amountDueAtIssue: Int64 {
        finalization?.amountDue ?? currency.payable(total + draftBalance)
    }
    public var amountDue: Int64 { amountDueAtIssue - credits.relief }

    /// The description that its documents show.
    public var memo: String? { issuance == nil ? description : issuance?.memo }
    /// Whether it has `send_invoice`, also before it is first sent.
    public var isSent: Bool { sending != nil }
    public var collectionMethod: CollectionMethod { isSent ? .sendInvoice : .chargeAutomatically }
    public var dueDate: Timestamp? { sending?.dueDate }

    /// Its fixed and automatic rates, each once.
    public var allTaxRates: [TaxRate] {
        var seen: Set<TaxRateID> = []
        let fixed = (taxRates + lines.flatMap(\.billed.taxRates))
            .filter { seen.insert($0.id).inserted }
        return fixed
            + lines.flatMap(\.taxes).filter { seen.insert($0.rate).inserted }.compactMap(rate)
    }

    public func rate(of tax: InvoiceLine.Tax) -> TaxRate? {
        TaxRate(automatic: tax.rate, of: owner) ?? taxRates.first { $0.id == tax.rate }
            ?? lines.lazy.flatMap(\.billed.taxRates).first { $0.id == tax.rate }
    }

    /// Nil for a fixed rate that is charged.
    public func taxability(of tax: InvoiceLine.Tax) -> TaxVerdict.Reason? {
        tax.taxability(under: taxExemption)
    }

    public var paidAt: Timestamp? { if case .paid(let time, _) = status { time } else { nil } }
    public var voidedAt: Timestamp? { if case .void(let time) = status { time } else { nil } }

    /// Whether an attempt is requested, or has had no answer yet.
    public var awaitsAnswer: Bool {
        switch collection {
        case .requested: true
        case .running: waitsFor == nil
        case .none, .finalizes, .scheduled, .closing, .held: false
        }
    }

    /// Whether its payer has done everything, and the money takes days.
    public var isSubmitted: Bool { waitsFor == .bank || waitsFor == .acquirer }

    /// Whether it is still retried after a refusal that only the operator can end.
    public var awaitsOperator: Bool {
        // A pause is meant to keep renewals waiting. A daily volume may do so for ever, unnoticed.
        hasFault && status == .open && collection != .none && testClock == nil
            && control != .object(.unserved(.paymentsPaused))
    }

    /// The refusal of its last attempt, if that was by a control over the merchant.
    public var control: Refusal? {
        if case .refused(let refusal)? = obstacle, refusal.isByControl { refusal } else { nil }
    }

    /// Whether a new credential of its link brings an attempt, also after the last timed retry.
    public var awaitsKey: Bool {
        guard let obstacle, status == .open, autoAdvance, testClock == nil, !isSent else {
            return false
        }
        if case .failed = obstacle { return true }
        return obstacle == .refused(.object(.unserved(.cardOutOfReach)))
    }

    /// Whether the gateway or a processor account has refused its last attempt.
    public var hasFault: Bool {
        switch obstacle {
        case .refused?, .failed?: true
        case .cardStopped?, .limitReached?, .mayBeCanceled?, nil: false
        }
    }

    /// The status of its `invoice_payment`; nil without a payment.
    public var paymentStatus: String? {
        guard payment != nil else { return nil }
        return switch status {
        case .draft, .open, .uncollectible: "open"
        case .paid(_, let isOutOfBand): isOutOfBand ? "canceled" : "paid"
        case .void, .deleted: "canceled"
        }
    }

    /// Whether a payment may be confirmed for it.
    public var takesMoney: Bool {
        switch status {
        case .open, .uncollectible: true
        case .draft, .paid, .void, .deleted: false
        }
    }

    /// Whether the customer keeps a card that pays it.
    public func keepsCard(of subscription: Subscription?) -> Bool {
        subscription.map { reason == .creation && !isSent || $0.savesDefaultMethod } ?? false
    }

    /// Nil for a draft, and for a tentative invoice.
    public var number: String? {
        finalization.flatMap { $0.number?.text(prefix: $0.numberPrefix) }
    }
}

extension Currency {
    /// The part of a debt that one payment can collect. The rest stays in a customer's balance.
    package func payable(_ owed: Int64) -> Int64 {
        let most = Money(minorUnits: min(owed, chargeMaximum), currency: self).roundedDown
        return most.minorUnits < chargeMinimum ? 0 : most.minorUnits
    }
}

/// An attempt that the merchant has asked for.
public struct InvoiceAttempt: Hashable, Sendable {
    /// Nil for the default of the invoice, its subscription or its customer.
    public var method: PaymentMethodID?
    public var isOffSession = false
    /// Only an invoice's `collection` stores it.
    public private(set) var isAutomatic = false

    public init() {}

    /// The gateway's own attempt with a new default. From version 26 of the cluster on.
    public static var automatic: InvoiceAttempt {
        var attempt = InvoiceAttempt()
        (attempt.isOffSession, attempt.isAutomatic) = (true, true)
        return attempt
    }
}

/// A place in the numbers of a merchant's invoices, which have no gaps.
public struct InvoiceNumber: Hashable, Sendable {
    /// Counts from 1.
    public let sequence: UInt64
    /// The shard's `EventID.era`. It changes with a restore, which may have lost some numbers.
    public let era: UInt8

    public init(sequence: UInt64, era: UInt8) {
        self.sequence = sequence
        self.era = era
    }

    public func text(prefix: String) -> String {
        let digits = "\(sequence)"
        let zeros = String(repeating: "0", count: max(0, 4 - digits.utf8.count))
        return prefix + (era == 0 ? "-" : "-R\(era)-") + zeros + digits
    }
}

extension Invoice: StoredRecord {
    public static var kind: RecordKind { .invoice }

    public init?(record: MerchantRecord) {
        guard case .invoice(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version, metadata: metadata,
            isDeleted: status == .deleted,
            isOpen: collection == .held || awaitsOperator || awaitsKey,
            person: DataSubject(customer: customer, objects: [id.stem]), due: due)
    }

    public var erased: Self {
        var copy = self
        (copy.recipient, copy.shipping, copy.isErased) = (BillingDetails(), nil, true)
        (copy.description, copy.footer, copy.customFields) = (nil, nil, [])
        (copy.metadata, copy.subscriptionMetadata, copy.taxIDs) = ([], [], [])
        copy.issuance = issuance?.erased
        copy.automaticTax?.evidence = AutomaticTax.Evidence()
        copy.tentative?.later = tentative?.later?.erased
        for place in lines.indices { copy.lines[place].billed = lines[place].billed.erased }
        return copy
    }

    public var aging: Aging {
        let settled: Timestamp? =
            switch status {
            case .paid(let time, _), .void(let time), .uncollectible(let time): time
            case .draft, .open, .deleted: finalization?.at
            }
        return Aging(
            lastUsed: settled, followsTestClock: true,
            awaitsParties: status == .open || collection != .none)
    }

    public var label: String { "invoice \(id)" }
    public var texts: FreeTexts {
        ([
            "description": description, "footer": footer,
            "statement_descriptor": statementDescriptor,
            "memo": memo == description ? nil : memo,
        ] as FreeTexts).with("custom_fields", customFields.flatMap { [$0.key, $0.value] }).with(
            metadata
        ).with(recipient.texts, under: "customer")
            .with(shipping?.texts, under: "customer_shipping")
            .with("customer_tax_ids", taxIDs.map { $0.value })
    }
}

// MARK: Binary forms

extension Invoice: BinaryCodable {
    /// No id begins with it.
    private static let issuanceTag: UInt8 = 38

    public func encode(to writer: inout ByteWriter) {
        let book = credits == CreditBook() ? nil : credits
        if issuance != nil || automaticTax != nil || sending != nil || book != nil {
            writer.fields(Self.issuanceTag, issuance, automaticTax, sending)
            writer.fields(book)
        }
        writer.writeBillingPrefix(returns == ReturnBook() ? nil : returns)
        writer.fields(id, owner, created, customer)
        writer.fields(currency, reason, period, origin)
        writer.fields(version, status, finalization, tentative)
        writer.fields(collection, interrupted, waitsFor, due)
        writer.fields(autoAdvance, subscription, subscriptionMetadata, testClock)
        writer.fields(lines, nextLineNumber, discounts, taxRates)
        writer.fields(draftBalance, amountPaid, amountOverpaid, isAttempted)
        writer.fields(attemptCount, failureCount, chargeNumber, followedVersion)
        writer.writeBillingPrefix(obstacle)
        writer.fields(refusedMethod, defaultMethod, markedUncollectible, recipient)
        writer.fields(shipping, taxExemption, description, footer)
        writer.fields(statementDescriptor, customFields, metadata, isErased)
        writer.fields(taxIDs, receipts)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        if try reader.readTag(Self.issuanceTag) {
            issuance = try reader.field()
            automaticTax = try reader.field()
            sending = try reader.field()
            credits = try reader.field(CreditBook?.self) ?? CreditBook()
        }
        returns = try reader.readBillingPrefix(ReturnBook.self) ?? ReturnBook()
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        customer = try reader.field()
        currency = try reader.field()
        reason = try reader.field()
        period = try reader.field()
        origin = try reader.field()
        version = try reader.field()
        status = try reader.field()
        finalization = try reader.field()
        tentative = try reader.field()
        collection = try reader.field()
        interrupted = try reader.field()
        waitsFor = try reader.field()
        due = try reader.field()
        autoAdvance = try reader.field()
        subscription = try reader.field()
        subscriptionMetadata = try reader.field()
        testClock = try reader.field()
        lines = try reader.field()
        nextLineNumber = try reader.field()
        discounts = try reader.field()
        taxRates = try reader.field()
        draftBalance = try reader.field()
        amountPaid = try reader.field()
        amountOverpaid = try reader.field()
        isAttempted = try reader.field()
        attemptCount = try reader.field()
        failureCount = try reader.field()
        chargeNumber = try reader.field()
        followedVersion = try reader.field()
        obstacle = try reader.readBillingPrefix(Obstacle.self)
        refusedMethod = try reader.field()
        defaultMethod = try reader.field()
        markedUncollectible = try reader.field()
        recipient = try reader.field()
        shipping = try reader.field()
        taxExemption = try reader.field()
        description = try reader.field()
        footer = try reader.field()
        statementDescriptor = try reader.field()
        customFields = try reader.field()
        metadata = try reader.field()
        isErased = try reader.field()
        taxIDs = try reader.field()
        receipts = try reader.field()
    }
}

extension InvoiceAttempt: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(method, isOffSession)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        method = try reader.field()
        isOffSession = try reader.field()
    }
}

extension InvoiceNumber: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(sequence, era)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        sequence = try reader.field()
        era = try reader.field()
    }
}
