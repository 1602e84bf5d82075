public import Payments
public import Primitives

/// Nil keeps a text.
public struct ValueListUpdate: Hashable, Sendable {
    public let alias: String?
    public let name: String?
    public let metadata: MetadataUpdate

    public init(alias: String?, name: String?, metadata: MetadataUpdate = .none) {
        self.alias = alias
        self.name = name
        self.metadata = metadata
    }
}

/// A change of a merchant's value lists.
public enum ValueListChange: Hashable, Sendable {
    case create(ValueList.ItemType, ValueListUpdate)
    case update(ValueListID, ValueListUpdate)
    case delete(ValueListID)
    case add(String, to: ValueListID)
    case remove(ListItemID)
}

extension ValueListUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(alias, name, metadata) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        alias = try reader.field()
        name = try reader.field()
        metadata = try reader.field()
    }
}

extension ValueListChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .create(let type, let update): writer.fields(0, type.rawValue, update)
        case .update(let id, let update): writer.fields(1, id, update)
        case .delete(let id): writer.fields(2, id)
        case .add(let value, let id): writer.fields(3, value, id)
        case .remove(let id): writer.fields(4, id)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .create(try reader.readEnum(), try reader.field())
        case 1: self = .update(try reader.field(), try reader.field())
        case 2: self = .delete(try reader.field())
        case 3: self = .add(try reader.field(), to: try reader.field())
        case 4: self = .remove(try reader.field())
        default: throw .invalid(what: "change of a value list", offset: start)
        }
    }
}
