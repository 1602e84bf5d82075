public import Environment
public import Gateway
import Payments
public import Primitives
public import Telemetry

/// The merchants' API: takes requests, and answers each of them, whatever it holds.
///
/// Lives on the node's loop like the shards that it calls. It keeps nothing between requests but
/// its directory, its counters and merchants' request logs.
public actor MerchantService {
    let loop: any NodeLoop
    let gateway: any MerchantGateway
    let tokenizer: any CardTokenizer
    let random: any RandomSource
    let limits: MerchantAPILimits
    let guide: (any JurisdictionGuide)?
    /// Knows which addresses messages may be sent to.
    let webhooks: (any WebhookSender)?
    /// Whether some merchants' cards must not come to this node: readable from any thread, so that
    /// a request needs no hop to the loop where there is one jurisdiction.
    public nonisolated let hasForeignMerchants: Bool
    private(set) var directory: MerchantDirectory
    var knownKeys = KnownKeys()
    var callerLimits = CallerLimits()
    /// Of each payment link: see `unpaidSessionCountMax`.
    var unpaidSessions = PeriodCounter<PaymentLinkID>(period: .seconds(3600))
    /// Requests to the payment page. They need no key, and so have a bound of their own.
    var visitsInFlight = 0
    private var counters = RequestCounters()
    public private(set) var requestsInFlight = 0
    private let duration: MetricRegistry.Histogram
    private let tracer: Tracer?
    public nonisolated let activity: MerchantActivity
    /// Idempotency keys whose ordered fault has happened: a retry goes well.
    var faultedKeys: Set<String> = []

    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    public init(
        loop: any NodeLoop, gateway: any MerchantGateway, tokenizer: any CardTokenizer,
        directory: MerchantDirectory, guide: (any JurisdictionGuide)? = nil,
        webhooks: (any WebhookSender)? = nil, random: any RandomSource,
        limits: MerchantAPILimits = MerchantAPILimits(), metrics: MetricRegistry = MetricRegistry(),
        tracer: Tracer? = nil, activity: MerchantActivity = MerchantActivity()
    ) {
        self.activity = activity
        duration = metrics.histogram(
            "sunny_api_request_seconds", "From a request's head to the API's answer.",
            labels: "route")
        self.tracer = tracer
        self.guide = guide
        self.webhooks = webhooks
        hasForeignMerchants =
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

    /// Requests from now on are authenticated by `directory`.
    public func use(_ directory: MerchantDirectory) {
        self.directory = directory
    }

    func count(_ template: String?, status: Int) {
        counters.count(route: template ?? Route.unrecognizedTemplate, status: status)
    }

    /// Counts of answers, sorted by route and status class.
    public var requestCounts: [RequestCount] { counters.all }

    /// Answers a request; never throws, and waits past the deadline only for the gateway, which
    /// knows the deadline.
    public func respond(to request: APIRequest) async -> APIResponse {
        await answer(request).response
    }

    /// The same, with the API's answer; a page has none.
    func answer(_ request: APIRequest) async -> (response: APIResponse, answer: Answer?) {
        var exchange = Exchange(
            request: request, id: "req_" + Base62.random(14, from: random),
            deadline: request.receivedAt + limits.deadline)
        // At the latest: a request that is refused early never has its body read.
        defer { request.body.wipe() }
        if let page = Page(request) { return (await show(page, request, exchange.deadline), nil) }
        if tracer != nil { exchange.timeline = Timeline(from: request.receivedAt) }
        let version = APIVersion(request.header("stripe-version"))
        let answer =
            version == .newest
            ? await admit(&exchange)
            : await Answer.$version.withValue(version) { await admit(&exchange) }
        record(&exchange, status: answer.status)
        log(exchange, answer)
        if let fault = exchange.fault, answer.replayOf == nil {
            return (await applyingFault(fault, to: exchange.response(answer)), answer)
        }
        return (exchange.response(answer), answer)
    }

    private func admit(_ exchange: inout Exchange) async -> Answer {
        guard requestsInFlight < limits.requestsInFlightMax else { return Answer(.overloaded) }
        requestsInFlight += 1
        defer { requestsInFlight -= 1 }
        do throws(APIError) {
            return try await serve(&exchange)
        } catch {
            return Answer(error)
        }
    }

    /// Ends a request in the metrics and in its trace.
    private func record(_ exchange: inout Exchange, status: Int) {
        let (route, now) = (
            exchange.route?.endpoint.template ?? Route.unrecognizedTemplate, loop.now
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
            timeline.payment = exchange.route.flatMap { PaymentID($0.id) }?.description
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

    private func serve(_ exchange: inout Exchange) async throws(APIError) -> Answer {
        let request = exchange.request
        try exchange.headers.read(request)
        let segments = try RequestPath.segments(request.path)
        // Known before the authentication, so that rejections are counted by route too.
        exchange.route = Route(method: request.method, segments: segments)
        let caller = try await caller(of: request, until: exchange.deadline)
        exchange.merchant = caller.merchant
        // The console's own reading would drown the shop's requests.
        if request.member == nil || request.method != "GET" {
            exchange.logged = (caller.isLive, caller.shownKey)
        }
        exchange.timeline?.addWait(
            "receive and authenticate", from: request.receivedAt, to: loop.now)
        guard let route = exchange.route else { throw RequestPath.unrecognized(request) }
        try callerLimits.take(caller, at: loop.now)
        try authorize(caller, for: route.endpoint)
        try exchange.headers.check(caller)
        try readFault(&exchange, caller)
        if let error = misdirection(of: route, by: caller, path: request.path) { throw error }
        guard route.endpoint.resource.version <= gateway.clusterVersion else { throw .beingUpdated }
        let subject = RequestFingerprint.Subject(
            caller: caller, method: request.method, segments: segments)
        if case .upload = route.endpoint.handler { return try await upload(exchange, subject) }
        var parameters = try exchange.parameters()
        try parameters.refuseCardNumbers(key: exchange.headers.idempotencyKey)
        var expansion = try Expansion.read(&parameters, root: route.endpoint.answer)
        if expansion.reaches("account") {
            expansion.objects.account = try await shownAccount(
                Asker(caller: caller, deadline: exchange.deadline))
        }
        let context = ReadingContext(
            isLive: caller.isLive, merchantName: caller.name,
            now: gateway.agreedTime ?? loop.wallTime,
            clusterVersion: gateway.clusterVersion, random: random, origin: request.origin)
        switch route.endpoint.handler {
        case .command(let read):
            let draft = try read(route.id, &parameters, context)
            parameters.wipeSecrets()
            return try await send(draft, subject, parameters, expansion, exchange)
        case .upload: preconditionFailure("an upload has no form")
        case .query(let answer):
            let asker = Asker(caller: caller, deadline: exchange.deadline)
            return try await answer(self, route.id, &parameters, expansion, asker)
        }
    }
}

/// One request on its way through the service.
struct Exchange: Sendable {
    let request: APIRequest
    /// `req_` and fourteen characters.
    let id: String
    let deadline: MonotonicInstant
    var headers = RequestHeaders()
    /// Nil until it is known, and when there is none.
    var route: Route?
    /// What was ordered to go wrong.
    var fault: OrderedFault?
    /// Nil until the caller is known.
    var merchant: MerchantID?
    /// The mode and the key for the merchant's request log; nil for a request that stays out of it.
    var logged: (isLive: Bool, key: String)?
    /// Nil while traces are off.
    var timeline: Timeline?
    var trace: TraceContext?

    init(request: APIRequest, id: String, deadline: MonotonicInstant) {
        self.request = request
        self.id = id
        self.deadline = deadline
    }

    /// Decodes the query, and the body of a POST, which is gone then.
    func parameters() throws(APIError) -> Parameters {
        guard request.method == "POST" else {
            guard request.body.isEmpty else {
                throw .invalid(
                    "The parameters of a \(request.shownMethod) request belong in the "
                        + "query, and its body must be empty.")
            }
            return try FormDecoder.decode(request.query.utf8)
        }
        let type = request.header("content-type").map { type in
            type.prefix { $0 != ";" }.lowercased().filter { $0 != " " && $0 != "\t" }
        }
        guard request.body.isEmpty || type == nil || type == "application/x-www-form-urlencoded"
        else {
            throw .invalid(
                "Invalid request (check that your POST content type is "
                    + "application/x-www-form-urlencoded). This API takes form-encoded bodies, as "
                    + "in `amount=1099&currency=usd&metadata[order]=6735`; JSON is not accepted.")
        }
        defer { request.body.wipe() }
        let sent = try request.body.read { (bytes) throws(APIError) in
            try FormDecoder.decode(bytes)
        }
        guard !request.query.isEmpty else { return sent }
        let addressed = try FormDecoder.decode(request.query.utf8)
        if let entry = addressed.entries.first(where: { $0.isCardData }) {
            addressed.wipeSecrets()
            sent.wipeSecrets()
            throw .invalid(
                "Card data belongs in the body of a request, and never into its URL, which "
                    + "proxies and servers write into their logs.",
                param: APIError.shown(entry.name))
        }
        return try Parameters(addressed.entries + sent.entries)
    }

    /// Adds the common headers.
    func response(_ answer: Answer) -> APIResponse {
        var list: [(name: String, value: String)] = [
            ("Content-Type", answer.contentType),
            ("Cache-Control", "no-cache, no-store"),
            ("Request-Id", id),
            ("Stripe-Version", headers.version),
        ]
        if let key = headers.idempotencyKey { list.append(("Idempotency-Key", key)) }
        if let original = answer.replayOf {
            list.append(("Idempotent-Replayed", "true"))
            list.append(("Original-Request", original))
        }
        if let shouldRetry = answer.shouldRetry {
            list.append(("Stripe-Should-Retry", shouldRetry ? "true" : "false"))
        }
        if let trace { list.append(("traceparent", trace.header)) }
        if let location = answer.location { list.append(("Location", location)) }
        return APIResponse(status: answer.status, headers: list, body: answer.body)
    }
}

/// A status and a body, before the headers that every answer has.
struct Answer: Sendable {
    /// The version of the request that is being served, so that no route can leave it out.
    @TaskLocal static var version = APIVersion.newest

    var status: Int
    var body: [UInt8]
    var contentType = "application/json"
    var shouldRetry: Bool?
    /// The id of the request that was answered first, when this answer repeats its.
    var replayOf: String?
    /// Where the request should have gone.
    var location: String?
    var errorCode: String?
    /// Of a command.
    var outcome: Outcome?

    /// 200 with an object.
    init(_ body: (inout JSONWriter) -> Void) {
        status = 200
        self.body = JSONWriter.object(in: Self.version, body)
    }

    /// 200 with a page of a list.
    init<Item>(
        list items: [Item], url: String, hasMore: Bool, _ members: (inout JSONWriter, Item) -> Void
    ) {
        self.init { writer in
            writer.list(url: url, hasMore: hasMore) { writer in
                for item in items { writer.object { members(&$0, item) } }
            }
        }
    }

    /// 200 with a merchant's bytes, which no browser is to show.
    init(download bytes: [UInt8]) {
        status = 200
        body = bytes
        contentType = "application/octet-stream"
    }

    init(_ error: APIError) {
        status = error.status
        errorCode = error.code
        shouldRetry = error.shouldRetry
        location = error.location
        body = JSONWriter.object(in: Self.version) { $0.error(error) }
    }
}
