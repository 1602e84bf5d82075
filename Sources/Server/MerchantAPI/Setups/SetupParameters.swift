import Payments
import Primitives
import Records
import Requests

/// Reads commands about setup intents.
enum SetupParameters {
    static func create(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let confirms = try parameters.boolean("confirm") ?? false
        var update = try readSetupUpdate(&parameters, in: context)
        let isForOffSession = try parameters.choice(
            "usage", of: [("off_session", true), ("on_session", false)])
        let isConfigured = try MethodParameters.readConfiguration(&parameters, in: context)
        let isAutomatic =
            try parameters.boolean("automatic_payment_methods[enabled]")
            ?? (isConfigured || context.has(.automaticMethods))
        if update.methods?.kinds.isEmpty ?? true, context.clusterVersion.supports(.regionalMethods)
        {
            let options = update.methods?.options ?? MethodTerms.Options()
            update.methods =
                MethodTerms(kinds: isAutomatic ? [] : [.card], options: options).unlessPlain
        }
        // A card's redirects do not count, and no other method that can be saved has one.
        _ = try parameters.choice(
            "automatic_payment_methods[allow_redirects]", of: [("always", true), ("never", false)])
        if !confirms, parameters.has("return_url") {
            throw .invalid(
                "The parameter return_url can only be used with confirm=true.",
                param: "return_url")
        }
        var presence = try PaymentParameters.readPresence(
            &parameters, confirms: confirms, ofSetup: true, in: context)
        let regional = try MethodParameters.confirmation(
            &parameters, confirms: confirms, in: context)
        presence?.regional = regional
        update.challengeRequest = try challengeRequest(&parameters, in: context)
        presence?.challengeRequest = update.challengeRequest
        let method = try readMethod(&parameters, with: confirms ? presence : nil, in: context)
        try parameters.finish()
        guard method != nil || !confirms else { throw .setupMethodMissing }
        return .object(
            .setUp(
                .create(
                    update, isForOffSession: isForOffSession ?? true, confirms ? presence : nil),
                method))
    }

    static func update(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try SetupIntentID.named(text)
        let update = try readSetupUpdate(&parameters, in: context)
        let method = try MethodDraft.read(&parameters, in: context)
        try parameters.finish()
        return .object(.setUp(.update(id, update), method))
    }

    private static func readSetupUpdate(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> SetupUpdate {
        var update = SetupUpdate()
        update.customer = try parameters.customerUpdate()
        update.description = try parameters.textUpdate("description", characterCountMax: 1000)
        update.metadata = try parameters.metadataUpdate()
        let (named, allowed) = try MethodParameters.lists(&parameters)
        let fitting = allowed.filter { $0.rules?.isReusable != false }
        update.methods = try MethodParameters.terms(
            fitting.isEmpty ? named + allowed : fitting, allowed: [], &parameters, in: context)
        for kind in update.methods?.kinds ?? [] where kind.rules?.isReusable == false {
            var error = APIError(MethodRefusal(kind, .notReusable))
            error.param = "payment_method_types"
            throw error
        }
        return update
    }

    static func confirm(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try SetupIntentID.named(text)
        var presence =
            try PaymentParameters.readPresence(
                &parameters, confirms: true, ofSetup: true, in: context) ?? ConfirmationContext()
        presence.regional = try MethodParameters.confirmation(&parameters, in: context)
        presence.challengeRequest = try challengeRequest(&parameters, in: context)
        let method = try readMethod(&parameters, with: presence, in: context)
        try parameters.finish()
        return .object(.setUp(.confirm(id, presence), method))
    }

    /// - Parameter presence: nil unless the request confirms, which a processor's page needs.
    private static func readMethod(
        _ parameters: inout Parameters, with presence: ConfirmationContext?,
        in context: ReadingContext
    ) throws(APIError) -> MethodDraft? {
        let method = try MethodDraft.read(&parameters, in: context, mayUsePage: presence != nil)
        if case .processorPage = method { try require(for: "payment_method_data[type]", context) }
        try PaymentParameters.check(method, with: presence)
        return method
    }

    private static func challengeRequest(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> ChallengeRequest? {
        guard let request = try AuthenticationParameters.request(&parameters, in: context) else {
            return nil
        }
        try require(for: "payment_method_options[card][request_three_d_secure]", context)
        return request
    }

    private static func require(for name: String, _ context: ReadingContext) throws(APIError) {
        guard !context.clusterVersion.supports(.processorSetups) else { return }
        throw .invalid(
            "A SetupIntent can use a processor's page or request 3D Secure from cluster version 22 "
                + "on. The gateway's operator runs `sunny cluster version --raise`.",
            param: name)
    }

    static func cancel(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try SetupIntentID.named(text)
        let reason = try parameters.choice(
            "cancellation_reason",
            of: [CancellationReason.duplicate, .requestedByCustomer, .abandoned].map {
                ($0.name, $0)
            })
        try parameters.finish()
        return .object(.setUp(.cancel(id, reason), nil))
    }
}

extension CommandDraft {
    /// The error for a rejected command about a setup intent; nil for one that others have too.
    func setupError(for refusal: Refusal) -> APIError? {
        guard case .object(.setUp) = self else { return nil }
        switch refusal {
        case .unexpectedStatus(let operation, let status):
            let verb =
                switch operation {
                case .cancel: "cancel"
                case .update: "update"
                default: "confirm"
                }
            return .setupState(
                "You cannot \(verb) this SetupIntent because it has a status of \(status.word).")
        case .methodMissing: return .setupMethodMissing
        case .attemptsExhausted:
            return .setupState(
                "This SetupIntent was confirmed \(Verification.countMax) times, which is as often "
                    + "as it may be tried. Create a new SetupIntent.")
        default: return nil
        }
    }

    /// The error for a card that its issuer has not accepted; nil for another outcome.
    func setupError(_ intent: SetupIntent) -> APIError? {
        guard case .object(.setUp(let action, _)) = self,
            case .requiresPaymentMethod(.declined(let decline)?) = intent.status
        else { return nil }
        switch action {
        case .create(_, _, .some), .confirm: break
        case .create, .update, .authenticate, .cancel, .resume: return nil
        }
        var error = APIError.card(
            decline.reason.message, code: decline.reason.code,
            declineCode: decline.reason.hasDeclineCode ? decline.reason.declineCode : nil)
        (error.setup, error.decline) = (intent, decline)
        return error
    }
}

extension APIError {
    fileprivate static func setupState(_ message: String) -> APIError {
        .invalid(message, code: "setup_intent_unexpected_state")
    }

    fileprivate static let setupMethodMissing = setupState(
        "You cannot confirm this SetupIntent because it's missing a payment method. Update the "
            + "SetupIntent with a payment method, or confirm it with one.")
}

extension SetupIntentID {
    fileprivate static func named(_ text: String) throws(APIError) -> Self {
        Self(stem: try SetupRoutes.resource.stem(text))
    }
}
