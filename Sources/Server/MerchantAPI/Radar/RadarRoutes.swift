import Environment
import Payments
import Primitives
import Records
import Requests
import Rules

// Routes that need the later feature `radar` check for it after their parameters.
enum RadarRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/reviews", .list(.review), reviews,
            key: .radar, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/reviews/:id", .review, review,
            key: .radar, team: .read, feature: .settlement),
        .command(
            "POST", "/v1/reviews/:id/approve", .review, RadarParameters.approveReview,
            key: .radar, team: .disputes, feature: .settlement),
        .query(
            "GET", "/v1/radar/rules", .plain, rules,
            key: .radar, team: .read, feature: .settlement),
        .command(
            "POST", "/v1/radar/rules", .plain, RadarParameters.addRule,
            key: .radar, team: .develop, feature: .settlement
        ).presenting(by: changed),
        .command(
            "POST", "/v1/radar/rules/replace", .plain, RadarParameters.replaceRules,
            key: .radar, team: .develop, feature: .settlement
        ).presenting(by: changed),
        .query(
            "POST", "/v1/radar/rules/test", .plain, testRule,
            key: .radar, team: .develop, feature: .settlement),
        .query(
            "GET", "/v1/radar/rules/:id", .plain, rule,
            key: .radar, team: .read, feature: .settlement),
        .command(
            "DELETE", "/v1/radar/rules/:id", .plain, RadarParameters.deleteRule,
            key: .radar, team: .develop, feature: .settlement
        ).presenting(by: changed),
    ]

    private static func review(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard let id = PartID(prefix: PartID.reviewPrefix, call.id) else {
            throw .noSuchReview(call.id)
        }
        let (payment, review) = try await call.reader.review(id)
        let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
        return Answer(for: call.viewer) { $0.review(review, of: payment, whole) }
    }

    private static func reviews(_ call: inout APICall) async throws(APIError) -> Answer {
        let page = try call.parameters.partPage(.reviews, "review", PartID.reviewPrefix)
        try call.parameters.finish()
        guard call.reader.clusterVersion.supports(.radar) else { throw .beingUpdated }
        let (parts, hasMore) = try await call.reader.parts(page, "review")
        let whole = try await call.reader.bringReferences(
            of: parts.map(\.payment), to: call.expansion)
        return Answer(for: call.viewer, list: parts, url: "/v1/reviews", hasMore: hasMore) {
            writer, part in
            guard let review = part.payment.review else { return }
            writer.review(review, of: part.payment, whole["data"] ?? .none)
        }
    }

    private static func rules(_ call: inout APICall) async throws(APIError) -> Answer {
        let rules = try await storedRules(call)
        let warnings = await call.reader.warnings(needModel: rules.contains(where: \.readsRisk))
        return Answer(for: call.viewer) { $0.rules(rules, warnings) }
    }

    static func changed(
        _ record: MerchantRecord, _ draft: CommandDraft, _ reader: MerchantReader
    ) async throws(APIError) -> Answer? {
        guard case .rules(let book) = record, case .object(.command(.rules(let change))) = draft
        else { return nil }
        let needModel =
            if case .thresholds = change { true } else { book.rules.contains(where: \.readsRisk) }
        var warnings = await reader.warnings(needModel: needModel)
        let saved: [StoredRule] =
            switch change {
            case .add(let rule): [rule]
            case .replace(let rules): rules
            case .remove, .thresholds: []
            }
        let blocking = saved.filter { $0.action == .block }.compactMap(\.condition)
        if !blocking.isEmpty {
            var past = PastCharges(for: blocking, reader, patience: MerchantReader.warningPatience)
            // The change is committed, whatever becomes of its warning.
            _ = try? await past.read {
                $0.terms.details.invoice == nil ? [] : $0.attempts.filter { $0.hold != nil }
            } visit: {
                for condition in blocking { warnings.note($0, for: condition) }
            }
        }
        return Answer(for: reader.viewer) { $0.result(of: change, in: book, warnings) }
    }

    private static func rule(_ call: inout APICall) async throws(APIError) -> Answer {
        let id = call.id
        guard let rule = try await storedRules(call).first(where: { $0.id.description == id })
        else { throw .noSuch("rule", id, param: "id", status: 404) }
        return Answer(for: call.viewer) { $0.rule(rule) }
    }

    private static func storedRules(_ call: APICall) async throws(APIError) -> [StoredRule] {
        try call.parameters.finish()
        guard call.reader.clusterVersion.supports(.radar) else { throw .beingUpdated }
        return try await call.reader.ruleBook()?.rules ?? []
    }

    /// Holds a rule against past charges, each with the features and the score that it had.
    private static func testRule(_ call: inout APICall) async throws(APIError) -> Answer {
        let rule = try Rule(try call.parameters.required("rule"), param: "rule")
        let cursor = try call.parameters.paymentCursor()
        try call.parameters.finish()
        var warnings = await call.reader.warnings(needModel: rule.condition.readsRisk)
        var tally = RuleTally()
        var past = PastCharges(for: [rule.condition], call.reader, after: cursor)
        let next = try await past.read {
            $0.attempts.reversed().filter(\.isCharge)
        } visit: {
            tally.add($0, rule.condition)
            warnings.note($0, for: rule.condition)
        }
        let texts = warnings.about(
            rule.condition, requestsChallenge: rule.action == .challenge,
            blocks: rule.action == .block)
        return Answer(for: call.viewer) { writer in
            tally.write(next: next, to: &writer)
            writer.warnings(texts + RuleWarnings.aboutTest(of: rule.condition))
        }
    }
}

extension MerchantReader {
    /// Queries of one request that are in flight together.
    private static let askCountMax = 25
    /// The wait for a warning, which must not hold up a change that is committed.
    static let warningPatience = Duration.seconds(2)

    func review(_ id: PartID) async throws(APIError) -> (Payment, Review) {
        guard let payment = try await payment(id.payment), let review = payment.review,
            review.attempt == id.number
        else { throw .noSuchReview(id.text(prefix: PartID.reviewPrefix)) }
        return (payment, review)
    }

    func ruleBook() async throws(APIError) -> RuleBook? {
        let page = ObjectPage(
            kind: .all(.ruleBook), limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)
        guard let records = try await ask(.objects(page))?.items else { throw .unavailable }
        return records.first.flatMap(RuleBook.init(record:))
    }

    func warnings(needModel: Bool) async -> RuleWarnings {
        var hasModel: Bool?
        if needModel {
            let deadline = min(self.deadline, service.loop.now + Self.warningPatience)
            hasModel = await service.gateway.hasModel(for: caller.merchant, deadline: deadline)
        }
        return RuleWarnings(
            hasModel: hasModel, hasCardRanges: service.tokenizer.hasCardRanges,
            hasCountries: service.gateway.atlas?.hasCountries ?? false)
    }

    /// The replies are in no order.
    func ask<Reply>(inBatches queries: [ShardQuery<Reply>]) async throws(APIError) -> [Reply] {
        var replies: [Reply] = []
        for start in stride(from: 0, to: queries.count, by: Self.askCountMax) {
            guard service.loop.now < deadline else { throw .unavailable }
            for reply in await ask(all: Array(queries[start...].prefix(Self.askCountMax))) {
                guard case .success(let value) = reply else { throw .unavailable }
                replies.append(value)
            }
        }
        return replies
    }
}

extension StoredRule {
    fileprivate var readsRisk: Bool { condition?.readsRisk ?? false }
}

extension RuleWarnings {
    fileprivate mutating func note(_ charge: PastCharges.Charge, for condition: Condition) {
        guard charge.payment.terms.details.invoice != nil, charge.attempt.hold != nil,
            condition.matches(RenewalFacts.following(charge.facts)), renewals[condition] == nil
        else { return }
        renewals[condition] = charge.id
    }
}

/// Past charges by their fate: all of them, and those that a rule matches.
private struct RuleTally {
    enum Fate: String, CaseIterable {
        case blocked, declined, fraudulent, refunded, succeeded
    }

    private var tested: [Fate: Int64] = [:]
    private var matched: [Fate: Int64] = [:]
    /// The newest charges that match.
    private var examples: [String] = []

    private static let exampleCountMax = 10

    mutating func add(_ charge: PastCharges.Charge, _ condition: Condition) {
        let fate: Fate =
            if charge.attempt.hold == nil {
                charge.attempt.isBlocked ? .blocked : .declined
            } else if charge.payment.isReportedAsFraud {
                .fraudulent
            } else {
                charge.payment.amountRefunded > 0 ? .refunded : .succeeded
            }
        tested[fate, default: 0] += 1
        guard condition.matches(charge.facts) else { return }
        matched[fate, default: 0] += 1
        if examples.count < Self.exampleCountMax { examples.append(charge.id) }
    }

    func write(next: PaymentID?, to writer: inout JSONWriter) {
        writer.member("object", "radar.rule_test")
        writer.array("examples") { writer in for id in examples { writer.element(id) } }
        writer.object("matched") { writer in
            for fate in Fate.allCases { writer.member(fate.rawValue, matched[fate] ?? 0) }
        }
        writer.member("next", next?.description)
        writer.object("tested") { writer in
            for fate in Fate.allCases { writer.member(fate.rawValue, tested[fate] ?? 0) }
        }
    }
}

extension ObjectSchema {
    static let review: Self = Self(
        [.radar],
        members: ["charge": .charge, "payment_intent": .paymentIntent],
        leaves: "ip_address_location session")
}
