public import Payments

extension EvidenceFile: StoredRecord {
    public static var kind: RecordKind { .file }

    public init?(record: MerchantRecord) {
        guard case .money(.file(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version,
            isDeleted: state != .stored, due: expires)
    }

    public var aging: Aging { Aging(followsTestClock: true, isUnfinished: state != .removed) }
    public var label: String { "file \(id)" }
    public var texts: FreeTexts { ["file": name] }
}
