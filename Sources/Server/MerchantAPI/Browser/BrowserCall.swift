import Environment
import Payments
import Primitives
import Requests
import Risk

/// A request with a publishable key that has passed the checks, as its handler gets it.
struct BrowserCall {
    /// The id in the address; empty without one.
    let id: String
    var parameters: Parameters
    let expansion: Expansion
    let reader: MerchantReader
    let context: ReadingContext
    let subject: RequestFingerprint.Subject
    let exchange: Exchange

    var caller: Caller { reader.caller }
    var viewer: Viewer { caller.viewer }
    var service: MerchantService { reader.service }

    /// Names, addresses and a return URL fit several times. Bounds the size of a stranger's rows.
    private static let textByteCountMax = 4096

    /// Rejects every other parameter by name. A name stands for a whole group, or for one member.
    func allow(_ names: Set<String>) throws(APIError) {
        for entry in parameters.entries {
            let name = entry.path[0]
            guard names.contains(name) || names.contains(entry.name) else {
                throw .needsSecretKey(parameter: name)
            }
            guard name != "expand" || entry.value == "payment_method" else {
                throw .invalid(
                    "Only payment_method can be expanded with a publishable key.", param: name)
            }
        }
        let byteCount = parameters.entries.reduce(0) { sum, entry in
            entry.name == "rhythm" ? sum : sum + entry.name.utf8.count + entry.value.utf8.count
        }
        guard byteCount <= Self.textByteCountMax else {
            throw .invalid(
                "The parameters of a request with a publishable key may have at most "
                    + "\(Self.textByteCountMax) bytes.")
        }
    }

    /// Reads the signals for fraud screening.
    mutating func payer() throws(APIError) -> Payer {
        let rhythm = try parameters.take("rhythm").flatMap { Rhythm($0) }
        return Payer(
            address: exchange.request.payerAddress(isLive: caller.isLive),
            rhythm: rhythm, context.clusterVersion)
    }

    /// The intent of the parameter `client_secret`, by default that of the address.
    mutating func intent(
        _ kind: BrowserIntent.Kind, id: String? = nil
    ) async throws(APIError) -> BrowserIntent {
        let secret = try parameters.required("client_secret")
        return try await BrowserIntent(kind, id: id ?? self.id, secret: secret, reader)
    }

    func method(_ id: PaymentMethodID) async throws(APIError) -> PaymentMethod? {
        try await reader.ask(.paymentMethod(id))
    }

    /// Makes a payment method or a token.
    mutating func storeCard(_ read: APIRoute.Command) async throws(APIError) -> Answer {
        let payer = try payer()
        let draft = try read(id, &parameters, context)
        try await service.countCard(of: caller, from: payer.address)
        guard let token = draft.redeemedToken else { return try await send(draft, .payer(payer)) }
        guard let made = try await method(token)?.created,
            context.now < made.advanced(byMilliseconds: BrowserConfirmation.looseCardMilliseconds)
        else { throw .noSuchToken(token) }
        return try await send(draft)
    }

    func send(
        _ draft: CommandDraft, _ details: BrowserDetails? = nil
    ) async throws(APIError) -> Answer {
        parameters.wipeSecrets()
        var exchange = exchange
        // All browsers share the key: only a client secret tells whose stored answer is wanted.
        if !parameters.has("client_secret") { exchange.headers.idempotencyKey = nil }
        return try await service.send(draft, subject, parameters, expansion, exchange, details)
    }

    /// Sends a command whose outcome the caller reads afterwards.
    func perform(_ command: MerchantCommand) async throws(APIError) {
        let request = MerchantRequest(
            merchant: caller.merchant, isLive: caller.isLive, requestID: exchange.id,
            claim: .minted(from: service.random), command: command, deadline: exchange.deadline)
        if case .failure(let failure) = await service.gateway.perform(request) {
            throw APIError(failure, key: nil)
        }
    }
}

extension Parameters {
    /// Checks the consent to show a card again, which is not stored.
    mutating func skipRedisplay(_ name: String) throws(APIError) {
        _ = try choice(name, of: ["always", "limited", "unspecified"].map { ($0, $0) })
    }
}

extension APIError {
    static func needsSecretKey(parameter: String) -> APIError {
        invalid(
            "The parameter \(shown(parameter)) cannot be passed with a publishable key. Please "
                + "use a secret API key.", code: "parameter_unknown", param: shown(parameter))
    }

    static func needsSecretKey(_ request: APIRequest) -> APIError {
        let route = (try? RouteMatch(request))?.route.template
        return APIError(
            status: 403, kind: .invalidRequest, code: "secret_key_required",
            message: "This API call cannot be made with a publishable API key. Please use a "
                + "secret API key\(route.map { " for \($0)" } ?? "").")
    }
}
