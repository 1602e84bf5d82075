import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

/// One simulated account, and the transport's work of filling a call's gaps.
final class Sandbox {
    var stripe = SimulatedStripe()
    var account = ProcessorAccount(name: "shop", apiKey: "sk_test_1", noticeSecret: "whsec_1")
    var now = Timestamp(milliseconds: 1_800_000_000_000)
    /// The faults of the next calls.
    var faults: [CallFault?] = []
    private(set) var calls: [WebCall] = []
    private(set) var lines: [ProcessorLine] = []
    private(set) var events: [[UInt8]] = []
    private var toldCount = 0
    private var seed: UInt64 = 0
    var omitsOptionalMembers = false
    var traces = TraceAllocator(shard: 3, next: 1)

    var story: [ProcessorLine.Kind] { lines.map(\.kind) }

    var credential: LinkCredential {
        LinkCredential(apiKey: Secret("sk_test_1"), noticeSecrets: [Secret("whsec_1")])
    }

    func send(_ call: WebCall, number: String = "") -> WebAnswer {
        calls.append(call)
        let body = call.body.flatMap { part -> [UInt8] in
            switch part {
            case .text(let bytes): bytes
            case .cardNumber: Array(number.utf8)
            case .verificationCode(let before, let after): Array("\(before)123\(after)".utf8)
            case .testToken: Array(TestCards.token(of: try! CardNumber(number.utf8)).utf8)
            default: []
            }
        }
        let headers: WebHeaders = call.headers.map { line in
            let name = line.prefix { $0 != ":" }
            return (String(name), String(line.dropFirst(name.count + 2)))
        }
        let request = WebRequest(
            call.method, "/v1" + call.target,
            headers: headers + StripeConnector().headers(of: credential, for: call.service),
            body: body)
        let fault = faults.isEmpty ? nil : faults.removeFirst()
        let response = run { $0.onRequest(request, fault: fault, &$1) }
        return WebAnswer(to: call.name, status: response.status, body: response.body)
    }

    /// Sends an operation's message, and those that follow it.
    func send(_ operation: LinkOperation, number: String) throws -> Reading {
        let connector = StripeConnector()
        var reading = Reading.follow(try #require(connector.message(for: operation)))
        for _ in 0...Reading.followCountMax {
            guard case .follow(let message) = reading else { break }
            let answer = send(try #require(WebCall(message)), number: number)
            reading = connector.read(answer.message, to: operation)
        }
        return reading
    }

    /// A browser posts a form, and is sent to the result.
    @discardableResult
    func post(_ url: String, _ form: String) -> String? {
        let request = WebRequest(
            "POST", String(url.dropFirst(Self.origin.count)),
            headers: [("Content-Type", "application/x-www-form-urlencoded")], body: Array(form.utf8)
        )
        return run { $0.onRequest(request, fault: nil, &$1) }.header("location")
    }

    @discardableResult
    func order(_ command: ProcessorCommand) -> Int { run { $0.onCommand(command, &$1) } }

    @discardableResult
    func act(_ act: ProcessorAct, on payment: String) -> Bool {
        run { $0.onAct(act, payment: payment, &$1) }
    }

    /// The notices of all events since the last call, with the look-ups that a node makes.
    func told() throws -> [ProcessorNotice] {
        defer { toldCount = events.count }
        return try events[toldCount...].flatMap { try told($0) }
    }

    func told(_ event: [UInt8]) throws -> [ProcessorNotice] {
        let (connector, request) = (StripeConnector(), delivery(of: event))
        let direct = try notices(in: request)
        guard direct.isEmpty, let call = connector.lookUp(for: request) else { return direct }
        return try #require(connector.notices(in: request, lookedUp: send(call)))
    }

    func pass(days: Int64) {
        now = now.advanced(byMilliseconds: days * CivilDay.milliseconds)
        run { _, _ in }
    }

    func delivery(of event: [UInt8]) -> WebRequest {
        let headers = SimulatedStripe.headers(of: event, for: account, at: now)
        return WebRequest("POST", "/notices/stripe", headers: headers, body: event)
    }

    func notices(in request: WebRequest) throws(NoticeFault) -> [ProcessorNotice] {
        try StripeConnector().notices(in: request, credential: credential, isLive: false, now: now)
    }

    private static let origin = "http://stripe.test"

    private func run<Result>(
        _ input: (inout SimulatedStripe, inout ProcessorTurn) -> Result
    ) -> Result {
        seed += 1
        var turn = ProcessorTurn(now: now, origin: Self.origin, accounts: [account], seed: seed)
        turn.omitsOptionalMembers = omitsOptionalMembers
        stripe.onTime(&turn)
        let result = input(&stripe, &turn)
        lines += turn.lines
        events += turn.notifications.map(\.body)
        return result
    }
}

/// A confirmed payment of 2,000 units with manual capture, whose messages the test sends.
final class Purchase {
    let sandbox: Sandbox
    let connector = StripeConnector()
    private(set) var payment: Payment
    private let number: String
    private let arrangement: Arrangement
    private static let request = AcquirerRequest.authorization(attempt: 0)
    static let merchant = MerchantID(stem: IdentifierStem("0001Merchant12345")!)
    static let present = ConfirmationContext(
        redirect: Redirect(origin: "http://sunny.test", returnURL: nil))

    init(
        _ number: String = "4242424242424242", method: PaymentMethodSnapshot? = nil,
        at sandbox: Sandbox = Sandbox(),
        amount: Int64 = 2000, currency: String = "usd", presence: ConfirmationContext = present,
        usesPage: Bool = false, saves: Bool = false, challenges: Bool = false, keyTurn: Int? = nil
    ) throws {
        self.sandbox = sandbox
        self.number = number
        var arrangement = Arrangement(prepares: true, usesPage: usesPage)
        arrangement.keyTurn = keyTurn
        self.arrangement = arrangement
        let terms = PaymentTerms(
            amount: Money(minorUnits: amount, currency: try #require(Currency(code: currency))),
            capture: .manual, description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [],
            details: TermsDetails(
                statementText: "SHOP* A&B=C", futureUsage: saves ? .offSession : nil))
        let stem = try #require(IdentifierStem("0001Payment123456"))
        payment = Payment(
            PaymentCreated(
                id: PaymentID(stem: stem), merchant: Self.merchant, isLive: sandbox.account.isLive,
                at: sandbox.now,
                terms: terms, clientSecret: "secret", method: try method ?? Self.method(number)))
        try run(.confirm(method: nil, presence, authenticates: challenges))
    }

    static func method(_ number: String) throws -> PaymentMethodSnapshot {
        let card = try CardNumber(number.utf8)
        let facts = CardFacts(
            brand: card.brand, lastFour: card.lastFour,
            expiry: try #require(CardExpiry(month: 4, year: 2040)), funding: .credit,
            fingerprint: "f", hasVerificationCode: true)
        var billing = BillingDetails()
        billing.name = "Ada & amount=1"
        return PaymentMethodSnapshot(
            id: PaymentMethodID(stem: try #require(IdentifierStem("0001Method1234567"))),
            instrument: .card(facts), billing: billing)
    }

    func run(_ command: PaymentCommand?) throws {
        guard let command else { return }
        var context = DecisionContext(
            now: sandbox.now, link: "stripe", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0),
            currencies: connector.abilities.currencies)
        (context.arrangement, context.linkChallenges) = (arrangement, true)
        for event in try payment.decide(command, in: context, traces: &sandbox.traces).get() {
            try payment.evolve(event)
        }
    }

    /// Stripe's id of the intent.
    var intent: String { payment.attempts[0].processor?.id ?? "" }

    /// The preparation, and after it the hold.
    var nextRequest: LinkOperation {
        var operation = LinkOperation(Self.request, of: payment)!
        operation.mayCarryNumber = sandbox.account.takesCardNumbers
        return operation
    }

    var nextEffect: LinkOperation {
        get throws {
            try #require(
                payment.nextEffect.flatMap { LinkOperation($0, of: payment, isRepeat: true) })
        }
    }

    func answer(to operation: LinkOperation) throws -> WebAnswer {
        let call = try #require(connector.message(for: operation).flatMap { WebCall($0) })
        return sandbox.send(call, number: number)
    }

    func send(_ operation: LinkOperation) throws -> Reading {
        try sandbox.send(operation, number: number)
    }

    /// Sends the next request, and gives the payment its result.
    @discardableResult
    func step() throws -> Reading {
        let operation = nextRequest
        let reading = try send(operation)
        let input = reading.input(
            for: Self.request, operation, sentVerificationCode: true, acceptedFor: .seconds(60))
        try run(input.first)
        try run(input.command)
        return reading
    }

    @discardableResult
    func hold(_ fault: CallFault? = nil) throws -> Reading {
        try step()
        sandbox.faults = [fault]
        return try step()
    }

    func lookUp() throws -> Reading {
        try send(try #require(LinkOperation(.lookUp, about: payment.attempts[0], of: payment)))
    }

    /// Sends the next effect, and gives the payment its result.
    @discardableResult
    func effect(_ faults: CallFault?..., isKeyExpired: Bool = false) throws -> Reading {
        var operation = try nextEffect
        operation.isKeyExpired = isKeyExpired
        sandbox.faults = faults
        let reading = try send(operation)
        try run(payment.nextEffect.flatMap { reading.command(for: $0) })
        return reading
    }

    @discardableResult
    func charge() throws -> Purchase {
        try hold()
        try run(.capture(amount: nil))
        #expect(try effect() == .approved())
        return self
    }

    func refund(_ amount: Int64) throws {
        try run(.refund(amount: amount, reason: nil, metadata: []))
    }
}

extension Reading {
    var isApproval: Bool { if case .approved = self { true } else { false } }
    var url: String? { if case .accepted(_, let action) = self { action?.url } else { nil } }

    static func declined(_ reason: Decline.Reason, _ code: String) -> Reading {
        .declined(Decline(reason: reason, responseCode: code))
    }
}

extension WebCall {
    /// The parameters before the first gap.
    var form: [String: String] {
        guard case .text(let bytes)? = body.first else { return [:] }
        return Dictionary(FormText.pairs(bytes).map { ($0.name, $0.value) }) { $1 }
    }
}

extension JSONValue {
    /// The same with another value at the end of a path.
    func with(_ path: ArraySlice<String>, _ value: JSONValue) -> JSONValue {
        guard let name = path.first else { return value }
        return .object(
            members.filter { $0.name != name } + [
                Member(name, self[name].with(path.dropFirst(), value))
            ])
    }
}
