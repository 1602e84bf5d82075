public import Payments
public import Primitives

/// A card or a mandate of a card file, without its number.
public struct FileRow: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case card(CardExpiry, networkID: String?)
        /// The creditor is the identifier under which the mandate was last used.
        case debit(reference: String, signed: CivilDay?, creditor: String?)
    }

    /// The line on which it begins in CSV, and the card's ordinal in JSON; from 1.
    public var line: Int
    /// The file's ids.
    public var customer: String
    public var method: String?
    public var isDefault: Bool
    /// The customer's name and e-mail address.
    public var contact: BillingDetails
    /// The method's.
    public var billing: BillingDetails
    /// The customer's, as the metadata is.
    public var description: String?
    public var metadata: Metadata
    public var kind: Kind

    /// Of all texts of a row that was read, so that many rows fit one log entry. The largest
    /// metadata in ASCII fits.
    public static let textByteCountMax = 32 << 10

    public init(
        line: Int, customer: String, method: String? = nil, isDefault: Bool = false,
        contact: BillingDetails = BillingDetails(), billing: BillingDetails = BillingDetails(),
        description: String? = nil, metadata: Metadata = [], kind: Kind
    ) {
        self.line = line
        self.customer = customer
        self.method = method
        self.isDefault = isDefault
        self.contact = contact
        self.billing = billing
        self.description = description
        self.metadata = metadata
        self.kind = kind
    }
}

public enum ReadRow: Sendable {
    /// The number is a card's digits, or an IBAN in capitals: ASCII, checked, without blanks.
    case row(FileRow, number: SensitiveBytes)
    case invalid(line: Int, RowFault)
}

extension FileRow: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(line, customer, method, isDefault)
        writer.fields(contact, billing, description, metadata)
        switch kind {
        case .card(let expiry, let networkID):
            writer.fields(0, expiry.month, expiry.year, networkID)
        case .debit(let reference, let signed, let creditor):
            writer.fields(1, reference, signed, creditor)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        line = try reader.field()
        customer = try reader.field()
        method = try reader.field()
        isDefault = try reader.field()
        contact = try reader.field()
        billing = try reader.field()
        description = try reader.field()
        metadata = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            guard let expiry = CardExpiry(month: try reader.field(), year: try reader.field())
            else { throw .invalid(what: "card expiry", offset: start) }
            kind = .card(expiry, networkID: try reader.field())
        case 1:
            kind = .debit(
                reference: try reader.field(), signed: try reader.field(),
                creditor: try reader.field())
        default: throw .invalid(what: "kind of a file's row", offset: start)
        }
    }
}
