package import Payments
import Primitives
import Records

/// Reads commands about payment intents.
enum PaymentParameters {
    static func create(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let amount = try readAmount(&parameters, in: context)
        let capture = try parameters.captureMethod("capture_method")
        let description = try parameters.clearableText("description", characterCountMax: 1000)
        let receiptEmail = try parameters.emailAddress("receipt_email")
        let descriptor = try parameters.statementDescriptor(in: context)
        let suffix = try parameters.statementText("statement_descriptor_suffix")
        let metadata = try parameters.metadata()
        let holdOptions = try readHoldOptions(&parameters)
        let confirm = try parameters.boolean("confirm") ?? false
        let (automaticMethods, methods, presence) = try readMethodRules(
            &parameters, confirm: confirm, in: context)
        let customer = try parameters.customerUpdate().applied(to: nil)
        let shipping = try parameters.shippingUpdate().applied(to: nil)
        let futureUsage = try parameters.futureUsageUpdate().applied(to: nil)
        guard
            context.clusterVersion.supports(.confirmationContext)
                || (customer == nil && shipping == nil && futureUsage == nil)
        else { throw .beingUpdated }
        var details = TermsDetails(
            capturesAsynchronously: capture?.isAsynchronous ?? context.has(.asynchronousCapture),
            automaticMethods: automaticMethods,
            statementText: StatementText.make(name: context.merchantName, suffix: suffix),
            customer: customer, shipping: shipping, futureUsage: futureUsage)
        details.methods = methods
        details.receiptOrigin = context.receiptOrigin
        details.confirmsManually =
            try parameters.choice(
                "confirmation_method", of: [("automatic", false), ("manual", true)]) ?? false
        guard context.clusterVersion.supports(.manualConfirmation) || !details.confirmsManually
        else {
            throw .beingUpdated
        }
        details.challengeRequest = try AuthenticationParameters.request(&parameters, in: context)
        let terms = PaymentTerms(
            amount: amount, capture: capture?.0 ?? .automatic, description: description,
            receiptEmail: receiptEmail, statementDescriptor: descriptor,
            statementDescriptorSuffix: suffix, metadata: metadata, holdOptions: holdOptions,
            details: context.clusterVersion.supports(.termsDetails) ? details : .none)
        let method = try MethodDraft.read(&parameters, in: context, mayUsePage: confirm)
        if descriptor != nil, isForCards(details, method) {
            throw .descriptorOfCard(param: "statement_descriptor")
        }
        for kind in methods?.kinds ?? [] {
            if let refusal = MethodRefusal(of: kind, under: terms) { throw APIError(refusal) }
        }
        guard confirm || !parameters.has("mandate") else {
            throw .invalid("The parameter mandate needs confirm=true.", param: "mandate")
        }
        try MandateParameters.checkNamed(&parameters, for: method)
        try check(method, with: presence)
        try parameters.finish()
        guard method != nil || !confirm else { throw .methodMissing(nil) }
        return .createPayment(terms, method, confirm: confirm, confirm ? presence : nil)
    }

    /// Whether a new payment is known to be paid by card.
    private static func isForCards(_ details: TermsDetails, _ method: MethodDraft?) -> Bool {
        switch method {
        case .card, .token, .processorPage: return true
        case .regional: return false
        case .stored, nil:
            let kinds = (details.methods?.kinds ?? []) + (details.methods?.options.allowed ?? [])
            return details.automaticMethods?.isEnabled != true && kinds.allSatisfy { $0 == .card }
        }
    }

    static func update(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try PaymentID.named(text)
        var update = try readConfirmedTerms(&parameters)
        var price = PriceChange()
        if parameters.has("amount"), parameters.has("currency") {
            update.amount = try readAmount(&parameters, in: context)
        } else {
            price.amount = try parameters.positiveInteger("amount")
            price.currency = try parameters.text("currency")
        }
        update.description = try parameters.textUpdate("description", characterCountMax: 1000)
        update.metadata = try parameters.metadataUpdate()
        update.customer = try parameters.customerUpdate()
        try readStatement(&parameters, into: &update.wording, in: context)
        guard
            context.clusterVersion.supports(.shopParameters)
                || update.capture == nil && update.wording == PaymentUpdate.Wording()
        else { throw .beingUpdated }
        let (types, allowed) = try MethodParameters.lists(&parameters)
        if let methods = try MethodParameters.terms(
            types, allowed: allowed, &parameters, in: context)
        {
            update.methods = .set(methods)
        }
        let method = try MethodDraft.read(&parameters, in: context)
        try parameters.finish()
        return .updatePayment(id, update, method, price)
    }

    /// The changes that both an update and a confirmation can have.
    private static func readConfirmedTerms(
        _ parameters: inout Parameters
    ) throws(APIError) -> PaymentUpdate {
        var update = PaymentUpdate()
        if let capture = try parameters.captureMethod("capture_method") {
            (update.capture, update.wording.capturesAsynchronously) = capture
        }
        update.receiptEmail = try parameters.emailUpdate("receipt_email")
        update.shipping = try parameters.shippingUpdate()
        update.futureUsage = try parameters.futureUsageUpdate()
        return update
    }

    private static func readStatement(
        _ parameters: inout Parameters, into wording: inout PaymentUpdate.Wording,
        in context: ReadingContext
    ) throws(APIError) {
        let descriptor = try parameters.statementDescriptor(in: context)
        if parameters.has("statement_descriptor") { wording.statementDescriptor = .set(descriptor) }
        let name = "statement_descriptor_suffix"
        let suffix = try parameters.statementText(name)
        guard parameters.has(name) else { return }
        wording.statementSuffix = .set(suffix)
        wording.statementText = .set(StatementText.make(name: context.merchantName, suffix: suffix))
    }

    static func confirm(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try PaymentID.named(text)
        let method = try MethodDraft.read(&parameters, in: context, mayUsePage: true)
        var presence = try readPresence(&parameters, confirms: true, in: context)
        let screening = try parameters.screening(in: context)
        let request = try AuthenticationParameters.request(&parameters, in: context)
        presence?.screening = screening
        presence?.challengeRequest = request
        let regional = try MethodParameters.confirmation(&parameters, in: context)
        presence?.regional = regional
        try MandateParameters.checkNamed(&parameters, for: method)
        try check(method, with: presence)
        let update = try readConfirmedTerms(&parameters)
        try parameters.finish()
        return .confirmPayment(id, method, presence, try update.accompanying(in: context))
    }

    static func capture(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try PaymentID.named(text)
        let amount = try parameters.positiveInteger("amount_to_capture")
        let isFinal = try parameters.boolean("final_capture") ?? true
        var update = PaymentUpdate()
        update.metadata = try parameters.metadataUpdate()
        try parameters.finish()
        return .capturePayment(
            id, amount: amount, isFinal: isFinal, try update.accompanying(in: context))
    }

    static func increment(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try PaymentID.named(text)
        guard let total = try parameters.positiveInteger("amount") else {
            throw .missing("amount")
        }
        try parameters.finish()
        return .incrementPayment(id, total: total)
    }

    static func cancel(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try PaymentID.named(text)
        let reason = try parameters.choice(
            "cancellation_reason",
            of: [
                CancellationReason.duplicate, .fraudulent, .requestedByCustomer, .abandoned,
            ].map { ($0.name, $0) })
        try parameters.finish()
        return .cancelPayment(id, reason: reason)
    }

    /// A processor's page needs a customer who goes there, and a way back.
    static func check(
        _ method: MethodDraft?, with presence: ConfirmationContext?
    ) throws(APIError) {
        guard case .processorPage = method else { return }
        guard let presence, presence.canAuthenticate, presence.redirect?.returnURL != nil else {
            throw .invalid(
                "The processor's page needs a return_url, and cannot be used with "
                    + "off_session, error_on_requires_action or three_d_secure.",
                param: "return_url")
        }
    }

    /// Reads the circumstances of a confirmation.
    static func readPresence(
        _ parameters: inout Parameters, confirms: Bool, ofSetup: Bool = false,
        in context: ReadingContext
    ) throws(APIError) -> ConfirmationContext? {
        let proof = try AuthenticationParameters.proof(&parameters, confirms: confirms, in: context)
        let returnURL = try parameters.returnAddress()
        let isOffSession = try parameters.choice(
            "off_session",
            of: [
                ("true", true), ("false", false), ("one_off", true), ("recurring", true),
                ("True", true), ("False", false),
            ])
        let declinesOnAction = try parameters.boolean("error_on_requires_action") ?? false
        _ = try parameters.boolean("use_stripe_sdk")
        let credential =
            ofSetup
            ? nil
            : try AuthenticationParameters.exemption(
                &parameters, isOffSession: isOffSession ?? false)
        let isMailOrder = try AuthenticationParameters.isMailOrder(
            &parameters, confirms: confirms, in: context)
        guard context.clusterVersion.supports(.confirmationContext) else { return nil }
        let origin = context.mayRedirect(forSetup: ofSetup) ? context.origin : nil
        let redirect = origin.map { Redirect(origin: $0, returnURL: returnURL) }
        var presence = ConfirmationContext(
            isOffSession: isOffSession ?? false,
            declinesOnAction: declinesOnAction || redirect == nil, authentication: proof,
            credential: credential, redirect: redirect)
        presence.isMailOrder = isMailOrder
        return isMailOrder ? presence.withoutChallenge : presence
    }

    static func readAmount(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> Money {
        guard let amount = try parameters.positiveInteger("amount") else {
            throw .missing("amount")
        }
        return try money(amount, try parameters.required("currency"), in: context.clusterVersion)
    }

    /// An amount that can be charged.
    static func money(
        _ amount: Int64, _ code: String, in version: ClusterVersion
    ) throws(APIError) -> Money {
        guard let currency = Currency(code: code) else {
            throw .invalid("Invalid currency: \(APIError.shown(code))", param: "currency")
        }
        guard currency.isCurrent else {
            throw .invalid(
                "Invalid currency: \(currency.code) was replaced by eur on 1 January 2026. "
                    + "Payments from before can still be captured and refunded.", param: "currency")
        }
        var maximum = currency.chargeMaximum
        if !version.supports(.termsDetails) {
            guard currency.apiExponent == currency.exponent else { throw .notYet(currency) }
            maximum = min(maximum, Money.firstChargeMaximum)
        }
        guard amount >= currency.chargeMinimum else {
            throw .amountTooSmall(Money(minorUnits: currency.chargeMinimum, currency: currency))
        }
        guard amount <= maximum else {
            throw .amountTooLarge(Money(minorUnits: maximum, currency: currency))
        }
        guard amount % currency.amountStep == 0 else {
            throw .amountInexact(step: currency.amountStep, currency, param: "amount")
        }
        return Money(minorUnits: amount, currency: currency)
    }

    /// Reads the options of the hold: more captures, increments, overcapture.
    private static func readHoldOptions(
        _ parameters: inout Parameters
    ) throws(APIError) -> HoldOptions {
        guard parameters.hasGroup("payment_method_options[card]") else { return HoldOptions() }
        func wants(_ option: String) throws(APIError) -> Bool {
            try parameters.choice(
                "payment_method_options[card][\(option)]",
                of: [("if_available", true), ("never", false)]) ?? false
        }
        return HoldOptions(
            allowsIncrements: try wants("request_incremental_authorization"),
            allowsMulticapture: try wants("request_multicapture"),
            // As much as the link grants.
            overcapturePercent: try wants("request_overcapture") ? 100 : 0)
    }

    /// Reads all parameters about the ways of confirming.
    private static func readMethodRules(
        _ parameters: inout Parameters, confirm: Bool, in context: ReadingContext
    ) throws(APIError) -> (TermsDetails.AutomaticMethods?, MethodTerms?, ConfirmationContext?) {
        let (types, allowed) = try MethodParameters.lists(&parameters)
        // Cards alone are the default, and cost no object.
        let isPlain = types.allSatisfy { $0 == .card }
        let methods = try MethodParameters.terms(
            isPlain ? [] : types, allowed: allowed, &parameters, in: context)
        let isConfigured = try MethodParameters.readConfiguration(&parameters, in: context)
        let hasAutomaticMethods = try parameters.group("automatic_payment_methods")
        if hasAutomaticMethods, !types.isEmpty {
            throw .invalid(
                "You may only specify one of these parameters: automatic_payment_methods, "
                    + "payment_method_types.", param: "automatic_payment_methods")
        }
        var automaticMethods: TermsDetails.AutomaticMethods?
        if hasAutomaticMethods {
            let enabled = "automatic_payment_methods[enabled]"
            guard let isEnabled = try parameters.boolean(enabled) else { throw .missing(enabled) }
            let allowsRedirects = try parameters.choice(
                "automatic_payment_methods[allow_redirects]",
                of: [("always", true), ("never", false)])
            automaticMethods = TermsDetails.AutomaticMethods(
                isEnabled: isEnabled, allowsRedirects: allowsRedirects ?? true)
        }
        let mayRedirect = automaticMethods.map { $0.isEnabled && $0.allowsRedirects } ?? false
        if !confirm {
            for name in ["return_url", "off_session", "error_on_requires_action"] {
                // Shops send the default too.
                let value = try parameters.take(name)
                guard value == nil || name != "return_url" && value?.lowercased() == "false" else {
                    throw .invalid(
                        "The parameter \(name) can only be used with confirm=true.", param: name)
                }
            }
        }
        let hasReturnAddress = parameters.has("return_url")
        var presence = try readPresence(&parameters, confirms: confirm, in: context)
        let regional = try MethodParameters.confirmation(
            &parameters, confirms: confirm, in: context)
        presence?.regional = regional
        if let screening = try parameters.screening(in: context) {
            guard confirm else {
                throw .invalid(
                    "The parameter radar_options can only be used with confirm=true: pass it when "
                        + "you confirm.", param: "radar_options")
            }
            presence?.screening = screening
        }
        guard !confirm || !mayRedirect || hasReturnAddress || presence?.isOffSession == true else {
            throw .invalid(
                "This PaymentIntent is configured to accept payment methods that might redirect "
                    + "your customer off of your page, so you must provide a `return_url`. If you "
                    + "don't want to accept redirect-based payment methods, set "
                    + "`automatic_payment_methods[enabled]` to `true` and "
                    + "`automatic_payment_methods[allow_redirects]` to `never`.",
                param: "return_url")
        }
        // The default demands a `return_url` only with a method that redirects.
        if automaticMethods == nil, types.isEmpty, isConfigured || context.has(.automaticMethods) {
            automaticMethods = TermsDetails.AutomaticMethods(isEnabled: true, allowsRedirects: true)
        }
        return (automaticMethods, methods?.unlessPlain, presence)
    }
}

extension PaymentID {
    /// The payment that an address names.
    package static func named(_ text: String) throws(APIError) -> PaymentID {
        guard let id = PaymentID(text) else {
            throw .noSuch("payment_intent", text, param: "intent", status: 404)
        }
        return id
    }
}

extension PaymentUpdate {
    /// The update as a part of a secret key's confirmation or capture; nil if it is empty.
    func accompanying(in context: ReadingContext) throws(APIError) -> PaymentUpdate? {
        guard self != PaymentUpdate() else { return nil }
        guard context.clusterVersion.supports(.shopParameters) else { throw .beingUpdated }
        return self
    }
}

extension Parameters {
    /// `return_url`: an address with a scheme.
    mutating func returnAddress() throws(APIError) -> String? {
        guard let address = try text("return_url") else { return nil }
        let bytes = Array(address.utf8)
        let scheme = bytes.prefix { $0 != UInt8(ascii: ":") }
        let isScheme = scheme.allSatisfy { byte in
            (0x41...0x5A).contains(byte & 0xDF) || (0x2B...0x39).contains(byte)
        }
        guard !scheme.isEmpty, isScheme,
            bytes.dropFirst(scheme.count).starts(with: "://".utf8),
            bytes.count > scheme.count + 3,
            !bytes.contains(where: { $0 <= 0x20 || $0 == 0x7F })
        else { throw .invalid("Not a valid URL", code: "url_invalid", param: "return_url") }
        return address
    }

    mutating func captureMethod(
        _ name: String
    ) throws(APIError) -> (CaptureMethod, isAsynchronous: Bool)? {
        try choice(
            name,
            of: [
                ("automatic", (CaptureMethod.automatic, isAsynchronous: false)),
                ("automatic_async", (.automatic, isAsynchronous: true)),
                ("manual", (.manual, isAsynchronous: false)),
            ])
    }
}

extension APIError {
    static func amountTooSmall(_ minimum: Money) -> APIError {
        .invalid(
            "Amount must be at least \(minimum.formattedWithCode)", code: "amount_too_small",
            param: "amount")
    }

    static func amountTooLarge(_ maximum: Money) -> APIError {
        .invalid(
            "Amount must be no more than \(maximum.formattedWithCode)",
            code: "amount_too_large", param: "amount")
    }

    /// A fraction of the smallest sum that a card can be charged.
    static func amountInexact(step: Int64, _ currency: Currency, param: String) -> APIError {
        .invalid(
            "Invalid amount: amounts in \(currency.code) must be multiples of \(step).",
            code: "parameter_invalid_integer", param: param)
    }

    /// A currency that is not charged while a node of the first release may have to handle it.
    fileprivate static func notYet(_ currency: Currency) -> APIError {
        APIError(
            status: 503, kind: .apiError,
            message: "Payments in \(currency.code) are taken once all nodes of this gateway have "
                + "been updated. Nothing was charged; please try again later.",
            param: "currency", shouldRetry: true)
    }

    /// A confirm without a card.
    static func methodMissing(_ payment: Payment?) -> APIError {
        APIError(
            status: 400, kind: .invalidRequest, code: "payment_intent_unexpected_state",
            message: "You cannot confirm this PaymentIntent because it's missing a payment method. "
                + "You can either update the PaymentIntent with a payment method and then confirm "
                + "it again, or confirm it again directly with a payment method.",
            param: payment == nil ? "payment_method" : nil, payment: payment)
    }
}
