public import Primitives

/// Reasons to reject a command about a card that a processor keeps.
public enum StoredCardRefusal: Hashable, Sendable {
    /// The mode has no link of this name whose processor keeps cards.
    case noSuchLink
    /// Other merchants' cards are in the same account at the processor.
    case sharedAccount
    case noCredential
    /// The account has no such card for this customer.
    case notAtProcessor
    /// The processor gave no usable answer. No idempotency key stores this one.
    case processorSilent
    /// This method stands for the card already.
    case known(PaymentMethodID)
    /// The gateway has saved the card, and is removing it.
    case beingRemoved
    /// The method has a number already, or is no card by reference.
    case takesNoNumber
    /// The number has another brand or other last digits.
    case otherNumber
    /// Only the processor changes the expiry.
    case expiryIsProcessors
}

extension StoredCardRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .noSuchLink: writer.fields(0)
        case .sharedAccount: writer.fields(1)
        case .noCredential: writer.fields(2)
        case .notAtProcessor: writer.fields(3)
        case .processorSilent: writer.fields(4)
        case .known(let id): writer.fields(5, id)
        case .beingRemoved: writer.fields(6)
        case .takesNoNumber: writer.fields(7)
        case .otherNumber: writer.fields(8)
        case .expiryIsProcessors: writer.fields(9)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .noSuchLink
        case 1: self = .sharedAccount
        case 2: self = .noCredential
        case 3: self = .notAtProcessor
        case 4: self = .processorSilent
        case 5: self = .known(try reader.field())
        case 6: self = .beingRemoved
        case 7: self = .takesNoNumber
        case 8: self = .otherNumber
        case 9: self = .expiryIsProcessors
        default: throw .invalid(what: "refusal about a stored card", offset: start)
        }
    }
}
