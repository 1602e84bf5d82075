public import Primitives

extension Refusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .unexpectedStatus(let operation, let status):
            writer.fields(0, operation.rawValue, status.rawValue)
        case .methodMissing: writer.fields(1)
        case .attemptsExhausted: writer.fields(2)
        case .captureTooLarge(let requested, let capturable):
            writer.fields(3, requested, capturable)
        case .refundTooLarge(let requested, let remaining): writer.fields(4, requested, remaining)
        case .alreadyRefunded: writer.fields(5)
        case .refundsExhausted: writer.fields(6)
        case .amountNotPositive: writer.fields(7)
        case .noSuchPayment(let id): writer.fields(8, id)
        case .noSuchPaymentMethod(let id): writer.fields(9, id)
        case .noSuchPart(let part): writer.fields(10, part.payment, UInt64(part.number))
        case .noLinkAvailable: writer.fields(11)
        case .amountTooSmall(let requested, let minimum): writer.fields(12, requested, minimum)
        case .amountTooLarge(let requested, let maximum): writer.fields(13, requested, maximum)
        case .metadataTooLarge: writer.fields(14)
        case .currencyMismatch(let expected, let found): writer.fields(15, expected, found)
        case .capturesExhausted: writer.fields(16)
        case .multicaptureNotGranted: writer.fields(17)
        case .incrementNotGranted: writer.fields(18)
        case .incrementTooSmall(let requested, let authorized):
            writer.fields(19, requested, authorized)
        case .incrementsExhausted: writer.fields(20)
        case .incrementPending: writer.fields(21)
        case .noSuchChallenge: writer.fields(22)
        case .noSuchRefund(let number): writer.fields(23, Int64(number))
        case .refundNotCancelable(let number): writer.fields(24, Int64(number))
        case .noSuchDispute(let number): writer.fields(25, Int64(number))
        case .unexpectedDisputeStatus(let number, let status):
            writer.fields(26, Int64(number), status.rawValue)
        case .disputesExhausted: writer.fields(27)
        case .evidenceTooLarge: writer.fields(28)
        case .chargeDisputed: writer.fields(29)
        case .nothingCaptured: writer.fields(30)
        case .alreadySettled: writer.fields(31)
        case .settlementMismatch(let expected, let found): writer.fields(32, expected, found)
        case .insufficientBalance(let requested, let available):
            writer.fields(33, requested, available)
        case .unexpectedPayoutStatus(let status): writer.fields(34, status.rawValue)
        case .incrementAfterOvercapture(let captured, let authorized):
            writer.fields(35, captured, authorized)
        case .amountInexact(let requested, let step): writer.fields(36, requested, step)
        case .object(let refusal): writer.fields(37, refusal)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            self = .unexpectedStatus(
                operation: try reader.readEnum(), status: try reader.readEnum())
        case 1: self = .methodMissing
        case 2: self = .attemptsExhausted
        case 3:
            self = .captureTooLarge(
                requested: try reader.field(), capturable: try reader.field())
        case 4:
            self = .refundTooLarge(
                requested: try reader.field(), remaining: try reader.field())
        case 5: self = .alreadyRefunded
        case 6: self = .refundsExhausted
        case 7: self = .amountNotPositive
        case 8: self = .noSuchPayment(try reader.field())
        case 9: self = .noSuchPaymentMethod(try reader.field())
        case 10:
            let payment: PaymentID = try reader.field()
            let number = try reader.readIndex()
            guard number < PartID.countMax else {
                throw .invalid(what: "part number", offset: start)
            }
            self = .noSuchPart(PartID(payment: payment, number: number))
        case 11: self = .noLinkAvailable
        case 12:
            self = .amountTooSmall(
                requested: try reader.field(), minimum: try reader.field())
        case 13:
            self = .amountTooLarge(
                requested: try reader.field(), maximum: try reader.field())
        case 14: self = .metadataTooLarge
        case 15: self = .currencyMismatch(expected: try reader.field(), found: try reader.field())
        case 16: self = .capturesExhausted
        case let tag: self = try Refusal(laterTag: tag, at: start, &reader)
        }
    }

    private init(
        laterTag tag: UInt8, at start: Int, _ reader: inout ByteReader
    ) throws(DecodingError) {
        switch tag {
        case 17: self = .multicaptureNotGranted
        case 18: self = .incrementNotGranted
        case 19:
            self = .incrementTooSmall(
                requested: try reader.field(), authorized: try reader.field())
        case 20: self = .incrementsExhausted
        case 21: self = .incrementPending
        case 22: self = .noSuchChallenge
        case 23: self = .noSuchRefund(number: try reader.readNumber())
        case 24: self = .refundNotCancelable(number: try reader.readNumber())
        case 25: self = .noSuchDispute(number: try reader.readNumber())
        case 26:
            self = .unexpectedDisputeStatus(
                number: try reader.readNumber(), try reader.readEnum())
        case 27: self = .disputesExhausted
        case 28: self = .evidenceTooLarge
        case 29: self = .chargeDisputed
        case 30: self = .nothingCaptured
        case 31: self = .alreadySettled
        case 32:
            self = .settlementMismatch(
                expected: try reader.field(), found: try reader.field())
        case 33:
            self = .insufficientBalance(
                requested: try reader.field(), available: try reader.field())
        case 34: self = .unexpectedPayoutStatus(try reader.readEnum())
        case 35:
            self = .incrementAfterOvercapture(
                captured: try reader.field(), authorized: try reader.field())
        case 36:
            self = .amountInexact(
                requested: try reader.field(), step: try reader.field())
        case 37: self = .object(try reader.field())
        default: throw .invalid(what: "refusal", offset: start)
        }
    }
}

extension ByteReader {
    /// Reads a number of the caller, which may name no part.
    fileprivate mutating func readNumber() throws(DecodingError) -> Int {
        Int(truncatingIfNeeded: try field(Int64.self))
    }
}
