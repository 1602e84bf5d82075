import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// The step that the payment page shows of a session or a link.
enum PageState {
    /// With the reason why the last card has failed.
    case form(PageProblem?)
    /// With the path of the page at which the issuer asks the cardholder.
    case challenged(String)
    /// With the path of the page that leads to the processor.
    case atProcessor(String)
    case processing
    /// A code is to be scanned, with the path of its page, or a prompt is to be answered.
    case instructed(PayerAttempt, path: String?)
    /// The bank has refused the debit, or the deferred card, that completed the session.
    case unpaid
    /// With the card as people know it, and the shop's page.
    case done(card: String?, shop: String?)
    case exhausted
    /// With the merchant's own words.
    case ended(String?)

    init(_ view: CheckoutView) {
        let session: CheckoutSession
        switch view.record {
        case .link(let link):
            self = view.takesCards ? .form(nil) : .ended(link.inactiveMessage)
            return
        case .session(let found): session = found
        }
        let problem: PageProblem?
        let waiting = view.attempt?.acceptance == nil ? nil : view.attempt
        switch (view.progress, session.status) {
        case (_, .subscribing):
            self = .processing
            return
        case (.succeeded(let brand, let lastFour, _), _):
            let card = lastFour.isEmpty ? nil : "\(brand.shownName) •••• \(lastFour)"
            self = .done(card: card, shop: session.shopAddress)
            return
        case (.declined, .complete) where view.attempt?.isDebit != false:
            self = .unpaid
            return
        // An order of zero has no intent, and a restore may have lost one.
        case (_, .complete), (.debiting, _):
            self = .done(card: nil, shop: session.shopAddress)
            return
        case (.processing, _):
            self = waiting.map { .instructed($0, path: nil) } ?? .processing
            return
        case (.challenged(_, let secret), _) where view.takesCards:
            let intent = session.setup?.description ?? "\(PaymentID(stem: session.intent))"
            self = .challenged("/3ds/\(session.owner.merchant)/\(intent)_secret_\(secret)")
            return
        case (.atProcessor(_, let secret), _) where view.takesCards:
            let (step, owner) = (ProcessorStep.leave, session.owner)
            let path =
                session.setup.map { step.path(owner, $0, secret: secret) }
                ?? step.path(owner, PaymentID(stem: session.intent), secret: secret)
            if let waiting, waiting.acceptance?.action?.code != nil {
                self = .instructed(waiting, path: path)
            } else {
                self = .atProcessor(path)
            }
            return
        case (.declined(let reason), _): problem = PageProblem(reason, isCard: view.attempt == nil)
        case (.notAuthenticated, _): problem = .authentication
        case (.untried, _), (.challenged, _), (.atProcessor, _), (.canceled, _): problem = nil
        }
        if !view.takesCards {
            self = .ended(nil)
        } else {
            self = session.cards.count < CheckoutSession.cardCountMax ? .form(problem) : .exhausted
        }
    }
}

extension CheckoutView {
    /// The address that the page does not ask for. The payer has to correct one that is incomplete.
    var fixedEmail: String? { knownEmail?.hasDomainEnding == true ? knownEmail : nil }

    var isSubscribing: Bool {
        if case .session(let session) = record { session.isSubscribing } else { false }
    }

    /// Whether a failed form has left its coupon redeemed, which other payers may wait for.
    var holdsRedemption: Bool {
        if case .session(let session) = record, case .complete = session.status { return false }
        return record.terms.quoted?.agreement?.heldUntil != nil && progress.isIdle && !isSubscribing
    }

    var savesCard: Bool {
        !record.terms.isFree && record.terms.payment.map { $0.details.futureUsage != nil } ?? true
    }
}

extension CheckoutSession {
    /// `success_url` with the session's id, in ASCII as a header needs it.
    fileprivate var shopAddress: String? {
        guard let url = terms.successURL else { return nil }
        var text = ""
        var rest = Array(url.utf8)[...]
        let placeholder = "{CHECKOUT_SESSION_ID}".utf8
        while let byte = rest.first {
            if rest.starts(with: placeholder) {
                text += id.text(isLive: owner.isLive)
                rest = rest.dropFirst(placeholder.count)
                continue
            }
            text += byte < 0x80 ? String(Unicode.Scalar(byte)) : "%" + String(byte, radix: 16)
            rest = rest.dropFirst()
        }
        return text
    }
}

extension CardBrand {
    var shownName: String {
        switch self {
        case .unknown: ""
        case .visa: "Visa"
        case .mastercard: "Mastercard"
        case .amex: "American Express"
        case .discover: "Discover"
        case .diners: "Diners Club"
        case .jcb: "JCB"
        case .unionpay: "UnionPay"
        case .maestro: "Maestro"
        case .elo: "Elo"
        case .mir: "Mir"
        case .troy: "Troy"
        }
    }
}
