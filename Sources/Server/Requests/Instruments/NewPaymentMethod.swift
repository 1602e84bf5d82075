public import Payments
public import Primitives

/// The source of a payment's card.
public enum MethodSource: Sendable {
    case stored(PaymentMethodID)
    case new(NewPaymentMethod)

    package var storedID: PaymentMethodID? { if case .stored(let id) = self { id } else { nil } }
    var newMethod: NewPaymentMethod? { if case .new(let new) = self { new } else { nil } }
}

/// A newly tokenized instrument. A class, as it is large and passes many hands.
public final class NewPaymentMethod: Sendable {
    /// Chosen before sealing, as the seal is bound to it.
    public let id: PaymentMethodID
    public let instrument: Instrument
    /// The vault's seal of number and expiry.
    public let sealedCard: [UInt8]
    /// ASCII digits; in memory only, never in the log. The request's shard wipes them once it has
    /// its reply: until then it may have to retry.
    public let verificationCode: SensitiveBytes?
    public let billing: BillingDetails
    public let metadata: Metadata

    public init(
        id: PaymentMethodID, instrument: Instrument, sealedCard: [UInt8],
        verificationCode: SensitiveBytes?, billing: BillingDetails, metadata: Metadata
    ) {
        self.id = id
        self.instrument = instrument
        self.sealedCard = sealedCard
        self.verificationCode = verificationCode
        self.billing = billing
        self.metadata = metadata
    }

    public static func processorPage(
        _ id: PaymentMethodID, billing: BillingDetails, metadata: Metadata
    ) -> NewPaymentMethod {
        NewPaymentMethod(
            id: id, instrument: .processorPage, sealedCard: [], verificationCode: nil,
            billing: billing, metadata: metadata)
    }
}

extension NewPaymentMethod {
    /// About 150 today, with a reserve for longer keys.
    private static let sealedByteCountMax = 1024

    /// Writes everything but the verification code.
    func encode(to writer: inout ByteWriter) {
        writer.fields(id, instrument, sealedCard)
        writer.fields(billing, metadata)
    }

    convenience init(from reader: inout ByteReader, _ code: SensitiveBytes?) throws(DecodingError) {
        let id: PaymentMethodID = try reader.field()
        let instrument: Instrument = try reader.field()
        let start = reader.offset
        let sealedCard: [UInt8] = try reader.field()
        guard sealedCard.count <= Self.sealedByteCountMax else {
            throw .invalid(what: "size of a sealed card", offset: start)
        }
        self.init(
            id: id, instrument: instrument, sealedCard: sealedCard, verificationCode: code,
            billing: try reader.field(), metadata: try reader.field())
    }
}

extension ByteWriter {
    /// Writes everything but the verification code.
    mutating func write(source: MethodSource?) {
        switch source {
        case nil: fields(false)
        case .stored(let id): fields(true, 0, id)
        case .new(let new):
            fields(true, 1)
            new.encode(to: &self)
        }
    }
}

extension ByteReader {
    mutating func readSource(_ code: SensitiveBytes?) throws(DecodingError) -> MethodSource? {
        guard try field(Bool.self) else { return nil }
        let start = offset
        switch try readByte() {
        case 0: return .stored(try field())
        case 1: return .new(try NewPaymentMethod(from: &self, code))
        default: throw .invalid(what: "source of a method", offset: start)
        }
    }
}
