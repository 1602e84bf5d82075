public import Primitives

/// The merchant and link of a payment's events: they name all aggregates that a shard
/// needs to apply them, without reading the payment.
public struct PaymentScope: Hashable, Sendable {
    public let payment: PaymentID
    public let merchant: MerchantID
    public let isLive: Bool
    public let currency: Currency
    /// That of the merchant's books; another one from version 12 of the cluster on.
    public let settlementCurrency: Currency
    /// The link whose books the events may change; nil without any attempt.
    public let link: String?
    /// The method whose mandate the events may begin or end. From version 12 on.
    public let debited: PaymentMethodID?

    public init(_ payment: Payment) {
        self.payment = payment.id
        merchant = payment.merchant
        isLive = payment.isLive
        currency = payment.terms.amount.currency
        settlementCurrency = payment.settlementCurrency
        link = payment.attempts.last?.trace.link
        let hasMandate = payment.attempts.last?.presence.regional?.mandate != nil
        debited = hasMandate ? payment.attempts.last?.method.id : nil
    }
}

extension PaymentScope: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // Bit 1 says that the settlement currency follows, and bit 2 that a method does.
        let flags: UInt8 = (isLive ? 1 : 0) | (settlementCurrency == currency ? 0 : 2)
        writer.fields(payment, merchant, flags | (debited == nil ? 0 : 4), currency)
        if settlementCurrency != currency { writer.fields(settlementCurrency) }
        writer.fields(link)
        if let debited { writer.fields(debited) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        merchant = try reader.field()
        let flags = try reader.readByte()
        isLive = flags & 1 != 0
        currency = try reader.field()
        settlementCurrency = flags & 2 != 0 ? try reader.field() : currency
        guard (flags & ~4) >> 1 == (settlementCurrency == currency ? 0 : 1) else {
            throw .invalid(what: "scope of a payment", offset: reader.offset)
        }
        link = try reader.field()
        debited = flags & 4 != 0 ? try reader.field(PaymentMethodID.self) : nil
    }
}
