package import Environment
package import Primitives
package import StateStore

// A shard's state as a file of any size. One node writes it, and another reads it as it arrives.
//
//   header   magic "SNYS"; version u16; zero u16; group u32; applied index u64; term u64
//   block …  byte count u32; row …
//   row      kind u8; id; owner; created; version; whether it is open; payload
//
// Integers are little-endian, or as `ByteWriter` writes them. Rows are sorted by kind and id. A
// block is written in one transaction. Length and CRC-32C of the whole file are in the descriptor
// that precedes it, so that the file does not vouch for itself.

/// Constants of snapshot files.
enum SnapshotFormat {
    static let magic: [UInt8] = Array("SNYS".utf8)
    static let version: UInt16 = 1
    static let headerByteCount = 4 + 2 + 2 + 4 + 8 + 8

    /// Rows of a block: some ten milliseconds of SQLite, so that the writes of other shards do not
    /// wait long.
    static let blockRowCountMax = 1_000
    /// Payload of a block of several rows, for the same reason.
    static let blockPayloadByteCountMax = 1 << 20
    /// The largest block that a reader accepts: the store's largest payload (64 MiB), and as much
    /// again for the rest.
    static let blockByteCountMax = 128 << 20
    /// Releases without `largeSnapshots` stop receiving there.
    static let olderFileByteCountMax: UInt64 = 16 << 30
    /// The bytes between two syncs: some ten milliseconds of a disk.
    static let unsyncedByteCountMax = 4 << 20
    /// The bytes that are stored at full speed: about a second.
    static let unpacedByteCount = 64 << 20
    /// The bytes of a file that are freed at a time.
    static let freedByteCountMax = 32 << 20
}

/// Damage in a received snapshot.
package enum SnapshotFlaw: Error, Hashable, Sendable {
    case byteCount(found: Int, promised: UInt64)
    case checksum
    case notASnapshot
    case unsupportedVersion(UInt16)
    case otherGroup(GroupID)
    case otherPosition(LogPosition)
    /// An incomplete block, or an unreadable row.
    case block(offset: Int)
    /// Rows out of order.
    case order(offset: Int)
}

/// Reasons why a snapshot could not be made, read or stored.
package enum SnapshotError: Error, Hashable, Sendable {
    /// This node's disk failed.
    case file(FileError)
    case store(StateStoreError)
    /// The disk lacks so many bytes, at least.
    case noRoom(missing: Int)
    case cancelled
}

/// The snapshot's position in the log.
package struct SnapshotHeader: Hashable, Sendable {
    package let group: GroupID
    package let position: LogPosition

    var bytes: [UInt8] {
        var writer = ByteWriter(capacity: SnapshotFormat.headerByteCount)
        writer.writeRaw(SnapshotFormat.magic)
        writer.writeFixed(SnapshotFormat.version)
        writer.writeFixed(UInt16(0))
        writer.writeFixed(group.rawValue)
        writer.writeFixed(position.index)
        writer.writeFixed(position.term)
        return writer.bytes
    }

    package init(group: GroupID, position: LogPosition) {
        self.group = group
        self.position = position
    }

    init(_ bytes: [UInt8]) throws(SnapshotFlaw) {
        var reader = ByteReader(bytes)
        do {
            guard try Array(reader.readRaw(4)) == SnapshotFormat.magic else {
                throw SnapshotFlaw.notASnapshot
            }
            let version = try reader.readFixed(UInt16.self)
            guard version == SnapshotFormat.version else {
                throw SnapshotFlaw.unsupportedVersion(version)
            }
            _ = try reader.readFixed(UInt16.self)
            group = GroupID(try reader.readFixed(UInt32.self))
            position = LogPosition(
                index: try reader.readFixed(UInt64.self), term: try reader.readFixed(UInt64.self))
        } catch let flaw as SnapshotFlaw {
            throw flaw
        } catch {
            throw .notASnapshot
        }
    }
}

// MARK: - Writing

/// Writes a snapshot from its first byte to its last. On a worker.
package struct SnapshotWriter {
    private let file: any File
    package private(set) var byteCount = 0
    package private(set) var checksum: UInt32 = 0

    package init(_ file: any File, _ header: SnapshotHeader) throws(SnapshotError) {
        self.file = file
        try write(header.bytes)
    }

    /// Writes a block.
    package mutating func write(_ rows: [AggregateRow]) throws(SnapshotError) {
        var content = ByteWriter(capacity: SnapshotFormat.blockPayloadByteCountMax)
        for row in rows { content.writeRow(row) }
        var length = ByteWriter(capacity: 4)
        length.writeFixed(UInt32(content.byteCount))
        try write(length.bytes)
        try write(content.bytes)
    }

    private mutating func write(_ bytes: [UInt8]) throws(SnapshotError) {
        do throws(FileError) {
            try file.writeEvenly(bytes, at: byteCount)
        } catch {
            throw .file(error)
        }
        checksum = CRC32C.checksum(bytes, from: checksum)
        byteCount += bytes.count
    }
}

extension ByteWriter {
    package mutating func writeRow(_ row: AggregateRow) {
        fields(row.key.kind.rawValue, row.key.id, row.owner, row.created)
        fields(row.version, row.isOpen, row.payload)
    }
}

extension ByteReader {
    package mutating func readRow(
        of group: GroupID
    ) throws(Primitives.DecodingError) -> AggregateRow {
        let kind = AggregateKind(rawValue: try readByte())
        let key = AggregateKey(group: group, kind: kind, id: try field(String.self))
        return AggregateRow(
            key: key, owner: try field(String.self), created: try field(Int64.self),
            version: try field(UInt64.self), isOpen: try field(Bool.self),
            payload: try field([UInt8].self))
    }
}

// MARK: - Reading

/// Verifies a snapshot as its pieces arrive, and keeps only the block that is incomplete. A value.
package struct SnapshotReader: Sendable {
    /// The end of the last whole block, from which a later process can continue.
    package struct Bookmark: Hashable, Sendable {
        package fileprivate(set) var offset = 0
        fileprivate var checksum: UInt32 = 0
        fileprivate var lastKey: AggregateKey?

        package init() {}
    }

    package private(set) var bookmark: Bookmark
    private let header: SnapshotHeader
    private var rest: [UInt8] = []

    /// - Parameter header: the promised one.
    package init(_ header: SnapshotHeader, from bookmark: Bookmark = Bookmark()) {
        self.header = header
        self.bookmark = bookmark
    }

    /// The bytes that were taken.
    package var byteCount: Int { bookmark.offset + rest.count }

    /// Returns the blocks that the next piece completes, after `isSound` has accepted every row.
    package mutating func take(
        _ piece: [UInt8], _ isSound: (AggregateRow) -> Bool
    ) throws(SnapshotFlaw) -> [[AggregateRow]] {
        rest += piece
        var unread = rest[...]
        var blocks: [[AggregateRow]] = []
        while let count = try unitByteCount(unread), count <= unread.count {
            let unit = unread.prefix(count)
            if bookmark.offset == 0 {
                try verify(SnapshotHeader(Array(unit)))
            } else {
                blocks.append(try rows(in: Array(unit.dropFirst(4)), isSound))
            }
            bookmark.checksum = CRC32C.checksum(unit, from: bookmark.checksum)
            bookmark.offset += count
            unread = unread.dropFirst(count)
        }
        if unread.count < rest.count { rest = Array(unread) }
        return blocks
    }

    /// Verifies that all of the snapshot was taken, unchanged.
    package func finish(byteCount promised: UInt64, checksum: UInt32) throws(SnapshotFlaw) {
        guard UInt64(byteCount) == promised else {
            throw .byteCount(found: byteCount, promised: promised)
        }
        guard CRC32C.checksum(rest, from: bookmark.checksum) == checksum else { throw .checksum }
        guard bookmark.offset > 0 else { throw .notASnapshot }
        guard rest.isEmpty else { throw .block(offset: bookmark.offset) }
    }

    /// The length of the header or block that these bytes begin; nil while it is unknown.
    private func unitByteCount(_ bytes: ArraySlice<UInt8>) throws(SnapshotFlaw) -> Int? {
        guard bookmark.offset > 0 else { return SnapshotFormat.headerByteCount }
        guard bytes.count >= 4 else { return nil }
        let count = bytes.prefix(4).reversed().reduce(0) { $0 << 8 | Int($1) }
        guard count > 0, count <= SnapshotFormat.blockByteCountMax else {
            throw .block(offset: bookmark.offset)
        }
        return 4 + count
    }

    private func verify(_ found: SnapshotHeader) throws(SnapshotFlaw) {
        guard found.group == header.group else { throw .otherGroup(found.group) }
        guard found.position == header.position else { throw .otherPosition(found.position) }
    }

    private mutating func rows(
        in block: [UInt8], _ isSound: (AggregateRow) -> Bool
    ) throws(SnapshotFlaw) -> [AggregateRow] {
        var reader = ByteReader(block)
        var rows: [AggregateRow] = []
        while reader.remainingCount > 0 {
            guard let row = try? reader.readRow(of: header.group), isSound(row) else {
                throw .block(offset: bookmark.offset)
            }
            guard bookmark.lastKey?.comesBefore(row.key) != false else {
                throw .order(offset: bookmark.offset)
            }
            bookmark.lastKey = row.key
            rows.append(row)
        }
        return rows
    }
}

extension SnapshotReader.Bookmark {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(offset), lastKey?.kind.rawValue ?? 0, lastKey?.id)
        writer.writeFixed(checksum)
    }

    package init(
        from reader: inout ByteReader, of group: GroupID
    ) throws(Primitives.DecodingError) {
        self.init()
        offset = try reader.readInteger(Int.self)
        let kind = AggregateKind(rawValue: try reader.readByte())
        let id: String? = try reader.field()
        lastKey = id.map { AggregateKey(group: group, kind: kind, id: $0) }
        checksum = try reader.readFixed(UInt32.self)
    }
}

extension AggregateKey {
    /// The store's order: by kind, then by the bytes of the id.
    fileprivate func comesBefore(_ other: AggregateKey) -> Bool {
        guard kind == other.kind else { return kind < other.kind }
        return id.utf8.lexicographicallyPrecedes(other.id.utf8)
    }
}

extension File {
    /// Syncs on the way: gigabytes that the system writes at once would stall the journal.
    func writeEvenly(_ bytes: [UInt8], at offset: Int) throws(FileError) {
        try write(bytes, at: offset)
        let step = SnapshotFormat.unsyncedByteCountMax
        if (offset + bytes.count) / step > offset / step { try synchronize() }
    }
}
