public import Payments
public import Primitives

/// The controls that a new merchant gets a copy of, as one record of `MerchantID.operators`.
public struct ControlDefaults: Hashable, Sendable {
    /// 0 before the first change.
    private var version: UInt64 = 0
    public private(set) var controls = MerchantControls()

    public static let id = RecordID(.controlDefaults, MerchantID.operators.stem)

    public init() {}

    func applying(_ change: ControlChange, in context: EditContext) -> ControlDefaults {
        var next = self
        next.controls = controls.applying(change, at: context.now, by: context.maker)
        // A stored record counts from 1.
        if next.controls != controls || version == 0 { next.version += 1 }
        return next
    }
}

extension ControlDefaults: StoredRecord {
    public static var kind: RecordKind { .controlDefaults }

    public init?(record: MerchantRecord) {
        guard case .controlDefaults(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: Self.id.stem, owner: MerchantMode(merchant: .operators, isLive: false),
            created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "default controls" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) { writer.fields(version, controls) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        version = try reader.field()
        controls = try reader.field()
    }
}
