import Payments
public import Primitives

// A shard's posting log in one mode, from version 26 of the cluster on. Its marks only advance:
//
//   ── sums only ──┼── sums and lines ──┼── final lines ──┼── open days ──▶
//               keptFrom           summedBefore      closedBefore

/// A page's place. Pages are read by day, and within a day by number.
public struct PostingPlace: Hashable, Sendable {
    public enum Content: UInt8, Sendable {
        /// `PostingLine`s of one day. Their pages are numbered over the whole log.
        case lines
        /// `PostingSum`s of the month that begins with the day.
        case sums
    }

    public let content: Content
    public let day: CivilDay
    public let number: Int

    public init(_ content: Content, _ day: CivilDay, number: Int = 0) {
        (self.content, self.day, self.number) = (content, day, number)
    }

    public var next: PostingPlace { PostingPlace(content, day, number: number &+ 1) }
}

public struct PostingPage: Hashable, Sendable {
    public let place: PostingPlace
    public internal(set) var bytes: [UInt8]

    /// About 60 lines. The growing page is stored again with every batch of rows.
    fileprivate static let byteCountMax = 3800

    public init(_ place: PostingPlace, bytes: [UInt8] = []) {
        (self.place, self.bytes) = (place, bytes)
    }

    var isFull: Bool { bytes.count >= Self.byteCountMax }
}

extension PostingLine {
    public static func all(in bytes: [UInt8]) throws(DecodingError) -> [PostingLine] {
        var (reader, lines) = (ByteReader(bytes), [PostingLine]())
        while reader.remainingCount > 0 { lines.append(try reader.field()) }
        return lines
    }
}

/// The marks of a posting log, and its growing page.
public struct PostingHead: Hashable, Sendable {
    /// The day on which the log began. Earlier entries are in the opening balances.
    public let since: CivilDay
    /// No line is added before this day.
    public private(set) var closedBefore = CivilDay.epoch
    /// These two are first days of months.
    public var summedBefore = CivilDay.epoch
    public var keptFrom = CivilDay.epoch
    private var day: CivilDay
    private var number = 0
    private var bytes: [UInt8] = []

    public init(since: CivilDay) { (self.since, day) = (since, since) }

    public var page: PostingPage {
        PostingPage(PostingPlace(.lines, day, number: number), bytes: bytes)
    }

    /// The same marks without lines. A split's child begins with it.
    public var emptied: PostingHead {
        var head = self
        head.bytes = []
        return head
    }

    /// Adds a line at this time, or on the first open day. Returns a page that has ended.
    public mutating func append(_ line: consuming PostingLine, at time: Timestamp) -> PostingPage? {
        line.at = max(time, closedBefore.start)
        let today = CivilDay(line.at)
        let ended = bytes.count >= PostingPage.byteCountMax || day != today ? endPage() : nil
        if let ended { bytes.reserveCapacity(ended.bytes.count + 128) }
        day = today
        bytes.append(encoding: line)
        return ended
    }

    /// Also ends the growing page, so that a reader needs only pages that never change.
    public mutating func close(before day: CivilDay) -> PostingPage? {
        closedBefore = max(closedBefore, day)
        return endPage()
    }

    private mutating func endPage() -> PostingPage? {
        guard !bytes.isEmpty else { return nil }
        defer { (number, bytes) = (number + 1, []) }
        return page
    }
}

extension PostingPlace: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(content.rawValue, day, number) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.readEnum(), try reader.field(), number: try reader.field())
    }
}

extension PostingPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(place, bytes) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(), bytes: try reader.field())
    }
}

extension PostingHead: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(since, closedBefore, summedBefore, keptFrom)
        writer.fields(day, number, bytes)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        since = try reader.field()
        closedBefore = try reader.field()
        summedBefore = try reader.field()
        keptFrom = try reader.field()
        day = try reader.field()
        number = try reader.field()
        bytes = try reader.field()
    }
}
