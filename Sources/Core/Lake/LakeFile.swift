public import Primitives

/// A data file of a table. It never changes.
public struct LakeFile: Hashable, Sendable, BinaryField {
    /// The only step that may add it.
    public let sequence: Int64
    private let nonce: UInt64
    public let rowCount: Int
    public let byteCount: Int
    private let checksum: UInt64
    /// The range of `created`.
    public let times: ClosedRange<Timestamp>

    /// Compaction and erasure hold one file's rows in memory, some 350 bytes each.
    public static let rowCountMax = 250_000

    public init(_ rows: LakeRows, bytes: [UInt8], sequence: Int64, nonce: UInt64) {
        self.sequence = sequence
        self.nonce = nonce
        (rowCount, times) = (rows.count, rows.times)
        (byteCount, checksum) = (bytes.count, UInt64(CRC32C.checksum(bytes)))
    }

    public var name: String { "\(sequence)-\(String(nonce, radix: 16)).parquet" }

    public func check(_ bytes: [UInt8]) throws(LakeError) {
        guard bytes.count == byteCount, CRC32C.checksum(bytes) == checksum else { throw damage }
    }

    var damage: LakeError {
        .damaged("the file \(name) is missing or damaged: run sunny lake export --rebuild")
    }

    /// Files to join into one, or none. A class of size keeps at most seven, so that a row is
    /// copied a few times only.
    public static func compaction(of files: [LakeFile]) -> [LakeFile] {
        for sizes in [0..<1000, 1000..<10_000, 10_000..<100_000] {
            let (alike, least) = (files.filter { sizes.contains($0.rowCount) }, rowCountMax / 2)
            var total = 0
            let chosen = alike.prefix { file in
                guard total < least else { return false }
                total += file.rowCount
                return true
            }
            if chosen.count >= 8 || total >= least { return Array(chosen) }
        }
        return []
    }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(sequence, nonce, rowCount, byteCount)
        writer.fields(checksum, times.lowerBound, times.upperBound)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        (sequence, nonce) = try (reader.field(), reader.field())
        (rowCount, byteCount, checksum) = try (reader.field(), reader.field(), reader.field())
        let (first, last): (Timestamp, Timestamp) = try (reader.field(), reader.field())
        guard first <= last, [first, last].allSatisfy(ParquetType.times.contains),
            (1...Self.rowCountMax).contains(rowCount)
        else { throw .invalid(what: "file", offset: reader.offset) }
        times = first...last
    }
}
