import Payments
import Records
import Topology

extension RequestResult {
    /// A refusal of a request to pay counts as a decline: either way the merchant sells nothing.
    init(_ reply: CommandReply, to command: MerchantCommand, after time: Duration) {
        let isPayment =
            switch command {
            case .createPayment(let new): new.confirm
            case .confirmPayment, .object(.checkout(.pay)): true
            default: false
            }
        switch reply {
        case .failure(.cardBlocked): self = .declined(time)
        case .failure(let failure):
            let result = Self(failure)
            self = isPayment && result == .failed ? .unserved(time) : result
        case .outcome(_, let replayOf) where !isPayment || replayOf != nil: self = .answered
        // An operator's decision says nothing about a node's health.
        case .outcome(.refused(let refusal, _), _) where refusal.isByControl: self = .answered
        case .outcome(.refused(.noLinkAvailable, _?), _): self = .unserved(time)
        case .outcome(.declined(let payment, _), _) where payment.lacksAnswer,
            .outcome(.payment(let payment), _) where payment.lacksAnswer:
            self = .unserved(time)
        case .outcome(.declined, _), .outcome(.refused, _): self = .declined(time)
        case .outcome: self = .approved(time)
        }
    }

    init(_ reply: QueryReply) {
        if case .failure(let failure) = reply { self.init(failure) } else { self = .answered }
    }

    private init(_ failure: GatewayFailure) {
        switch failure {
        case .unavailable, .overloaded, .vaultUnavailable, .lockTimeout, .closed: self = .failed
        // The caller's own doing.
        default: self = .answered
        }
    }
}

extension Payment {
    /// Whether its last attempt has not reached an issuer, or not been answered.
    fileprivate var lacksAnswer: Bool {
        guard let attempt = attempts.last, attempt.hold == nil, !attempt.isBlocked, !isDeferred
        else { return false }
        switch attempt.state {
        case .reversing(.blocked), .reversed(.blocked): return false
        case .pending, .notSent, .reversing, .reversed: return true
        case .declined(let decline): return decline.row.retry == .afterFault
        case .accepted, .authorized, .captured, .voided: return false
        }
    }
}
