import MerchantAPI
import Payments
import WebAssets

/// The page of a frame. Its script builds the fields, from `Content` in `Web/fields/content.ts`.
struct FrameContent {
    let locale: PageLocale
    /// The node at which the shop's script has to open its frames instead. It is told by a message
    /// and not by a redirect, so that the script knows the one origin to listen to.
    var home: String?
    /// The reason why this frame takes no card.
    var error: APIError?
    /// Whether a frame may show a card's fields before it has asked for the merchant's session.
    var takesCardNumbers = false

    /// Browsers know their names.
    private static let countries = Country.all.map(\.code).joined()

    var json: [UInt8] {
        let (texts, methods) = (locale.texts, locale.methods)
        let own = locale.element
        let words: KeyValuePairs<String, String?> = [
            "language": locale.tag, "direction": locale.isRightToLeft ? "rtl" : "ltr",
            "title": texts.payHeading, "email": texts.email, "number": texts.number,
            "expiry": texts.expiry, "expiryHint": texts.expiryHint, "code": texts.code,
            "name": texts.name, "save": texts.save, "consent": texts.consent,
            "badEmail": texts.badEmail, "badNumber": texts.badNumber, "badExpiry": texts.badExpiry,
            "expiredCard": texts.expiredCard, "badCode": texts.badCode, "badName": texts.badName,
            "declined": texts.declined, "funds": texts.funds, "retry": texts.retry,
            "authentication": texts.authentication, "testCard": texts.testCard,
            "tooMany": texts.tooMany, "busy": texts.busy, "unavailable": texts.unavailable,
            "confirm": texts.confirm, "otherCard": texts.otherCard,
            "nextPage": own.nextPage, "remove": own.remove, "close": own.close,
            "proceed": texts.proceed,
            "method": methods.choose, "otherMethod": methods.otherMethod, "holder": methods.holder,
            "badEntry": locale.questions.badEntry, "iban": MethodTexts.iban,
            "badIban": methods.badIBAN, "phone": locale.questions.phone,
            "badPhone": methods.badMobile, "taxId": MethodTexts.taxID, "badTaxId": methods.badTaxID,
            "provider": methods.provider, "expired": methods.timedOut, "failed": methods.failed,
            "nextStep": methods.nextStep, "mandate": methods.mandate, "creditor": methods.creditor,
            "lasting": methods.consent, "needsAddress": methods.needsAddress,
            "line1": locale.questions.line1, "city": locale.questions.city,
            "country": locale.questions.country, "countries": Self.countries,
        ]
        return JSONWriter.object { writer in
            writer.object("texts") { writer in
                for (name, word) in words { writer.member(name, word) }
                writer.object("methods") { writer in
                    for kind in [.card] + Instrument.Kind.regional {
                        writer.member(kind.name, locale.name(of: kind))
                    }
                }
            }
            writer.member("home", home)
            if takesCardNumbers { writer.member("takesCardNumbers", true) }
            if let error { writer.error(error) }
        }
    }

    /// Any page may frame it, as any shop may use the script.
    ///
    /// - Parameter showsChallenges: a challenge leads through pages of processors and banks.
    func response(showsChallenges: Bool) -> APIResponse {
        let html: HTMLText = """
            <!doctype html>
            <html lang="\(locale.tag)">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(locale.texts.payHeading)</title>
            <link rel="stylesheet" href="\(WebAsset.address(of: "fields.css"))">
            <script defer src="\(WebAsset.address(of: "fields.js"))"></script>
            <body data-content="\(String(decoding: json, as: UTF8.self))"></body>
            </html>

            """
        let policy =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
            + "form-action 'none'; base-uri 'none'"
            + (showsChallenges ? "; frame-src http: https:" : "")
        return APIResponse(
            status: 200,
            headers: APIResponse.privateHeaders + [
                ("Content-Type", "text/html; charset=utf-8"), ("Content-Security-Policy", policy),
                ("X-Robots-Tag", "noindex"),
            ], body: Array(html.text.utf8))
    }
}
