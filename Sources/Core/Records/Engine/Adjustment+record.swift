public import Payments

extension Adjustment: StoredRecord {
    public static var kind: RecordKind { .adjustment }

    public init?(record: MerchantRecord) {
        guard case .money(.adjustment(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: stem, owner: owner, created: created, version: 1)
    }

    public var erased: Self { self }
    public var aging: Aging { Aging(followsTestClock: true) }
    public var label: String { "adjustment" }
    public var texts: FreeTexts { [:] }
}
