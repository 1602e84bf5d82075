public import Payments
public import Primitives

/// The copy of an invoice or a credit note that outlasts its buyer's erasure, for the period of
/// `invoices`. It has no event, list or public page. From version 26 of the cluster on.
public struct KeptDocument: Hashable, Sendable {
    /// For a credit note it gives both parties.
    public let invoice: Invoice
    @Boxed public private(set) var note: CreditNote?

    /// Leaves out the contact details and metadata, which no tax law asks for.
    public init(_ invoice: Invoice, note: CreditNote? = nil) {
        var (invoice, note) = (invoice, note)
        (invoice.recipient.email, invoice.recipient.phone) = (nil, nil)
        invoice.shipping?.phone = nil
        (invoice.metadata, invoice.subscriptionMetadata) = ([], [])
        for place in invoice.lines.indices { invoice.lines[place].billed.metadata = [] }
        note?.metadata = []
        for place in note?.lines.indices ?? 0..<0 { note?.lines[place].part.billed.metadata = [] }
        self.invoice = invoice
        self.note = note
    }

    /// That of its original.
    public var stem: IdentifierStem { note?.id.stem ?? invoice.id.stem }
    public var issued: Timestamp { note?.created ?? invoice.finalization?.at ?? invoice.created }
}

extension KeptDocument: StoredRecord {
    public static var kind: RecordKind { .keptDocument }

    public init?(record: MerchantRecord) {
        guard case .keptDocument(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: stem, owner: invoice.owner, created: issued, version: 1)
    }

    public var erased: Self { self }
    public var aging: Aging { Aging(followsTestClock: true) }
    public var label: String { "kept copy of \(note?.label ?? invoice.label)" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) { writer.fields(invoice, note) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        invoice = try reader.field()
        note = try reader.field()
    }
}

/// The documents of which an erasure has left copies.
public struct KeptDocuments: Hashable, Sendable {
    public struct Entry: Hashable, Sendable {
        public let object: PersonalObject
        /// By the period at the time of the erasure; nil if that was unset again.
        public let until: Timestamp?

        public init(_ object: PersonalObject, until: Timestamp?) {
            (self.object, self.until) = (object, until)
        }
    }

    public let count: Int
    /// The newest first.
    public let named: [Entry]

    /// One page of the API.
    public static let namedCountMax = 100

    public init?(newestFirst all: [Entry]) {
        guard !all.isEmpty else { return nil }
        (count, named) = (all.count, Array(all.prefix(Self.namedCountMax)))
    }

    /// The end of the last copy.
    public var until: Timestamp? { named.first?.until }
}

extension KeptDocuments: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(count, named) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        count = try reader.field()
        named = try reader.field()
    }
}

extension KeptDocuments.Entry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(object, until) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        object = try reader.field()
        until = try reader.field()
    }
}
