public import Payments
public import Primitives
import Records

/// A merchant's query to a shard.
public enum MerchantQuery: Sendable {
    case payment(PaymentID)
    case paymentMethod(PaymentMethodID)
    case payments(PaymentPage)
    /// This and later cases need version 3.
    /// The owner of a key, by its SHA-256.
    case key([UInt8])
    case account
    /// For kinds with a tag `query`. A deleted record is found too.
    case record(RecordID)
    case objects(ObjectPage)
    case parts(PartPage)
    case event(UInt64)
    case events(EventPage)
    case search(SearchPage)
    case console(ConsoleQuery)
    case money(MoneyQuery)
    case checkout(CheckoutQuery)
    /// Whether the merchant's links take card numbers. From version 10 on.
    case offer
    case catalog(CatalogPage)
    indirect case lists(ValueListPage)
    /// The methods that are switched on, and those that links serve. From version 12 on.
    case methods
    /// The offline terms, and the payments that wait. From version 17 on.
    case offline
    /// From version 23 on.
    indirect case billing(BillingQuery)
    /// From version 24 on.
    indirect case move(MoveQuery)

    public static func customer(_ id: CustomerID) -> Self { .record(RecordID(.customer, id.stem)) }
    public static func endpoint(_ id: EndpointID) -> Self { .record(RecordID(.endpoint, id.stem)) }

    public static func setupIntent(_ id: SetupIntentID) -> Self {
        .record(RecordID(.setupIntent, id.stem))
    }
}

extension MerchantQuery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let id): writer.fields(0, id)
        case .paymentMethod(let id): writer.fields(1, id)
        case .payments(let page): writer.fields(2, page)
        case .key(let digest): writer.fields(3, digest)
        case .account: writer.fields(4)
        case .record(let id): writer.fields(id.kind.tag { $0.query }, id.stem)
        case .objects(let page): writer.fields(7, page)
        case .event(let number): writer.fields(8, number)
        case .events(let page): writer.fields(9, page)
        case .parts(let page): writer.fields(10, page)
        case .console(let query): writer.fields(40, query)
        case .search(let page): writer.fields(11, page)
        case .money(let query): writer.fields(13, query)
        case .checkout(let query): writer.fields(14, query)
        case .offer: writer.fields(70)
        case .methods: writer.fields(115)
        case .offline: writer.fields(135 as UInt8)
        case .billing(let query): writer.fields(169 as UInt8, query)
        case .move(let query): writer.fields(190 as UInt8, query)
        case .catalog(let page): writer.fields(77, page)
        case .lists(let page): writer.fields(213 as UInt8, page)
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
        case 7: self = .objects(try reader.field())
        case 8: self = .event(try reader.field())
        case 9: self = .events(try reader.field())
        case 10: self = .parts(try reader.field())
        case 40: self = .console(try reader.field())
        case 11: self = .search(try reader.field())
        case 13: self = .money(try reader.field())
        case 14: self = .checkout(try reader.field())
        case 169: self = .billing(try reader.field())
        case 190: self = .move(try reader.field())
        case 77: self = .catalog(try reader.field())
        case 213: self = .lists(try reader.field())
        case 70: self = .offer
        case 115: self = .methods
        case 135: self = .offline
        case let tag:
            guard let kind = RecordKind(tag: tag, in: { $0.query }) else {
                throw .invalid(what: "query", offset: start)
            }
            self = .record(RecordID(kind, try reader.field()))
        }
    }
}
