public import Payments
public import Primitives

public enum ReportRunKind: ObjectKind {
    public static var prefix: String { "frr_" }
}

public typealias ReportRunID = ObjectID<ReportRunKind>

/// One run of a report. Its result is stored in pieces, as an uploaded file is.
///
///     waiting ◀──▶ writing ──▶ succeeded ──▶ removed    after a week, or by an erasure
///        └────────────┴──────▶ failed
///
/// A new leader begins the writing again, and so does an erasure. Pieces without a result are
/// removed a few at a time, as there may be 65,536.
public struct ReportRun: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        case waiting, writing
        case succeeded(at: Timestamp, byteCount: Int)
        case removed(succeededAt: Timestamp)
        case failed(Failure)
    }

    public enum Failure: String, Hashable, Sendable, BinaryCodable {
        case tooLarge, interrupted, unknownZone
    }

    public let id: ReportRunID
    public let owner: MerchantMode
    public let created: Timestamp
    public let terms: ReportTerms
    public private(set) var version: UInt64 = 1
    public private(set) var state = State.waiting
    public private(set) var pieceCount = 0
    private var startCount = 0

    /// About two million rows of the default columns, on every replica.
    public static let byteCountMax = 256 << 20
    /// No run begins while a merchant's results have this size.
    public static let storedByteCountMax = 1 << 30
    /// A merchant's share of the shard's one reporter.
    public static let pendingCountMax = 10
    /// With `keptDayCount`, the runs that have results fit in one page of the store.
    public static let dailyCountMax = 100
    public static let keptDayCount: Int64 = 7
    /// A run that outlasts every leader has to end too.
    public static let startCountMax = 20

    public init(id: ReportRunID, owner: MerchantMode, created: Timestamp, terms: ReportTerms) {
        (self.id, self.owner, self.created, self.terms) = (id, owner, created, terms)
    }

    public var file: FileID { FileID(stem: id.stem) }
    public var isPending: Bool { state == .waiting || state == .writing }

    /// Nil without a result.
    public var byteCount: Int? { if case .succeeded(_, let count) = state { count } else { nil } }

    public var expires: Timestamp? {
        guard isPending || byteCount != nil else { return nil }
        return created.advanced(byMilliseconds: Self.keptDayCount * CivilDay.milliseconds)
    }

    /// The next version.
    public func with(_ state: State, pieceCount: Int? = nil) -> ReportRun {
        var next = self
        (next.version, next.state) = (version + 1, state)
        next.pieceCount = pieceCount ?? self.pieceCount
        return next
    }

    /// The next version, when a leader begins to write it.
    public var started: ReportRun {
        var next = with(startCount < Self.startCountMax ? .writing : .failed(.interrupted))
        next.startCount += 1
        return next
    }

    /// The next version, at the time of `expires`.
    public var expired: ReportRun { with(isPending ? .failed(.interrupted) : erased.state) }

    /// The same version without the rows that were written so far.
    public var erased: ReportRun {
        var copy = self
        switch state {
        case .writing: copy.state = .waiting
        case .succeeded(let time, _): copy.state = .removed(succeededAt: time)
        case .waiting, .removed, .failed: break
        }
        return copy
    }

    public func announcement(after before: ReportRun) -> EventType? {
        guard before.isPending, !isPending else { return nil }
        return byteCount == nil ? .reportFailed : .reportSucceeded
    }
}

extension ReportRun.State: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .waiting: writer.fields(0)
        case .writing: writer.fields(1)
        case .succeeded(let time, let byteCount): writer.fields(2, time, byteCount)
        case .removed(let time): writer.fields(3, time)
        case .failed(let failure): writer.fields(4, failure)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .waiting
        case 1: self = .writing
        case 2: self = .succeeded(at: try reader.field(), byteCount: try reader.field())
        case 3: self = .removed(succeededAt: try reader.field())
        case 4: self = .failed(try reader.field())
        default: throw .invalid(what: "state of a report run", offset: start)
        }
    }
}

extension ReportRun: StoredRecord {
    public static var kind: RecordKind { .reportRun }

    public init?(record: MerchantRecord) {
        guard case .money(.report(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version,
            isOpen: isPending || byteCount == nil && pieceCount > 0, due: expires)
    }

    public var aging: Aging { Aging(followsTestClock: true, isUnfinished: expires != nil) }
    public var label: String { "report run \(id)" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, created, terms)
        writer.fields(version, state, pieceCount, startCount)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        terms = try reader.field()
        version = try reader.field()
        state = try reader.field()
        pieceCount = try reader.field()
        startCount = try reader.field()
    }
}
