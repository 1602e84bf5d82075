public import Primitives

/// A shard's lines out of a stretch of one file.
public struct ClearingBatch: Hashable, Sendable {
    public struct Entry: Hashable, Sendable {
        /// Counts from 0 behind the header.
        public let place: Int
        public let line: ClearingLine

        public init(place: Int, line: ClearingLine) {
            self.place = place
            self.line = line
        }
    }

    public let file: ClearingSummary
    /// The stretch, without its end.
    public let start: Int
    public let end: Int
    public let entries: [Entry]

    /// A batch occupies the loop of each replica for a few milliseconds.
    public static let entryCountMax = 64

    public init(file: ClearingSummary, start: Int, end: Int, entries: [Entry]) {
        self.file = file
        self.start = start
        self.end = end
        self.entries = entries
    }
}

/// A shard's progress in one file.
public struct FileProgress: Hashable, Sendable {
    public let file: ClearingSummary
    /// The first line that was not looked at.
    public fileprivate(set) var place = 0
    public fileprivate(set) var appliedCount = 0
    public fileprivate(set) var brokenCount = 0

    public var isDone: Bool { place >= file.lineCount }

    /// The same place for the child of a split: the parent has counted the lines so far.
    public var inherited: FileProgress { FileProgress(file: file, place: place) }
}

/// A shard's position in the files of one source. It is committed with the effects of the lines
/// that it passes, so that each line counts once, whichever node reads the file and how often.
public struct ClearingCursor: Hashable, Sendable {
    /// The reason why the next file is not read.
    public struct Obstacle: Hashable, Sendable {
        public let text: String
        public let since: Timestamp

        public init(text: String, since: Timestamp) {
            self.text = text
            self.since = since
        }
    }

    public let source: String
    /// The file that was begun last.
    public private(set) var progress: FileProgress?
    /// The closing file of the latest day.
    public private(set) var closing: ClearingHeader?
    public var obstacle: Obstacle?
    /// Of a bank: the last day whose scheduled payouts were made.
    public var payoutDay: CivilDay?

    public init(source: String) {
        self.source = source
    }

    /// See `FileProgress.inherited`.
    public var inherited: ClearingCursor {
        var cursor = self
        cursor.progress = progress?.inherited
        return cursor
    }

    /// The number of the file to read, and the first line of it that is wanted.
    public var next: (file: Int, place: Int) {
        guard let progress else { return (1, 0) }
        let number = progress.file.header.number
        return progress.isDone ? (number + 1, 0) : (number, progress.place)
    }

    /// Whether the file is the next one, and has not changed since it was begun.
    public func wants(_ file: ClearingSummary) -> Bool {
        file.header.number == next.file && (progress?.isDone ?? true || progress?.file == file)
    }

    /// The entries that were not passed yet; nil for a batch that is old, or leaves a gap.
    public func rest(of batch: ClearingBatch) -> [ClearingBatch.Entry]? {
        let place = next.place
        guard wants(batch.file), batch.start <= place, place <= batch.end else { return nil }
        return batch.entries.filter { $0.place >= place }
    }

    /// Passes the lines before `place`.
    public mutating func advance(in file: ClearingSummary, to place: Int, applied: Int, broken: Int)
    {
        var next = progress?.file == file ? progress! : FileProgress(file: file)
        next.place = place
        next.appliedCount += applied
        next.brokenCount += broken
        progress = next
        obstacle = nil
        let header = file.header
        if next.isDone, header.cutOver != nil, header.day >= closing?.day ?? header.day {
            closing = header
        }
    }

    /// Passes the rest of the file that was begun, or else the next file as if it had no lines.
    public mutating func skip(on day: CivilDay) {
        let header = ClearingHeader(source: source, number: next.file, day: day)
        let empty = ClearingSummary(header: header, lineCount: 0, checksum: 0)
        let file = progress.flatMap { $0.isDone ? nil : $0.file } ?? empty
        advance(in: file, to: file.lineCount, applied: 0, broken: 0)
    }

    /// Whether the files of all days before `today` were read.
    public func isCurrent(on today: CivilDay) -> Bool {
        closing.map { $0.day >= today.advanced(by: -1) } ?? false
    }
}

extension ClearingBatch.Entry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(place, line)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        place = try reader.field()
        line = try reader.field()
    }
}

extension ClearingBatch: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(file, start, end, entries)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        file = try reader.field()
        start = try reader.field()
        end = try reader.field()
        entries = try reader.field()
    }
}

extension FileProgress: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(file, place, appliedCount, brokenCount)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        file = try reader.field()
        place = try reader.field()
        appliedCount = try reader.field()
        brokenCount = try reader.field()
    }
}

extension ClearingCursor.Obstacle: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(text, since)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        text = try reader.field()
        since = try reader.field()
    }
}

extension ClearingCursor: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(source, progress, closing, obstacle)
        writer.fields(payoutDay)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        source = try reader.field()
        progress = try reader.field()
        closing = try reader.field()
        obstacle = try reader.field()
        payoutDay = try reader.field()
    }
}
