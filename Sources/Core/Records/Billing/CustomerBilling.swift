public import Payments
public import Primitives

/// A customer's part in billing. From version 23 of the cluster on.
public struct CustomerBilling: Hashable, Sendable {
    public enum TaxExemption: String, CaseIterable, Sendable, BinaryCodable {
        case none, exempt, reverse
    }

    public enum Purchase: Hashable, Sendable {
        case invoice(InvoiceID)
        case session(SessionID)
    }

    /// The sums by which a restored cluster nets debts with its original's charges.
    public struct RestoreTally: Hashable, Sendable {
        /// The opening of that cluster.
        public let since: Timestamp
        public let currency: Currency
        /// The debts that it has added to the balance, whether or not they are paid.
        public var added: Int64 = 0
        /// The debts that its own attempts have collected, and no excess has made up for.
        public var collected: Int64 = 0
        /// The money of adopted charges beyond their invoices, as far as it has paid no debt.
        public var excess: Int64 = 0

        public init(since: Timestamp, in currency: Currency) {
            (self.since, self.currency) = (since, currency)
        }
    }

    /// Of its balance and all its subscriptions; nil until the first of them.
    public var currency: Currency?
    /// Negative for credit. It is applied to the next invoice that is finalized.
    public var balance: Int64 = 0
    /// From version 26 of the cluster on.
    public var restoreTally: RestoreTally?
    /// Whether the last automatic attempt has failed.
    public var isDelinquent = false
    /// Whether an invoice with a price has ever been paid, also by a discount or a credit.
    public var hasPaid = false
    /// The last to take a code for first purchases. Its own state tells whether it still has it.
    /// From version 26 of the cluster on.
    public var firstPurchase: Purchase?
    /// Digests of a copied customer's fields, as Stripe has last shown them. They are here to be
    /// erased with it. From version 26 of the cluster on.
    public var seenAtSource: [UInt64] = []
    @Boxed public var discount: Discount?
    public var taxExemption = TaxExemption.none
    public var footer: String?
    public var customFields: Metadata = []
    public var testClock: TestClockID?
    /// Those that have not ended.
    public var subscriptions: [SubscriptionID] = []
    /// Those that are on no invoice yet, oldest first.
    public var pendingItems: [InvoiceItemID] = []
    /// Those with a timer that no subscription lists.
    public var invoices: [InvoiceID] = []
    /// The `created` of its newest object on a test clock. The next gets a later millisecond, which
    /// keeps lists in order while the time stands still.
    public var lastCreated: Timestamp?
    /// Oldest first.
    public var taxIDs: [CustomerTaxID] = []
    /// The cards that were attached as sources, oldest first.
    public var sources: [PaymentMethodID] = []
    /// The source that last became the default, which another card may have replaced since.
    public var chosenSource: PaymentMethodID?
    /// Whether it mirrors a customer that Stripe bills. From version 24 of the cluster on.
    public var isAtSource = false

    public init() {}

    /// As Stripe allows.
    public static let subscriptionCountMax = 500
    /// A customer that is shown whole reads all of them.
    public static let sourceCountMax = 10
}

/// The parameters of a customer that belong to billing.
public struct CustomerBillingUpdate: Hashable, Sendable {
    public var balance: Int64?
    public var discount = FieldUpdate<DiscountSource>.keep
    public var taxExemption: CustomerBilling.TaxExemption?
    public var footer = FieldUpdate<String>.keep
    public var customFields: Metadata?
    /// Only for a new customer.
    public var testClock: TestClockID?
    public var addedTaxID: CustomerTaxID.Number?
    /// Those that the customer has already are left out. From version 26 of the cluster on.
    public var addedTaxIDs: [CustomerTaxID.Number] = []
    /// Whether the update is refused if it leaves no place for automatic tax. From version 26 on.
    public var needsTaxPlace = false
    public var deletedTaxID: ObjectID<CustomerTaxIDKind>?
    /// Whether the update's default method is named as `default_source`.
    public var choosesSource = false

    public init() {}
}

// MARK: Binary forms

extension CustomerBilling: BinaryCodable {
    /// No older form begins with these.
    private static let invoiceTag: UInt8 = 38
    private static let sessionTag: UInt8 = 39
    private static let seenTag: UInt8 = 40
    private static let tallyTag: UInt8 = 41

    public func encode(to writer: inout ByteWriter) {
        if let tally = restoreTally {
            writer.fields(Self.tallyTag, tally.since, tally.currency)
            writer.fields(tally.added, tally.collected, tally.excess)
        }
        if !seenAtSource.isEmpty { writer.fields(Self.seenTag, seenAtSource) }
        switch firstPurchase {
        case .invoice(let id)?: writer.fields(Self.invoiceTag, id)
        case .session(let id)?: writer.fields(Self.sessionTag, id)
        case nil: break
        }
        writer.writeBillingPrefix(isAtSource ? true : nil)
        writer.fields(currency, balance, isDelinquent, hasPaid)
        writer.fields(discount, taxExemption, footer, customFields)
        writer.fields(testClock, subscriptions, pendingItems, invoices)
        writer.fields(lastCreated, taxIDs, sources, chosenSource)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        if try reader.readTag(Self.tallyTag) {
            var tally = RestoreTally(since: try reader.field(), in: try reader.field())
            tally.added = try reader.field()
            tally.collected = try reader.field()
            tally.excess = try reader.field()
            restoreTally = tally
        }
        if try reader.readTag(Self.seenTag) { seenAtSource = try reader.field() }
        if try reader.readTag(Self.invoiceTag) {
            firstPurchase = .invoice(try reader.field())
        } else if try reader.readTag(Self.sessionTag) {
            firstPurchase = .session(try reader.field())
        }
        isAtSource = try reader.readBillingPrefix(Bool.self) ?? false
        currency = try reader.field()
        balance = try reader.field()
        isDelinquent = try reader.field()
        hasPaid = try reader.field()
        discount = try reader.field()
        taxExemption = try reader.field()
        footer = try reader.field()
        customFields = try reader.field()
        testClock = try reader.field()
        subscriptions = try reader.field()
        pendingItems = try reader.field()
        invoices = try reader.field()
        lastCreated = try reader.field()
        taxIDs = try reader.field()
        sources = try reader.field()
        chosenSource = try reader.field()
    }
}

extension CustomerBillingUpdate: BinaryCodable {
    /// No older form begins with it.
    private static let taxTag: UInt8 = 120

    public func encode(to writer: inout ByteWriter) {
        if !addedTaxIDs.isEmpty || needsTaxPlace {
            writer.fields(Self.taxTag, addedTaxIDs, needsTaxPlace)
        }
        writer.fields(balance, discount, taxExemption, footer)
        writer.fields(customFields, testClock, addedTaxID, deletedTaxID)
        writer.fields(choosesSource)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        if try reader.readTag(Self.taxTag) {
            addedTaxIDs = try reader.field()
            needsTaxPlace = try reader.field()
        }
        balance = try reader.field()
        discount = try reader.field()
        taxExemption = try reader.field()
        footer = try reader.field()
        customFields = try reader.field()
        testClock = try reader.field()
        addedTaxID = try reader.field()
        deletedTaxID = try reader.field()
        choosesSource = try reader.field()
    }
}
