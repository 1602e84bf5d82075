import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// The form for a new card, on an invoice's page or in the portal.
struct CardForm: Sendable {
    let usesProcessorPage: Bool
    /// The customer's address; nil where the form has to ask for one.
    let email: String?

    init(for customer: Customer.Details?, _ visit: BillingVisit) async throws(APIError) {
        usesProcessorPage = try await visit.usesProcessorPage()
        email = customer?.contact.email.flatMap { $0.hasDomainEnding ? $0 : nil }
    }

    func html(
        _ layout: BillingLayout, _ problem: PageProblem?, button: String, note: String,
        choice: HTMLText = ""
    ) -> HTMLText {
        let (texts, fields) = (layout.texts, CardFields(locale: layout.locale, problem: problem))
        let address: HTMLText = """
            name="email" inputmode="email" autocomplete="email" autocapitalize="none" \
            spellcheck="false" dir="ltr" maxlength="512"
            """
        let isAtField =
            problem == .email ? email == nil : problem?.field != nil && !usesProcessorPage
        let nextPage: HTMLText = #"<p id="next-page">\#(layout.locale.element.nextPage)</p>"#
        let holder: HTMLText = #"name="name" maxlength="200" spellcheck="false""#
        let content: HTMLText = """
            \(layout.alert(isAtField ? nil : problem.map(layout.locale.message)))
            \(email == nil ? fields.field(.email, texts.email, address) : "")
            \(usesProcessorPage ? nextPage : fields.card(holder))\(choice)
            <button id="pay">\(button)</button>
            <p class="note">\(note)</p>
            """
        let attributes: HTMLText = """
             id="\(usesProcessorPage ? "payer" : "card")" data-offline="\(texts.busy)" \
            data-waiting="\(texts.waiting)"
            """
        return layout.form(
            attributes, query: layout.visit.query.text { $0.wantsNewCard = true }, content)
    }
}

/// A payment or a setup that waits for its payer at a bank or a processor.
struct PayerStep {
    /// Of the page that leads there.
    let path: String
    let isAtProcessor: Bool
    /// Gives the step up, for another card.
    let abandonment: MerchantCommand

    init?(_ payment: Payment) {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        switch CheckoutProgress(payment) {
        case .challenged(let number, _):
            (path, isAtProcessor) = (ChallengeAddress.path(of: payment), false)
            abandonment = .authenticatePayment(payment.id, challenge: number, nil)
        case .atProcessor(let number, let secret):
            (path, isAtProcessor) = (
                ProcessorStep.leave.path(owner, payment.id, secret: secret), true
            )
            abandonment = .authenticatePayment(payment.id, challenge: number, nil)
        case .untried, .declined, .notAuthenticated, .processing, .debiting, .succeeded, .canceled:
            return nil
        }
    }

    init?(_ intent: SetupIntent) {
        let (id, owner) = (intent.facts.id, intent.header.owner)
        let number: UInt64
        switch CheckoutProgress(intent) {
        case .challenged(let challenge, _):
            (path, isAtProcessor, number) = (ChallengeAddress.path(of: intent), false, challenge)
        case .atProcessor(let attempt, let secret):
            path = ProcessorStep.leave.path(owner, id, secret: secret)
            (isAtProcessor, number) = (true, attempt)
        case .untried, .declined, .notAuthenticated, .processing, .debiting, .succeeded, .canceled:
            return nil
        }
        abandonment = .object(.setUp(SetupOrder(.authenticate(id, challenge: number, nil))))
    }

    func location(_ visit: BillingVisit) -> String {
        guard isAtProcessor, let locale = visit.query.locale ?? visit.chosenLocale else {
            return path
        }
        return "\(path)?locale=\(locale)"
    }

    /// The customer may be back before the processor has told the result.
    var refresh: String? { isAtProcessor ? "5" : nil }

    func html(_ layout: BillingLayout) -> HTMLText {
        let texts = layout.texts
        let other: HTMLText =
            #"<button class="quiet" name="abandon" value="1">\#(texts.otherCard)</button>"#
        let actions = HTMLText([
            layout.link("button", location(layout.visit), texts.proceed), layout.form("", other),
        ])
        return isAtProcessor
            ? layout.notice(.wait, texts.waiting, texts.reloads, actions)
            : layout.notice(.wait, texts.confirm, texts.bankAsks, actions)
    }
}

extension CheckoutProgress {
    /// The reason why the last card has failed.
    var problem: PageProblem? {
        switch self {
        case .declined(let reason): PageProblem(reason, isCard: true)
        case .notAuthenticated: .authentication
        case .untried, .challenged, .atProcessor, .processing, .debiting, .succeeded, .canceled: nil
        }
    }

    var takesCard: Bool { self == .untried || problem != nil }
}
