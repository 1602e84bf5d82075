public import Payments
public import Primitives

/// The books of a processor, for a `WebConnector` that can read them. It is a pure value: every
/// call goes through `send`, whose owner chooses the account and keeps the link's rate limit.
public protocol ProcessorBooks: Sendable {
    /// Sends a call once. It throws `unavailable` without an answer, and for one that is about the
    /// link's health: a refused key, a rate limit, an error of the server.
    typealias Send = (WebCall) async throws(BooksFault) -> WebAnswer

    /// The whole batch behind the one with the name `last`; nil while there is none.
    ///
    /// - Parameter since: without `last`, batches that were closed before this time may be skipped.
    func batch(after last: String?, since: Timestamp, send: Send) async throws(BooksFault)
        -> ProcessorBatch?

    /// Whether batches are files with running numbers, so that a 404 may mean "not yet". False by
    /// default.
    var hasNumberedReports: Bool { get }

    /// The same batch with the lines that version 19 of the cluster makes of it, for one that a
    /// shard may have begun so. These must never change. By default they are those of `batch`.
    func formerBatch(after last: String?, since: Timestamp, send: Send) async throws(BooksFault)
        -> ProcessorBatch?

    /// Whether a batch is older than another. Only needed where names are neither numbers nor days.
    func isBatch(_ name: String, before other: String, send: Send) async throws(BooksFault) -> Bool

    /// The names of the batches since a time, the oldest first. Needed only with `isBatch`.
    func batchNames(since: Timestamp, send: Send) async throws(BooksFault) -> [String]

    /// A part of a period's captures and refunds, in a batch or not. Nil, the default, where the
    /// processor has no such list.
    func listing(of period: BookPeriod, send: Send) async throws(BooksFault) -> BookListing?

    /// The captures and refunds that were ordered on a day of the account's time zone, whichever
    /// acquirer settles them. Nil, the default, while there is no such report.
    func dailyReport(of day: CivilDay, send: Send) async throws(BooksFault) -> [BookLine]?

    /// Whether a batch is a payout, so that none comes while the balance is not positive. False by
    /// default.
    var needsPositiveBalance: Bool { get }

    /// The movements that wait for that reason. Needed only with `needsPositiveBalance`.
    ///
    /// - Parameter since: the time of the account's first credential.
    func unpaidBalances(since: Timestamp, send: Send) async throws(BooksFault) -> [UnpaidBalance]

    /// The present state of the disputes that were opened since a time, as `Fact.disputed`. None,
    /// the default, where notifications bring them.
    func disputes(since: Timestamp, send: Send) async throws(BooksFault) -> [ProcessorNotice]

    /// Uploads and submits a merchant's evidence. It may be repeated, also after a success.
    /// `refused` ends the repetitions, and becomes a break.
    func submit(_ evidence: DisputeEvidence, send: Send) async throws(BooksFault)
}

extension ProcessorBooks {
    public var hasNumberedReports: Bool { false }
    public var needsPositiveBalance: Bool { false }

    public func unpaidBalances(since: Timestamp, send: Send) async throws(BooksFault)
        -> [UnpaidBalance]
    {
        []
    }

    public func formerBatch(after last: String?, since: Timestamp, send: Send)
        async throws(BooksFault) -> ProcessorBatch?
    {
        try await batch(after: last, since: since, send: send)
    }

    public func isBatch(_ name: String, before other: String, send: Send) async throws(BooksFault)
        -> Bool
    {
        false
    }

    public func batchNames(since: Timestamp, send: Send) async throws(BooksFault) -> [String] { [] }

    public func listing(of period: BookPeriod, send: Send) async throws(BooksFault) -> BookListing?
    {
        nil
    }

    public func dailyReport(of day: CivilDay, send: Send) async throws(BooksFault) -> [BookLine]? {
        nil
    }

    public func disputes(since: Timestamp, send: Send) async throws(BooksFault) -> [ProcessorNotice]
    {
        []
    }
}

/// Movements that are in no payout, because the balance at their processor is not positive.
public struct UnpaidBalance: Hashable, Sendable, BinaryCodable {
    /// That of the payments, which the processor may have converted.
    public let currency: String
    /// Earlier movements should have been in a payout.
    public let since: Timestamp

    public init(currency: String, since: Timestamp) {
        self.currency = currency
        self.since = since
    }

    public func encode(to writer: inout ByteWriter) { writer.fields(currency, since) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(currency: try reader.field(), since: try reader.field())
    }
}

/// An account's time from a start up to the present, and a position in its list.
public struct BookPeriod: Hashable, Sendable {
    public var start: Timestamp
    /// The connector's own position within it: up to 64 letters, digits, `-` and `_`.
    public var cursor: String?

    public init(start: Timestamp, cursor: String? = nil) {
        self.start = start
        self.cursor = cursor
    }
}

/// A bounded part of a period's list. Each line is in one part; the parts come in any order.
public struct BookListing: Hashable, Sendable {
    /// The oldest first. May be empty although the period goes on.
    public let lines: [BookLine]
    /// The rest of the period; nil behind its last part.
    public let rest: BookPeriod?

    /// A part should take no more calls than this: some seconds, and 10,000 lines.
    public static let pageCountMax = 100

    public init(_ lines: [BookLine], rest: BookPeriod? = nil) {
        self.lines = lines
        self.rest = rest
    }
}

/// The reason why books are not read, or evidence is not taken. Its text never repeats a body.
public enum BooksFault: Error, Hashable, Sendable, CustomStringConvertible {
    /// A later try may succeed.
    case unavailable(String)
    /// Other columns, another account or batch, a value that cannot be read.
    case unreadable(String)
    /// The batch with this name is missing, and a later one is there.
    case gap(String)
    /// The lines do not add up to zero, as in a report that is cut off.
    case unbalanced
    /// The processor does not take the evidence.
    case refused(String)

    public var description: String {
        switch self {
        case .unavailable(let reason): "unavailable: \(reason)"
        case .unreadable(let reason): "unreadable: \(reason)"
        case .gap(let name): "batch \(name) is missing, and a later one is there"
        case .unbalanced: "its lines do not add up to zero, as in a report that is cut off"
        case .refused(let reason): "refused: \(reason)"
        }
    }
}

/// A payout of a processor with all that it pays, or one numbered report.
public struct ProcessorBatch: Hashable, Sendable {
    /// The processor's name of it: the payout's id, the report's number.
    public let name: String
    public let day: CivilDay
    /// In the same order at every reading.
    public let lines: [BookLine]

    /// A batch is held in memory: about 100 MB.
    public static let lineCountMax = 500_000

    /// The net amounts of each currency have to add up to zero, with the payout or the balance that
    /// is carried forward.
    public init(name: String, day: CivilDay, lines: [BookLine]) throws(BooksFault) {
        guard ProcessorFacts(id: name) != nil else { throw .unreadable("the batch has no name") }
        guard (1...Self.lineCountMax).contains(lines.count) else {
            throw .unreadable("expected 1 to \(Self.lineCountMax) lines")
        }
        guard lines.allSatisfy(\.isWithinBounds) else { throw .unreadable("an impossible value") }
        var sums: [String: Int128] = [:]
        for line in lines { sums[line.net.currency, default: 0] += Int128(line.net.units) }
        guard sums.values.allSatisfy({ $0 == 0 }) else { throw .unbalanced }
        self.name = name
        self.day = day
        self.lines = lines
    }
}

/// A merchant's answer to a dispute.
public struct DisputeEvidence: Sendable {
    public struct File: Sendable {
        /// The field of the API: `receipt`.
        public let field: String
        public let format: EvidenceFile.Format
        public let bytes: [UInt8]

        public init(field: String, format: EvidenceFile.Format, bytes: [UInt8]) {
            self.field = field
            self.format = format
            self.bytes = bytes
        }
    }

    /// `ProcessorDispute.id`.
    public let dispute: String
    /// Counts the dispute's submissions from 1; with `dispute` it makes idempotency keys.
    public let number: Int
    /// By the fields of the API, which are Stripe's: `uncategorized_text`.
    public let texts: Metadata
    public let files: [File]

    public init(dispute: String, number: Int, texts: Metadata, files: [File]) {
        self.dispute = dispute
        self.number = number
        self.texts = texts
        self.files = files
    }
}
