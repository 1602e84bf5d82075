import MerchantAPI
import Payments
import Primitives
import WebAssets

/// The end of a customer's step at an issuer or a processor, as the shop's `return_url` is told.
struct ShopReturn {
    private let status: String
    /// The prefix of the parameters.
    private let kind: String
    private let id: String
    private let clientSecret: String
    /// The way to an invoice's page, for a challenge that a renewal or the merchant has begun.
    private var invoice: ReturnAddress?

    init(_ payment: Payment) {
        status = payment.passedChallenge(of: nil) == nil ? payment.statusName.result : "succeeded"
        (kind, id) = ("payment_intent", payment.id.description)
        clientSecret = payment.clientSecretText
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        invoice = payment.terms.details.invoice.map { ReturnAddress(.invoice($0), of: owner) }
    }

    init(_ intent: SetupIntent) {
        status = intent.status.name.result
        (kind, id) = ("setup_intent", intent.facts.id.description)
        clientSecret = intent.clientSecretText
    }

    /// Sends the browser back to the shop, if that has named a page.
    func response(_ redirect: Redirect?, _ framing: ChallengeFraming) -> APIResponse {
        let text: HTMLText = """
            <p>It has \(status == "failed" ? "failed" : "gone on"). You can close this page.</p>
            """
        // A processor's redirect does not tell the shop around the dialog; this page has no button.
        let ancestors = framing.isFramed ? "*" : framing.ancestors
        guard let url = redirect?.returnURL else {
            let onward =
                framing.isFramed ? nil : invoice.map { ("Refresh", "0; url=\($0.path)?sent=1") }
            return .page(
                200, "Thank you", text, ancestors: ancestors, more: onward.map { [$0] } ?? [])
        }
        let fragment = url.drop { $0 != "#" }
        let address = url.dropLast(fragment.count)
        let mark = address.contains("?") ? "&" : "?"
        let location =
            "\(address)\(mark)\(kind)=\(id)&\(kind)_client_secret=\(clientSecret)"
            + "&redirect_status=\(status)\(fragment)"
        guard framing.isFramed, url.hasPrefix("https://") || url.hasPrefix("http://") else {
            return .page(303, "Thank you", text, more: [("Location", location)])
        }
        // The script goes on in a shop's own frame, and stays in the dialog.
        let onward: HTMLText = """
            <p id="return" data-address="\(location)">One moment…</p>
            <script src="\(WebAsset.address(of: "fields.js"))"></script>
            """
        return .page(200, "Thank you", onward, ancestors: ancestors)
    }
}

extension Refusal.StatusName {
    fileprivate var result: String {
        switch self {
        case .succeeded, .requiresCapture: "succeeded"
        case .processing, .requiresAction: "pending"
        case .requiresPaymentMethod, .requiresConfirmation, .canceled: "failed"
        }
    }
}

extension APIResponse {
    /// A page on the way to an issuer or a processor, or back. Its policy has no `form-action`, to
    /// which browsers would also hold the redirects that follow a form.
    static func page(
        _ status: Int, _ title: String, _ content: HTMLText, language: String = "en",
        ancestors: String = "'none'", more: [(name: String, value: String)] = []
    ) -> APIResponse {
        let html: HTMLText = """
            <!doctype html>
            <html lang="\(language)">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>\(title)</title>
            <link rel="icon" href="data:,">
            <link rel="stylesheet" href="\(WebAsset.address(of: "checkout.css"))">
            <main><section class="panel"><div class="notice bank">
            <h1>\(title)</h1>
            \(content)
            </div></section></main>
            </html>

            """
        let policy =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; "
            + "base-uri 'none'; frame-ancestors \(ancestors)"
        return APIResponse(
            status: status,
            headers: [
                ("Content-Type", "text/html; charset=utf-8"), ("Cache-Control", "no-store"),
                ("Content-Security-Policy", policy), ("Referrer-Policy", "no-referrer"),
                ("X-Content-Type-Options", "nosniff"),
            ] + more, body: Array(html.text.utf8))
    }

    static let missingPage = page(404, "Not found", "<p>There is no payment at this address.</p>")

    static let busyPage = page(
        503, "One moment",
        "<p>The answer is not known yet. Please load this page again in a few seconds.</p>",
        ancestors: "*", more: [("Retry-After", "2")])
}
