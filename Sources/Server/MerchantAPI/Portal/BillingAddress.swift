import Payments
import Primitives

/// The address of a page of billing.
enum BillingAddress: Sendable {
    case invoice(InvoiceAddress)
    case portal(PortalAddress)
    case comeBack(ReturnAddress)

    init?(_ path: String) {
        guard
            let found = InvoiceAddress(path).map(Self.invoice)
                ?? PortalAddress(path).map(Self.portal) ?? ReturnAddress(path).map(Self.comeBack)
        else { return nil }
        self = found
    }

    var owner: MerchantMode { wayBack.owner }

    var path: String {
        switch self {
        case .invoice(let address): address.path
        case .portal(let address): address.path
        case .comeBack(let address): address.path
        }
    }

    var template: String {
        switch self {
        case .invoice: InvoiceAddress.template
        case .portal: PortalAddress.template
        case .comeBack: ReturnAddress.template
        }
    }

    var wayBack: ReturnAddress {
        switch self {
        case .invoice(let address): ReturnAddress(.invoice(address.invoice), of: address.owner)
        case .portal(let address): ReturnAddress(.session(address.session), of: address.owner)
        case .comeBack(let address): address
        }
    }

    /// The owner that follows a prefix, and the further segments of the path.
    static func parts(of path: String, after prefix: String) -> (MerchantMode, [Substring])? {
        guard path.utf8.starts(with: prefix.utf8) else { return nil }
        let parts = path.split(separator: "/", omittingEmptySubsequences: false).dropFirst(3)
        guard parts.count >= 3, ["live", "test"].contains(parts[3]),
            let merchant = MerchantID(parts[4])
        else { return nil }
        return (MerchantMode(merchant: merchant, isLive: parts[3] == "live"), Array(parts[5...]))
    }

    static func path(_ prefix: String, _ owner: MerchantMode) -> String {
        "\(prefix)\(owner.isLive ? "live" : "test")/\(owner.merchant)"
    }

    /// A secret comes back in redirects, so it has only letters and digits.
    static func secret(_ text: Substring) -> String? {
        let isPlain = text.utf8.allSatisfy { Base62.value(of: $0) != nil }
        return isPlain && (1...64).contains(text.utf8.count) ? String(text) : nil
    }
}

/// `/pay/portal/test/acct_…/bps_…/SECRET`, and the pages below it.
struct PortalAddress: Sendable {
    enum Part: Hashable, Sendable {
        case home, card, details
        case cancel(SubscriptionID)
        case resume(SubscriptionID)
        case change(SubscriptionID)
        case confirm(SubscriptionID)
    }

    let owner: MerchantMode
    let session: PortalSessionID
    let secret: String
    var part = Part.home

    static let prefix = "/pay/portal/"
    static let template = prefix + ":mode/:account/:id/:secret"

    init(_ session: PortalSession) {
        (owner, self.session, secret) = (session.owner, session.id, session.secret)
    }

    init?(_ path: String) {
        guard let (owner, parts) = BillingAddress.parts(of: path, after: Self.prefix),
            parts.count >= 2, let id = PortalSessionID(parts[0]),
            let secret = BillingAddress.secret(parts[1])
        else { return nil }
        (self.owner, session, self.secret) = (owner, id, secret)
        var known: [Part] = [.home, .card, .details]
        if parts.count == 4, let id = SubscriptionID(parts[3]) {
            known = [.cancel(id), .resume(id), .change(id), .confirm(id)]
        }
        guard let found = known.first(where: { self.path(of: $0) == path }) else { return nil }
        part = found
    }

    var path: String { path(of: part) }

    func path(of part: Part) -> String {
        let rest =
            switch part {
            case .home: ""
            case .card: "/card"
            case .details: "/details"
            case .cancel(let id): "/cancel/\(id)"
            case .resume(let id): "/resume/\(id)"
            case .change(let id): "/change/\(id)"
            case .confirm(let id): "/confirm/\(id)"
            }
        return "\(BillingAddress.path(Self.prefix, owner))/\(session)/\(secret)\(rest)"
    }
}

/// `/pay/return/test/acct_…/in_…`, and the same with `bps_…`: the way back to a page from a bank, a
/// processor or an invoice. An intent shows its return URL to keys that must not open the page, so
/// this one has no secret. The browser keeps that in a cookie for this one path.
struct ReturnAddress: Hashable, Sendable {
    enum Subject: Hashable, Sendable {
        case invoice(InvoiceID)
        case session(PortalSessionID)
    }

    let subject: Subject
    let owner: MerchantMode

    static let prefix = "/pay/return/"
    static let template = prefix + ":mode/:account/:id"
    private static let cookieName = "sunny_page="

    init(_ subject: Subject, of owner: MerchantMode) {
        (self.subject, self.owner) = (subject, owner)
    }

    init?(_ path: String) {
        guard let (owner, parts) = BillingAddress.parts(of: path, after: Self.prefix),
            parts.count == 1,
            let subject = InvoiceID(parts[0]).map(Subject.invoice)
                ?? PortalSessionID(parts[0]).map(Subject.session)
        else { return nil }
        self.init(subject, of: owner)
    }

    var path: String {
        let id =
            switch subject {
            case .invoice(let id): id.description
            case .session(let id): id.description
            }
        return "\(BillingAddress.path(Self.prefix, owner))/\(id)"
    }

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
