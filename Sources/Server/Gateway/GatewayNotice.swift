public import Payments
public import Resilience

/// Events at a node's gateway that operators should know of.
public enum GatewayNotice: Hashable, Sendable {
    /// A link is signed on.
    case linkIsUp(link: String, region: String)
    /// Its session has ended.
    case linkIsLost(link: String, region: String, reason: String)
    /// It cannot be reached, or rejects the sign-on; the link is retried.
    case linkCannotConnect(link: String, region: String, reason: String)
    case breakerMoved(link: String, to: CircuitBreaker.StateName)
    /// A link declines more than usual, or has stopped to; without a segment, in all of them.
    case approvalsChanged(link: String, region: String, segment: String?, isDegraded: Bool)
    /// An authorization with an unknown outcome, or a late approval, is being reversed.
    case reversalBegun(PaymentID, link: String)
    /// The acquirer has accepted the reversal, or rejected it with this code.
    case reversalEnded(PaymentID, link: String, refusedWith: String?)
    /// A webhook endpoint has failed for days, and gets no more events.
    case endpointDisabled(EndpointID, of: MerchantID)
    /// A file of an acquirer or a bank is not read, nor are those behind it.
    case fileRefused(source: String, number: Int, reason: String)
    /// A payout order or evidence could not be written; it is retried.
    case fileNotWritten(source: String, reason: String)
    case archiveFailed(reason: String)
}

extension GatewayNotice {
    init(_ notice: LinkNotice) {
        self =
            switch notice {
            case .up(let link, let region): .linkIsUp(link: link, region: region)
            case .lost(let link, let region, let reason):
                .linkIsLost(link: link, region: region, reason: reason)
            case .cannotConnect(let link, let region, let reason):
                .linkCannotConnect(link: link, region: region, reason: reason)
            case .breakerMoved(let link, let state): .breakerMoved(link: link, to: state)
            case .approvalsChanged(let link, let region, let segment, let isDegraded):
                .approvalsChanged(
                    link: link, region: region, segment: segment, isDegraded: isDegraded)
            }
    }
}
