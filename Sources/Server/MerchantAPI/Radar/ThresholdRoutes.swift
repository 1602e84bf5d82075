import Payments
import Primitives
import Records
import Requests

/// A merchant's risk thresholds, and their preview.
enum ThresholdRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/radar/thresholds", .plain, retrieve,
            key: .radar, team: .read, feature: .radar),
        .command(
            "POST", "/v1/radar/thresholds", .plain, update,
            key: .radar, team: .develop, feature: .riskThresholds
        ).presenting(by: RadarRoutes.changed),
        .query(
            "POST", "/v1/radar/thresholds/preview", .plain, preview,
            key: .radar, team: .develop, feature: .riskThresholds),
    ]

    /// Long enough to include one renewal of nearly every monthly subscriber.
    private static let previewSeconds: Int64 = 30 * 86_400

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let thresholds = try await call.reader.ruleBook()?.thresholds ?? .standard
        let warnings = await call.reader.warnings(needModel: true)
        return Answer(for: call.viewer) { $0.thresholds(thresholds, warnings) }
    }

    private static func update(
        _: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let thresholds = try parameters.thresholds()
        try parameters.finish()
        return .object(.command(.rules(.thresholds(thresholds))))
    }

    private static func preview(_ call: inout APICall) async throws(APIError) -> Answer {
        let thresholds = try call.parameters.thresholds()
        let cursor = try call.parameters.paymentCursor()
        try call.parameters.finish()
        let reader = call.reader
        let rules = try await reader.ruleBook()?.rules ?? []
        let now = try await reader.ask(.time).now
        var preview = PolicyPreview(
            rules, thresholds,
            takesReported: reader.service.gateway.isOn(.reportedCards, call.caller.merchant))
        var past = PastCharges(
            for: rules.compactMap(\.condition), reader, after: cursor,
            since: now.seconds - previewSeconds)
        let next = try await past.read { payment in
            // Retries and fallbacks must not count a payment's money twice.
            let last = payment.attempts.last
            return last.flatMap { $0.presence.screening?.decision == nil ? nil : [$0] } ?? []
        } visit: {
            preview.add(
                $0.facts, isApproved: $0.attempt.hold != nil, isFraud: $0.payment.isReportedAsFraud)
        }
        let warnings =
            await reader.warnings(needModel: true).aboutThresholds
            + preview.unrepeatable.map {
                "Past payments do not keep all attributes of \($0), so it counts only where it "
                    + "has decided or matches without them."
            }
        return Answer(for: call.viewer) { writer in
            writer.member("object", "radar.threshold_preview")
            writer.member("next", next?.description)
            writer.array("totals") { $0.totals(of: preview) }
            writer.warnings(warnings)
        }
    }
}

extension Parameters {
    /// Requires both scores, so that concurrent updates cannot each set one of them.
    fileprivate mutating func thresholds() throws(APIError) -> RiskThresholds {
        let (review, block) = (try score("review_score"), try score("block_score"))
        guard let thresholds = RiskThresholds(review: review, block: block) else {
            throw .invalid(
                "Invalid review_score: it must not be above block_score.", param: "review_score")
        }
        return thresholds
    }

    private mutating func score(_ name: String) throws(APIError) -> Int {
        let range = Int64(RiskThresholds.range.lowerBound)...Int64(RiskThresholds.range.upperBound)
        guard let score = try integer(name, in: range) else { throw .missing(name) }
        return Int(score)
    }
}

extension JSONWriter {
    mutating func thresholds(_ thresholds: RiskThresholds, _ warnings: RuleWarnings) {
        member("object", "radar.thresholds")
        member("block_score", Int64(thresholds.block))
        member("review_score", Int64(thresholds.review))
        self.warnings(warnings.aboutThresholds)
    }

    fileprivate mutating func totals(of preview: PolicyPreview) {
        for (currency, sums) in preview.sums.sorted(by: { $0.key < $1.key }) {
            for action in PolicyPreview.Action.allCases {
                object { writer in
                    writer.member("action", "\(action)")
                    writer.member("currency", currency)
                    for column in PolicyPreview.Column.allCases {
                        let sum = sums[action]?[column] ?? (0, 0)
                        writer.object(column.rawValue) {
                            $0.member("amount", sum.amount)
                            $0.member("count", sum.count)
                        }
                    }
                }
            }
        }
    }
}
