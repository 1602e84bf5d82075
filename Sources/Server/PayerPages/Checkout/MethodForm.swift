import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// The parts of the page's form that depend on the method. No field ever shows a number again.
struct MethodForm {
    let view: CheckoutView
    let choice: MethodChoice
    let locale: PageLocale
    let problem: PageProblem?

    private var texts: MethodTexts { locale.methods }

    /// Links, so that each method has a plain form, which browsers check without a script.
    func links(_ query: PaymentPageQuery) -> HTMLText {
        guard choice.offered.count > 1 else { return "" }
        let links = choice.offered.map { kind -> HTMLText in
            let state: HTMLText = kind == choice.chosen ? #" aria-current="true""# : ""
            return
                #"<a href="\#(query.text(choosing: kind))"\#(state)>\#(locale.name(of: kind))</a>"#
        }
        return #"<nav class="methods" aria-label="\#(texts.choose)">\#(HTMLText(links))</nav>"#
    }

    /// - Parameter name: the payer's, of an earlier form.
    func fields(name: String) -> HTMLText {
        let holder: HTMLText = #"name="name" maxlength="200" spellcheck="false" value="\#(name)""#
        guard choice.chosen != .card else { return choice.asksForCard ? card(holder) : nextPage }
        var parts: [HTMLText] = [
            #"<input type="hidden" name="method" value="\#(choice.chosen.name)">"#
        ]
        if choice.asksForName {
            let label = choice.chosen == .sepaDebit ? texts.holder : locale.questions.name
            parts.append(field(.holder, label, #"\#(holder) autocomplete="name""#))
        }
        guard let (name, kind) = choice.number else { return HTMLText(parts) }
        let number: HTMLText = #"name="\#(name)" autocomplete="off" dir="ltr" spellcheck="false""#
        if kind == .mobile, let market = view.record.terms.currency.flatMap(MobileMarket.of) {
            let hints: HTMLText =
                #"type="tel" data-purpose="tel" placeholder="+\#(market.callingCode)""#
            parts.append(providers(of: market))
            parts.append(field(kind, locale.questions.phone, "\(number) \(hints)"))
        } else {
            let label = kind == .iban ? MethodTexts.iban : MethodTexts.taxID
            parts.append(field(kind, label, #"\#(number) autocapitalize="characters""#))
        }
        return HTMLText(parts)
    }

    /// Stands right above the button that accepts it.
    var mandate: HTMLText {
        guard choice.chosen == .sepaDebit else { return "" }
        let shop = view.merchantName
        guard let creditor = view.creditor else {
            return #"<p id="mandate">\#(texts.mandate(for: shop))</p>"#
        }
        let name =
            [creditor.name, ""].contains(shop) ? creditor.name : "\(creditor.name) (\(shop))"
        return """
            <p id="mandate">\(texts.mandate(for: name))<br>
            \(texts.creditor): <bdi>\(creditor.identifier)</bdi></p>
            """
    }

    var note: String {
        if view.record.terms.isFree { return "" }
        if view.record.terms.subscription != nil { return locale.subscription.consent }
        switch choice.chosen.rules?.mechanism {
        case nil: return view.savesCard ? locale.texts.consent : locale.texts.privacy
        case .debit?: return view.savesCard ? texts.consent : ""
        case .redirect?, .code?, .prompt?: return texts.nextStep
        }
    }

    /// Whether a field of this form shows the problem.
    var showsProblem: Bool {
        guard let problem, problem.field != nil else { return false }
        if problem == .email || problem == choice.number?.problem { return true }
        return choice.asksForCard || problem == .holder && choice.asksForName
    }

    func field(_ kind: PageProblem, _ label: String, _ attributes: HTMLText) -> HTMLText {
        CardFields(locale: locale, problem: problem).field(kind, label, attributes)
    }

    /// Tells why a form for a card has no field for it.
    private var nextPage: HTMLText {
        view.record.terms.isFree ? "" : #"<p id="next-page">\#(locale.element.nextPage)</p>"#
    }

    private func card(_ holder: HTMLText) -> HTMLText {
        CardFields(locale: locale, problem: problem).card(holder)
    }

    private func providers(of market: MobileMarket) -> HTMLText {
        let options = market.providers.map { provider -> HTMLText in
            #"<option value="\#(provider.name)">\#(provider.title)</option>"#
        }
        return """
            <div class="field"><label for="provider">\(texts.provider)</label>
            <select id="provider" name="provider">\(HTMLText(options))</select>
            <p class="error"></p></div>
            """
    }
}
