package import Environment
import Firewall
import Payments
package import Primitives
public import Requests
package import Telemetry

/// The merchants' API: takes requests, and answers each of them, whatever it holds.
///
/// Lives on the node's loop like the shards that it calls. It keeps nothing between requests but
/// its directory, its caches, its counters and merchants' request logs.
public actor MerchantService {
    package nonisolated let loop: any NodeLoop
    package nonisolated let gateway: any MerchantGateway
    package nonisolated let tokenizer: any CardTokenizer
    package nonisolated let random: any RandomSource
    package nonisolated let limits: MerchantAPILimits
    package nonisolated let firewall: FrontDoor?
    let checks: RequestChecks
    package nonisolated let guide: (any JurisdictionGuide)?
    /// Knows which addresses messages may be sent to.
    let webhooks: (any WebhookSender)?
    let notices: (any NoticeReceiver)?
    /// Whether some merchants' cards must not come to this node: readable from any thread, so that
    /// a request needs no hop to the loop where there is one jurisdiction.
    public nonisolated var hasForeignMerchants: Bool { beganWithOthers || guide?.hasOthers == true }
    private nonisolated let beganWithOthers: Bool
    private(set) var directory: MerchantDirectory
    var knownKeys = KnownKeys()
    /// Apart from the keys, which many tokens would crowd out.
    var knownTokens = KnownKeys()
    nonisolated let accessTokens: AccessTokens?
    package nonisolated let oauthRegistry: OAuthRegistry
    var callerLimits = CallerLimits()
    private var begunKeys = BegunKeys()
    var browserLimits = BrowserLimits()
    /// Of each payment link: see `unpaidSessionCountMax`.
    var unpaidSessions = PeriodCounter<PaymentLinkID>(period: .seconds(3600))
    /// Those that were taken out of `unpaidSessions` when their payer saw the success.
    var paidSessions = PeriodCounter<SessionID>(period: .seconds(3600))
    var codeGuesses = CodeGuesses()
    var knownNames = KnownNames()
    /// Requests to the payment page. They need no key, and so have a bound of their own.
    var visitsInFlight = 0
    private var counters = RequestCounters()
    public internal(set) var requestsInFlight = 0
    private let duration: MetricRegistry.Histogram
    private let tracer: Tracer?
    public nonisolated let activity: MerchantActivity
    /// Idempotency keys whose ordered fault has happened: a retry goes well.
    var faultedKeys: Set<String> = []

    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    package init(
        loop: any NodeLoop, gateway: any MerchantGateway, tokenizer: any CardTokenizer,
        directory: MerchantDirectory, guide: (any JurisdictionGuide)? = nil,
        oauth: OAuthParts? = nil, webhooks: (any WebhookSender)? = nil, random: any RandomSource,
        limits: MerchantAPILimits = MerchantAPILimits(), metrics: MetricRegistry = MetricRegistry(),
        tracer: Tracer? = nil, activity: MerchantActivity = MerchantActivity(),
        checks: RequestChecks = RequestChecks(), notices: (any NoticeReceiver)? = nil,
        firewall: FrontDoor? = nil
    ) {
        self.firewall = firewall
        self.checks = checks
        self.notices = notices
        self.activity = activity
        duration = metrics.histogram(
            "sunny_api_request_seconds", "The latency of the API's answers.",
            labels: "route")
        self.tracer = tracer
        self.guide = guide
        self.webhooks = webhooks
        accessTokens = oauth.map {
            AccessTokens($0, loop: loop, tokenizer: tokenizer, guide: guide)
        }
        oauthRegistry = OAuthRegistry(loop: loop, gateway: gateway, random: random)
        beganWithOthers =
            guide.map { guide in
                guide.hasOthers || directory.jurisdictions.contains { $0 != guide.jurisdiction }
            } ?? false
        self.loop = loop
        self.gateway = gateway
        self.tokenizer = tokenizer
        self.directory = directory
        self.random = random
        self.limits = limits
    }

    /// Nil while the firewall is off. Loop only.
    package nonisolated var reputation: Reputation? {
        firewall?.modeInForce == .off ? nil : firewall?.reputation
    }

    /// Requests from now on are authenticated by `directory`.
    public func use(_ directory: MerchantDirectory) {
        self.directory = directory
    }

    package func count(_ template: String?, status: Int) {
        counters.count(route: template ?? APIRoute.unrecognizedTemplate, status: status)
    }

    /// Counts of answers, sorted by route and status class.
    public var requestCounts: [RequestCount] { counters.all }

    /// Answers a request; never throws, and waits past the deadline only for the gateway, which
    /// knows the deadline.
    public func respond(to request: APIRequest) async -> APIResponse {
        await answer(request).response
    }

    /// The same, with the API's answer; a page has none.
    package func answer(_ request: APIRequest) async -> (response: APIResponse, answer: Answer?) {
        let version = APIVersion(named: request.header("stripe-version"))
        var id = "req_" + Base62.random(14, from: random)
        if let version, request.header("idempotency-key") != nil {
            id += version.requestMark
        }
        var exchange = Exchange(
            request: request, id: id, deadline: request.receivedAt + limits.deadline)
        // At the latest: a request that is refused early never has its body read.
        defer { request.body.wipe() }
        // A team member's request has passed the firewall on its way to the console.
        if request.member == nil { exchange.passage = firewall?.begin(request) }
        defer { if let passage = exchange.passage { firewall?.end(passage, request) } }
        if let page = Page(request) {
            return (await showChecked(page, &exchange).compressible(as: page), nil)
        }
        if tracer != nil { exchange.timeline = Timeline(from: request.receivedAt) }
        let answer = await admit(&exchange, in: version)
        if let mark = exchange.keyMark, answer.status != 429 { begunKeys.add(mark) }
        record(&exchange, status: answer.status)
        log(exchange, answer)
        if let fault = exchange.fault, answer.replayOf == nil {
            return (await applyingFault(fault, to: exchange.response(answer)), answer)
        }
        return (exchange.response(answer, flags: gateway), answer)
    }

    private func admit(_ exchange: inout Exchange, in version: APIVersion?) async -> Answer {
        guard requestsInFlight < limits.requestsInFlightMax else { return Answer(.overloaded) }
        requestsInFlight += 1
        defer { requestsInFlight -= 1 }
        var answer: Answer
        do throws(APIError) {
            answer = try await serve(&exchange, in: version)
        } catch {
            answer =
                exchange.merchant == nil ? await turnAway(&exchange, for: error) : Answer(error)
        }
        guard let owner = exchange.admitted, answer.contentType == "application/json",
            let shown = ShownIDs(in: answer.body)
        else { return answer }
        do throws(APIError) {
            answer.body = shown.json(
                with: try await names(of: shown.ids, for: owner, by: exchange.deadline))
            return answer
        } catch {
            return Answer(error)
        }
    }

    /// Ends a request in the metrics and in its trace.
    private func record(_ exchange: inout Exchange, status: Int) {
        let (route, now) = (
            exchange.match?.route.template ?? APIRoute.unrecognizedTemplate, loop.now
        )
        count(route, status: status)
        duration.observe(
            microseconds: (now - exchange.request.receivedAt).wholeNanoseconds / 1000, route)
        // A stranger must not fill the collector.
        guard let tracer, let timeline = exchange.timeline,
            exchange.merchant != nil || status >= 500
        else { return }
        let merchant = exchange.merchant.map { "\($0)" } ?? ""
        if timeline.payment == nil {
            timeline.payment = exchange.match.flatMap { PaymentID($0.id) }?.description
        }
        timeline.end(
            route, at: now,
            [
                "http.response.status_code": "\(status)", "sunny.request": exchange.id,
                "sunny.merchant": merchant,
            ], isError: status >= 500)
        let caller = exchange.request.header("traceparent").flatMap { TraceContext(header: $0) }
        var context = tracer.context(
            of: timeline.payment ?? exchange.id, below: caller, route: route, merchant: merchant)
        context.isSampled = tracer.take(
            timeline, as: context, parent: caller?.span, at: loop.wallTime)
        exchange.trace = context
    }

    private func serve(
        _ exchange: inout Exchange, in version: APIVersion?
    ) async throws(APIError) -> Answer {
        let request = exchange.request
        try exchange.headers.read(request)
        let segments = try RequestPath.segments(request.path)
        // Known before the authentication, so that rejections are counted by route too.
        exchange.match = RouteMatch(method: request.method, segments: segments)
        var caller = try await caller(of: request)
        caller.version = version
        if caller.access == .publishable {
            exchange.match = try RouteMatch(request, among: BrowserRoutes.all)
        }
        exchange.merchant = caller.merchant
        // The console's own reading would drown the shop's requests.
        if request.member == nil || request.method != "GET" {
            exchange.logged = (caller.isLive, caller.shownKey)
        }
        exchange.timeline?.addWait(
            "receive and authenticate", from: request.receivedAt, to: loop.now)
        try await passFirewall(&exchange, of: caller)
        guard var match = exchange.match else { throw RequestPath.unrecognized(request) }
        for check in checks.ofRoutes { try check.run(self, caller, match.route, &exchange) }
        try await awaitTurn(of: &exchange, match.route.urgency, caller)
        if !caller.isKeyOfAccount { try await confirmOpen(caller, by: exchange.deadline) }
        if let proof = caller.proof {
            try await spend(proof, at: caller.merchant, by: exchange.deadline)
        }
        if let account = exchange.headers.foreignAccount(in: gateway.clusterVersion) {
            try await confirm(account, isOf: caller, by: exchange.deadline)
        }
        exchange.admitted = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)

        var parameters = try screenedParameters(of: exchange, for: match.route)
        let ids = IncomingIDs(match, parameters, of: caller.merchant)
        if !ids.foreign.isEmpty,
            let passed = try await resolve(ids, in: &match, &parameters, by: caller, exchange)
        {
            return passed
        }
        let subject = RequestFingerprint.Subject(
            caller: caller, method: request.method, segments: segments)
        switch match.route.handler {
        case .upload: return try await upload(exchange, subject)
        case .query(let answer):
            var call = try await call(match, parameters, by: caller, exchange)
            // The console's reading makes nothing, as its audit log would not have it.
            guard request.member == nil,
                let draft = try match.route.testObject?(call.id, context(of: exchange, by: caller))
            else {
                call.reader.keyCheck = MerchantReader.KeyCheck()
                let given = try await answer(&call)
                try await call.reader.confirmKey()
                return given
            }
            try caller.requirePermission(for: match.route, writing: true)
            try call.parameters.finish()
            // The key of a GET has no meaning, and may be that of a later POST.
            var unkeyed = exchange
            unkeyed.headers.idempotencyKey = nil
            return try await send(draft, subject, call.parameters, call.expansion, unkeyed)
        case .command(let read):
            var call = try await call(match, parameters, by: caller, exchange)
            let draft = try read(call.id, &call.parameters, context(of: exchange, by: caller))
            call.parameters.wipeSecrets()
            return try await send(draft, subject, call.parameters, call.expansion, exchange)
        case .browser(let handler):
            let read = try await call(match, parameters, by: caller, exchange)
            var call = BrowserCall(
                id: read.id, parameters: read.parameters, expansion: read.expansion,
                reader: read.reader, context: context(of: exchange, by: caller), subject: subject,
                exchange: exchange)
            return try await answer(&call, by: handler)
        }
    }

    /// Comes before the form is read, so that a refusal costs little. The console has a bound of
    /// its own, and has written its request to the audit log by now.
    private func awaitTurn(
        of exchange: inout Exchange, _ urgency: Urgency, _ caller: Caller
    ) async throws(APIError) {
        guard let gate = gateway.admission, exchange.request.member == nil else { return }
        let mark = exchange.headers.idempotencyKey.map { BegunKeys.mark(of: $0, caller.merchant) }
        let isRetry = mark.map { begunKeys.contains($0) } ?? false
        let owner = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)
        guard await gate.admit(owner, isRetry ? .completion : urgency) else { throw .overloaded }
        exchange.keyMark = mark
    }

    private func context(of exchange: Exchange, by caller: Caller) -> ReadingContext {
        ReadingContext(
            isLive: caller.isLive, merchantName: caller.name,
            now: gateway.agreedTime ?? loop.wallTime, clusterVersion: gateway.clusterVersion,
            random: random, takesCardNumbers: limits.takesCardNumbers,
            origin: exchange.request.origin, version: caller.version, merchant: caller.merchant)
    }

    /// Decodes the form. An upload reads its own.
    private func screenedParameters(
        of exchange: Exchange, for route: APIRoute
    ) throws(APIError) -> Parameters {
        if case .upload = route.handler { return Parameters() }
        let parameters = try exchange.request.parameters()
        if !limits.takesCardNumbers { try parameters.refuseCardFields() }
        try parameters.refuseCardNumbers(key: exchange.headers.idempotencyKey)
        return parameters
    }

    /// Checks the parameters' fates, and reads the expansions that they ask for.
    private func call(
        _ match: RouteMatch, _ screened: Parameters, by caller: Caller, _ exchange: Exchange
    ) async throws(APIError) -> APICall {
        let reader = MerchantReader(service: self, caller: caller, deadline: exchange.deadline)
        var parameters = screened
        parameters.fates = RouteFates.of("\(match.route.method) \(match.route.currentAddress)")
        // A browser's routes read some parameters that those of a secret key refuse.
        if caller.access != .publishable { try parameters.checkFates() }
        var expansion = try Expansion.read(
            &parameters, root: match.route.answer, for: caller.viewer)
        if expansion.reaches("account") {
            expansion.objects.account = try await reader.shownAccount()
        }
        var call = APICall(
            id: match.id, part: match.part, parameters: parameters, expansion: expansion,
            reader: reader)
        if let find = match.route.findID { call.id = try await find(call) }
        return call
    }
}
