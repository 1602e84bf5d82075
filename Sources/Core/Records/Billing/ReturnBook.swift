public import Payments
public import Primitives

/// An invoice's figures for the return of a debit. From version 26 of the cluster on.
public struct ReturnBook: Hashable, Sendable {
    /// The part of its debit that the payer's bank has taken back, as of a version of its payment.
    public var returned: Int64 = 0
    public var paymentVersion: UInt64 = 0
    /// The credit that other finalized invoices have given for its time, with taxes.
    public var credited: Int64 = 0
    /// The part of the return that was added to the customer's balance.
    public var debt: Int64 = 0
    /// The number of changes of the debt, from which their ids follow.
    public var bookingCount: UInt64 = 0
    /// Whether the whole return is owed, and not only the credit that it has paid for.
    public var isBilledAgain = false
    /// The newest invoice that asks for the debt.
    public var claim: InvoiceID?
    /// The part of its own credit lines that the returns of other invoices have offset at once.
    public var offset: Int64 = 0
    /// Set while `credited` may lack the credit from before version 26.
    public var search: CreditSearch?

    public init() {}
}

/// The progress of a search for an invoice's credits, from the newest invoice to the oldest.
public struct CreditSearch: Hashable, Sendable {
    /// A place in the list of invoices.
    public struct Place: Hashable, Sendable {
        public let milliseconds: Int64
        public let id: [UInt8]

        public init(milliseconds: Int64, id: [UInt8]) {
            (self.milliseconds, self.id) = (milliseconds, id)
        }
    }

    public var place = Place(milliseconds: .max, id: [])
    /// The credit of the invoices that it has passed.
    public var credited: Int64 = 0

    public init() {}

    public func hasPassed(_ invoice: Invoice) -> Bool {
        let created = invoice.created.milliseconds
        guard created == place.milliseconds else { return created > place.milliseconds }
        return !invoice.id.stem.text.utf8.lexicographicallyPrecedes(place.id)
    }
}

extension CreditSearch: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(place.milliseconds, place.id, credited)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        place = Place(milliseconds: try reader.field(), id: try reader.field())
        credited = try reader.field()
    }
}

extension ReturnBook: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(returned, paymentVersion, credited, debt)
        writer.fields(bookingCount, isBilledAgain, claim, offset)
        writer.fields(search)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        returned = try reader.field()
        paymentVersion = try reader.field()
        credited = try reader.field()
        debt = try reader.field()
        bookingCount = try reader.field()
        isBilledAgain = try reader.field()
        claim = try reader.field()
        offset = try reader.field()
        search = try reader.field()
    }
}
