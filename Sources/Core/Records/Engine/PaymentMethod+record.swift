public import Payments

extension PaymentMethod: StoredRecord {
    public static var kind: RecordKind { .method }

    public init?(record: MerchantRecord) {
        guard case .method(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: MerchantMode(merchant: merchant, isLive: isLive),
            created: created, version: version, metadata: metadata,
            outlivesRestore: owner == .detached,
            person: DataSubject(customer: customer, objects: [id.stem]))
    }

    public var aging: Aging { Aging(customer: customer) }
    public var label: String { "payment method \(id)" }
    public var texts: FreeTexts {
        FreeTexts().with(billing.texts, under: "billing_details").with(metadata)
    }
}
