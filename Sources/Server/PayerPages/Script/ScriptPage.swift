import MerchantAPI
import Payments
import Primitives
import WebAssets

// The replacement for Stripe.js.
//
//   the shop's page ─▶ /v3/, from `Sources/Web/stripe` ─▶ frames, from `Sources/Web/fields`
//   a field's frame ─▶ the controller's frame ─▶ /v1/… at its own origin, with the publishable key
//
// The frames have no secret and no options in their address: those come by message.

/// An address below `/v3`.
enum ScriptPage: String {
    case script = "/v3/"
    /// The frame of an element.
    case field = "/v3/field"
    /// The frame that calls the API, and is the dialog of 3-D Secure.
    case controller = "/v3/controller"
    /// The words of another language, for a frame that is already filled in.
    case texts = "/v3/texts"
    /// The last page of a window that the dialog has opened for a processor's page.
    case done = "/v3/done"

    init?(path: String) { self.init(rawValue: path == "/v3" ? "/v3/" : path) }

    var isFrame: Bool { self == .field || self == .controller }

    /// The further arguments are those of a frame's content.
    func response(
        to request: APIRequest, home: String? = nil, error: APIError? = nil,
        takesCardNumbers: Bool = false
    ) -> APIResponse {
        guard self != .script else { return .script(for: request) }
        let locale = PageLocale(chosen: PaymentPageQuery(request.query).locale, request)
        guard self != .done else {
            let script: HTMLText = #"<script src="\#(WebAsset.address(of: "fields.js"))"></script>"#
            return .page(200, locale.texts.thanks, script, language: locale.tag)
        }
        let content = FrameContent(
            locale: locale, home: home, error: error,
            takesCardNumbers: takesCardNumbers && self == .field)
        guard isFrame else {
            return APIResponse(
                status: 200,
                headers: APIResponse.privateHeaders + [("Content-Type", "application/json")],
                body: content.json)
        }
        return content.response(showsChallenges: self == .controller)
    }

    static func route(_ request: APIRequest) -> Page? {
        guard request.method != "POST", let part = ScriptPage(path: request.path) else {
            return nil
        }
        var page = Page("GET \(part.rawValue)", .file) { await part.show(in: $0) }
        page.isCompressible = part.isFrame || part == .texts
        page.atEdge = { hasForeignMerchants in
            // Only a member knows whether a frame belongs elsewhere, or takes no card.
            part.isFrame && hasForeignMerchants
                ? nil : part.response(to: request, takesCardNumbers: true)
        }
        return page
    }

    private func show(in context: PageContext) async -> APIResponse {
        guard isFrame else { return response(to: context.request) }
        do {
            return response(
                to: context.request, home: try await home(ofKeyIn: context),
                takesCardNumbers: !context.limits.mayNeedProcessorPage)
        } catch { return response(to: context.request, error: error) }
    }

    /// A node of the merchant's jurisdiction; nil where this node may see the merchant's cards.
    private func home(ofKeyIn context: PageContext) async throws(APIError) -> String? {
        guard context.hasForeignMerchants else { return nil }
        guard context.visits.begin() else { throw .overloaded }
        defer { context.visits.end() }
        var parameters = try FormDecoder.decode(context.request.query.utf8)
        defer { parameters.wipeSecrets() }
        return try await context.home(ofPublishableKey: try parameters.required("key"))
    }
}

extension APIResponse {
    fileprivate static func script(for request: APIRequest) -> APIResponse {
        guard let asset = WebAsset.named("stripe.js") else { return .missingPage }
        let (headers, body) = asset.response(
            query: "", acceptEncoding: request.header("accept-encoding"))
        return APIResponse(
            status: 200,
            headers: headers.filter { $0.name != "Cache-Control" } + [
                // Its address never changes: an upgrade reaches browsers within five minutes.
                ("Cache-Control", "public, max-age=300"), ("Access-Control-Allow-Origin", "*"),
                ("Cross-Origin-Resource-Policy", "cross-origin"),
            ], body: body)
    }
}
