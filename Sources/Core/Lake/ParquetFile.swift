import Primitives

/// A node of a Parquet schema.
struct ParquetField: Sendable {
    enum Repetition: Int, Sendable { case required, optional, repeated }

    let name: String
    var repetition = Repetition.optional
    /// Nil for a group.
    var type: ParquetType?
    /// A `ConvertedType`.
    var annotation: Int?
    var children: [ParquetField] = []

    static func leaf(_ name: String, _ type: ParquetType, _ repetition: Repetition = .optional)
        -> Self
    {
        Self(name: name, repetition: repetition, type: type, annotation: type.annotation)
    }

    static func group(_ name: String, _ children: Self...) -> Self {
        Self(name: name, children: children)
    }

    /// A map of texts. Maps and lists can only be written empty.
    static func map(_ name: String) -> Self {
        let pair = [leaf("key", .text, .required), leaf("value", .text)]
        let entries = Self(name: "key_value", repetition: .repeated, children: pair)
        return Self(name: name, annotation: 1, children: [entries])
    }

    static func list(_ name: String) -> Self {
        let entries = Self(name: "list", repetition: .repeated, children: [leaf("element", .text)])
        return Self(name: name, annotation: 3, children: [entries])
    }

    /// The way from here to each leaf.
    var paths: [[ParquetField]] {
        type == nil ? children.flatMap(\.paths).map { [self] + $0 } : [[self]]
    }

    /// Its `SchemaElement`s, depth first.
    var elements: [Thrift] {
        // DuckDB takes a time as UTC only by this `LogicalType`.
        let instant: Thrift = [8: [1: .set, 2: [2: .structure([])]]]
        let own: Thrift = [
            1: type.map { .int32($0.physical) }, 3: .int32(repetition.rawValue), 4: .text(name),
            5: type == nil ? .int32(children.count) : nil, 6: annotation.map(Thrift.int32),
            10: type == .time ? instant : nil,
        ]
        return [own] + children.flatMap(\.elements)
    }
}

/// A Parquet file of one row group. Numbers of fields and constants are those of `parquet.thrift`.
/// Pages are not compressed: beside the dictionaries they hold mostly random ids.
enum ParquetFile {
    static let magic = Array("PAR1".utf8)

    /// - Parameter columns: one for each leaf of the schema.
    static func bytes(_ schema: [ParquetField], _ columns: [ParquetColumn], rowCount: Int)
        -> [UInt8]
    {
        var writer = ByteWriter(continuing: magic)
        let chunks = zip(columns, schema.flatMap(\.paths)).map { $0.writeChunk($1, to: &writer) }
        let end = writer.byteCount
        let root: Thrift = [4: .text("schema"), 5: .int32(schema.count)]
        let group: Thrift = [1: .list(chunks), 2: .int64(end - magic.count), 3: .int64(rowCount)]
        // Readers ignore the statistics of a column without an order.
        let order: Thrift = [1: .structure([])]
        let footer: Thrift = [
            1: 1, 2: .list([root] + schema.flatMap(\.elements)), 3: .int64(rowCount),
            4: .list([group]), 6: .text("sunny version 1.0.0"),
            7: .list(chunks.map { _ in order }),
        ]
        footer.encode(to: &writer)
        writer.writeFixed(UInt32(writer.byteCount - end))
        writer.writeRaw(magic)
        return writer.takeBytes()
    }
}
