public import Primitives

/// All tables of a lake after a step, and the position of the export. The step's entries in the
/// tables' Delta logs follow from this value alone.
public struct LakeState: Hashable, Sendable {
    struct Table: Hashable {
        /// Of its Delta log.
        var version: Int64 = 0
        /// The step that made this version.
        var sequence: Int64 = 1
        var files: [LakeFile] = []
        /// By this step.
        var removed: [LakeFile] = []

        /// One without a Delta log yet.
        static let unbegun = Table(version: -1, sequence: -1)
    }

    /// Random: tells a lake from an earlier one at its place.
    public private(set) var id: UInt64
    /// Counts the steps; zero in a new lake.
    public private(set) var sequence: Int64 = 0
    /// The time of the last export.
    public var time = Timestamp(milliseconds: 0)
    public var position: [UInt8] = []
    /// The time of this step, which may be a compaction.
    public var written = Timestamp(milliseconds: 0)
    private(set) var changesData = true
    private(set) var tables = LakeTable.allCases.map { $0.isOfBilling ? Table.unbegun : Table() }

    /// The first format lacks the tables of billing. Older releases read only that one, so a lake
    /// keeps it until these tables have a row, which needs all nodes to be updated.
    var format: UInt8 { LakeTable.allCases.contains { $0.isOfBilling && has($0) } ? 2 : 1 }

    public init(id: UInt64) { self.id = id }

    public func files(of table: LakeTable) -> [LakeFile] { tables[table.index].files }

    /// False for a table that has never had a row, and begins with its first.
    public func has(_ table: LakeTable) -> Bool { tables[table.index].version >= 0 }

    private static func places(in format: UInt8) -> [Int] {
        LakeTable.allCases.filter { format > 1 || !$0.isOfBilling }.map(\.index)
    }

    /// Begins the next step.
    public func next(changesData: Bool, now: Timestamp) -> LakeState {
        var next = self
        (next.sequence, next.written, next.changesData) = (sequence + 1, now, changesData)
        for index in tables.indices { next.tables[index].removed = [] }
        return next
    }

    public mutating func replace(_ old: [LakeFile], by new: [LakeFile], in table: LakeTable) {
        guard !old.isEmpty || !new.isEmpty else { return }
        let (index, gone) = (table.index, Set(old))
        if tables[index].sequence != sequence { tables[index].version += 1 }
        tables[index].sequence = sequence
        tables[index].files = tables[index].files.filter { !gone.contains($0) } + new
        tables[index].removed += old
    }

    /// The data files among `names` that neither this state nor any later one has: replaced files,
    /// and those of steps that failed.
    public func obsolete(among names: [String], of table: LakeTable) -> [String] {
        let live = Set(files(of: table).map(\.name))
        return names.filter { name in
            name.hasSuffix(".parquet") && !live.contains(name)
                && Int64(name.prefix { $0 != "-" }).map { $0 <= sequence } == true
        }
    }

    public var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.fields(format, id, sequence)
        writer.fields(time, position, written, changesData)
        for table in Self.places(in: format).map({ tables[$0] }) {
            writer.fields(table.version, table.sequence, table.files, table.removed)
        }
        writer.writeFixed(CRC32C.checksum(writer.bytes))
        return writer.takeBytes()
    }

    public init(bytes: [UInt8]) throws(DecodingError) {
        var reader = ByteReader(bytes)
        let format: UInt8 = bytes.first == 2 ? 2 : 1
        try reader.readVersion(format)
        id = try reader.field()
        (sequence, time, position) = try (reader.field(), reader.field(), reader.field())
        (written, changesData) = try (reader.field(), reader.field())
        for index in Self.places(in: format) {
            tables[index] = try Table(
                version: reader.field(), sequence: reader.field(), files: reader.field(),
                removed: reader.field())
        }
        guard try reader.readFixed(UInt32.self) == CRC32C.checksum(bytes.dropLast(4)),
            sequence >> 62 == 0, tables.allSatisfy({ $0 == .unbegun || $0.version >> 62 == 0 })
        else { throw .invalid(what: "checksum", offset: reader.offset) }
        try reader.finish()
    }
}
