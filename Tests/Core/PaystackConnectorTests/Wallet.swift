import Connectors
import Payments
import PaystackConnector
import Primitives
import Processors
import Testing
import WebWire

/// A simulated account, and the messages of its latest payment of 500.00 kes.
final class Wallet {
    let connector = PaystackConnector()
    var account = ProcessorAccount(name: "shop", apiKey: "sk_test_1", noticeSecret: "")
    let credential = LinkCredential(apiKey: Secret("sk_test_1"), noticeSecrets: [])
    var email: String?
    /// The faults of the next calls.
    var faults: [CallFault?] = []
    /// Replaces a text in every answer.
    var forgery: (String, String)?
    private(set) var now = Wallet.start
    private(set) var lines: [ProcessorLine] = []
    private(set) var events: [[UInt8]] = []
    private(set) var lastBody = JSONValue.null
    private var paystack = SimulatedPaystack()
    private var traces = TraceAllocator(shard: 3, next: 1)
    private var draft: LinkOperation.Draft?

    static let start = Timestamp(milliseconds: 1_800_000_000_000)
    static let amount: Int64 = 50_000

    var refunded: [Int64] { lines.filter { $0.kind == .refund }.map(\.amount) }

    /// Begins another payment, and sends nothing.
    func begin() throws {
        var billing = BillingDetails()
        billing.email = email
        let phone = PhoneFacts(
            provider: .mpesa, country: try #require(Country(code: "KE")), lastFour: "0000",
            fingerprint: "f")
        let method = PaymentMethodSnapshot(
            id: PaymentMethodID(stem: try #require(IdentifierStem("0001Method1234567"))),
            instrument: .regional(.mobileMoney(phone)), billing: billing)
        draft = LinkOperation.Draft(
            authorization: newTrace(), currency: try #require(Currency(code: "kes")),
            method: method, presence: ConfirmationContext(), storesCard: false,
            arrangement: Arrangement(), account: nil, mayCarryNumber: false)
    }

    private func newTrace() -> AcquirerTrace { traces.allocate(link: "paystack", at: now) }

    func operation(_ kind: LinkOperation.Kind) -> LinkOperation {
        LinkOperation(kind, draft!.authorization, amount: Self.amount, of: draft!, isRepeat: false)
    }

    /// One refund: its first sending, a repetition, and one after the quiet time.
    func refund(_ amount: Int64) -> (
        first: LinkOperation, again: LinkOperation, late: LinkOperation
    ) {
        let trace = newTrace()
        let again = LinkOperation(.refund, trace, amount: amount, of: draft!, isRepeat: true)
        var late = again
        late.isKeyExpired = true
        return (
            LinkOperation(.refund, trace, amount: amount, of: draft!, isRepeat: false), again, late
        )
    }

    @discardableResult
    func prompt() throws -> Reading {
        try begin()
        return try send(operation(.authorize))
    }

    func lookUp() throws -> Reading { try send(operation(.lookUp)) }
    func close() throws -> Reading { try send(operation(.reverse(draft!.authorization))) }

    /// A prompt that is paid.
    @discardableResult
    func sell() throws -> PayerCredit {
        try prompt()
        return play("pay")
    }

    @discardableResult
    func play(_ act: String) -> PayerCredit {
        let request = WebRequest(
            "POST", "/payer/\(operation(.lookUp).reference)", body: Array("act=\(act)".utf8))
        #expect(run { $0.onRequest(request, fault: nil, &$1) }.status == 200)
        let id = lines.last?.payment ?? ""
        draft?.processor = ProcessorFacts(id: id)
        return PayerCredit(id: id, amount: Self.amount, currency: "kes")
    }

    /// Sends an operation's message, and those that follow it.
    func send(_ operation: LinkOperation) throws -> Reading {
        var reading = Reading.follow(try #require(connector.message(for: operation)))
        for _ in 0...Reading.followCountMax {
            guard case .follow(let message) = reading else { break }
            reading = connector.read(answer(try #require(WebCall(message))).message, to: operation)
        }
        return reading
    }

    /// The parts of the listing since the start.
    func parts() async throws -> [[BookLine]] {
        var (parts, rest) = ([[BookLine]](), Optional(BookPeriod(start: Self.start)))
        while let period = rest {
            let part = try await connector.listing(of: period) { answer($0) }
            parts.append(part?.lines ?? [])
            rest = part?.rest
        }
        return parts
    }

    func answer(_ call: WebCall) -> WebAnswer {
        let body = call.body.flatMap {
            if case .text(let bytes) = $0 { bytes } else { Array("254710000000".utf8) }
        }
        lastBody = JSONValue(parsing: body) ?? .null
        let request = WebRequest(
            call.method, call.target, headers: connector.headers(of: credential, for: call.service),
            body: body)
        let fault = faults.isEmpty ? nil : faults.removeFirst()
        var response = run { $0.onRequest(request, fault: fault, &$1) }
        if let (old, new) = forgery { response.body.replace(old.utf8, with: new.utf8) }
        return WebAnswer(to: call.name, status: response.status, body: response.body)
    }

    func batch(after last: String? = nil) async throws(BooksFault) -> ProcessorBatch? {
        try await connector.batch(after: last, since: Self.start) { answer($0) }
    }

    func notices(_ body: [UInt8], isLive: Bool = false) throws(NoticeFault) -> [ProcessorNotice] {
        let headers = SimulatedPaystack.headers(of: body, for: account, at: now)
        return try connector.notices(
            in: WebRequest("POST", "/", headers: headers, body: body), credential: credential,
            isLive: isLive, now: now)
    }

    func order(_ command: ProcessorCommand) { #expect(run { $0.onCommand(command, &$1) } > 0) }

    /// Refunds a payment in the dashboard.
    func refund(_ amount: Int64, of credit: PayerCredit) {
        #expect(run { $0.onAct(.refund(amount), payment: credit.id, &$1) })
    }

    func pass(seconds: Int64) { now = now.advanced(byMilliseconds: seconds * 1000) }

    private func run<Result>(_ input: (inout SimulatedPaystack, inout ProcessorTurn) -> Result)
        -> Result
    {
        var turn = ProcessorTurn(
            now: now, origin: "http://paystack.test", accounts: [account], seed: 1)
        paystack.onTime(&turn)
        let result = input(&paystack, &turn)
        lines += turn.lines
        events += turn.notifications.map(\.body)
        return result
    }
}
