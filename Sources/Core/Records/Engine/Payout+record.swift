public import Payments

extension Payout: StoredRecord {
    public static var kind: RecordKind { .payout }

    public init?(record: MerchantRecord) {
        guard case .money(.payout(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: terms.owner, created: terms.created, version: version,
            metadata: metadata, isOpen: isOpen)
    }

    public var erased: Self { self }
    public var aging: Aging { Aging(lastUsed: ledger.map { $0.at }.max(), followsTestClock: true) }
    public var label: String { "payout \(id)" }
    public var texts: FreeTexts { (["description": terms.description] as FreeTexts).with(metadata) }
}
