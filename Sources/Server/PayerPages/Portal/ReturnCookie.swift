import MerchantAPI
import Records

extension ReturnAddress {
    private static let cookieName = "sunny_page="

    /// The header that lets this address lead to a page, for as long as a portal session lasts.
    func cookie(leadingTo page: String, isSecure: Bool) -> (String, String) {
        let seconds = PortalSession.lifetimeMilliseconds / 1000
        let rest = "Max-Age=\(seconds); HttpOnly; SameSite=Lax" + (isSecure ? "; Secure" : "")
        return ("Set-Cookie", "\(Self.cookieName)\(page); Path=\(path); \(rest)")
    }

    /// The page in the request's cookie, if it is that of this address.
    func page(in request: APIRequest) -> (BillingAddress, VisitQuery)? {
        let cookies = (request.header("cookie") ?? "").split { $0 == ";" || $0 == " " || $0 == "," }
        for cookie in cookies where cookie.hasPrefix(Self.cookieName) {
            let halves = cookie.dropFirst(Self.cookieName.count).split(separator: "?")
            guard let page = halves.first.flatMap({ BillingAddress(String($0)) }),
                page.wayBack == self, page.path != path
            else { continue }
            return (page, VisitQuery(halves.dropFirst().joined()).lasting)
        }
        return nil
    }
}
