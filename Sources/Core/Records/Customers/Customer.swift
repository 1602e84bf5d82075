public import Payments
public import Primitives

/// A merchant's customer.
public struct Customer: Hashable, Sendable {
    public let id: CustomerID
    public let merchant: MerchantID
    public let isLive: Bool
    public let created: Timestamp
    public private(set) var version: UInt64
    /// Nil once the customer was deleted: only the id stays.
    public private(set) var details: Details?

    public struct Details: Hashable, Sendable {
        public var contact = BillingDetails()
        /// Name, phone and address; without an e-mail address.
        public var shipping: BillingDetails?
        public var description: String?
        public var metadata: Metadata = []
        /// The card for invoices, and for payments that name none.
        public var defaultMethod: PaymentMethodID?
        public var profile = CustomerProfile()
        public var billing = CustomerBilling()

        public init() {}

        /// The default method, where it was chosen as a source.
        public var defaultSource: PaymentMethodID? {
            defaultMethod == billing.chosenSource ? defaultMethod : nil
        }
    }

    public init(
        id: CustomerID, merchant: MerchantID, isLive: Bool, created: Timestamp, details: Details
    ) {
        self.id = id
        self.merchant = merchant
        self.isLive = isLive
        self.created = created
        version = 1
        self.details = details
    }

    /// The same version without personal data.
    public var erased: Customer {
        var copy = self
        copy.details = nil
        return copy
    }

    /// The same version with other details, before it is stored.
    public func amending(_ details: Details) -> Customer {
        var changed = self
        changed.details = details
        return changed
    }

    /// The next version, with other details.
    public func with(_ details: Details?) -> Customer {
        var changed = self
        changed.version += 1
        changed.details = details
        return changed
    }
}

extension PaymentMethodID {
    /// Stands for the method that comes with the same command.
    public static let ofSameCommand = PaymentMethodID(stem: IdentifierStem("00000000000000000")!)
}

/// Changes of a customer, or the facts of a new one.
public struct CustomerUpdate: Hashable, Sendable {
    public var contact: [ContactChange] = []
    public var shipping = FieldUpdate<BillingDetails>.keep
    public var description = FieldUpdate<String>.keep
    public var metadata = MetadataUpdate.none
    public var defaultMethod = FieldUpdate<PaymentMethodID>.keep
    public var profile = CustomerProfile.Update()
    /// The billing engine applies it. From version 23 of the cluster on.
    public var billing = CustomerBillingUpdate()

    public init() {}

    public func applied(to old: Customer.Details) -> Customer.Details {
        var details = old
        details.contact = old.contact.applying(contact)
        details.shipping = shipping.applied(to: old.shipping)
        details.description = description.applied(to: old.description)
        details.metadata = metadata.applied(to: old.metadata)
        // A default source is not shown as the default payment method, so clearing that keeps it.
        if case .set(let method) = defaultMethod, method != nil || old.defaultSource == nil {
            details.defaultMethod = method
            details.billing.chosenSource = billing.choosesSource ? method : nil
        }
        details.profile = profile.applied(to: old.profile)
        return details
    }
}

extension Customer.Details: BinaryCodable {
    /// Personal data is one field of its own.
    public func encode(to writer: inout ByteWriter) {
        var personal = ByteWriter()
        personal.fields(contact, shipping, description)
        personal.writeShopPrefix(profile == CustomerProfile() ? nil : profile)
        personal.writeBillingPrefix(billing == CustomerBilling() ? nil : billing)
        writer.fields(personal.bytes, metadata, defaultMethod)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        var personal = ByteReader(try reader.readSlice())
        contact = try personal.field()
        shipping = try personal.field()
        description = try personal.field()
        if personal.remainingCount > 0 {
            profile = try personal.readShopPrefix(CustomerProfile.self) ?? CustomerProfile()
        }
        if personal.remainingCount > 0 {
            billing = try personal.readBillingPrefix(CustomerBilling.self) ?? billing
        }
        try personal.finish()
        metadata = try reader.readMetadata()
        defaultMethod = try reader.field()
    }
}

extension Customer: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, merchant, isLive, created)
        writer.fields(version, details)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        merchant = try reader.field()
        isLive = try reader.field()
        created = try reader.field()
        version = try reader.field()
        details = try reader.field()
    }
}

extension CustomerUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // The first form begins with the number of changes of the contact, which is below ten.
        writer.writeBillingPrefix(billing == CustomerBillingUpdate() ? nil : billing)
        writer.writeShopPrefix(profile == CustomerProfile.Update() ? nil : profile)
        writer.fields(contact, shipping, description, metadata)
        writer.fields(defaultMethod)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        billing = try reader.readBillingPrefix(CustomerBillingUpdate.self) ?? billing
        profile = try reader.readShopPrefix(CustomerProfile.Update.self) ?? profile
        contact = try reader.field()
        shipping = try reader.field()
        description = try reader.field()
        metadata = try reader.field()
        defaultMethod = try reader.field()
    }
}

extension Customer: StoredRecord {
    public static var kind: RecordKind { .customer }

    public init?(record: MerchantRecord) {
        guard case .customer(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: MerchantMode(merchant: merchant, isLive: isLive),
            created: created, version: version, metadata: details?.metadata ?? [],
            isDeleted: details == nil, person: DataSubject(customer: id, objects: []))
    }

    public var aging: Aging {
        let billing = details?.billing ?? CustomerBilling()
        return Aging(awaitsParties: billing.balance != 0 || !billing.subscriptions.isEmpty)
    }

    public var label: String { "customer \(id)" }
    public var texts: FreeTexts {
        guard let details else { return [:] }
        return details.contact.texts.with(details.shipping?.texts, under: "shipping").with(
            "description", [details.description], identifies: true
        ).with("business_name", [details.profile.businessName], identifies: true).with(
            "individual_name", [details.profile.individualName], identifies: true
        ).with(details.metadata, identifies: true).with(
            (["footer": details.billing.footer] as FreeTexts).with(
                "custom_fields", details.billing.customFields.flatMap { [$0.key, $0.value] }),
            under: "invoice_settings"
        ).with("tax_ids", details.billing.taxIDs.map { $0.number.value }, identifies: true)
    }
}
