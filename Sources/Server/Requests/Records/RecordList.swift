public import Payments
public import Primitives

public typealias ObjectPage = ListPage<RecordList>

/// A merchant's records of one kind.
public enum RecordList: PagedList {
    public typealias Position = IdentifierStem

    case customers
    case methods(of: CustomerID)
    case endpoints
    /// Of operators: all accounts of the asked merchant's shard.
    case accounts
    case auditLines
    case teamMembers
    case setupIntents
    case payouts, files
    /// At most one.
    case ruleBooks

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .customers: writer.fields(0)
        case .methods(let customer): writer.fields(1, customer)
        case .endpoints: writer.fields(2)
        case .accounts: writer.fields(3)
        case .auditLines: writer.fields(4)
        case .setupIntents: writer.fields(5)
        case .payouts: writer.fields(6)
        case .files: writer.fields(7)
        case .teamMembers: writer.fields(40)
        case .ruleBooks: writer.fields(50)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .customers
        case 1: self = .methods(of: try reader.field())
        case 2: self = .endpoints
        case 3: self = .accounts
        case 4: self = .auditLines
        case 5: self = .setupIntents
        case 6: self = .payouts
        case 7: self = .files
        case 40: self = .teamMembers
        case 50: self = .ruleBooks
        default: throw .invalid(what: "kind of objects", offset: start)
        }
    }
}
