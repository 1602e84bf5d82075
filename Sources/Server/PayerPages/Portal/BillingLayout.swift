import MerchantAPI
import Payments
import Primitives
import Records
import WebAssets

/// The HTML that an invoice's page and the portal share. All text of merchants and customers is
/// escaped by `HTMLText`. `Sources/Web/billing` has the style and the script.
struct BillingLayout {
    let visit: BillingVisit
    let locale: PageLocale
    let words: BillingTexts

    enum Sign: String {
        case done, wait, end
    }

    private static let policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
        + "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

    init(_ visit: BillingVisit) {
        (self.visit, locale) = (visit, visit.locale)
        words = locale.billing
    }

    var texts: PageTexts { locale.texts }
    var sums: SubscriptionTexts { locale.subscription }

    /// - Parameter kind: the class by which the style arranges the content.
    func page(_ title: String, kind: String, _ content: HTMLText, refresh: String? = nil)
        -> APIResponse
    {
        let name = visit.shop.name
        let html: HTMLText = """
            <!doctype html>
            <html lang="\(locale.tag)" dir="\(locale.isRightToLeft ? "rtl" : "ltr")">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(name.isEmpty ? title : "\(title) · \(name)")</title>
            <link rel="icon" href="data:,">
            <link rel="stylesheet" href="\(WebAsset.address(of: "billing.css"))">
            <script defer src="\(WebAsset.address(of: "billing.js"))"></script>
            <main class="\(kind)">
            \(content)
            </main>
            </html>
            """
        var headers =
            APIResponse.privateHeaders + [
                ("Content-Type", "text/html; charset=utf-8"),
                ("Content-Security-Policy", Self.policy), ("X-Robots-Tag", "noindex"),
            ]
        if let refresh { headers.append(("Refresh", refresh)) }
        return APIResponse(status: 200, headers: headers, body: Array(html.text.utf8))
    }

    var shop: HTMLText {
        let badge: HTMLText =
            visit.owner.isLive ? "" : #"<span class="badge">\#(texts.testMode)</span>"#
        let logo: HTMLText = visit.shop.logo?.image ?? ""
        return #"<p class="shop">\#(logo)<bdi>\#(visit.shop.name)</bdi> \#(badge)</p>"#
    }

    func notice(_ sign: Sign, _ title: String, _ text: String, _ more: HTMLText = "") -> HTMLText {
        // An invoice's page has its own first heading.
        var level = "h1"
        if case .invoice = visit.address { level = "h2" }
        return """
            <div class="notice \(sign.rawValue)"><\(level)>\(title)</\(level)>
            <p><bdi>\(text)</bdi></p>
            \(more)</div>
            """
    }

    func link(_ kind: String, _ url: String?, _ text: String) -> HTMLText {
        url.map { #"<a class="\#(kind)" href="\#($0)">\#(text)</a>"# } ?? ""
    }

    /// A form with a new name, which is sent to the page's own address.
    func form(_ attributes: HTMLText, query: String? = nil, _ content: HTMLText) -> HTMLText {
        let action = visit.address.path + (query ?? visit.query.lasting.text)
        return """
            <form method="post" action="\(action)"\(attributes)>
            \(hidden("form", visit.newFormName()))
            \(content)
            </form>
            """
    }

    func hidden(_ name: String, _ value: String) -> HTMLText {
        #"<input type="hidden" name="\#(name)" value="\#(value)">"#
    }

    func alert(_ text: String?) -> HTMLText {
        #"<p id="alert" class="alert" role="alert">\#(text ?? "")</p>"#
    }

    func row(_ name: HTMLText, _ value: HTMLText, isStrong: Bool = false) -> HTMLText {
        let kind: HTMLText = isStrong ? #" class="strong""# : ""
        return "<div\(kind)><dt>\(name)</dt><dd>\(value)</dd></div>"
    }

    // MARK: Values

    func amountText(_ minorUnits: Int64, _ currency: Currency) -> String {
        let text = locale.amounts.text(Money(minorUnits: minorUnits, currency: currency))
        guard minorUnits < 0 else { return text }
        // The marks keep the sign to the left of the digits.
        return locale.isRightToLeft ? "\u{200F}\u{200E}−" + text.dropFirst() : "−" + text
    }

    /// The label of a button that pays the invoice.
    func payText(_ invoice: Invoice) -> String {
        texts.pay.split(separator: "#", omittingEmptySubsequences: false)
            .joined(separator: amountText(invoice.amountDue, invoice.currency))
    }

    func amount(_ minorUnits: Int64, _ currency: Currency) -> HTMLText {
        "<bdi>\(amountText(minorUnits, currency))</bdi>"
    }

    /// In UTC, as the merchant's books have it. The script writes it for the reader's region.
    func day(_ time: Timestamp) -> HTMLText {
        let day = CivilDay(time).description
        return #"<time datetime="\#(day)" dir="ltr">\#(day)</time>"#
    }

    /// A text with a value in the place of its `#`.
    func filled(_ pattern: String, _ value: HTMLText) -> HTMLText {
        let parts = pattern.split(separator: "#", omittingEmptySubsequences: false)
        return "\(String(parts.first ?? ""))\(value)\(parts.dropFirst().joined())"
    }

    /// A method as its payer knows it.
    func label(_ instrument: Instrument) -> HTMLText {
        if let attempt = PayerAttempt(instrument) {
            return Instructions(attempt: attempt, locale: locale).label
        }
        guard let card = instrument.card, !card.lastFour.isEmpty else {
            return "\(locale.receipt.card)"
        }
        return #"<bdi dir="ltr">\#(card.brand.shownName) •••• \#(card.lastFour)</bdi>"#
    }

    /// A name and an address, a line each.
    func lines(_ details: BillingDetails) -> HTMLText {
        let place = [details.postalCode, details.city].compactMap { $0 }.joined(separator: " ")
        let country = locale.questions.countries.first { $0.code == details.country }?.name
        let lines = [
            details.name, details.line1, details.line2, place, details.state,
            country ?? details.country, details.email,
        ]
        var parts: [HTMLText] = lines.compactMap { $0 }.filter { !$0.isEmpty }.map {
            "<p><bdi>\($0)</bdi></p>"
        }
        if let phone = details.phone { parts.append(#"<p><bdi dir="ltr">\#(phone)</bdi></p>"#) }
        return HTMLText(parts)
    }

    func badge(_ status: Invoice.Status) -> HTMLText {
        switch status {
        case .paid: #"<span class="badge good">\#(words.paid)</span>"#
        case .void, .deleted: #"<span class="badge plain">\#(words.void)</span>"#
        // The merchant's write-off does not concern the payer.
        case .draft, .open, .uncollectible: #"<span class="badge">\#(words.open)</span>"#
        }
    }
}

// The pages that tell nothing about an invoice or a customer.
extension BillingVisit {
    private var notices: HostedPage {
        HostedPage(nil, request: request, query: PaymentPageQuery(request.query))
    }

    var missing: APIResponse { isForm ? next(address.path + query.lasting.text) : notices.missing }
    var busy: APIResponse { isForm ? retry(.busy) : notices.busy }

    func ended(backTo url: String?) -> APIResponse {
        guard !isForm else { return missing }
        let layout = BillingLayout(self)
        let (texts, back) = (layout.texts, layout.link("button", url, layout.texts.back))
        let notice = layout.notice(.end, texts.ended, texts.askShop, back)
        return layout.page(texts.ended, kind: "", #"<section class="panel">\#(notice)</section>"#)
    }

    /// For a browser that comes back without the address of its page.
    var farewell: APIResponse {
        guard !isForm else { return missing }
        let layout = BillingLayout(self)
        let title = layout.texts.thanks
        return layout.page(title, kind: "", #"<section class="panel"><h1>\#(title)</h1></section>"#)
    }
}
