import Environment
import Payments
import Primitives
import Requests

// The page of the test issuers, where a cardholder approves or refuses a payment (3-D Secure).
//
//   confirm ─▶ requires_action, next_action has the page's address
//           ─▶ the cardholder opens it, and approves or refuses
//           ─▶ the payment goes on, and the browser goes to the shop's return_url
//
// The address has the payment's client secret, which its merchant gives to the cardholder alone.

/// `/3ds/acct_…/pi_…_secret_…`, and the same with `seti_…`.
struct ChallengeAddress {
    enum Subject {
        case payment(PaymentID)
        case setup(SetupIntentID)

        init?(clientSecret: Substring) {
            let id = clientSecret.split(separator: "_").prefix(2).joined(separator: "_")
            guard let found = PaymentID(id).map(Self.payment) ?? SetupIntentID(id).map(Self.setup)
            else { return nil }
            self = found
        }
    }

    let merchant: MerchantID
    let subject: Subject
    let clientSecret: String

    static let template = "/3ds/:account/:client_secret"

    static func path(of payment: Payment) -> String {
        "/3ds/\(payment.merchant)/\(payment.clientSecretText)"
    }

    static func path(of intent: SetupIntent) -> String {
        "/3ds/\(intent.facts.merchant)/\(intent.clientSecretText)"
    }

    init?(_ path: String) {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 4, parts[0].isEmpty, parts[1] == "3ds",
            let merchant = MerchantID(parts[2]), let subject = Subject(clientSecret: parts[3])
        else { return nil }
        self.subject = subject
        self.merchant = merchant
        clientSecret = String(parts[3])
    }
}

/// What the page asks about.
private enum Challenged {
    case payment(Payment)
    case setup(SetupIntent)

    var clientSecret: String {
        switch self {
        case .payment(let payment): payment.clientSecretText
        case .setup(let intent): intent.clientSecretText
        }
    }

    /// Nil once it was answered.
    var challenge: Challenge? {
        switch self {
        case .payment(let payment):
            if case .requiresAction(let challenge) = payment.status { challenge } else { nil }
        case .setup(let intent):
            if case .requiresAction(let challenge) = intent.status { challenge } else { nil }
        }
    }

    /// The way back to the shop, as long as it is known.
    var redirect: Redirect? {
        if let challenge { return challenge.presence.redirect }
        guard case .payment(let payment) = self else { return nil }
        return payment.latestPresence?.redirect
    }

    func command(_ challenge: Challenge, _ proof: CardholderAuthentication?) -> MerchantCommand {
        switch self {
        case .payment(let payment):
            .authenticatePayment(payment.id, challenge: challenge.number, proof)
        case .setup(let intent):
            .object(
                .setUp(
                    SetupOrder(
                        .authenticate(intent.facts.id, challenge: challenge.number, proof))))
        }
    }

    var result: ShopReturn {
        switch self {
        case .payment(let payment): ShopReturn(payment)
        case .setup(let intent): ShopReturn(intent)
        }
    }
}

extension MerchantService {
    func show(
        _ address: ChallengeAddress, _ request: APIRequest, _ deadline: MonotonicInstant
    ) async -> APIResponse {
        let asker = MerchantAsker(merchant: address.merchant, isLive: false)
        let query: MerchantQuery =
            switch address.subject {
            case .payment(let id): .payment(id)
            case .setup(let id): .setupIntent(id)
            }
        let found: Challenged?
        switch await gateway.answer(query, by: asker, deadline: deadline) {
        case .payment(let payment): found = payment.map { .payment($0) }
        case .object(.setupIntent(let intent)?): found = .setup(intent)
        case .object: found = nil
        default: return .busyPage
        }
        guard let found, found.clientSecret.isEqualInConstantTime(to: address.clientSecret)
        else { return .missingPage }
        let framing = ChallengeFraming(request, found.redirect)
        guard let challenge = found.challenge else {
            return found.result.response(found.redirect, framing)
        }
        guard request.method == "POST" else { return .question(about: found, challenge, framing) }
        let approves = request.body.read { $0.elementsEqual("answer=approve".utf8) }
        let answer = await gateway.perform(
            MerchantRequest(
                merchant: address.merchant, isLive: false,
                requestID: "req_" + Base62.random(14, from: random),
                claim: .minted(from: random),
                command: found.command(challenge, approves ? proof() : nil), deadline: deadline))
        switch answer {
        case .failure: return .busyPage
        case .outcome(.payment(let after), _), .outcome(.declined(let after, _), _),
            .outcome(.refused(_, let after?), _):
            return ShopReturn(after).response(found.redirect, framing)
        case .outcome(.record(.setupIntent(let after)), _):
            return ShopReturn(after).response(found.redirect, framing)
        case .outcome: return found.result.response(found.redirect, framing)
        }
    }

    /// What an access control server gives for an authentication.
    private func proof() -> CardholderAuthentication {
        let digits = random.bytes(16).map { byte in
            (byte < 16 ? "0" : "") + String(byte, radix: 16)
        }.joined()
        let parts = [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { range in
            String(digits.dropFirst(range.lowerBound).prefix(range.count))
        }
        return CardholderAuthentication(
            indicator: 5, verificationValue: Base62.random(27, from: random) + "=",
            transactionID: parts.joined(separator: "-"))
    }
}

extension APIResponse {
    fileprivate static func question(
        about subject: Challenged, _ challenge: Challenge, _ framing: ChallengeFraming
    ) -> APIResponse {
        let card = challenge.method.instrument.lastFour
        let (title, text): (String, HTMLText) =
            switch subject {
            case .payment(let payment):
                (
                    "Approve this payment?",
                    """
                    <p>\(payment.terms.amount.formatted) to \
                    \(payment.terms.details.statementText ?? "the shop"), with the card that \
                    ends in \(card).</p>
                    """
                )
            case .setup:
                (
                    "Save this card?",
                    "<p>The shop wants to charge the card that ends in \(card) again later.</p>"
                )
            }
        return page(
            200, title,
            """
            \(text)
            <p>This is test mode: no money moves.</p>
            <form method="post">
            <button name="answer" value="approve">Approve</button>
            <button class="quiet" name="answer" value="refuse">Refuse</button>
            </form>
            """, ancestors: framing.ancestors)
    }
}
