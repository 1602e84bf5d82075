package import Payments
import Primitives
import Records

extension JSONWriter {
    /// The members of a `payment_intent`.
    mutating func payment(_ payment: Payment, _ expansion: Expansion) {
        let charge = payment.latestChargedAttempt
        declare(.paymentIntent)
        member("id", payment.id.description)
        member("object", "payment_intent")
        member("amount", payment.shownAmount)
        member("amount_capturable", payment.hasDelayedCapture ? 0 : payment.amountCapturable)
        object("amount_details") { $0.object("tip") { _ in } }
        member("amount_received", payment.amountReceived)
        null("application")
        null("application_fee_amount")
        automaticMethods(payment.terms.details.automaticMethods)
        cancellation(payment)
        member(
            "capture_method",
            payment.terms.details.capturesAsynchronously
                ? "automatic_async" : payment.terms.capture.word)
        if version.precedes(.latestCharge) { charges(of: payment, expansion["charges"]?["data"]) }
        member("client_secret", secret(payment.clientSecretText, of: .paymentIntents))
        member(
            "confirmation_method", payment.terms.details.confirmsManually ? "manual" : "automatic")
        member("created", payment.created.seconds)
        member("currency", payment.terms.amount.currency.code)
        customer(payment.terms.details.customer, expansion)
        null("customer_account")
        member("description", payment.terms.description)
        null("excluded_payment_method_types")
        if version.precedes(.invoicePayments) { invoice(of: payment, expansion) }
        lastPaymentError(payment)
        reference("latest_charge", charge.map(payment.chargeID), expansion["latest_charge"]) {
            writer, expansion in
            if let charge { writer.charge(charge, of: payment, expansion) }
        }
        member("livemode", payment.isLive)
        metadata(payment.terms.metadata)
        nextAction(payment)
        offline(
            payment.offline, expires: payment.isDeferred ? payment.expires : nil,
            needsAttention: payment.unprovenAttempt != nil)
        null("on_behalf_of")
        method(payment.method, of: payment, expansion)
        null("payment_method_configuration_details")
        paymentMethodOptions(payment)
        paymentMethodTypes(
            payment.terms.details.methods, with: payment.method?.instrument.shownKind)
        null("presentment_details")
        if payment.hasDelayedCapture {
            object("processing") { $0.member("type", "card") }
        } else {
            null("processing")
        }
        prompt(payment)
        member("receipt_email", payment.terms.receiptEmail)
        review(of: payment, expansion)
        member("setup_future_usage", payment.terms.details.futureUsage?.word)
        shipping(payment.terms.details.shipping)
        null("source")
        member("statement_descriptor", payment.terms.statementDescriptor)
        member("statement_descriptor_suffix", payment.terms.statementDescriptorSuffix)
        member("status", payment.statusName.word)
        surpluses(payment)
        null("transfer_data")
        null("transfer_group")
    }

    /// Stripe's list has only the latest charge too.
    private mutating func charges(of payment: Payment, _ expansion: Expansion?) {
        let latest = payment.latestChargedAttempt
        object("charges") { writer in
            writer.list(url: "/v1/charges?payment_intent=\(payment.id)", hasMore: false) { writer in
                guard let latest else { return }
                writer.object { $0.charge(latest, of: payment, expansion ?? .none) }
            }
            writer.member("total_count", latest == nil ? 0 : 1)
        }
    }

    private mutating func automaticMethods(_ methods: TermsDetails.AutomaticMethods?) {
        guard let methods else { return null("automatic_payment_methods") }
        object("automatic_payment_methods") { writer in
            writer.member("allow_redirects", methods.allowsRedirects ? "always" : "never")
            writer.member("enabled", methods.isEnabled)
        }
    }

    private mutating func nextAction(_ payment: Payment) {
        guard let redirect = payment.latestPresence?.redirect else { return null("next_action") }
        if case .requiresAction = payment.status {
            let url = redirect.origin + ChallengeAddress.path(of: payment)
            challenge(redirect, at: secret(url, of: .paymentIntents))
        } else if let acceptance = payment.accepted?.acceptance, let action = acceptance.action {
            nextAction(
                action, of: payment.method?.instrument.kind ?? .card, until: acceptance.deadline,
                page: secret(payment.payerPage(redirect), of: .paymentIntents), redirect)
        } else {
            null("next_action")
        }
    }

    private mutating func cancellation(_ payment: Payment) {
        switch payment.status {
        case .canceled(let at, let reason):
            member("canceled_at", at.seconds)
            let isNamed = payment.isExpiredHold && !version.precedes(.releasedHolds)
            member("cancellation_reason", isNamed ? "expired" : reason?.name)
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .deferred, .requiresCapture, .succeeded:
            null("canceled_at")
            null("cancellation_reason")
        }
    }

    private mutating func lastPaymentError(_ payment: Payment) {
        switch payment.status {
        case .requiresPaymentMethod(.attempt(let number)?)
        where payment.attempts.indices.contains(number):
            let attempt = payment.attempts[number]
            guard let decline = attempt.failure else { return null("last_payment_error") }
            failure("last_payment_error") {
                $0.decline(decline, of: attempt, in: payment, includesPayment: false)
            }
        case .canceled:
            guard let attempt = payment.capturedCharge, let decline = attempt.failure else {
                return null("last_payment_error")
            }
            failure("last_payment_error") {
                $0.decline(decline, of: attempt, in: payment, includesPayment: false)
            }
        case .requiresPaymentMethod(.deferral(let end)?):
            failure("last_payment_error") { $0.deferralError(end, of: payment) }
        case .requiresPaymentMethod(.authentication(let method)?):
            failure("last_payment_error") { writer in
                let code = "payment_intent_authentication_failure"
                writer.member("code", code)
                writer.member("doc_url", documentationAddress(code: code))
                writer.member(
                    "message",
                    "The provided PaymentMethod has failed authentication. You can provide "
                        + "payment_method_data or a new PaymentMethod to attempt to fulfill this "
                        + "PaymentIntent again.")
                writer.embed(method, of: payment)
                writer.member("type", APIError.Kind.invalidRequest.rawValue)
            }
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .deferred, .requiresCapture, .succeeded:
            null("last_payment_error")
        }
    }

    private mutating func paymentMethodOptions(_ payment: Payment) {
        let wanted = payment.terms.holdOptions
        let request =
            payment.latestPresence?.challengeRequest ?? payment.terms.details.challengeRequest
        object("payment_method_options") { writer in
            let methods = payment.terms.details.methods
            defer { writer.regionalOptions(methods) }
            guard methods?.kinds.contains(.card) ?? true else { return }
            writer.object("card") { writer in
                writer.null("installments")
                writer.null("mandate_options")
                writer.null("network")
                for (option, isWanted) in [
                    ("request_incremental_authorization", wanted.allowsIncrements),
                    ("request_multicapture", wanted.allowsMulticapture),
                    ("request_overcapture", wanted.overcapturePercent > 0),
                ] where isWanted {
                    writer.member(option, "if_available")
                }
                writer.member("request_three_d_secure", request?.name ?? "automatic")
            }
        }
    }

    /// The members of a decline, in a `card_error` and in `last_payment_error`.
    mutating func decline(
        _ decline: Decline, of attempt: Attempt, in payment: Payment, includesPayment: Bool
    ) {
        let reason = decline.reason
        if attempt.showsAdvice { advice(of: decline) }
        if attempt.isCharge || !attempt.isRegional { member("charge", payment.chargeID(attempt)) }
        let code = reason.code(for: attempt.method.instrument.kind)
        member("code", code)
        if reason.hasDeclineCode { declineCode(reason.declineCode) }
        if !ownErrorCodes.contains(code) { member("doc_url", documentationAddress(code: code)) }
        member("message", reason.message(for: attempt.method.instrument.kind))
        if let param = reason.param { member("param", param) }
        if includesPayment { embed(payment) }
        embed(attempt.method, of: payment)
        member("type", reason.errorKind.rawValue)
    }

    /// The envelope of an error. Absent members are left out, as are objects that the viewer
    /// may not read.
    package mutating func error(_ error: APIError) {
        declare(.envelope)
        failure("error") { writer in
            if let payment = error.payment, let request = error.request,
                payment.attempts.indices.contains(request.attempt),
                let decline = payment.failure(of: request)
            {
                return writer.decline(
                    decline, of: payment.attempts[request.attempt], in: payment,
                    includesPayment: true)
            }
            if let decline = error.decline { writer.advice(of: decline) }
            if let code = error.code { writer.member("code", code) }
            if let code = error.declineCode { writer.declineCode(code) }
            if let code = error.code, !ownErrorCodes.contains(code) {
                writer.member("doc_url", documentationAddress(code: code))
            }
            writer.member("message", error.message)
            if let param = error.param { writer.member("param", param) }
            if let payment = error.payment { writer.embed(payment) }
            if let setup = error.setup {
                writer.embed("setup_intent", of: .setupIntents) { $0.setup(setup) }
            }
            writer.member("type", error.kind.rawValue)
        }
    }

    /// An error, or the last one of an intent.
    mutating func failure(_ name: String, _ body: (inout JSONWriter) -> Void) {
        object(name) { writer in
            writer.declare(.error)
            body(&writer)
        }
    }

    /// Browsers get none: it would tell a stolen card from one that is only declined.
    mutating func advice(of decline: Decline) {
        if let code = decline.adviceCode { member("advice_code", code) }
        if let code = decline.advice?.networkCode { member("network_advice_code", code) }
    }

    mutating func declineCode(_ code: String) {
        member("decline_code", viewer.shown(declineCode: code))
    }

    private mutating func embed(_ payment: Payment) {
        embed("payment_intent", of: .paymentIntents) { $0.payment(payment, .none) }
    }
}

extension ObjectSchema {
    fileprivate static let envelope = Self([], publicMembers: "error")
    fileprivate static let error = Self(
        [],
        publicMembers: """
            code decline_code doc_url message param type payment_intent payment_method setup_intent
            """)
}

/// The codes that Stripe does not have, and has no page for.
private let ownErrorCodes = [
    "duplicate_of_adopted_payment", "processor_refused", "vault_unavailable",
]

/// Where the public documentation explains an error code.
private func documentationAddress(code: String) -> String {
    "https://stripe.com/docs/error-codes/"
        + String(code.map { $0 == "_" ? "-" : $0 })
}

extension Payment {
    /// The secret with which a browser acts on the payment.
    package var clientSecretText: String { "\(id)_secret_\(clientSecret)" }

    /// The gateway's page for a payer who has to act.
    func payerPage(_ redirect: Redirect) -> String {
        let owner = MerchantMode(merchant: merchant, isLive: isLive)
        return redirect.origin + ProcessorStep.leave.path(owner, id, secret: clientSecret)
    }

    /// That of the latest confirmation.
    package var latestPresence: ConfirmationContext? {
        if case .requiresAction(let challenge) = status { return challenge.presence }
        return passedChallenge(of: nil)?.presence ?? attempts.last?.presence
    }

    /// The payment's amount, in minor units: the hold's, once it was incremented.
    package var shownAmount: Int64 {
        max(terms.amount.minorUnits, latestChargedAttempt?.shownAmount ?? 0)
    }

    fileprivate var isExpiredHold: Bool {
        guard case .canceled(_, .automatic) = status, case .voided? = attempts.last?.state else {
            return false
        }
        return true
    }

    /// Why a request brought nothing; nil when it did, or is not known yet.
    func failure(of request: AcquirerRequest) -> Decline? {
        switch request {
        case .authorization(let attempt):
            return attempts[attempt].failure
        case .increment(let attempt, let number):
            guard let hold = attempts[attempt].hold, hold.increments.indices.contains(number)
            else { return nil }
            return switch hold.increments[number].state {
            case .declined(let decline): decline
            case .notSent, .reversed: Decline(reason: .processingError)
            case .pending, .approved, .reversing: nil
            }
        }
    }
}

extension CaptureMethod {
    fileprivate var word: String {
        switch self {
        case .automatic: "automatic"
        case .manual: "manual"
        }
    }
}

extension Attempt {
    /// Whether its declines, or those of its increments, are a card issuer's.
    var showsAdvice: Bool { !isRegional && (refusalRow?.party ?? .issuer) == .issuer }
}

extension Decline {
    var adviceCode: String? { responseCode.isEmpty ? nil : row.adviceCode }
}

extension Decline.Reason {
    /// Only a card is declined as a card.
    func code(for kind: Instrument.Kind) -> String {
        guard kind.rules != nil, code == "card_declined" else { return code }
        return self == .insufficientFunds ? declineCode : "payment_method_provider_decline"
    }

    /// A refusal that the shop can mend is a mistake in its request, as at Stripe.
    var errorKind: APIError.Kind {
        let row = Decline(reason: self).row
        return row.party == .processorAccount && row.retry == .afterChange
            ? .invalidRequest : .cardError
    }

    /// The part of the card or payment that the decline is about; nil when it is about none.
    fileprivate var param: String? {
        switch self {
        case .expiredCard: "exp_month"
        case .incorrectCVC: "cvc"
        case .incorrectNumber: "number"
        case .amountTooSmall, .amountTooLarge: "amount"
        case .currencyNotSupported: "currency"
        case .cardRemoved: "payment_method"
        case .generic, .doNotHonor, .insufficientFunds, .lostCard, .stolenCard, .processingError,
            .velocityExceeded, .transactionNotAllowed, .issuerNotAvailable,
            .authenticationRequired, .invalidAmount, .fraudulent, .attemptExpired,
            .customerDeclined, .accountClosed, .debitNotAuthorized, .invalidAccount,
            .processorRefused:
            nil
        }
    }
}
