public import Connectors
import Crypto
public import Primitives

/// 128 bits of SHA-256, in hexadecimal digits. Names and ids are stored only as these.
enum ForeignDigest {
    static func of(_ text: String) -> String { of(Array(text.utf8)) }

    static func of(_ bytes: [UInt8]) -> String { text(SHA256.hash(data: bytes)) }

    static func number(_ digest: SHA256.Digest) -> UInt128 {
        digest.prefix(16).reduce(0) { $0 << 8 | UInt128($1) }
    }

    static func text(_ digest: SHA256.Digest) -> String {
        let digits = String(number(digest), radix: 16)
        return String(repeating: "0", count: 32 - digits.count) + digits
    }
}

/// One version of a file in a folder.
public struct FileVersion: Hashable, Sendable {
    /// The digest of its name.
    public let key: String
    public let revision: [Int64]

    public init(name: String, revision: [Int64]) {
        key = ForeignDigest.of(name)
        self.revision = revision
    }
}

/// The first lines of a file, in their order.
public struct LinePrefix: Hashable, Sendable {
    public fileprivate(set) var count = 0
    public fileprivate(set) var checksum: UInt64 = 0
}

/// The identity of a foreign file that was read to its end.
public struct ForeignFile: Hashable, Sendable {
    /// Fit to be shown.
    public let name: String
    public let version: FileVersion
    /// The digest of its bytes, which a change of the mapping leaves as it is.
    let bytes: String
    /// The digest of its lines in any order, encoding and layout.
    let content: String
    /// The digest of the statement's id, or of the first line about a payment.
    let id: String?
    public let day: CivilDay?
    let closesDay: Bool
    /// Those that are not ignored.
    public let lines: LinePrefix
    let ignoredCount: Int
    /// As many as a register has asked for.
    let prefix: LinePrefix?
    public let transfers: [BookAmount]
    /// Known only to the node that has read the file.
    var emptyTransfers: [Int] = []
    public var steps: [FileStep] = []

    /// Names it for operators, in every copy.
    public var label: String { String(content.prefix(12)) }

    /// The mark with its transfer's place in `transfers`. Those of zero are numbered behind them.
    public func renumbered(_ given: RowMark) -> RowMark {
        var mark = given
        mark.transfer =
            emptyTransfers.firstIndex(of: given.transfer).map { transfers.count + $0 + 1 }
            ?? given.transfer - emptyTransfers.count { $0 < given.transfer }
        return mark
    }
}

/// The first pass over a foreign file, which finds its identity.
public struct ForeignScan: Sendable {
    private var reader: any ForeignReader
    private let prefixCount: Int?
    private var bytes = SHA256()
    private var sum: UInt128 = 0
    private var lines = LinePrefix()
    private var ignoredCount = 0
    private var prefix: LinePrefix?
    private var firstLine: String?

    /// As in Sunny's own format.
    private static let lineCountMax = 1_000_000_000

    public init(_ reader: any ForeignReader, prefixCount: Int? = nil) {
        self.reader = reader
        self.prefixCount = prefixCount
        if prefixCount == 0 { prefix = lines }
    }

    public var facts: ForeignFacts { reader.facts }

    /// As `ForeignReader.feed`.
    public mutating func feed(_ portion: [UInt8]) throws(ClearingError) -> [ForeignLine] {
        bytes.update(data: portion)
        let found = try reader.feed(portion)
        for line in found {
            guard lines.count + ignoredCount < Self.lineCountMax else {
                throw ClearingError("too many lines")
            }
            if case .ignored = line.content {
                ignoredCount += 1
                continue
            }
            let encoded = line.content.encoded
            let digest = SHA256.hash(data: encoded)
            sum &+= ForeignDigest.number(digest)
            lines.count += 1
            lines.checksum = UInt64(CRC32C.checksum(encoded, from: UInt32(lines.checksum)))
            if lines.count == prefixCount { prefix = lines }
            if firstLine == nil, case .acquirer(let one) = line.content, one.kind.isOfPayment {
                firstLine = ForeignDigest.text(digest)
            }
        }
        return found
    }

    /// After the end of the file.
    public func file(named name: String, revision: [Int64]) -> ForeignFile {
        let facts = reader.facts
        let day = facts.day ?? CivilDay(inFileName: name)
        // Only their days tell empty files apart. A name must not make a copy look new.
        let own = lines.count == 0 ? day.map { "\($0)" } ?? "" : ""
        return ForeignFile(
            name: ForeignText.shown(name, countMax: 120),
            version: FileVersion(name: name, revision: revision),
            bytes: ForeignDigest.of(ForeignDigest.text(bytes.finalize()) + own),
            content: ForeignDigest.of("\(sum) \(own) \(facts.id ?? "")"),
            id: facts.id.map(ForeignDigest.of) ?? firstLine, day: day,
            closesDay: facts.closesDay && day != nil, lines: lines, ignoredCount: ignoredCount,
            prefix: prefix,
            transfers: facts.transfers, emptyTransfers: facts.emptyTransfers, steps: facts.steps)
    }
}

extension FileVersion: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(key, revision) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        key = try reader.field()
        revision = try reader.field()
    }
}

extension LinePrefix: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(count, checksum) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        count = try reader.field()
        checksum = try reader.field()
    }
}

extension ForeignFile: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, version, bytes, content)
        writer.fields(id, day)
        FileStep.write(steps, closesDay: closesDay, to: &writer)
        writer.fields(lines, ignoredCount, prefix, transfers)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        version = try reader.field()
        bytes = try reader.field()
        content = try reader.field()
        id = try reader.field()
        day = try reader.field()
        (closesDay, steps) = try FileStep.read(from: &reader)
        lines = try reader.field()
        ignoredCount = try reader.field()
        prefix = try reader.field()
        transfers = try reader.field()
    }
}

extension CivilDay {
    /// The first day such as `2026-12-24`, `2026_12_24` or `20261224` in a file's name.
    fileprivate init?(inFileName name: String) {
        let runs = name.split { !$0.isNumber }
        for (place, run) in runs.enumerated() where run.hasPrefix("20") {
            let digits = run.count == 4 ? runs[place...].prefix(3).joined() : String(run)
            guard digits.count >= 8, let day = CivilDay(written: String(digits.prefix(8))) else {
                continue
            }
            self = day
            return
        }
        return nil
    }
}
