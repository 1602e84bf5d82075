import MerchantAPI
import Payments
import Primitives

/// The pages that may show a page of a challenge in a frame: the script's dialog, and the shop to
/// which the challenge returns, as shops may frame Stripe's challenges.
struct ChallengeFraming {
    /// The value of `frame-ancestors`.
    let ancestors: String
    /// Whether the browser asks for the page of a frame.
    let isFramed: Bool

    init(_ request: APIRequest, _ redirect: Redirect?) {
        // The dialog names the shop around it, as the policy holds for every ancestor. Only a page
        // of this origin may do so; browsers say that over HTTPS and at the loopback.
        var query = try? FormDecoder.decode(request.query.utf8)
        defer { query?.wipeSecrets() }
        let isOurs = (request.header("sec-fetch-site") ?? "same-origin") == "same-origin"
        let dialog = isOurs ? try? query?.text("dialog") : nil
        // A shop that is itself in a frame, as a ticket widget is, cannot name the pages above it.
        let shop = dialog == "nested" ? "*" : dialog.flatMap(Self.origin)
        ancestors =
            shop.map { "'self' \($0)" } ?? redirect?.returnURL.flatMap(Self.origin) ?? "'none'"
        isFramed = shop != nil || request.header("sec-fetch-dest") == "iframe"
    }

    /// Nil unless it can stand in a policy as one origin.
    private static func origin(of url: String) -> String? {
        guard let scheme = ["https://", "http://"].first(where: url.hasPrefix) else { return nil }
        let host = url.utf8.dropFirst(scheme.utf8.count).prefix { !"/?#".utf8.contains($0) }
        guard (1...255).contains(host.count),
            host.allSatisfy({ Base62.value(of: $0) != nil || ".-:".utf8.contains($0) })
        else { return nil }
        return scheme + String(decoding: host, as: UTF8.self)
    }
}
