package import Payments
import Primitives
import Records

extension JSONWriter {
    /// The members of a `setup_intent`.
    mutating func setup(_ intent: SetupIntent, _ expansion: Expansion = .none) {
        let facts = intent.facts
        declare(.setupIntent)
        member("id", facts.id.description)
        member("object", "setup_intent")
        null("application")
        null("automatic_payment_methods")
        if case .canceled(let reason, _) = intent.status {
            member("cancellation_reason", reason?.name)
        } else {
            null("cancellation_reason")
        }
        member("client_secret", secret(intent.clientSecretText, of: .setupIntents))
        member("created", facts.at.seconds)
        customer(facts.customer, expansion)
        null("customer_account")
        member("description", facts.description)
        null("excluded_payment_method_types")
        null("flow_directions")
        lastError(intent)
        null("latest_attempt")
        member("livemode", facts.isLive)
        mandate(of: intent, expansion["mandate"])
        metadata(facts.metadata)
        nextAction(intent)
        null("on_behalf_of")
        let method = intent.method?.id
        reference(
            "payment_method", method?.description, stem: method?.stem, expansion["payment_method"])
        null("payment_method_configuration_details")
        object("payment_method_options") { writer in
            defer { writer.regionalOptions(facts.methods) }
            guard facts.methods?.kinds.contains(.card) ?? true else { return }
            writer.object("card") { writer in
                writer.null("mandate_options")
                writer.null("network")
                writer.member("request_three_d_secure", facts.challengeRequest?.name ?? "automatic")
            }
        }
        paymentMethodTypes(facts.methods)
        null("single_use_mandate")
        member("status", intent.status.name.word)
        member("usage", facts.isForOffSession ? "off_session" : "on_session")
    }

    private mutating func mandate(of intent: SetupIntent, _ expansion: Expansion?) {
        guard let id = intent.account, let expansion,
            case .method(let method)? = expansion.objects.records[id.stem]
        else { return member("mandate", intent.account?.mandateID) }
        object("mandate") { $0.mandate(of: method, expansion) }
    }

    private mutating func lastError(_ intent: SetupIntent) {
        guard case .requiresPaymentMethod(let failure?) = intent.status else {
            return null("last_setup_error")
        }
        self.failure("last_setup_error") { writer in
            switch failure {
            case .authentication:
                writer.member("code", "setup_intent_authentication_failure")
                writer.member(
                    "message",
                    "The latest attempt to set up the payment method has failed because "
                        + "authentication failed.")
                writer.member("type", APIError.Kind.invalidRequest.rawValue)
            case .declined(let decline) where decline.reason == .attemptExpired:
                writer.member("code", "setup_intent_setup_attempt_expired")
                writer.member("message", "The customer did not finish the setup in time.")
                writer.member("type", APIError.Kind.invalidRequest.rawValue)
            case .declined(let decline):
                writer.advice(of: decline)
                writer.member("code", decline.reason.code)
                if decline.reason.hasDeclineCode { writer.declineCode(decline.reason.declineCode) }
                writer.member("message", decline.reason.message)
                writer.member("type", APIError.Kind.cardError.rawValue)
            }
        }
    }

    private mutating func nextAction(_ intent: SetupIntent) {
        if let (verification, acceptance) = intent.accepted, let action = acceptance.action,
            let redirect = intent.redirect
        {
            let path = ProcessorStep.leave.path(
                intent.header.owner, intent.facts.id, secret: intent.facts.clientSecret)
            let url = secret(
                action.form == nil ? action.url : redirect.origin + path, of: .setupIntents)
            return verification.usesPage
                ? self.redirect(redirect, to: url) : challenge(redirect, at: url)
        }
        guard case .requiresAction(let challenge) = intent.status,
            let redirect = challenge.presence.redirect
        else { return null("next_action") }
        let url = redirect.origin + ChallengeAddress.path(of: intent)
        self.challenge(redirect, at: secret(url, of: .setupIntents))
    }

    /// `next_action`, which sends the customer to a page.
    mutating func redirect(_ redirect: Redirect, to url: String?) {
        object("next_action") { writer in
            writer.page(url, redirect)
            writer.member("type", "redirect_to_url")
        }
    }

    /// `next_action` for 3-D Secure. Without a way back to the shop, the challenge is for the
    /// script in the shop's page: programs such as WooCommerce follow every `redirect_to_url` type.
    mutating func challenge(_ redirect: Redirect, at url: String?) {
        guard redirect.returnURL == nil else { return self.redirect(redirect, to: url) }
        object("next_action") { writer in
            // Programs of earlier releases read it whatever the type is.
            writer.page(url, redirect)
            writer.member("type", "use_stripe_sdk")
            writer.object("use_stripe_sdk") { writer in
                writer.member("stripe_js", url)
                writer.member("type", "three_d_secure_redirect")
                // The gateway's script, of any release, opens the `url` under the action's type.
                writer.member("url", url)
            }
        }
    }

    private mutating func page(_ url: String?, _ redirect: Redirect) {
        object("redirect_to_url") { writer in
            writer.member("return_url", redirect.returnURL)
            writer.member("url", url)
        }
    }
}

extension SetupIntent {
    package var clientSecretText: String { "\(facts.id)_secret_\(facts.clientSecret)" }

    /// The bank account that it has set up.
    fileprivate var account: PaymentMethodID? {
        guard case .succeeded(let method, _, _) = status else { return nil }
        return method.instrument.regional == nil ? nil : method.id
    }
}

extension SetupIntent: APIObject {
    var resource: APIResource { .setupIntents }
    var shownID: String? { facts.id.description }

    var references: [(String, Reference?)] {
        [
            ("customer", facts.customer.map { .customer($0) }),
            ("mandate", account.map { .method($0) }),
            ("payment_method", method.map { .method($0.id) }),
        ]
    }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.setup(self, expansion)
    }
}
