import Payments
import Primitives
import Records

/// The facts beside its parameters that reading a command needs.
package struct ReadingContext: Sendable {
    let isLive: Bool
    /// The merchant's name on statements; empty where none is configured.
    let merchantName: String
    /// Civil time of this node, for the expiry of cards only.
    let now: Timestamp
    /// The version that all nodes can read.
    let clusterVersion: ClusterVersion
    let random: any RandomSource
    /// Without a default, so that a new way in cannot forget it.
    let takesCardNumbers: Bool
    /// The scheme and authority under which the caller reached this node.
    var origin: String?
    /// Nil where the request names none.
    var version: APIVersion?
    var merchant: MerchantID?

    /// Whether the request names a version with this change.
    func has(_ change: APIChange) -> Bool { version?.precedes(change) == false }

    /// Whether the request names a version before this change.
    func precedes(_ change: APIChange) -> Bool { version?.precedes(change) == true }

    /// Whether a cardholder may be sent to a page. In live mode that is a processor's; the
    /// gateway's own page is that of the test issuers.
    package func mayRedirect(forSetup: Bool) -> Bool {
        !isLive || clusterVersion.supports(forSetup ? .processorSetups : .processors)
    }

    /// For a new payment.
    var receiptOrigin: String? { clusterVersion.supports(.branding) ? origin : nil }

    /// A secret for the signatures of webhooks.
    func newSecret() -> String { "whsec_" + Base62.random(32, from: random) }
}
