public import Payments
public import Primitives

/// Our name of one message, as processors repeat it in notices and reports: 26 letters and digits,
/// which fit every processor's field and ISO 20022.
///
///     12   the attempt's `AcquirerTrace.reference`, which begins with its shard
///      9   the message's own sequence
///      5   chance of the payment's id: another cluster at the same account has other references
///
/// Where the field has room, a tail follows for the adoption after a restore. Two references that
/// differ only there are equal.
///
///      9   the slot and the end of the merchant's id: 35 is the limit of Pix
///     29   or the rest of the payment's id, and the merchant's id: Adyen's limit is 80
public struct ProcessorReference: Hashable, Sendable, CustomStringConvertible {
    public let attempt: String
    public let shard: UInt32
    public let sequence: UInt64
    /// The end of the payment's id.
    public let salt: String
    private var tail = ""

    /// Without a tail.
    public static let characterCount = 26
    /// With the tail that names the payment.
    public static let characterCountMax = 55
    private static let tailCounts = [0, 9, characterCountMax - characterCount]
    /// Stands for the shard in the payments of `sunny links check`.
    public static let checkShard: UInt32 = 1295

    /// The lowest sequence of a shard: the one with the number of checks begins above theirs.
    public static func firstSequence(ofShard shard: UInt32) -> UInt64 {
        shard == checkShard ? 1 << 39 + 1 << 20 : 0
    }

    /// Whether it names a payment of `sunny links check`, which belongs to no merchant.
    public var isOfCheck: Bool { sequence < Self.firstSequence(ofShard: shard) }

    /// - Parameter stem: of the payment, or for a verification of the payment method.
    public init(_ message: AcquirerTrace, of attempt: AcquirerTrace, stem: IdentifierStem) {
        self.attempt = attempt.reference
        shard = attempt.shard
        sequence = message.sequence
        salt = String(stem.text.suffix(5))
    }

    /// That of an attempt's request.
    public init(_ attempt: Attempt, of payment: Payment) {
        self.init(attempt.trace, of: attempt.trace, stem: payment.id.stem)
        name(payment.merchant, payment.id.stem, by: attempt.arrangement)
    }

    mutating func name(_ merchant: MerchantID, _ stem: IdentifierStem, by way: Arrangement?) {
        switch way?.naming {
        case .unnamed, nil: tail = ""
        case .merchant: tail = Self.shortName(of: merchant)
        case .payment(let lost):
            tail = String((lost?.stem ?? stem).text.prefix(12)) + merchant.stem.text
        }
    }

    /// Nil for a text that is not one of ours.
    public init?(_ text: String) {
        guard Self.tailCounts.contains(text.utf8.count - Self.characterCount),
            text.utf8.allSatisfy({ Base62.value(of: $0) != nil }),
            let shard = AcquirerTrace.shard(ofReference: String(text.prefix(12))),
            let sequence = Base36.value(text.dropFirst(12).prefix(9))
        else { return nil }
        attempt = String(text.prefix(12))
        self.shard = shard
        self.sequence = sequence
        salt = String(text.dropFirst(21).prefix(5))
        tail = String(text.dropFirst(Self.characterCount))
    }

    /// The merchant of a long tail. A merchant can write any into its own account.
    public var merchant: MerchantID? {
        IdentifierStem(tail.dropFirst(12)).map { MerchantID(stem: $0) }
    }

    /// The payment of a long tail. The retry of a request that a restore has lost has the same id.
    public var payment: PaymentID? {
        guard let merchant, let stem = IdentifierStem(tail.prefix(12) + salt),
            stem.slot == merchant.stem.slot
        else { return nil }
        return PaymentID(stem: stem)
    }

    /// The merchant's slot; nil without a tail.
    public var slot: Slot? {
        tail.isEmpty ? nil : IdentifierStem(tail.prefix(3) + attempt + "00")?.slot
    }

    /// Whether either tail fits the merchant.
    public func names(_ merchant: MerchantID) -> Bool {
        self.merchant == merchant || tail == Self.shortName(of: merchant)
    }

    /// The naming with which an attempt that is adopted into this payment has the same text.
    public func naming(in adopter: PaymentID) -> ReferenceNaming {
        guard let payment else { return tail.isEmpty ? .unnamed : .merchant }
        return .payment(payment == adopter ? nil : payment)
    }

    private static func shortName(of merchant: MerchantID) -> String {
        let text = merchant.stem.text
        return String(text.prefix(3)) + text.suffix(6)
    }

    public static func == (left: ProcessorReference, right: ProcessorReference) -> Bool {
        left.isOfAttempt(of: right) && left.sequence == right.sequence
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(attempt)
        hasher.combine(sequence)
    }

    /// Whether both name messages of one attempt, of one cluster.
    public func isOfAttempt(of other: ProcessorReference) -> Bool {
        attempt == other.attempt && salt == other.salt
    }

    public var description: String { attempt + Base36.text(sequence, width: 9) + salt + tail }
}

extension ProcessorReference: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(description) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let reference = ProcessorReference(try reader.field(String.self)) else {
            throw .invalid(what: "reference", offset: start)
        }
        self = reference
    }
}
