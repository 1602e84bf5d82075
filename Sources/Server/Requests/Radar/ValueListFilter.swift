public import Payments
public import Primitives
public import Records

public typealias ValueListPage = ListPage<ValueListFilter>

/// A merchant's value lists, or the items of one. From version 15 of the cluster on.
public enum ValueListFilter: PagedList {
    public typealias Position = IdentifierStem

    case lists(alias: String?, containing: String?)
    /// Those whose value includes the text, without regard to case.
    case items(of: ValueListID, including: String?)
    /// Those that a rule would find for one of these values.
    case matches(in: ValueListID, [String])

    public var recordKind: RecordKind { if case .lists = self { .valueList } else { .listItem } }

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .lists(let alias, let value): writer.fields(0, alias, value)
        case .items(let list, let text): writer.fields(1, list, text)
        case .matches(let list, let values): writer.fields(2, list, values)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .lists(alias: try reader.field(), containing: try reader.field())
        case 1: self = .items(of: try reader.field(), including: try reader.field())
        case 2: self = .matches(in: try reader.field(), try reader.field())
        default: throw .invalid(what: "filter of value lists", offset: start)
        }
    }
}
