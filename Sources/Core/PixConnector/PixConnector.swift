public import Connectors
public import Payments
public import Primitives
public import WebWire

// The calls of each operation. Those behind an arrow follow an answer that does not decide.
//
//   authorize   PUT /cob/{txid}
//   lookUp      GET /cob/{txid}
//   reverse     PATCH /cob/{txid} ─▶ GET /cob/{txid}
//   refund      PUT /pix/{e2eid}/devolucao/{id} ─▶ GET of the same
//
// The txid is the attempt's reference, and a refund's id is its own. The bank takes each id once,
// so a repetition never acts twice.

/// The Pix API of Brazil's central bank, which each bank serves at its own address.
public struct PixConnector: WebConnector {
    /// The bound of the central bank's directory.
    private static let keyByteCountMax = 77

    public init() {}

    public var abilities: LinkAbilities {
        var abilities = LinkAbilities()
        abilities.holdsFirst = true
        abilities.naming = .merchant
        abilities.methods = [.pix]
        // A dispute is a return, and has the id of that transfer.
        abilities.casePrefixes = ["D"]
        // Half a minute by default: only then does a repeated refund count as refused.
        abilities.refundQuietPeriodCount = 6
        return abilities
    }

    public func message(for operation: LinkOperation) -> LinkMessage? {
        guard operation.currency?.code == PixAmount.currency else { return nil }
        let call: PixCall? =
            switch operation.kind {
            case .authorize: .charge
            case .lookUp, .resume: .readCharge
            case .reverse: .remove
            case .refund: .refund
            case .prepare, .increment, .verify, .capture, .release: nil
            }
        return call?.message(for: operation)
    }

    public func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading {
        WebAnswer(answer).flatMap { PixReader($0, operation) }?.reading ?? .unknown
    }

    public func refusal(in answer: LinkMessage) -> ProcessorRefusal? {
        WebAnswer(answer).flatMap(PixError.init)?.refusal
    }

    public func name(of message: LinkMessage) -> String { WebCall(message)?.name ?? "" }

    public func summary(of answer: LinkMessage) -> AnswerSummary {
        let isSuccess = 200..<300 ~= WebAnswer(answer)?.status ?? 0
        return AnswerSummary(isApproval: isSuccess, responseCode: isSuccess ? "00" : nil)
    }

    public func address(of service: WebCall.Service, isLive: Bool) -> String? { nil }

    public var tokenScope: String? { "cob.read cob.write pix.read pix.write" }

    public func objection(to credential: LinkCredential, isLive: Bool) -> String? {
        guard credential.clientID != nil, let key = credential.account else {
            return "a Pix link needs client_id, client_secret and pix_key"
        }
        guard key.utf8.count <= Self.keyByteCountMax else {
            return "a Pix key has at most \(Self.keyByteCountMax) characters"
        }
        return isLive && credential.certificate == nil
            ? "a live Pix link needs the client certificate that the bank knows: add --certificate"
            : nil
    }

    public func headers(of credential: LinkCredential, for service: WebCall.Service) -> WebHeaders {
        []
    }

    /// A list without a duration, at the start of 2026.
    public var probe: WebCall {
        let time = Timestamp(milliseconds: 1_767_225_600_000)
        return PixCall.list(from: time, through: time, service: .payments)
    }

    public func health(of answer: WebAnswer) -> LinkHealth {
        switch answer.status {
        case 401, 403: .keyRefused
        case 429: .rateLimited
        case 200..<300, 400, 404, 409, 410, 422: .fine
        default: .failing
        }
    }

    public var noticeProof: NoticeProof { .unsigned }

    /// Takes nothing from a callback but the charges to look up. Banks try a new URL with an empty
    /// body, or with an object of their own.
    public func notices(
        in request: WebRequest, credential: LinkCredential, isLive: Bool, now: Timestamp
    ) throws(NoticeFault) -> [ProcessorNotice] {
        guard !request.body.isEmpty else { return [] }
        guard let body = JSONValue(parsing: request.body), case .object = body else {
            throw .unreadable
        }
        var seen: Set<String> = []
        return body["pix"].elements.compactMap { $0["txid"].text.flatMap(ProcessorReference.init) }
            .filter { seen.insert($0.attempt).inserted }.map { ProcessorNotice($0, .changed) }
    }

    public func notices(in answer: WebAnswer, to operation: LinkOperation) -> [ProcessorNotice] {
        PixReader(answer, operation)?.received?.flatMap(\.notices) ?? []
    }

    public var acknowledgement: WebResponse { WebResponse(200) }
}
