public import Payments
public import Primitives

/// A merchant's posted money, in each currency that it has ever had.
public struct Balance: Hashable, Sendable {
    public struct Funds: Hashable, Sendable {
        public let currency: Currency
        /// In minor units; negative for a debt.
        public let pending: Int64
        public let available: Int64

        public init(_ books: LedgerBalances, in currency: Currency) {
            self.currency = currency
            pending = -books[.merchantPending]
            available = -books[.merchantAvailable]
        }
    }

    public let owner: MerchantMode
    public let funds: [Funds]

    public init(owner: MerchantMode, funds: [Funds]) {
        self.owner = owner
        self.funds = funds
    }
}

extension Balance.Funds: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(currency, pending, available)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        currency = try reader.field()
        pending = try reader.field()
        available = try reader.field()
    }
}

extension Balance: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, funds)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        funds = try reader.field()
    }
}

extension Balance: StoredRecord {
    public static var kind: RecordKind { .balance }

    public init?(record: MerchantRecord) {
        guard case .money(.balance(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: nil, owner: owner, created: Timestamp(milliseconds: 0), version: 1)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "balance" }
    public var texts: FreeTexts { [:] }
}
