package import Payments
import Primitives
package import Records

/// The address of a page of billing.
package enum BillingAddress: Sendable {
    case invoice(InvoiceAddress)
    case portal(PortalAddress)
    case comeBack(ReturnAddress)

    package init?(_ path: String) {
        guard
            let found = InvoiceAddress(path).map(Self.invoice)
                ?? PortalAddress(path).map(Self.portal) ?? ReturnAddress(path).map(Self.comeBack)
        else { return nil }
        self = found
    }

    package var owner: MerchantMode { wayBack.owner }

    package var path: String {
        switch self {
        case .invoice(let address): address.path
        case .portal(let address): address.path
        case .comeBack(let address): address.path
        }
    }

    package var template: String {
        switch self {
        case .invoice: InvoiceAddress.template
        case .portal: PortalAddress.template
        case .comeBack: ReturnAddress.template
        }
    }

    package var wayBack: ReturnAddress {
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
package struct PortalAddress: Sendable {
    package enum Part: Hashable, Sendable {
        case home, card, details
        case cancel(SubscriptionID)
        case resume(SubscriptionID)
        case change(SubscriptionID)
        case confirm(SubscriptionID)
    }

    package let owner: MerchantMode
    package let session: PortalSessionID
    package let secret: String
    package var part = Part.home

    static let prefix = "/pay/portal/"
    static let template = prefix + ":mode/:account/:id/:secret"

    package init(_ session: PortalSession) {
        (owner, self.session, secret) = (session.owner, session.id, session.secret)
    }

    package init?(_ path: String) {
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

    package var path: String { path(of: part) }

    package func path(of part: Part) -> String {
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
package struct ReturnAddress: Hashable, Sendable {
    package enum Subject: Hashable, Sendable {
        case invoice(InvoiceID)
        case session(PortalSessionID)
    }

    package let subject: Subject
    package let owner: MerchantMode

    static let prefix = "/pay/return/"
    static let template = prefix + ":mode/:account/:id"

    package init(_ subject: Subject, of owner: MerchantMode) {
        (self.subject, self.owner) = (subject, owner)
    }

    package init?(_ path: String) {
        guard let (owner, parts) = BillingAddress.parts(of: path, after: Self.prefix),
            parts.count == 1,
            let subject = InvoiceID(parts[0]).map(Subject.invoice)
                ?? PortalSessionID(parts[0]).map(Subject.session)
        else { return nil }
        self.init(subject, of: owner)
    }

    package var path: String {
        let id =
            switch subject {
            case .invoice(let id): id.description
            case .session(let id): id.description
            }
        return "\(BillingAddress.path(Self.prefix, owner))/\(id)"
    }
}
