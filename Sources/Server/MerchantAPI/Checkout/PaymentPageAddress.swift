package import Payments
package import Records
package import Requests

/// `/pay/acct_…/cs_test_…` for a session, `/pay/acct_…/plink_…` for a link, and
/// `/pay/acct_…/test_plink_…` for one of test mode. Any node finds the shard by the account.
package struct PaymentPageAddress: Sendable {
    package let owner: MerchantMode
    package let subject: CheckoutSubject

    package static let prefix = "/pay/"
    package static let template = "/pay/:account/:id"

    package init(_ subject: CheckoutSubject, of owner: MerchantMode) {
        self.owner = owner
        self.subject = subject
    }

    package init(_ record: CheckoutRecord) { self.init(CheckoutSubject(record), of: record.owner) }

    package init?(_ path: String) {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 4, path.hasPrefix(Self.prefix), let merchant = MerchantID(parts[2])
        else { return nil }
        let name = parts[3]
        let isLive = !name.hasPrefix("test_") && !name.hasPrefix("cs_test_")
        if let id = SessionID(name, isLive: isLive) {
            subject = .session(id)
        } else if let id = PaymentLinkID(name.dropFirst(isLive ? 0 : "test_".count)) {
            subject = .link(id)
        } else {
            return nil
        }
        owner = MerchantMode(merchant: merchant, isLive: isLive)
    }

    package var path: String {
        let name =
            switch subject {
            case .session(let id): id.text(isLive: owner.isLive)
            case .link(let id): owner.isLive ? "\(id)" : "test_\(id)"
            }
        return "\(Self.prefix)\(owner.merchant)/\(name)"
    }
}
