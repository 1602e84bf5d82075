public import Primitives

/// A foreign file in a shard's register, with the shard's place in it.
///
/// Each shard has its own register, committed with the effects of the lines. So a line counts once
/// even where a restore has brought the shards back to different moments.
///
///     a file has                                  it is
///     ------------------------------------------  -------------------------------------------
///     the bytes or the lines of an earlier one    a repeat, or the rest of one that was begun
///     its id and its lines, and more              read from where the earlier one ended
///     its id, and other lines                     refused
///     none of these                               read
public struct Arrival: Hashable, Sendable {
    public let source: String
    /// Of the first version of the file.
    public let label: String
    public fileprivate(set) var name: String
    /// The digest of the name.
    public fileprivate(set) var key: String
    /// By the clock of the source's mode, as is `moved`.
    public fileprivate(set) var seen: Timestamp
    public fileprivate(set) var day: CivilDay
    public fileprivate(set) var closesDay: Bool
    public fileprivate(set) var lines: LinePrefix
    public fileprivate(set) var ignoredCount: Int
    /// The name of the file that this one repeats.
    public fileprivate(set) var original: String?
    /// The first line that was not looked at.
    public private(set) var place = 0
    public private(set) var appliedCount = 0
    public private(set) var brokenCount = 0
    public fileprivate(set) var isDone = false
    public private(set) var moved: Timestamp
    public fileprivate(set) var steps: [FileStep] = []

    fileprivate init(_ file: ForeignFile, label: String, of source: String, at now: Timestamp) {
        self.source = source
        self.label = label
        (name, key, lines) = (file.name, file.version.key, file.lines)
        (day, closesDay, steps) = (file.day ?? CivilDay(now), file.closesDay, file.steps)
        (seen, moved, ignoredCount) = (now, now, file.ignoredCount)
    }

    /// See `FileProgress.inherited`.
    public var inherited: Arrival {
        var file = self
        (file.appliedCount, file.brokenCount) = (0, 0)
        return file
    }

    /// `SOURCE:LABEL`.
    public var id: String { "\(source):\(label)" }

    /// Passes the lines before `end`, and moves the source's cursor, which counts the files.
    public mutating func advance(
        to end: Int, applied: Int, broken: Int, at now: Timestamp, _ cursor: inout ClearingCursor
    ) {
        (place, isDone, moved) = (end, end >= lines.count, now)
        appliedCount += applied
        brokenCount += broken
        cursor.advance(in: summary(cursor, closes: closesDay), to: end, applied: 0, broken: 0)
    }

    /// Takes the cursor out of a file that is gone, so that payouts do not wait for its end.
    public func leave(_ cursor: inout ClearingCursor) {
        guard cursor.next.place > 0, cursor.progress?.file.checksum == lines.checksum else {
            return
        }
        cursor.advance(in: summary(cursor, closes: false), to: lines.count, applied: 0, broken: 0)
    }

    private func summary(_ cursor: ClearingCursor, closes: Bool) -> ClearingSummary {
        let header = ClearingHeader(
            source: source, number: cursor.next.file, day: day, cutOver: closes ? seen : nil)
        return ClearingSummary(header: header, lineCount: lines.count, checksum: lines.checksum)
    }
}

/// A register's answer to a file.
public enum FileVerdict: Hashable, Sendable {
    /// The shard has all of its lines.
    case known
    case wanted(label: String, from: Int)
    /// It may continue an earlier file with so many lines: offer it with their checksum.
    case prefixWanted(count: Int)
    case refused(String)
}

/// A register's decision about a file, and the rows to store with it.
public struct Admission: Sendable {
    public private(set) var verdict: FileVerdict
    public private(set) var arrival: Arrival?
    /// Keys that lead to the arrival from now on.
    public private(set) var marks: [String] = []

    /// Sources number their batches anew after a year, or after 999.
    private static let idDayCount: Int64 = 180

    /// The keys under which a copy of the file would be registered.
    public static func marks(ofCopies file: ForeignFile) -> [String] {
        ["bytes:\(file.bytes)", "lines:\(file.content)"]
    }

    public static func mark(ofID file: ForeignFile) -> String? { file.id.map { "id:\($0)" } }

    /// - Parameters:
    ///   - copy: the arrival under one of `marks(ofCopies:)`.
    ///   - namesake: the arrival under `mark(ofID:)`.
    public init(
        _ file: ForeignFile, of source: String, copy: Arrival?, namesake: Arrival?,
        at now: Timestamp
    ) {
        verdict = .known
        let day = file.day ?? CivilDay(now)
        if let copy {
            take(file, copyOf: copy, at: now)
        } else if day > CivilDay(now).advanced(by: 1) {
            // A mistyped year would close every day until then.
            verdict = .refused("its day, \(day), is in the future; check the dates in it")
        } else if let namesake, abs(namesake.day.number - day.number) < Self.idDayCount {
            take(file, behind: namesake)
        } else {
            register(file, Arrival(file, label: file.label, of: source, at: now))
        }
    }

    private mutating func take(_ file: ForeignFile, copyOf first: Arrival, at now: Timestamp) {
        if !first.isDone {
            verdict =
                file.lines == first.lines
                ? .wanted(label: first.label, from: first.place)
                : .refused(
                    "\(first.name) was begun with these lines in another order, version or "
                        + "mapping; put that file and its mapping back")
        } else if file.version.key != first.key {
            var again = Arrival(file, label: first.label, of: first.source, at: now)
            (again.original, again.isDone) = (first.name, true)
            arrival = again
        }
    }

    private mutating func take(_ file: ForeignFile, behind first: Arrival) {
        let isLonger = file.lines.count > first.lines.count
        if isLonger, file.prefix?.count != first.lines.count {
            verdict = .prefixWanted(count: first.lines.count)
        } else if isLonger, file.prefix == first.lines {
            var grown = first
            (grown.name, grown.key, grown.lines) = (file.name, file.version.key, file.lines)
            (grown.day, grown.closesDay) = (file.day ?? first.day, file.closesDay)
            (grown.isDone, grown.ignoredCount, grown.steps) = (false, file.ignoredCount, file.steps)
            register(file, grown)
        } else {
            verdict = .refused(
                "it has the id or the first payment of \(first.name), which was read, and other "
                    + "lines; if it corrects that file, ask for the new lines alone, under a new id"
            )
        }
    }

    private mutating func register(_ file: ForeignFile, _ new: Arrival) {
        (verdict, arrival) = (.wanted(label: new.label, from: new.place), new)
        marks = Self.marks(ofCopies: file) + [Self.mark(ofID: file)].compactMap { $0 }
    }
}

extension Arrival: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(source, label, name, key)
        writer.fields(seen, day)
        FileStep.write(steps, closesDay: closesDay, to: &writer)
        writer.fields(lines, original, place, appliedCount)
        writer.fields(brokenCount, isDone, moved, ignoredCount)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        source = try reader.field()
        label = try reader.field()
        name = try reader.field()
        key = try reader.field()
        seen = try reader.field()
        day = try reader.field()
        (closesDay, steps) = try FileStep.read(from: &reader)
        lines = try reader.field()
        original = try reader.field()
        place = try reader.field()
        appliedCount = try reader.field()
        brokenCount = try reader.field()
        isDone = try reader.field()
        moved = try reader.field()
        ignoredCount = try reader.field()
    }
}

extension FileVerdict: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .known: writer.fields(0)
        case .wanted(let label, let place): writer.fields(1, label, place)
        case .prefixWanted(let count): writer.fields(2, count)
        case .refused(let reason): writer.fields(3, reason)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .known
        case 1: self = .wanted(label: try reader.field(), from: try reader.field())
        case 2: self = .prefixWanted(count: try reader.field())
        case 3: self = .refused(try reader.field())
        default: throw .invalid(what: "verdict on a file", offset: start)
        }
    }
}
