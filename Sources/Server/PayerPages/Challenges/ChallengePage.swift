import Environment
import MerchantAPI
import Payments
import Primitives
import Records
import Requests

// The page of the test issuers, where a cardholder approves or refuses a payment (3-D Secure).
//
//   confirm ─▶ requires_action, next_action has the page's address
//           ─▶ the cardholder opens it, and approves or refuses
//           ─▶ the payment goes on, and the browser goes to the shop's return_url
//
// The address has the payment's client secret, which its merchant gives to the cardholder alone.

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

struct ChallengePage: PageHandler {
    let context: PageContext

    static func route(_ request: APIRequest) -> Page? {
        guard let address = ChallengeAddress(request.path) else { return nil }
        return Page("\(request.shownMethod) \(ChallengeAddress.template)", .exempt) {
            await Self(context: $0).show(address)
        }
    }

    private func show(_ address: ChallengeAddress) async -> APIResponse {
        let asker = MerchantAsker(merchant: address.merchant, isLive: false)
        let query: ShardQuery<Challenged?> =
            switch address.subject {
            case .payment(let id): ShardQuery.payment(id).map { $0.map { .payment($0) } }
            case .setup(let id): ShardQuery.setupIntent(id).map { $0.map { .setup($0) } }
            }
        guard case .success(let found) = await gateway.ask(query, by: asker, deadline: deadline)
        else { return .busyPage }
        guard let found, found.clientSecret.isEqualInConstantTime(to: address.clientSecret)
        else { return .missingPage }
        let framing = ChallengeFraming(request, found.redirect)
        guard let challenge = found.challenge else {
            return found.result.response(found.redirect, framing)
        }
        guard request.method == "POST" else { return .question(about: found, challenge, framing) }
        let approves = request.body.read { $0.elementsEqual("answer=approve".utf8) }
        let answer = await context.perform(
            found.command(challenge, approves ? proof() : nil),
            of: MerchantMode(merchant: address.merchant, isLive: false))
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
