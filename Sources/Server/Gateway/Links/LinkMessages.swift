import ISO8583
import Payments
import Primitives

// Maps operations to ISO 8583 messages, and reads the answers.
//
//   operation                      message                       repeated as
//   -----------------------------  ----------------------------  -----------
//   authorize (manual capture)     0100                          never
//   raise the hold                 0100 with DE 90, the rise     never
//   pay (automatic capture)        0200                          never
//   capture                        0220, processing code 000000  0221
//   refund                         0220, processing code 200000  0221
//   verify a card                  0100 with an amount of zero   never
//   give back all of one request   0420                          0421
//   give back what is not captured 0420 with DE 95               0421
//
// Messages that follow an authorization have its reference in DE 37 and its data elements in DE 90,
// but a terminal and STAN of their own. The reversal of an increment names the increment in DE 90.
// Amounts are in the units of the attempt.

/// Builds requests and reads answers of an acquirer link.
enum LinkMessages {
    /// Goods and services.
    private static let purchase = "000000"
    /// Returns.
    private static let refund = "200000"
    /// DE 22: the number was keyed, no PIN can be entered.
    private static let entryMode = "012"
    /// DE 25: electronic commerce.
    private static let conditionCode = "59"
    /// DE 25: a request to verify a card.
    private static let verificationCode = "51"
    /// DE 18: miscellaneous and specialty retail.
    private static let merchantType = "5999"

    /// 0100 or 0200 for an attempt, without the card.
    static func attempt(
        _ attempt: Attempt, of payment: Payment
    ) throws(ISO8583.EncodingError) -> Message {
        var message = Message(
            attempt.capture == .manual ? .authorizationRequest : .financialRequest)
        message.set(.processingCode, text: purchase)
        message.set(.expiryDate, text: attempt.method.instrument.expiryDate)
        try describe(&message, attempt.trace, attempt.amount, attempt, payment)
        message.set(.retrievalReferenceNumber, text: attempt.trace.reference)
        if let text = PresenceElement.text(of: attempt.presence) {
            message.set(.additionalData, text: text)
        }
        return message
    }

    /// The kind of an attempt by its message; nil for the verification of a card.
    static func kind(of attempt: Message) -> PaymentKind? {
        guard attempt.trimmedText(.conditionCode) != verificationCode else { return nil }
        let presence = attempt[.additionalData] ?? []
        if presence.starts(with: "42".utf8) { return .authenticated }
        if presence.starts(with: "4701M".utf8) { return .recurring }
        return attempt.type == .authorizationRequest ? .hold : .sale
    }

    /// Adds the acquirer's id to DE 32, and to DE 90 for the original message, which had the same.
    static func put(acquirerID: UInt64, into message: inout Message) {
        message.set(.acquiringInstitution, text: "\(acquirerID)")
        guard let original = message.originalDataElements else { return }
        message.originalDataElements = OriginalDataElements(
            messageType: original.messageType, trace: original.trace,
            transmissionTime: original.transmissionTime, acquiringInstitution: acquirerID)
    }

    /// Adds the card to a request. From here on the message has to be wiped.
    static func put(
        number: Secret<[UInt8]>, verificationCode: Secret<[UInt8]>?, into message: inout Message
    ) {
        message.set(.primaryAccountNumber, secret: number)
        guard let verificationCode else { return }
        var element = VerificationCodeElement.encode(verificationCode)
        message.set(.privateData, secret: element)
        element.wipe()
    }

    /// 0100 without money, which asks whether a card is valid; without the card.
    static func verification(
        _ verification: Verification, of intent: SetupIntent
    ) throws(ISO8583.EncodingError) -> Message {
        var message = Message(.authorizationRequest)
        message.set(.processingCode, text: purchase)
        message.set(.expiryDate, text: verification.method.instrument.expiryDate)
        try message.set(.amount, number: 0, width: 12)
        try place(&message, verification.trace, intent.facts.merchant)
        message.set(.conditionCode, text: verificationCode)
        message.set(.retrievalReferenceNumber, text: verification.trace.reference)
        // An amount has a currency, also one of nothing: that of no currency (ISO 4217).
        message.set(.currency, text: "999")
        if let text = PresenceElement.text(of: verification.presence) {
            message.set(.additionalData, text: text)
        }
        return message
    }

    /// 0100 for an increment of a hold, without the card.
    static func increment(
        _ increment: Increment, of attempt: Attempt, in payment: Payment
    ) throws(ISO8583.EncodingError) -> Message {
        var message = Message(.authorizationRequest)
        message.set(.processingCode, text: purchase)
        message.set(.expiryDate, text: attempt.method.instrument.expiryDate)
        try describe(&message, increment.trace, increment.amount, attempt, payment)
        message.set(.retrievalReferenceNumber, text: attempt.trace.reference)
        message.originalDataElements = original(attempt.trace, attempt.requestType)
        return message
    }

    /// The advice or reversal of an effect.
    static func effect(
        _ effect: Effect, of payment: Payment
    ) throws(ISO8583.EncodingError) -> Message {
        let attempt = attempt(of: effect, in: payment)
        var message: Message
        let amount: Int64
        switch effect.kind {
        case .reversal(let request):
            message = Message(.reversalAdvice)
            amount = payment.amount(of: request)
        case .partialReversal(_, let captured):
            message = Message(.reversalAdvice)
            message.replacementAmounts = ReplacementAmounts(
                transactionAmount: try units(captured, of: attempt))
            amount = attempt.hold?.authorized ?? attempt.amount
        case .capture(_, _, let captured):
            message = Message(.financialAdvice)
            amount = captured
        case .refund(let number):
            message = Message(.financialAdvice)
            amount = payment.refunds[number].amount
        }
        message.set(.processingCode, text: effect.kind.isRefund ? refund : purchase)
        try describe(&message, effect.trace, amount, attempt, payment)
        message.set(.retrievalReferenceNumber, text: attempt.trace.reference)
        var named = attempt.trace
        if case .reversal(let request) = effect.kind { named = payment.trace(of: request) }
        message.originalDataElements = original(named, attempt.requestType)
        return message
    }

    /// The attempt that an effect belongs to.
    static func attempt(of effect: Effect, in payment: Payment) -> Attempt {
        switch effect.kind {
        case .reversal(let request): payment.attempts[request.attempt]
        case .partialReversal(let number, _), .capture(let number, _, _): payment.attempts[number]
        case .refund: payment.chargedAttempt
        }
    }

    private static func original(
        _ trace: AcquirerTrace, _ type: MessageType
    ) -> OriginalDataElements? {
        OriginalDataElements(
            messageType: type, trace: Self.trace(trace),
            transmissionTime: TransmissionTime(trace.transmittedAt))
    }

    /// An amount in the units of the attempt's acquirer. The decision has checked that it fits.
    private static func units(
        _ amount: Int64, of attempt: Attempt
    ) throws(ISO8583.EncodingError) -> UInt64 {
        guard let units = try? attempt.scale.units(of: amount) else {
            throw ISO8583.EncodingError(.numberTooWide(width: 12), .amount)
        }
        return UInt64(units)
    }

    private static func describe(
        _ message: inout Message, _ trace: AcquirerTrace, _ amount: Int64, _ attempt: Attempt,
        _ payment: Payment
    ) throws(ISO8583.EncodingError) {
        try message.set(.amount, number: try units(amount, of: attempt), width: 12)
        try place(&message, trace, payment.merchant)
        if let text = payment.terms.details.statementText {
            message.set(.merchantNameAndLocation, text: text, width: 40)
        }
        try message.set(
            .currency, number: UInt64(payment.terms.amount.currency.number), width: 3)
    }

    /// Where and when a message was made.
    private static func place(
        _ message: inout Message, _ trace: AcquirerTrace, _ merchant: MerchantID
    ) throws(ISO8583.EncodingError) {
        message.transmissionTime = TransmissionTime(trace.transmittedAt)
        message.trace = Self.trace(trace)
        let civil = CivilTime(trace.transmittedAt)
        try message.set(
            .localTime, number: UInt64(civil.hour * 10_000 + civil.minute * 100 + civil.second),
            width: 6)
        try message.set(.localDate, number: UInt64(civil.month * 100 + civil.day), width: 4)
        message.set(.merchantType, text: merchantType)
        message.set(.entryMode, text: entryMode)
        message.set(.conditionCode, text: conditionCode)
        message.set(.terminal, text: trace.terminal, width: 8)
        message.set(.merchant, text: String(merchant.stem.text.prefix(15)), width: 15)
    }

    private static func trace(_ trace: AcquirerTrace) -> TraceNumber {
        // A STAN is 1 to 999,999 by construction.
        TraceNumber(trace.stan)!
    }

    // MARK: Answers

    /// Codes that neither approve the whole amount nor rule out a charge (ISO 8583:1987 DE 39): a
    /// partial approval (10), a late answer (68), and a duplicate of a message that is sent once
    /// (94).
    private static let mayHoldMoney: Set<String> = ["10", "68", "94"]

    /// The result of an effect.
    enum EffectReading: Hashable {
        case acknowledged
        case refused(code: String)
        /// A temporary failure, or an unknown result.
        case repeatLater
    }

    /// Reads the answer to an advice or a reversal. A reversal is done when the host says so, or
    /// has nothing to reverse (25); otherwise it is repeated until then.
    ///
    /// - Parameter isRepeat: whether the message may have been sent before. Then a host that calls
    ///   it a duplicate (94) has it.
    static func read(_ answer: Message, to effect: Effect, isRepeat: Bool) -> EffectReading {
        guard let code = answer.responseCode else { return .repeatLater }
        if code.isApproved || isRepeat && code == .duplicateTransmission { return .acknowledged }
        switch effect.kind {
        case .reversal, .partialReversal:
            return code == .unableToLocateRecord ? .acknowledged : .repeatLater
        case .capture, .refund:
            return code.isPassing ? .repeatLater : .refused(code: "\(code)")
        }
    }

    /// Whether an accepted refund stays pending until a file has it.
    static func isDeferred(_ answer: Message) -> Bool {
        answer.trimmedText(.additionalResponseData) == "PENDING"
    }

    /// Reads the response code of the answer to a verification.
    static func read(_ code: ResponseCode, to verification: Verification) -> SetupCommand {
        guard code.verifiesCard else {
            let decline = Decline(
                responseCode: "\(code)", instrument: verification.method.instrument,
                presence: verification.presence)
            return .declined(number: verification.number, decline)
        }
        return .verified(
            number: verification.number, networkTransactionID: verification.trace.reference)
    }

    /// Whether an answer approves an amount, or verifies a card without one.
    static func isSuccess(_ answer: Message) -> Bool {
        guard let code = answer.responseCode else { return false }
        return answer.number(.amount) ?? 0 == 0 ? code.verifiesCard : code.isApproved
    }

    /// The result of an attempt.
    enum Reading: Hashable {
        case approved(code: String, VerificationCodeCheck)
        case declined(Decline)
        /// The answer does not fit the request: success is never inferred from it.
        case mismatched
    }

    /// Reads the answer to a request whose terminal and STAN have matched.
    static func read(
        _ answer: Message, to request: AcquirerRequest, of payment: Payment,
        sentVerificationCode: Bool
    ) -> Reading {
        let attempt = payment.attempts[request.attempt]
        guard let code = answer.responseCode else { return .mismatched }
        guard code.isApproved else {
            // An unrequested hold, or a possible one, is reversed.
            if mayHoldMoney.contains("\(code)") { return .mismatched }
            return .declined(
                Decline(
                    responseCode: "\(code)", instrument: attempt.method.instrument,
                    presence: attempt.presence))
        }
        guard answer.number(.amount) == (try? units(payment.amount(of: request), of: attempt)),
            answer.number(.currency) == UInt64(payment.terms.amount.currency.number),
            answer.trimmedText(.retrievalReferenceNumber) == attempt.trace.reference
        else { return .mismatched }
        let check: VerificationCodeCheck
        if case .increment = request {
            check = .absent
        } else if sentVerificationCode {
            switch answer.trimmedText(.additionalResponseData)?.first {
            case "M": check = .pass
            case "N": check = .fail
            default: check = .unchecked
            }
        } else {
            check = attempt.method.instrument.hasVerificationCode ? .unavailable : .absent
        }
        return .approved(code: answer.trimmedText(.approvalCode) ?? "", check)
    }
}

/// The card verification code as subelement 92 of DE 48: `92`, two digits of length, the digits.
enum VerificationCodeElement {
    static func encode(_ code: Secret<[UInt8]>) -> Secret<[UInt8]> {
        code.reveal { digits in
            let length = Array((digits.count < 10 ? "0\(digits.count)" : "\(digits.count)").utf8)
            return Secret(Array("92".utf8) + length + digits)
        }
    }
}

/// The circumstances of an attempt as subelements of DE 46, each with two digits of number and two
/// of length:
///
///     42  electronic commerce indicator: two digits
///     43  cardholder authentication verification value: Base64
///     44  the directory server's transaction id
///     47  the initiator of a payment with a stored card: C for the cardholder, M for the merchant
///     63  the network's id of the transaction with which the card was stored
public enum PresenceElement {
    static func text(of presence: ConfirmationContext) -> String? {
        var text = ""
        func append(_ number: String, _ value: String) {
            let count = value.utf8.count
            // Longer values are of no scheme.
            guard count < 100 else { return }
            text += number + (count < 10 ? "0" : "") + "\(count)" + value
        }
        if let proof = presence.authentication {
            append("42", (proof.indicator < 10 ? "0" : "") + "\(proof.indicator)")
            append("43", proof.verificationValue)
            append("44", proof.transactionID)
        }
        if let credential = presence.credential {
            append("47", credential.initiator == .merchant ? "M" : "C")
            if let id = credential.networkTransactionID { append("63", id) }
        }
        return text.isEmpty ? nil : text
    }
}

/// The station of a session, as subelement 91 of DE 48 of a sign-on: `91`, two digits of length,
/// the region's name. A host that allows one session for each station distinguishes them by it.
enum StationElement {
    static func text(of region: String) -> String {
        let name = region.unicodeScalars.filter { (0x21...0x7E).contains($0.value) }.prefix(99)
        let length = name.count < 10 ? "0\(name.count)" : "\(name.count)"
        return "91" + length + String(String.UnicodeScalarView(name))
    }
}

extension Payment {
    /// The attempt that charged the payment.
    fileprivate var chargedAttempt: Attempt {
        switch status {
        case .succeeded(let number), .requiresCapture(let number): return attempts[number]
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .canceled:
            preconditionFailure("\(id) has no charge")
        }
    }

    /// The amount of a request that exists, in minor units.
    fileprivate func amount(of request: AcquirerRequest) -> Int64 {
        increment(of: request)?.amount ?? attempts[request.attempt].amount
    }

    /// The trace of a request that exists.
    fileprivate func trace(of request: AcquirerRequest) -> AcquirerTrace {
        increment(of: request)?.trace ?? attempts[request.attempt].trace
    }

    /// The increment of a request, unless it is an authorization.
    func increment(of request: AcquirerRequest) -> Increment? {
        switch request {
        case .authorization: nil
        case .increment(let attempt, let number): attempts[attempt].hold?.increments[number]
        }
    }
}

extension Attempt {
    /// The type of the request's message.
    fileprivate var requestType: MessageType {
        capture == .manual ? .authorizationRequest : .financialRequest
    }
}

extension Effect.Kind {
    fileprivate var isRefund: Bool { if case .refund = self { true } else { false } }
}

extension Instrument {
    /// DE 14. ISO 8583 carries cards only.
    fileprivate var expiryDate: String {
        switch self {
        case .card(let card): card.expiry.yearMonthDigits
        }
    }
}
