public import Connectors
public import Payments
public import Primitives
public import WebWire

// The calls of each operation.
//
//   operation  call                                 decided by
//   ---------  -----------------------------------  -------------------------------------------
//   authorize  /payments, with manual capture       the answer; after a redirect `resume`, or
//                                                   the notice AUTHORISATION
//   resume     /payments/details                    the answer
//   verify     /payments, with an amount of zero    as for `authorize`
//   prepare    /paymentLinks, with manual capture   AUTHORISATION
//   lookUp     /paymentLinks/ID                     the answer, if the link has expired
//   capture    /payments/ID/captures                CAPTURE, and perhaps CAPTURE_FAILED
//   refund     /payments/ID/refunds                 REFUND, and perhaps REFUND_FAILED
//   reverse    /payments/ID/cancels                 CANCELLATION
//              /cancels, by our reference           TECHNICAL_CANCEL
//              expire the link ─▶ /cancels
//
// A setup's link has the amount zero, and stores its card. Its look-up goes on from a completed
// link to /storedPaymentMethods, and its close only expires the link.
//
// A regional method is captured with its AUTHORISATION, and has no close: an offer stays open until
// OFFER_CLOSED, and a debit that fails comes back as a CHARGEBACK.
//
// A modification that the gateway has not ordered comes with the payment's reference: see
// `AdyenEvent`.
//
// Adyen has no call that reads a payment. The settlement details report covers a lost notice.

/// Adyen's Checkout API, version 72.
public struct AdyenConnector: WebConnector {
    public init() {}

    public var abilities: LinkAbilities {
        var abilities = LinkAbilities()
        abilities.holdsFirst = true
        (abilities.takesDerivedKeys, abilities.naming) = (true, .payment(nil))
        abilities.methods = [.card] + AdyenMethod.allCases.map(\.kind)
        abilities.challenges = true
        abilities.hostsPage = true
        abilities.currencies = Self.currencies
        // Keys live at least seven days. One is left for queues and clocks.
        abilities.keyLifetime = .seconds(6 * 86_400)
        return abilities
    }

    /// The currencies that Adyen does not count as ISO 4217 does.
    static let currencies = AcquirerCurrencies(
        exponents: Dictionary(
            uniqueKeysWithValues: [("clp", 2), ("cve", 0), ("idr", 0), ("isk", 2)]
                .map { (Currency(code: $0)!, $1) }))!

    public func message(for operation: LinkOperation) -> LinkMessage? {
        AdyenCalls(operation).first?.message
    }

    public func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading {
        AdyenAnswer(answer).map { AdyenReader(operation, $0).reading } ?? .unknown
    }

    public func refusal(in answer: LinkMessage) -> ProcessorRefusal? { AdyenAnswer(answer)?.reason }

    public func firstUse(in answer: LinkMessage, to operation: LinkOperation) -> FirstUse? {
        guard let answer = AdyenAnswer(answer) else { return nil }
        if answer.isKeyInUse { return .running }
        let named = answer.body["merchantReference"].text.flatMap { ProcessorReference($0) }
        return named.map(FirstUse.reference)
    }

    public func name(of message: LinkMessage) -> String { WebCall(message)?.name ?? "" }

    public func summary(of answer: LinkMessage) -> AnswerSummary {
        let answer = AdyenAnswer(answer)
        if let decline = answer?.decline(brand: .unknown, ConfirmationContext()) {
            return AnswerSummary(isApproval: false, responseCode: decline.responseCode)
        }
        let isTaken = answer?.isTaken == true
        return AnswerSummary(isApproval: isTaken, responseCode: isTaken ? "00" : nil)
    }

    /// Live payments go to `https://PREFIX-checkout-live.adyenpayments.com/checkout/v72`.
    public func address(of service: WebCall.Service, isLive: Bool) -> String? {
        let customerArea = "https://ca-\(isLive ? "live" : "test").adyen.com"
        return switch service {
        case .payments: isLive ? nil : "https://checkout-test.adyen.com/v72"
        case .disputes, .files: "\(customerArea)/ca/services/DisputeService/v30"
        case .reports: "\(customerArea)/reports/download/MerchantAccount"
        case .tokens: nil
        }
    }

    /// Adyen's keys do not show their mode: the other mode's servers refuse them.
    public func objection(to credential: LinkCredential, isLive: Bool) -> String? {
        let keys = [credential.apiKey] + [credential.reportKey].compactMap { $0 }
        func anyKey(_ isWrong: (String) -> Bool) -> Bool { keys.contains { $0.reveal(isWrong) } }
        if anyKey({ $0.isEmpty || $0.utf8.contains { $0 < 0x21 || $0 > 0x7E } }) {
            return "an API key of Adyen is one word"
        }
        if anyKey({ key in ["test_", "live_", "sk_", "rk_"].contains(where: key.hasPrefix) }) {
            return "this is a client key, or a key of Stripe: use the API key of an API credential"
        }
        if credential.account == nil { return "Adyen needs the name of the merchant account" }
        return AdyenKeys(credential.noticeSecrets).areValid
            ? nil
            : "Adyen needs the HMAC key of a standard webhook, which is hexadecimal; "
                + "that of the token webhook may follow after a comma"
    }

    public func headers(of credential: LinkCredential, for service: WebCall.Service) -> WebHeaders {
        let key = (service == .reports ? credential.reportKey : nil) ?? credential.apiKey
        return [("X-API-Key", key.reveal { $0 })]
    }

    /// Lists the payment methods, which also checks the merchant account.
    public var probe: WebCall { AdyenCall.probe.post("/paymentMethods", [:]) }

    /// Each call names the merchant account, and Adyen refuses a key that is not for it.
    public func account(of credential: LinkCredential, in answer: WebAnswer?) -> String? {
        credential.account
    }

    public func health(of answer: WebAnswer) -> LinkHealth {
        switch answer.status {
        // A key without the role for tokens still takes payments.
        case 403 where [.listTokens, .removeToken].contains(AdyenCall(rawValue: answer.call)): .fine
        case 401, 403: .keyRefused
        case 429: .rateLimited
        // A shopper without tokens is no failure of Adyen's.
        case 500...: AdyenAnswer(answer)?.lacksToken == true ? .fine : .failing
        default: .fine
        }
    }

    /// Adyen signs no time and repeats a notification for 30 days, so none is stale.
    public func notices(
        in request: WebRequest, credential: LinkCredential, isLive: Bool, now: Timestamp
    ) throws(NoticeFault) -> [ProcessorNotice] {
        let keys = AdyenKeys(credential.noticeSecrets)
        let body = JSONValue(parsing: request.body) ?? .null
        if AdyenTokens.isEvent(body) {
            guard keys.haveSigned(request.body, as: request.header("hmacsignature")) else {
                throw .forged
            }
            // Merchant accounts of a company may share their tokens, so any of them may tell.
            guard body["environment"] == (isLive ? "live" : "test") else { throw .foreign }
            return []
        }
        guard !body["notificationItems"].elements.isEmpty else { throw .unreadable }
        var notices: [ProcessorNotice] = []
        for item in body["notificationItems"].elements {
            let event = try AdyenEvent(item["NotificationRequestItem"], keys)
            // A company's webhook also has the events of its other merchant accounts.
            guard let notice = event.notice else { continue }
            guard event.account == credential.account, body["live"].text == "\(isLive)" else {
                throw .foreign
            }
            notices += [event.impliedReversal, notice].compactMap { $0 }
        }
        return notices
    }

    public var acknowledgement: WebResponse { WebResponse(202) }

    public var storedCards: (any StoredCardCalls)? { AdyenTokens() }
}
