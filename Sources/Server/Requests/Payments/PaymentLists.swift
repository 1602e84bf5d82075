public import Payments
public import Primitives

public typealias PaymentPage = ListPage<PaymentList>
public typealias PartPage = ListPage<PartList>

/// All payments of a merchant.
public struct PaymentList: PagedList {
    public typealias Position = PaymentID

    public init() {}
    public init(from _: inout ByteReader) {}
    public func encode(to _: inout ByteWriter) {}
}

extension PaymentPage {
    public init(
        limit: Int, cursor: Cursor? = nil, createdFrom: Int64? = nil, createdThrough: Int64? = nil
    ) {
        self.init(
            kind: PaymentList(), limit: limit, cursor: cursor, createdFrom: createdFrom,
            createdThrough: createdThrough)
    }
}

/// The parts of one kind of all payments, or the payments of a customer.
public enum PartList: PagedList {
    case charges
    case refunds
    case payments(of: CustomerID)
    case disputes, fraudWarnings
    /// The open ones.
    case reviews

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .charges: writer.fields(0)
        case .refunds: writer.fields(1)
        case .payments(let customer): writer.fields(2, customer)
        case .disputes: writer.fields(3)
        case .fraudWarnings: writer.fields(4)
        case .reviews: writer.fields(50)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .charges
        case 1: self = .refunds
        case 2: self = .payments(of: try reader.field())
        case 3: self = .disputes
        case 4: self = .fraudWarnings
        case 50: self = .reviews
        default: throw .invalid(what: "kind of parts", offset: start)
        }
    }

    public static func write(_ part: PartID, to writer: inout ByteWriter) {
        writer.fields(part.payment, Int64(part.number))
    }

    public static func readPosition(from reader: inout ByteReader) throws(DecodingError) -> PartID {
        PartID(payment: try reader.field(), number: try reader.readPartNumber())
    }
}

/// A part of a payment: a charge, a refund, or the payment itself.
public struct PaymentPart: Hashable, Sendable {
    public let payment: Payment
    /// The number of the charge or refund.
    public let number: Int

    public init(payment: Payment, number: Int) {
        self.payment = payment
        self.number = number
    }
}

extension PaymentPart: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(payment, Int64(number)) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        number = try reader.readPartNumber()
    }
}

extension ByteReader {
    /// The number of a charge or refund, within the range of ids. It is written as an `Int64`.
    mutating func readPartNumber() throws(DecodingError) -> Int {
        let start = offset
        let number: Int64 = try field()
        guard (0..<Int64(PartID.countMax)).contains(number) else {
            throw .invalid(what: "part number", offset: start)
        }
        return Int(number)
    }
}
