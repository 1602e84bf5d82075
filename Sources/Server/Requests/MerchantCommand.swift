public import Payments
package import Primitives

/// A merchant's command to a shard.
public indirect enum MerchantCommand: Sendable {
    case createPaymentMethod(NewPaymentMethod)
    case createPayment(NewPayment)
    /// The context needs version 3. Without one, an issuer that requires the cardholder to
    /// authenticate declines.
    case confirmPayment(PaymentID, method: MethodSource?, ConfirmationContext?)
    /// Raises the hold to `total` minor units.
    case incrementPayment(PaymentID, total: Int64)
    /// `amount` in minor units; nil captures the whole hold. Unless final, more captures may
    /// follow.
    case capturePayment(PaymentID, amount: Int64?, isFinal: Bool)
    case cancelPayment(PaymentID, reason: CancellationReason?)
    /// `amount` in minor units; nil refunds the rest. `charge` is the number of the charge that the
    /// caller named, or nil for the payment.
    case createRefund(
        PaymentID, charge: Int?, amount: Int64?, reason: RefundReason?, metadata: Metadata)
    case cancelRefund(PaymentID, number: Int)
    /// This and later cases need version 3.
    case updatePayment(PaymentID, PaymentUpdate, method: MethodSource?)
    case updateRefund(PaymentID, number: Int, MetadataUpdate)
    case object(ObjectCommand)
    /// The cardholder's answer to a challenge; nil for a failure.
    case authenticatePayment(PaymentID, challenge: UInt64, CardholderAuthentication?)
    /// From version 5 on.
    case answerDispute(PaymentID, number: Int, DisputeAnswer)
    /// The customer is back from a processor with its URL-encoded result. From version 9 on.
    case returnFromProcessor(PaymentID, result: String)
}

/// A payment to create.
public struct NewPayment: Sendable {
    public let terms: PaymentTerms
    public let method: MethodSource?
    /// Whether to confirm it at once.
    public let confirm: Bool
    /// As that of a confirmation.
    public let presence: ConfirmationContext?
    /// Its answer is a charge, which a deferred payment does not have. From version 17 on.
    public var needsCharge = false

    public init(
        terms: PaymentTerms, method: MethodSource?, confirm: Bool,
        presence: ConfirmationContext? = nil
    ) {
        self.presence = presence
        self.terms = terms
        self.method = method
        self.confirm = confirm
    }
}

extension MerchantCommand {
    /// The new card of the command.
    package var newMethod: NewPaymentMethod? {
        switch self {
        case .createPaymentMethod(let new): new
        case .createPayment(let payment): payment.method?.newMethod
        case .confirmPayment(_, let method, _), .updatePayment(_, _, let method),
            .object(.createCustomer(_, let method)):
            method?.newMethod
        case .object(.attachMethod(let method, _)), .object(.addSource(let method, _)):
            method.newMethod
        case .object(.setUp(let order)): order.method?.newMethod
        case .object(.checkout(.pay(_, let card))): card
        case .object(.storedCard(.addNumber(let number))): number
        case .incrementPayment, .capturePayment, .cancelPayment, .createRefund, .cancelRefund,
            .updateRefund, .object, .authenticatePayment, .answerDispute, .returnFromProcessor:
            nil
        }
    }

    /// The verification code of the command, unless it was wiped.
    package var verificationCode: SensitiveBytes? {
        guard let code = newMethod?.verificationCode, !code.isWiped else { return nil }
        return code
    }

    /// Overwrites the verification code, once the command has its reply.
    package func wipeVerificationCode() { newMethod?.verificationCode?.wipe() }

    /// The payment that the command concerns; nil where it creates an object.
    package var payment: PaymentID? {
        switch self {
        case .createPaymentMethod, .createPayment, .object: nil
        case .confirmPayment(let payment, _, _), .incrementPayment(let payment, _),
            .capturePayment(let payment, _, _), .cancelPayment(let payment, _),
            .createRefund(let payment, _, _, _, _), .cancelRefund(let payment, _),
            .updatePayment(let payment, _, _), .updateRefund(let payment, _, _),
            .authenticatePayment(let payment, _, _), .answerDispute(let payment, _, _),
            .returnFromProcessor(let payment, _):
            payment
        }
    }
}

extension MerchantCommand {
    /// Writes everything but the verification code.
    func encode(to writer: inout ByteWriter) {
        switch self {
        case .createPaymentMethod(let new):
            writer.fields(0)
            new.encode(to: &writer)
        case .createPayment(let payment):
            writer.fields(1, payment.terms)
            writer.write(source: payment.method)
            if payment.needsCharge {
                writer.fields(3, payment.presence)
            } else if let context = payment.presence {
                writer.fields(2, context)
            } else {
                writer.fields(payment.confirm)
            }
        case .confirmPayment(let payment, let method, let context):
            writer.fields(context == nil ? 2 : 11, payment)
            writer.write(source: method)
            if let context { writer.fields(context) }
        case .incrementPayment(let payment, let total): writer.fields(3, payment, total)
        case .capturePayment(let payment, let amount, let isFinal):
            writer.fields(4, payment, amount, isFinal)
        case .cancelPayment(let payment, let reason): writer.fields(5, payment, reason?.rawValue)
        case .createRefund(let payment, let charge, let amount, let reason, let metadata):
            writer.fields(6, payment, charge.map { Int64($0) }, amount)
            writer.fields(reason?.rawValue, metadata)
        case .cancelRefund(let payment, let number): writer.fields(7, payment, Int64(number))
        case .updatePayment(let payment, let update, let method):
            writer.fields(8, payment, update)
            writer.write(source: method)
        case .updateRefund(let payment, let number, let metadata):
            writer.fields(9, payment, Int64(number), metadata)
        case .object(let command):
            writer.fields(10)
            command.encode(to: &writer)
        case .authenticatePayment(let payment, let challenge, let authentication):
            writer.fields(12, payment, challenge, authentication)
        case .answerDispute(let payment, let number, let answer):
            writer.fields(13, payment, number, answer)
        case .returnFromProcessor(let payment, let result): writer.fields(14, payment, result)
        }
    }

    init(
        from reader: inout ByteReader, verificationCode code: SensitiveBytes?
    ) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .createPaymentMethod(try NewPaymentMethod(from: &reader, code))
        case 1:
            let terms: PaymentTerms = try reader.field()
            let method = try reader.readSource(code)
            let place = reader.offset
            let confirm = try reader.readByte()
            if confirm == 3 {
                var new = NewPayment(
                    terms: terms, method: method, confirm: true, presence: try reader.field())
                new.needsCharge = true
                self = .createPayment(new)
                return
            }
            guard confirm < 3 else { throw .invalid(what: "confirmation", offset: place) }
            self = .createPayment(
                NewPayment(
                    terms: terms, method: method, confirm: confirm > 0,
                    presence: confirm == 2 ? try reader.field(ConfirmationContext.self) : nil))
        case 2:
            self = .confirmPayment(
                try reader.field(), method: try reader.readSource(code), nil)
        case 3: self = .incrementPayment(try reader.field(), total: try reader.field())
        case 4:
            self = .capturePayment(
                try reader.field(), amount: try reader.field(),
                isFinal: try reader.field())
        case 5:
            self = .cancelPayment(try reader.field(), reason: try reader.readOptionalEnum())
        case 6:
            self = .createRefund(
                try reader.field(),
                charge: try reader.field(Bool.self) ? try reader.readPartNumber() : nil,
                amount: try reader.field(), reason: try reader.readOptionalEnum(),
                metadata: try reader.field())
        case 7: self = .cancelRefund(try reader.field(), number: try reader.readPartNumber())
        case 8:
            self = .updatePayment(
                try reader.field(), try reader.field(), method: try reader.readSource(code))
        case 9:
            self = .updateRefund(
                try reader.field(), number: try reader.readPartNumber(), try reader.field())
        case 10: self = .object(try ObjectCommand(from: &reader, code))
        case 11:
            self = .confirmPayment(
                try reader.field(), method: try reader.readSource(code),
                try reader.field(ConfirmationContext.self))
        case 12:
            self = .authenticatePayment(
                try reader.field(), challenge: try reader.field(), try reader.field())
        case 13:
            self = .answerDispute(
                try reader.field(), number: try reader.field(), try reader.field())
        case 14: self = .returnFromProcessor(try reader.field(), result: try reader.field())
        default: throw .invalid(what: "command", offset: start)
        }
    }
}
