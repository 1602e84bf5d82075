import Cluster
import Environment
import Primitives
import StateStore
import Synchronization
import Testing

/// A file in memory.
private final class BytesFile: File {
    private let content: Mutex<[UInt8]>

    init(_ bytes: [UInt8] = []) {
        content = Mutex(bytes)
    }

    var bytes: [UInt8] { content.withLock { $0 } }

    func byteCount() throws(FileError) -> Int { bytes.count }

    func read(at offset: Int, count: Int) throws(FileError) -> [UInt8] {
        Array(bytes.dropFirst(offset).prefix(count))
    }

    func write(_ bytes: [UInt8], at offset: Int) throws(FileError) {
        content.withLock { content in
            precondition(offset == content.count, "the writer goes from the first byte to the last")
            content += bytes
        }
    }

    func synchronize() throws(FileError) {}
    func allocate(byteCount: Int) throws(FileError) {}
    func truncate(to byteCount: Int) throws(FileError) {}
    func close() {}
}

/// A shard's state as a file, written and read.
@Suite("Snapshot files")
struct SnapshotFileTests {
    private static let group = GroupID(2)
    private static let position = LogPosition(index: 70, term: 4)

    private static func row(_ kind: UInt8, _ id: String, _ payload: [UInt8] = [1, 2])
        -> AggregateRow
    {
        AggregateRow(
            key: AggregateKey(group: group, kind: AggregateKind(rawValue: kind), id: id),
            owner: "acct_1", created: -5, version: .max, isOpen: kind == 1, payload: payload)
    }

    private static let blocks: [[AggregateRow]] = [
        [row(1, ""), row(1, "a\u{0}b"), row(1, "b", [])],
        [row(1, "ü", [UInt8](repeating: 9, count: 300))],
        [row(2, "a"), row(255, "a")],
    ]

    private static func write(
        _ blocks: [[AggregateRow]], group: GroupID = group
    ) throws -> (bytes: [UInt8], checksum: UInt32) {
        let file = BytesFile()
        var writer = try SnapshotWriter(file, SnapshotHeader(group: group, position: position))
        for block in blocks { try writer.write(block) }
        #expect(writer.byteCount == file.bytes.count)
        return (file.bytes, writer.checksum)
    }

    private static func check(
        _ bytes: [UInt8], checksum: UInt32? = nil, position: LogPosition = position,
        byteCount: Int? = nil, _ isSound: (AggregateRow) -> Bool = { _ in true }
    ) throws(SnapshotFlaw) -> [[AggregateRow]] {
        var reader = SnapshotReader(SnapshotHeader(group: group, position: position))
        let blocks = try reader.take(bytes, isSound)
        try reader.finish(
            byteCount: UInt64(byteCount ?? bytes.count),
            checksum: checksum ?? CRC32C.checksum(bytes))
        return blocks
    }

    @Test("Pieces of any size give the same blocks, also when the reader restarts after each")
    func pieces() throws {
        let (bytes, checksum) = try Self.write(Self.blocks)
        let header = SnapshotHeader(group: Self.group, position: Self.position)
        for size in 1...bytes.count {
            var (reader, blocks) = (SnapshotReader(header), [[AggregateRow]]())
            while reader.byteCount < bytes.count {
                let before = reader.bookmark
                blocks += try reader.take(Array(bytes[reader.byteCount...].prefix(size))) { _ in
                    true
                }
                guard reader.bookmark != before else { continue }
                var writer = ByteWriter()
                reader.bookmark.encode(to: &writer)
                var stored = ByteReader(writer.bytes)
                let bookmark = try SnapshotReader.Bookmark(from: &stored, of: Self.group)
                #expect(bookmark == reader.bookmark)
                reader = SnapshotReader(header, from: bookmark)
            }
            try reader.finish(byteCount: UInt64(bytes.count), checksum: checksum)
            #expect(blocks == Self.blocks)
        }
    }

    @Test("A snapshot goes on beyond 16 GiB")
    func large() throws {
        let blocks = Array(try Self.write(Self.blocks).bytes[28...])
        var writer = ByteWriter()
        writer.fields(UInt64(17 << 30), UInt8(0), String?.none)
        writer.writeFixed(UInt32(7))
        var stored = ByteReader(writer.bytes)
        var reader = SnapshotReader(
            SnapshotHeader(group: Self.group, position: Self.position),
            from: try SnapshotReader.Bookmark(from: &stored, of: Self.group))
        #expect(try reader.take(blocks) { _ in true } == Self.blocks)
        try reader.finish(
            byteCount: UInt64(17 << 30 + blocks.count), checksum: CRC32C.checksum(blocks, from: 7))
    }

    @Test("Blocks are read as they were written, and a shard without rows has none")
    func roundTrip() throws {
        let file = try Self.write(Self.blocks)
        #expect(try Self.check(file.bytes, checksum: file.checksum) == Self.blocks)
        #expect(try Self.check(try Self.write([]).bytes) == [])
    }

    @Test("What is not what was promised is said")
    func promises() throws {
        let (bytes, checksum) = try Self.write(Self.blocks)
        let count = bytes.count
        #expect(
            throws: SnapshotFlaw.byteCount(found: count, promised: UInt64(count + 1))
        ) { try Self.check(bytes, byteCount: count + 1) }
        #expect(throws: SnapshotFlaw.checksum) {
            try Self.check(bytes, checksum: checksum ^ 1)
        }
        #expect(throws: SnapshotFlaw.otherPosition(Self.position)) {
            try Self.check(bytes, position: LogPosition(index: 70, term: 5))
        }
        let foreign = try Self.write(Self.blocks, group: GroupID(9)).bytes
        #expect(throws: SnapshotFlaw.otherGroup(GroupID(9))) {
            try Self.check(foreign)
        }
        var later = bytes
        later[4] = 2
        #expect(throws: SnapshotFlaw.unsupportedVersion(2)) {
            try Self.check(later)
        }
        #expect(throws: SnapshotFlaw.notASnapshot) { try Self.check([]) }
        #expect(throws: SnapshotFlaw.notASnapshot) {
            try Self.check([0] + bytes.dropFirst())
        }
    }

    @Test("A row that the machine cannot read, or that does not rise, spoils the file")
    func rows() throws {
        let bytes = try Self.write(Self.blocks).bytes
        let second = 28 + 4 + bytes.count(ofBlockAt: 28)
        #expect(throws: SnapshotFlaw.block(offset: second)) {
            try Self.check(bytes) { $0.payload.count < 300 }
        }
        for rows in [
            [Self.row(1, "b"), Self.row(1, "a")], [Self.row(1, "a"), Self.row(1, "a")],
            [Self.row(2, "a"), Self.row(1, "b")],
        ] {
            let together = try Self.write([rows]).bytes
            #expect(throws: SnapshotFlaw.order(offset: 28)) {
                try Self.check(together)
            }
            let apart = try Self.write(rows.map { [$0] }).bytes
            let place = 28 + 4 + apart.count(ofBlockAt: 28)
            #expect(throws: SnapshotFlaw.order(offset: place)) {
                try Self.check(apart)
            }
        }
    }

    /// Each changed byte is caught by the checksum; here the liar knows it.
    @Test("Changed bytes under a right checksum end in rows or in a flaw, and never in a trap")
    func fuzz() throws {
        let bytes = try Self.write(Self.blocks).bytes
        var random = SeededRandom(seed: 41)
        var readCount = 0
        var flawCount = 0
        func look(_ changed: [UInt8]) {
            do throws(SnapshotFlaw) {
                let keys = try Self.check(changed).joined().map(\.key)
                #expect(Set(keys).count == keys.count)
                readCount += 1
            } catch {
                flawCount += 1
            }
        }
        for end in 0..<bytes.count { look(Array(bytes[..<end])) }
        for _ in 0..<20_000 {
            var changed = bytes
            for _ in 0..<Int.random(in: 1...3, using: &random) {
                let place = Int.random(in: 0..<changed.count, using: &random)
                switch random.next() % 4 {
                case 0: changed[place] = UInt8(truncatingIfNeeded: random.next())
                case 1: changed[place] = 0xFF
                case 2: changed.remove(at: place)
                default: changed.insert(UInt8(truncatingIfNeeded: random.next()), at: place)
                }
            }
            look(changed)
        }
        #expect(readCount > 100 && flawCount > 10_000)
    }
}

extension [UInt8] {
    fileprivate func count(ofBlockAt offset: Int) -> Int {
        self[offset..<(offset + 4)].reversed().reduce(0) { $0 << 8 | Int($1) }
    }
}
