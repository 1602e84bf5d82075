package import Payments
import Primitives
package import Records

/// `/pay/invoices/test/acct_…/in_…/SECRET`. Any node finds the shard by the account.
package struct InvoiceAddress: Sendable {
    package let owner: MerchantMode
    package let invoice: InvoiceID
    package let secret: String

    static let prefix = "/pay/invoices/"
    static let template = prefix + ":mode/:account/:id/:secret"

    /// Nil for an invoice without a page: a draft, a preview, or a tentative or deleted one.
    package init?(_ invoice: Invoice) {
        guard let secret = invoice.finalization?.secret, invoice.tentative == nil,
            invoice.status != .deleted, invoice.reason != .upcoming
        else { return nil }
        (owner, self.invoice, self.secret) = (invoice.owner, invoice.id, secret)
    }

    package init?(_ path: String) {
        guard let (owner, parts) = BillingAddress.parts(of: path, after: Self.prefix),
            parts.count == 2, let id = InvoiceID(parts[0]),
            let secret = BillingAddress.secret(parts[1])
        else { return nil }
        (self.owner, invoice, self.secret) = (owner, id, secret)
    }

    package var path: String { "\(BillingAddress.path(Self.prefix, owner))/\(invoice)/\(secret)" }
}

extension Invoice {
    /// The `hosted_invoice_url`: the same at every node, and in every event.
    var hostedURL: String? { InvoiceAddress(self).map { origin + $0.path } }
}
