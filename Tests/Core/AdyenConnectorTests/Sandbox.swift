import AdyenConnector
import Clearing
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

/// One account at the simulated Adyen, and the transport's work of filling a call's gaps.
final class Sandbox {
    private var adyen = SimulatedAdyen()
    var account = ProcessorAccount(name: "Shop", apiKey: "AQEkey", noticeSecret: Sandbox.secret)
    var now = Timestamp(milliseconds: 1_800_000_000_000)
    var traces = TraceAllocator(shard: 3, next: 1)
    private(set) var lines: [ProcessorLine] = []
    /// The bodies of the calls so far.
    private(set) var bodies: [JSONValue] = []
    /// The notifications that were not taken yet.
    var mail: [[UInt8]] = []
    var omitsOptionalMembers = false
    private var seed: UInt64 = 0

    static let secret = String(repeating: "5A", count: 32)
    static let credential = LinkCredential(
        apiKey: Secret("AQEkey"), noticeSecrets: [Secret(secret)], account: "Shop")
    private static let origin = "http://adyen.test"

    var savedCards: [SimulatedSavedCard] { adyen.savedCards }
    var story: [ProcessorLine.Kind] { lines.map(\.kind) }

    func send(_ call: WebCall, number: String = "", fault: CallFault? = nil) -> WebAnswer {
        let body = call.body.flatMap { part -> [UInt8] in
            switch part {
            case .text(let bytes): bytes
            case .account: Array("Shop".utf8)
            case .cardNumber: Array(number.utf8)
            case .verificationCode(let before, let after): Array("\(before)123\(after)".utf8)
            case .ifNumber(let listed, let text): listed == number ? Array(text.utf8) : []
            default: []
            }
        }
        bodies.append(JSONValue(parsing: body) ?? .null)
        let connector = AdyenConnector()
        let base = connector.address(of: call.service, isLive: false)!.split(separator: "/")
            .dropFirst(2)
        let headers: WebHeaders = call.headers.map { line in
            let name = line.prefix { $0 != ":" }
            return (String(name), String(line.dropFirst(name.count + 2)))
        }
        let request = WebRequest(
            call.method,
            "/" + base.joined(separator: "/")
                + call.target.replacing(WebCall.accountGap, with: "Shop"),
            headers: headers + connector.headers(of: Self.credential, for: call.service), body: body
        )
        let response = run { $0.onRequest(request, fault: fault, &$1) }
        return WebAnswer(to: call.name, status: response.status, body: response.body)
    }

    /// A browser posts a form, and may be sent on.
    @discardableResult
    func post(_ url: String, _ form: String) -> String? {
        let request = WebRequest(
            "POST", String(url.dropFirst(Self.origin.count)), body: Array(form.utf8))
        return run { $0.onRequest(request, fault: nil, &$1) }.header("location")
    }

    @discardableResult
    func order(_ command: ProcessorCommand) -> Int { run { $0.onCommand(command, &$1) } }

    func act(_ act: ProcessorAct, on payment: String) -> Bool {
        run { $0.onAct(act, payment: payment, &$1) }
    }

    func pass(seconds: Int64) {
        now = now.advanced(byMilliseconds: seconds * 1000)
        run { _, _ in }
    }

    /// Empties the mail.
    @discardableResult
    func notices() throws -> [ProcessorNotice] {
        defer { mail = [] }
        let credential = LinkCredential(
            apiKey: Secret("AQEkey"), noticeSecrets: [Secret(account.noticeSecret)], account: "Shop"
        )
        return try mail.flatMap {
            try AdyenConnector().notices(
                in: delivery(of: $0), credential: credential, isLive: account.isLive, now: now)
        }
    }

    func delivery(of body: [UInt8]) -> WebRequest {
        let headers = SimulatedAdyen.headers(of: body, for: account, at: now)
        return WebRequest("POST", "/notices/adyen", headers: headers, body: body)
    }

    /// Sends an operation's message, and the one that follows it.
    func send(_ operation: LinkOperation, number: String, fault: CallFault? = nil) throws -> Reading
    {
        let connector = AdyenConnector()
        let call = try #require(connector.message(for: operation).flatMap { WebCall($0) })
        let reading = connector.read(
            send(call, number: number, fault: fault).message, to: operation)
        guard case .follow(let message) = reading else { return reading }
        return connector.read(send(try #require(WebCall(message))).message, to: operation)
    }

    func send(_ kind: StoredCardOrder.Kind, fault: CallFault? = nil) throws -> StoredCardReading {
        let calls = try #require(AdyenConnector().storedCards)
        let order = StoredCardOrder(kind, account: nil)
        return calls.read(send(try #require(calls.call(for: order)), fault: fault), to: order)
    }

    static func notices(in body: [UInt8], _ credential: LinkCredential = credential)
        throws(NoticeFault) -> [ProcessorNotice]
    {
        try AdyenConnector().notices(
            in: WebRequest("POST", "/notices/adyen", body: body), credential: credential,
            isLive: false, now: Timestamp(milliseconds: 0))
    }

    private func run<Result>(_ input: (inout SimulatedAdyen, inout ProcessorTurn) -> Result)
        -> Result
    {
        seed += 1
        var turn = ProcessorTurn(now: now, origin: Self.origin, accounts: [account], seed: seed)
        turn.omitsOptionalMembers = omitsOptionalMembers
        adyen.onTime(&turn)
        let result = input(&adyen, &turn)
        lines += turn.lines
        mail += turn.notifications.map(\.body)
        return result
    }
}

/// A confirmed payment with manual capture, whose messages the test sends.
final class Purchase {
    let sandbox: Sandbox
    let connector = AdyenConnector()
    private(set) var payment: Payment
    private let number: String
    private let arrangement: Arrangement
    private static let request = AcquirerRequest.authorization(attempt: 0)
    static let merchant = MerchantID(stem: IdentifierStem("0001Merchant12345")!)
    static let present = ConfirmationContext(
        redirect: Redirect(origin: "http://sunny.test", returnURL: nil))

    /// - Parameter number: nil for Adyen's page.
    init(
        _ number: String? = "4242424242424242", at sandbox: Sandbox = Sandbox(),
        amount: Int64 = 2000,
        currency: String = "eur", presence: ConfirmationContext = present, challenges: Bool = false,
        billing: BillingDetails? = nil, keyTurn: Int? = nil, saves: Bool = false,
        stored: ProcessorCard? = nil
    ) throws {
        var arrangement = Arrangement()
        (arrangement.naming, arrangement.keyTurn) = (
            keyTurn == nil ? .unnamed : .payment(nil), keyTurn
        )
        self.arrangement = arrangement
        self.sandbox = sandbox
        self.number = number ?? ""
        var details = TermsDetails(statementText: "SHOP* A&B=C")
        if saves { details.futureUsage = .offSession }
        let terms = PaymentTerms(
            amount: Money(minorUnits: amount, currency: try #require(Currency(code: currency))),
            capture: .manual, description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [],
            details: details)
        payment = Payment(
            PaymentCreated(
                id: PaymentID(stem: try #require(IdentifierStem("0001Payment123456"))),
                merchant: Self.merchant, isLive: sandbox.account.isLive, at: sandbox.now,
                terms: terms, clientSecret: "secret",
                method: try Self.method(number, billing, stored: stored)))
        try run(.confirm(method: nil, presence, authenticates: challenges))
    }

    static func method(
        _ number: String?, _ given: BillingDetails? = nil, stored: ProcessorCard? = nil
    ) throws
        -> PaymentMethodSnapshot
    {
        let card =
            try stored?.facts(at: "adyen", payee: .gateway)
            ?? number.map { try CardNumber($0.utf8) }.map {
                CardFacts(
                    brand: $0.brand, lastFour: $0.lastFour,
                    expiry: CardExpiry(month: 4, year: 2040)!,
                    funding: .credit, fingerprint: "f", hasVerificationCode: true)
            }
        var billing = BillingDetails()
        billing.name = #"Ada","number":"1"#
        return PaymentMethodSnapshot(
            id: PaymentMethodID(stem: try #require(IdentifierStem("0001Method1234567"))),
            instrument: card.map(Instrument.card) ?? .processorPage, billing: given ?? billing)
    }

    var attempt: Attempt { payment.attempts[0] }

    private var context: DecisionContext {
        var context = DecisionContext(
            now: sandbox.now, link: "adyen", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0),
            currencies: connector.abilities.currencies)
        (context.arrangement, context.linkChallenges) = (arrangement, true)
        return context
    }

    func run(_ commands: PaymentCommand?...) throws {
        for case let command? in commands {
            for event in try payment.decide(command, in: context, traces: &sandbox.traces).get() {
                try payment.evolve(event)
            }
        }
    }

    var request: LinkOperation {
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

    func question(_ kind: LinkOperation.Kind) throws -> LinkOperation {
        try #require(LinkOperation(kind, about: attempt, of: payment))
    }

    func answer(to operation: LinkOperation, _ fault: CallFault? = nil) throws -> WebAnswer {
        let call = try #require(connector.message(for: operation).flatMap { WebCall($0) })
        return sandbox.send(call, number: number, fault: fault)
    }

    func send(_ operation: LinkOperation, _ fault: CallFault? = nil) throws -> Reading {
        try sandbox.send(operation, number: number, fault: fault)
    }

    /// Sends the request, and gives the payment its result.
    @discardableResult
    func hold(_ fault: CallFault? = nil) throws -> Reading {
        let operation = request
        let reading = try send(operation, fault)
        let input = reading.input(
            for: Self.request, operation, sentVerificationCode: true, acceptedFor: .seconds(60))
        try run(input.first, input.command)
        return reading
    }

    /// The answer does not come, or the customer's time is over.
    func giveUp() throws { try run(.unanswered(Self.request, .mismatchedAnswer)) }

    /// Sends the next effect, and gives the payment its result.
    @discardableResult
    func effect(_ fault: CallFault? = nil) throws -> Reading {
        let reading = try send(nextEffect, fault)
        try run(payment.nextEffect.flatMap { reading.command(for: $0) })
        return reading
    }

    /// Gives the payment the notices that have come.
    @discardableResult
    func hear() throws -> [ProcessorNotice.Fact] {
        try sandbox.notices().map { notice in
            let input = notice.input(for: attempt, of: payment)
            try run(input.first, input.command)
            if case .disputed(let dispute) = notice.fact {
                var clearing = PaymentClearing(payment, in: context)
                try clearing.take(dispute, attempt: 0)
                for event in clearing.events { try payment.evolve(event) }
            }
            return notice.fact
        }
    }

    /// Returns the notices that follow the capture.
    @discardableResult
    func charge() throws -> [ProcessorNotice.Fact] {
        try hold()
        try sandbox.notices()
        try run(.capture(amount: nil))
        #expect(try effect() == .accepted())
        return try hear()
    }

    func refund(_ amount: Int64) throws {
        try run(.refund(amount: amount, reason: nil, metadata: []))
    }
}

extension Reading {
    var facts: ProcessorFacts? { if case .approved(_, _, let facts) = self { facts } else { nil } }
    var action: CustomerAction? { if case .accepted(_, let action) = self { action } else { nil } }
    var isAccepted: Bool { if case .accepted = self { true } else { false } }

    static func declined(_ reason: Decline.Reason, _ code: String) -> Reading {
        .declined(Decline(reason: reason, responseCode: code))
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
