public import Payments
public import Primitives
import Records

public typealias ObjectPage = ListPage<RecordList>

/// A merchant's records of one kind, without the deleted ones.
public enum RecordList: PagedList {
    public typealias Position = IdentifierStem

    /// For kinds with a tag `list`, except methods. The accounts are all those of the merchant's
    /// shard, and for operators only.
    case all(RecordKind)
    case methods(of: CustomerID)

    public var recordKind: RecordKind { if case .all(let kind) = self { kind } else { .method } }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(recordKind.tag { $0.list })
        if case .methods(let customer) = self { writer.fields(customer) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch RecordKind(tag: try reader.readByte(), in: { $0.list }) {
        case .method: self = .methods(of: try reader.field())
        case let kind?: self = .all(kind)
        case nil: throw .invalid(what: "kind of objects", offset: start)
        }
    }
}
