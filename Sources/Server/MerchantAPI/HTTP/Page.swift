/// Finds the page that a request asks for, by its head alone; nil for another address.
package typealias PageRoute = @Sendable (APIRequest) -> Page?

/// An address that the merchants' listener serves without a key, with all that the service, the
/// firewall and an edge have to know about it.
package struct Page: Sendable {
    package typealias Show = nonisolated(nonsending) @Sendable (PageContext) async -> APIResponse
    package typealias SessionCheck =
        nonisolated(nonsending) @Sendable (PageContext) async -> Bool

    /// Its name in the counts of requests.
    let template: String
    let exposure: Exposure
    let show: Show
    /// Only for a page whose address is its sole credential: see `Compression.swift`.
    package var isCompressible = false
    /// The fields into which a payer types prose. They are only stored, and escaped wherever they
    /// are shown, so a match of the Core Rule Set in them stops a customer and no attack.
    package var textFields: Set<String> = []
    /// The text fields are spared only in a valid session.
    package var hasSession: SessionCheck?
    /// Sends the browser to the merchant's jurisdiction, before a body with a card is read.
    package var misdirection: (@Sendable (PageContext) -> APIResponse?)?
    /// The answer that an edge can give without a member.
    package var atEdge: (@Sendable (_ hasForeignMerchants: Bool) -> APIResponse?)?

    package init(_ template: String, _ exposure: Exposure, show: @escaping Show) {
        self.template = template
        self.exposure = exposure
        self.show = show
    }

    /// False for the addresses of the API.
    static func mayBeAt(_ path: String) -> Bool { !path.utf8.starts(with: "/v1/".utf8) }

    /// A page of the API's own, or else that of the first route that has one.
    init?(_ request: APIRequest, among routes: [PageRoute]) {
        guard Self.mayBeAt(request.path) else { return nil }
        for route in APIPages.all + routes {
            guard let page = route(request) else { continue }
            self = page
            return
        }
        return nil
    }
}

extension APIResponse {
    /// A page's address is a secret, and no cache keeps a customer's data.
    package static let privateHeaders = [
        ("Cache-Control", "no-store"), ("Referrer-Policy", "no-referrer"),
        ("X-Content-Type-Options", "nosniff"),
    ]
}
