public import Acquirer
import Crypto
public import Primitives
public import WebWire

// A bank with the central bank's Pix API, after its OpenAPI file.
//
//   POST /oauth/token   an access token for client credentials
//   /cob/…, /pix…       PixAPI
//   /payer…             PayerPage, for browsers
//
// All its times are those of the test clock, which its `Date` header tells.

/// A simulated bank that receives Pix.
public struct SimulatedPix: SimulatedProcessor {
    private var bank = PixBank()

    private static let tokenSeconds: Int64 = 3600

    public static let noticePath = "/pix"
    public static let hasPureReads = true

    public init() {}

    public static func group(of request: WebRequest) -> MessageGroup {
        switch (request.method, request.path.prefix(5)) {
        case ("PUT", "/cob/"): .authorization
        case ("PUT", "/pix/"): .advice
        case ("PATCH", "/cob/"): .reversal
        default: .all
        }
    }

    public static func headers(
        of notification: [UInt8], for account: ProcessorAccount, at now: Timestamp
    ) -> WebHeaders {
        [("Content-Type", "application/json")]
    }

    public mutating func onRequest(
        _ request: WebRequest, fault: CallFault?, _ turn: inout ProcessorTurn
    ) -> WebResponse {
        let clock = turn.clock
        let visit = PayerPage.visit(
            request, waiting: { bank.waiting(at: clock) },
            bill: { bank.charges[$0]?.bill(at: clock) })
        switch visit {
        case .answered(let page): return page
        case .act(let act, let txid):
            bank.perform(act, on: txid, &turn)
            return PayerPage.done(act)
        case nil:
            var response: WebResponse
            do { response = try call(request, fault, &turn) } catch { response = error.response }
            response.headers.append(("Date", WebTime.header(clock)))
            return response
        }
    }

    private mutating func call(
        _ request: WebRequest, _ fault: CallFault?, _ turn: inout ProcessorTurn
    ) throws(PixProblem) -> WebResponse {
        guard fault != .rateLimited else { throw PixProblem(429, "RequisicaoInvalida", "Limite") }
        let accounts = fault == .keyRevoked ? [] : turn.accounts
        if request.method == "POST", request.path == "/oauth/token" {
            return Self.grant(request, accounts, at: turn.now)
        }
        let given = request.header("authorization") ?? ""
        guard let end = Int64(given.dropFirst("Bearer ".count).prefix { $0 != "." }),
            turn.now.seconds < end,
            let account = accounts.first(where: { given == "Bearer \(Self.token($0, until: end))" })
        else { throw PixProblem(401, "AcessoNegado", "Token inválido") }
        let body = try PixAPI(request, account: account.name, fault).answer(&bank, &turn)
        guard fault != .storedError else { throw PixProblem(500, "ErroInternoDoServidor", "Erro") }
        return WebResponse(
            request.method == "PUT" ? 201 : 200,
            json: Self.distorted(body, by: fault).asPixBody(turn))
    }

    private static func grant(
        _ request: WebRequest, _ accounts: [ProcessorAccount], at now: Timestamp
    ) -> WebResponse {
        let account = accounts.first {
            request.header("authorization") == "Basic \(Base64.encoded(Array($0.apiKey.utf8)))"
        }
        guard let account else { return WebResponse(401, json: ["error": "invalid_client"]) }
        let pairs = FormText.pairs(request.body)
        guard pairs.contains(where: { $0 == ("grant_type", "client_credentials") }) else {
            return WebResponse(400, json: ["error": "unsupported_grant_type"])
        }
        return WebResponse(
            200,
            json: [
                "access_token": .string(token(account, until: now.seconds + tokenSeconds)),
                "token_type": "Bearer", "expires_in": JSONValue(tokenSeconds),
            ])
    }

    /// It also ends when the account's secret changes.
    private static func token(_ account: ProcessorAccount, until seconds: Int64) -> String {
        let digest = SHA256.hash(data: Array("\(seconds) \(account.apiKey)".utf8))
        return "\(seconds).\(Base64.encoded(Array(digest)))"
    }

    private static func distorted(_ body: JSONValue, by fault: CallFault?) -> JSONValue {
        .object(
            body.members.map { member in
                switch (member.name, fault) {
                case ("status", .unknownStatus): JSONValue.Member("status", "EM_ANALISE")
                case ("valor", .otherAmount), ("original", .otherAmount):
                    JSONValue.Member(
                        member.name,
                        member.value.centavos.map { JSONValue(centavos: $0 + 1) }
                            ?? distorted(member.value, by: fault))
                default: member
                }
            })
    }

    public mutating func onAct(_ act: ProcessorAct, payment: String, _ turn: inout ProcessorTurn)
        -> Bool
    {
        bank.perform(act, onPayment: payment, &turn)
    }

    public mutating func onTime(_ turn: inout ProcessorTurn) { bank.doWhatIsDue(&turn) }

    public mutating func onCommand(_ command: ProcessorCommand, _ turn: inout ProcessorTurn) -> Int
    {
        switch command {
        case .dispute(let count): return bank.disputeNewest(count, &turn)
        case .returnRefunds(let count):
            // A refund that is done is final, so the next ones fail.
            bank.failingRefundCount = count
            return count
        case .failCaptures, .resend, .settle, .expireKeys: return 0
        }
    }
}
