import Payments
import Primitives

extension JSONWriter {
    /// The member `regulations` of a charge's outcome.
    mutating func regulations(_ law: AppliedLaw) {
        array("regulations") { writer in
            for rule in law.rules {
                writer.object { writer in
                    writer.member("effect", rule.demand.name)
                    writer.member("exemption", rule.exemption?.name)
                    writer.member("pack", rule.pack)
                    writer.member("rule", rule.name)
                    writer.member("version", Int64(clamping: rule.version))
                }
            }
        }
    }
}

extension AppliedRule {
    /// For the merchant of a request that cannot meet the rule.
    var unmetMessage: String {
        let reason =
            switch demand {
            case .authenticate:
                "The cardholder has to authenticate with 3D Secure, and could not be asked"
            case .refuse, .exempt: "This payment method cannot be used for this request"
            case .refuseStoring: "This card cannot be saved for later payments"
            case .route: "No permitted processor can take this request"
            }
        return "\(reason) (rule \(name) of the gateway's rule pack \(pack))."
    }
}

extension APIError {
    init(unmet rule: AppliedRule) {
        let reason = rule.declineReason
        self = .card(rule.unmetMessage, code: reason.code, declineCode: reason.declineCode)
    }
}
