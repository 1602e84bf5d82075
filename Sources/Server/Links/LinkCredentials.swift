public import Connectors
public import Payments
public import Primitives

/// A node's copy of the credentials of its links. Loop only.
public protocol LinkCredentials: Sendable {
    /// Rises with each change; 0 before the first.
    var version: UInt64 { get }

    /// The credential of a merchant at a link, or with nil the link's own. Nil when none is set, or
    /// this node cannot open it.
    func credential(of link: String, merchant: MerchantID?) -> LinkCredential?

    /// The accounts that have a credential at a link, each with the time of its first one.
    func accounts(of link: String) -> [(merchant: MerchantID?, since: Timestamp)]

    /// Takes the newest credentials that this node or a reachable peer has.
    func refresh() async

    /// Starts to find and store the account of a credential that has just worked.
    func learnAccount(of link: String, merchant: MerchantID?)

    /// False while the copy may lack a credential that was set before the node's start.
    var hasCaughtUp: Bool { get }
}

extension LinkCredentials {
    public var version: UInt64 { 0 }
    public var hasCaughtUp: Bool { true }

    public func learnAccount(of link: String, merchant: MerchantID?) {}

    /// Whether a link needs a credential and has none: its own, or where merchants are paid, that
    /// of any merchant.
    package func lacksAny(for link: LinkOptions) -> Bool {
        guard link.web != nil else { return false }
        guard link.payee == .merchant else {
            return credential(of: link.name, merchant: nil) == nil
        }
        return !accounts(of: link.name).contains { $0.merchant != nil }
    }
}
