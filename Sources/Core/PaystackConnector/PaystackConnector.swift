public import Connectors
public import Payments
public import Primitives
public import WebWire

// The calls of each operation. Those behind an arrow follow an answer that does not decide.
//
//   authorize          charge: the payer's phone shows a prompt
//   lookUp, resume     verify
//   reverse            verify, as a prompt cannot be withdrawn
//   refund             refund
//   a repeated refund  list the transaction's ─▶ refund, only once the last one counts as lost
//
// A refund has no idempotency key: the same call twice pays twice. Its note has our reference.

/// Paystack's API for mobile money.
public struct PaystackConnector: WebConnector {
    public init() {}

    public var abilities: LinkAbilities {
        var abilities = LinkAbilities()
        abilities.methods = [.mobileMoney]
        abilities.holdsFirst = true
        abilities.naming = .payment(nil)
        // Five minutes by default, far beyond the time for which proxies hold a request.
        abilities.refundQuietPeriodCount = 60
        return abilities
    }

    public func message(for operation: LinkOperation) -> LinkMessage? {
        PaystackCalls(operation: operation).first?.message
    }

    public func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading {
        WebAnswer(answer).flatMap(PaystackAnswer.init).map {
            PaystackReader(operation: operation, answer: $0).reading
        } ?? .unknown
    }

    public func refusal(in answer: LinkMessage) -> ProcessorRefusal? {
        WebAnswer(answer).flatMap(PaystackAnswer.refusal)
    }

    public func name(of message: LinkMessage) -> String { WebCall(message)?.name ?? "" }

    public func summary(of answer: LinkMessage) -> AnswerSummary {
        let answer = WebAnswer(answer).flatMap(PaystackAnswer.init)
        if let data = answer?.data, data["status"] == "failed" {
            return AnswerSummary(isApproval: false, responseCode: data.decline.responseCode)
        }
        let isSuccess = answer?.isSuccess == true
        return AnswerSummary(isApproval: isSuccess, responseCode: isSuccess ? "00" : nil)
    }

    public func address(of service: WebCall.Service, isLive: Bool) -> String? {
        "https://api.paystack.co"
    }

    public func objection(to credential: LinkCredential, isLive: Bool) -> String? {
        let mode = isLive ? "live" : "test"
        func fits(_ key: Secret<String>) -> Bool {
            key.reveal { $0.hasPrefix("sk_\(mode)_") && $0.utf8.allSatisfy { 0x21...0x7E ~= $0 } }
        }
        guard fits(credential.apiKey) else {
            return "the key of a \(mode) link is one word that begins with sk_\(mode)_"
        }
        return credential.noticeSecrets.allSatisfy(fits)
            ? nil : "Paystack signs webhooks with the secret key: leave notice_secret out"
    }

    public func headers(of credential: LinkCredential, for service: WebCall.Service) -> WebHeaders {
        [("Authorization", credential.apiKey.reveal { "Bearer \($0)" })]
    }

    public var noticeProof: NoticeProof { .apiKey }

    public var probe: WebCall { PaystackCall.probe.get("/balance") }

    public func health(of answer: WebAnswer) -> LinkHealth {
        switch answer.status {
        case 401, 403: .keyRefused
        case 429: .rateLimited
        case 200..<300, 400, 404, 422: .fine
        default: .failing
        }
    }

    public func notices(
        in request: WebRequest, credential: LinkCredential, isLive: Bool, now: Timestamp
    ) throws(NoticeFault) -> [ProcessorNotice] {
        try PaystackEvent.notice(in: request, credential, isLive: isLive).map { [$0] } ?? []
    }

    public var acknowledgement: WebResponse { WebResponse(200, json: ["received": true]) }
}
