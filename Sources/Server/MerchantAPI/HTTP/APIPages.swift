import CDocuments
import WebAssets

/// The API's own addresses outside `/v1`.
enum APIPages {
    static let all: [PageRoute] = [
        oauth, home, reference, description, asset, notice, relay, device,
    ]

    private static func oauth(_ request: APIRequest) -> Page? {
        guard let endpoint = OAuthEndpoint(rawValue: request.path) else { return nil }
        return Page("\(endpoint.method) \(endpoint.rawValue)", .guarded) {
            await $0.service.show(endpoint, request, $0.deadline)
        }
    }

    private static func home(_ request: APIRequest) -> Page? {
        guard HomePage.serves(request) else { return nil }
        return Page("GET /", .open) {
            let jurisdiction = $0.hasForeignMerchants ? $0.service.guide?.jurisdiction : nil
            return ReferencePage.response(
                HomePage.html(origin: request.origin, jurisdiction: jurisdiction))
        }
    }

    private static func reference(_ request: APIRequest) -> Page? {
        guard ReferencePage.serves(request) else { return nil }
        return Page("GET \(ReferencePage.root)", .open) { _ in
            ReferencePage.response(ReferencePage.html)
        }
    }

    private static func description(_ request: APIRequest) -> Page? {
        guard request.path == "/openapi.yaml", request.method != "POST" else { return nil }
        return Page("GET /openapi.yaml", .open) { _ in
            APIResponse(
                status: 200,
                headers: [
                    ("Content-Type", "application/yaml"), ("Cache-Control", "max-age=300"),
                    // Documentation tools in browsers read it.
                    ("Access-Control-Allow-Origin", "*"),
                ], body: apiDescription)
        }
    }

    private static func asset(_ request: APIRequest) -> Page? {
        guard request.path.hasPrefix(WebAsset.pathPrefix), request.method != "POST",
            let asset = WebAsset.named(String(request.path.dropFirst(WebAsset.pathPrefix.count)))
        else { return nil }
        let (headers, body) = asset.response(
            query: request.query, acceptEncoding: request.header("accept-encoding"))
        let response = APIResponse(status: 200, headers: headers, body: body)
        var page = Page("GET /assets/:name", .file) { _ in response }
        // A member's page may name the asset of another release.
        if WebAsset.address(of: asset.name) == "\(request.path)?\(request.query)" {
            page.atEdge = { _ in response }
        }
        return page
    }

    /// A processor's notification.
    private static func notice(_ request: APIRequest) -> Page? {
        guard request.isPost(below: NoticeAddress.prefix) else { return nil }
        return Page("POST \(NoticeAddress.template)", .exempt) {
            await $0.service.notices?.respond(to: request, at: NoticeAddress(request.path))
                ?? APIResponse(status: 404, headers: [], body: [])
        }
    }

    /// An event from Stripe for a moving merchant.
    private static func relay(_ request: APIRequest) -> Page? {
        guard request.isPost(below: RelayAddress.prefix) else { return nil }
        return Page("POST \(RelayAddress.template)", .exempt) {
            let status = await $0.service.relay(
                request, at: RelayAddress(request.path), $0.deadline)
            return APIResponse(status: status, headers: [], body: [])
        }
    }

    /// A device's upload, which its signatures authenticate.
    private static func device(_ request: APIRequest) -> Page? {
        guard request.isPost(below: DeviceAddress.prefix) else { return nil }
        return Page(DeviceAddress.template, .guarded) {
            await $0.service.receiveSales(at: DeviceAddress(request.path), request, $0.deadline)
        }
    }
}

extension APIRequest {
    fileprivate func isPost(below prefix: String) -> Bool {
        method == "POST" && path.hasPrefix(prefix)
    }
}

/// The text of `openapi.yaml`.
//
// Proof: a constant of the program, with its size.
let apiDescription = [UInt8](
    UnsafeBufferPointer(start: sunny_openapi_start(), count: Int(sunny_openapi_size)))
