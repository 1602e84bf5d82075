import Connectors
import Payments
import PixConnector
import Primitives
import Processors
import Testing
import WebWire

/// One simulated account, and the transport's work: gaps, the token and the bank's time.
final class Sandbox {
    /// 2027-01-15, 08:00 UTC.
    static let start = Timestamp(milliseconds: 1_800_000_000_000)

    let connector = PixConnector()
    var traces = TraceAllocator(shard: 3, next: 1)
    /// The faults of the next calls.
    var faults: [CallFault?] = []
    /// Changes each answer's text.
    var distort: (String) -> String = { $0 }
    /// Changes each answer's status.
    var restate: (Int) -> Int = { $0 }
    private(set) var now = start
    private(set) var story: [ProcessorLine.Kind] = []
    private(set) var lastBody = JSONValue.null
    private var bank = SimulatedPix()
    private var seed: UInt64 = 0
    private let account = ProcessorAccount(name: "a@b.br", apiKey: "id:secret", noticeSecret: "")

    func send(_ call: WebCall) -> WebAnswer {
        let body = call.body.flatMap { part -> [UInt8] in
            if case .text(let bytes) = part { return bytes }
            return Array((part == .account ? account.name : "12345678909").utf8)
        }
        lastBody = JSONValue(parsing: body) ?? .null
        let grant = post("/oauth/token", "grant_type=client_credentials")
        let token = JSONValue(parsing: grant.body)?["access_token"].text ?? ""
        let request = WebRequest(
            call.method, call.target, headers: [("Authorization", "Bearer \(token)")], body: body)
        let fault = faults.isEmpty ? nil : faults.removeFirst()
        let response = run { $0.onRequest(request, fault: fault, &$1) }
        let text = distort(String(decoding: response.body, as: UTF8.self))
        return WebAnswer(
            to: call.name, status: restate(response.status), body: Array(text.utf8),
            completeUntil: response.header("date").flatMap { WebTime.time(header: $0) })
    }

    func post(_ path: String, _ form: String) -> WebResponse {
        let request = WebRequest(
            "POST", path, headers: [("Authorization", "Basic aWQ6c2VjcmV0")], body: Array(form.utf8)
        )
        return run { $0.onRequest(request, fault: nil, &$1) }
    }

    /// Follows the answers to their result.
    func perform(_ operation: LinkOperation) throws -> Reading {
        var reading = Reading.follow(try #require(connector.message(for: operation)))
        while case .follow(let message) = reading {
            reading = connector.read(send(try #require(WebCall(message))).message, to: operation)
        }
        return reading
    }

    func order(_ command: ProcessorCommand) { _ = run { $0.onCommand(command, &$1) } }

    func act(_ act: ProcessorAct, on payment: String) -> Bool {
        run { $0.onAct(act, payment: payment, &$1) }
    }

    func pass(hours: Int64) {
        now = now.advanced(byMilliseconds: hours * 3_600_000)
        run { _, _ in }
    }

    func batch(after last: String?) async throws(BooksFault) -> ProcessorBatch? {
        try await connector.batch(after: last, since: Self.start) { send($0) }
    }

    private func run<Result>(_ input: (inout SimulatedPix, inout ProcessorTurn) -> Result) -> Result
    {
        seed += 1
        var turn = ProcessorTurn(now: now, origin: "", accounts: [account], seed: seed)
        bank.onTime(&turn)
        defer { story += turn.lines.map(\.kind) }
        return input(&bank, &turn)
    }
}

/// An attempt of 20.05 reais, whose messages the test sends.
final class Purchase {
    let sandbox: Sandbox
    private var draft: LinkOperation.Draft

    init(at sandbox: Sandbox = Sandbox(), taxID: TaxID.Kind? = nil, name: String? = nil) throws {
        self.sandbox = sandbox
        var billing = BillingDetails()
        billing.name = name
        let method = PaymentMethodSnapshot(
            id: PaymentMethodID(stem: try #require(IdentifierStem("0001Payment123456"))),
            instrument: .regional(.pix(taxID)), billing: billing)
        draft = LinkOperation.Draft(
            authorization: sandbox.traces.allocate(link: "pix", at: sandbox.now),
            currency: try #require(Currency(code: "brl")), method: method,
            presence: ConfirmationContext(), storesCard: false, arrangement: Arrangement(),
            account: nil, mayCarryNumber: true)
    }

    var reference: ProcessorReference { operation(.lookUp).attemptReference }

    func operation(_ kind: LinkOperation.Kind) -> LinkOperation {
        LinkOperation(kind, draft.authorization, amount: 2005, of: draft, isRepeat: false)
    }

    @discardableResult
    func ask() throws -> Reading { try sandbox.perform(operation(.authorize)) }
    func lookUp() throws -> Reading { try sandbox.perform(operation(.lookUp)) }
    func close() throws -> Reading { try sandbox.perform(operation(.reverse(draft.authorization))) }

    @discardableResult
    func act(_ word: String) -> Int { sandbox.post("/payer/\(reference)", "act=\(word)").status }

    func paid() throws -> Purchase {
        try ask()
        act("pay")
        draft.processor = ProcessorFacts(id: try #require(try lookUp().credits.first).id)
        return self
    }

    func refund(_ amount: Int64, isRepeat: Bool = false) -> LinkOperation {
        let trace = sandbox.traces.allocate(link: "pix", at: sandbox.now)
        return LinkOperation(.refund, trace, amount: amount, of: draft, isRepeat: isRepeat)
    }

    func notices() throws -> [ProcessorNotice] {
        let lookUp = operation(.lookUp)
        let call = try #require(sandbox.connector.message(for: lookUp).flatMap { WebCall($0) })
        return sandbox.connector.notices(in: sandbox.send(call), to: lookUp)
    }
}

extension Reading {
    var credits: [PayerCredit] { if case .received(let all) = self { all } else { [] } }
    var isDeclined: Bool { if case .declined = self { true } else { false } }
}
