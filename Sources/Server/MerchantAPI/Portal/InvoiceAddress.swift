import Payments
import Primitives

/// `/pay/invoices/test/acct_…/in_…/SECRET`. Any node finds the shard by the account.
struct InvoiceAddress: Sendable {
    let owner: MerchantMode
    let invoice: InvoiceID
    let secret: String

    static let prefix = "/pay/invoices/"
    static let template = prefix + ":mode/:account/:id/:secret"

    /// Nil for an invoice without a page: a draft, a preview, or a tentative or deleted one.
    init?(_ invoice: Invoice) {
        guard let secret = invoice.finalization?.secret, invoice.tentative == nil,
            invoice.status != .deleted, invoice.reason != .upcoming
        else { return nil }
        (owner, self.invoice, self.secret) = (invoice.owner, invoice.id, secret)
    }

    init?(_ path: String) {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        // The secret comes back in redirects, so it has only letters and digits.
        guard parts.count == 7, path.hasPrefix(Self.prefix), ["live", "test"].contains(parts[3]),
            let merchant = MerchantID(parts[4]), let id = InvoiceID(parts[5]),
            (1...64).contains(parts[6].utf8.count),
            parts[6].utf8.allSatisfy({ Base62.value(of: $0) != nil })
        else { return nil }
        owner = MerchantMode(merchant: merchant, isLive: parts[3] == "live")
        (invoice, secret) = (id, String(parts[6]))
    }

    var path: String {
        "\(Self.prefix)\(owner.isLive ? "live" : "test")/\(owner.merchant)/\(invoice)/\(secret)"
    }
}

extension Invoice {
    /// The `hosted_invoice_url`: the same at every node, and in every event.
    var hostedURL: String? { InvoiceAddress(self).map { origin + $0.path } }
}
