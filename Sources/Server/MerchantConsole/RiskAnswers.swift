import MerchantAPI
import Payments
import Primitives
import Requests
import Risk
import Rules

/// The facts about fraud screening that the console shows and the API does not have.
enum RiskAnswers {
    /// The decision about a payment's last attempt, with its reasons; null if it was not screened.
    static func decision(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let query = ShardQuery.payment(try PaymentID.named(call.id))
        guard
            let payment = try await service.ask(query, of: user.merchant, isLive: call.isLive, call)
        else {
            throw APIError(status: 404, kind: .invalidRequest, message: "No such payment.")
        }
        return .console { writer in
            guard let attempt = payment.attempts.last, let risk = attempt.risk else {
                return writer.null("decision")
            }
            writer.object("decision") { $0.decision(risk, attempt.presence.screening?.payer) }
        }
    }

    /// The attributes that rules can name.
    static func attributes(
        _ service: isolated ConsoleService, _: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let known = RuleAttributes(version: service.gateway.clusterVersion)
        let all = known.names.sorted().compactMap { name in
            known.attribute(named: name).map { (name: name, kind: $0.kind) }
        }
        return .console(list: all) { writer, attribute in
            writer.member("id", attribute.name)
            writer.member("type", attribute.kind.description)
        }
    }
}

extension JSONWriter {
    fileprivate mutating func decision(_ risk: RiskDecision, _ payer: Payer?) {
        let action =
            switch risk.action {
            case .allow: "allow"
            case .review: "review"
            case .block: "block"
            }
        member("action", action)
        member("level", risk.level.name)
        if let score = risk.score { member("score", Int64(score)) }
        if let score = risk.anomalyScore { member("anomaly_score", Int64(score)) }
        if let rule = risk.rule {
            object("rule") { writer in
                writer.member("action", rule.action.name)
                writer.member("predicate", rule.predicate)
            }
        }
        member("ip_address", payer?.address)
        texts("findings", risk.findingLines)
        let assessment = risk.assessment
        objects("reasons", risk.ownReasons) { writer, reason in
            writer.member("feature", reason.feature.name)
            writer.member("weight", reason.weight)
            if reason.feature.isPlace {
                writer.member("country", assessment?.features[reason.feature].flatMap(Place.code))
            }
            if let value = assessment?.features[reason.feature] { writer.member("value", value) }
        }
    }
}
