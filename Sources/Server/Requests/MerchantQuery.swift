public import Payments
public import Primitives

/// A merchant's query to a shard.
public enum MerchantQuery: Sendable {
    case payment(PaymentID)
    case paymentMethod(PaymentMethodID)
    case payments(PaymentPage)
    /// This and later cases need version 3.
    /// The owner of a key, by its SHA-256.
    case key([UInt8])
    case account
    case customer(CustomerID)
    case endpoint(EndpointID)
    case objects(ObjectPage)
    case parts(PartPage)
    case event(UInt64)
    case events(EventPage)
    case search(SearchPage)
    case console(ConsoleQuery)
    case setupIntent(SetupIntentID)
    case money(MoneyQuery)
    case checkout(CheckoutQuery)
}

extension MerchantQuery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let id): writer.fields(0, id)
        case .paymentMethod(let id): writer.fields(1, id)
        case .payments(let page): writer.fields(2, page)
        case .key(let digest): writer.fields(3, digest)
        case .account: writer.fields(4)
        case .customer(let id): writer.fields(5, id)
        case .endpoint(let id): writer.fields(6, id)
        case .objects(let page): writer.fields(7, page)
        case .event(let number): writer.fields(8, number)
        case .events(let page): writer.fields(9, page)
        case .parts(let page): writer.fields(10, page)
        case .console(let query): writer.fields(40, query)
        case .search(let page): writer.fields(11, page)
        case .setupIntent(let id): writer.fields(12, id)
        case .money(let query): writer.fields(13, query)
        case .checkout(let query): writer.fields(14, query)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment(try reader.field())
        case 1: self = .paymentMethod(try reader.field())
        case 2: self = .payments(try reader.field())
        case 3: self = .key(try reader.field())
        case 4: self = .account
        case 5: self = .customer(try reader.field())
        case 6: self = .endpoint(try reader.field())
        case 7: self = .objects(try reader.field())
        case 8: self = .event(try reader.field())
        case 9: self = .events(try reader.field())
        case 10: self = .parts(try reader.field())
        case 40: self = .console(try reader.field())
        case 11: self = .search(try reader.field())
        case 12: self = .setupIntent(try reader.field())
        case 13: self = .money(try reader.field())
        case 14: self = .checkout(try reader.field())
        default: throw .invalid(what: "query", offset: start)
        }
    }
}
