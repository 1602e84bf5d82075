public import Primitives

/// The rows of one file, held by column.
public struct LakeRows: Sendable {
    public let table: LakeTable
    public private(set) var count = 0
    private let schema: [LakeColumn]
    private var columns: [ParquetColumn]

    public init(_ table: LakeTable) {
        self.table = table
        schema = table.columns
        columns = schema.map { ParquetColumn(ParquetType($0.kind), repeats: $0.repeats) }
    }

    public subscript(row: Int) -> [LakeValue] { columns.map { $0[row] } }

    public mutating func append(_ row: [LakeValue]) throws(LakeError) {
        guard row.count == schema.count,
            row.indices.allSatisfy({ row[$0].kind ?? schema[$0].kind == schema[$0].kind })
        else { throw .damaged("a row does not fit the columns of \(table.rawValue)") }
        for index in row.indices { columns[index].append(row[index]) }
        count += 1
    }

    /// Appends the rows of a file that `parquet` made. After an error the value is unusable.
    public mutating func append(parquet bytes: [UInt8], of file: LakeFile) throws(LakeError) {
        try file.check(bytes)
        var reader = ByteReader(bytes.dropFirst(ParquetFile.magic.count))
        do {
            for index in columns.indices {
                try columns[index].appendChunk(from: &reader, rowCount: file.rowCount)
            }
        } catch { throw file.damage }
        count += file.rowCount
    }

    public var parquet: [UInt8] {
        ParquetFile.bytes(
            schema.map { .leaf($0.name, ParquetType($0.kind)) }, columns, rowCount: count)
    }

    /// Removes the pseudonyms of these objects. False if they had none here.
    @discardableResult
    public mutating func erasePayers(of ids: Set<String>) -> Bool {
        guard !ids.isEmpty, let payer = schema.firstIndex(where: { $0.name == "payer" }) else {
            return false
        }
        let rows = (0..<count).filter { row in
            guard case .text(let id) = columns[0][row] else { return false }
            return ids.contains(id) && columns[payer][row] != .null
        }
        for row in rows { columns[payer].clear(row) }
        return !rows.isEmpty
    }

    /// The range of `created`.
    public var times: ClosedRange<Timestamp> {
        guard let index = schema.firstIndex(where: { $0.name == "created" }),
            case (.time(let first), .time(let last))? = columns[index].bounds
        else { return ParquetType.times }
        return first...last
    }
}
