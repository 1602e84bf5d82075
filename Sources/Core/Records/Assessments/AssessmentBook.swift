public import Payments
public import Primitives

/// The latest certification, audit or test of one kind in one region, as an operator entered it.
public struct AssessmentEntry: Hashable, Sendable {
    /// As `kind/region`. The shard does not read the parts.
    public let name: String
    public let done: CivilDay
    /// The last day for the next one.
    public let due: CivilDay
    public let assessor: String
    /// Where its report is.
    public let reference: String

    public init(name: String, done: CivilDay, due: CivilDay, assessor: String, reference: String) {
        self.name = name
        self.done = done
        self.due = due
        self.assessor = assessor
        self.reference = reference
    }
}

/// The assessments of the cluster, as one record of `MerchantID.operators`. Needs version 16.
public struct AssessmentBook: Hashable, Sendable {
    public private(set) var version: UInt64 = 0
    public private(set) var entries: [AssessmentEntry] = []

    public static let id = RecordID(.assessmentBook, MerchantID.operators.stem)
    /// Each is a series of one metric, which has at most so many.
    public static let countMax = 256

    public init() {}

    /// Replaces the entry of a name, or with nil removes it. A full book takes no further name.
    public func setting(_ name: String, to entry: AssessmentEntry?) -> AssessmentBook {
        var next = self
        next.entries.removeAll { $0.name.utf8.elementsEqual(name.utf8) }
        if let entry { next.entries.append(entry) }
        next.version += 1
        return next.entries.count <= Self.countMax ? next : self
    }
}

extension AssessmentBook: StoredRecord {
    public static var kind: RecordKind { .assessmentBook }

    public init?(record: MerchantRecord) {
        guard case .assessments(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: Self.id.stem, owner: MerchantMode(merchant: .operators, isLive: false),
            created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "assessments" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) { writer.fields(version, entries) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        version = try reader.field()
        entries = try reader.field()
    }
}

extension AssessmentEntry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, done, due)
        writer.fields(assessor, reference)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        done = try reader.field()
        due = try reader.field()
        assessor = try reader.field()
        reference = try reader.field()
    }
}
