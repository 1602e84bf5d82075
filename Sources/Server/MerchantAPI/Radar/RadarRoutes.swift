import Environment
import Payments
import Primitives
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
            key: .radar, team: .develop, feature: .settlement),
        .command(
            "POST", "/v1/radar/rules/replace", .plain, RadarParameters.replaceRules,
            key: .radar, team: .develop, feature: .settlement),
        .query(
            "POST", "/v1/radar/rules/test", .plain, testRule,
            key: .radar, team: .develop, feature: .settlement),
        .command(
            "DELETE", "/v1/radar/rules/:id", .plain, RadarParameters.deleteRule,
            key: .radar, team: .develop, feature: .settlement),
    ]

    /// Pages of a hundred payments that one test of a rule reads: it shares the loop with payments.
    private static let testedPageCountMax = 10

    private static func review(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard let id = PartID(prefix: PartID.reviewPrefix, call.id) else {
            throw .noSuchReview(call.id)
        }
        let (payment, review) = try await call.reader.review(id)
        let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
        return Answer { $0.review(review, of: payment, whole) }
    }

    private static func reviews(_ call: inout APICall) async throws(APIError) -> Answer {
        let page = try call.parameters.partPage(.reviews, "review", PartID.reviewPrefix)
        try call.parameters.finish()
        guard call.reader.clusterVersion.supports(.radar) else { throw .beingUpdated }
        let (parts, hasMore) = try await call.reader.parts(page, "review")
        let whole = try await call.reader.bringReferences(
            of: parts.map(\.payment), to: call.expansion)
        return Answer(list: parts, url: "/v1/reviews", hasMore: hasMore) { writer, part in
            guard let review = part.payment.review else { return }
            writer.review(review, of: part.payment, whole["data"] ?? .none)
        }
    }

    private static func rules(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard call.reader.clusterVersion.supports(.radar) else { throw .beingUpdated }
        let page = ObjectPage(
            kind: .all(.ruleBook), limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)
        guard case .objects(let records, _) = try await call.reader.ask(.objects(page)) else {
            throw .unavailable
        }
        let rules: [StoredRule] =
            if case .rules(let book)? = records.first { book.rules } else { [] }
        return Answer(rules: rules, await call.reader.warnings(rules.compactMap(\.condition)))
    }

    /// Holds a rule against past charges, each with the features and the score that it had.
    private static func testRule(_ call: inout APICall) async throws(APIError) -> Answer {
        let rule = try Rule(try call.parameters.required("rule"), param: "rule")
        var last = try call.parameters.text("starting_after").map { (text) throws(APIError) in
            try PaymentID.named(text)
        }
        try call.parameters.finish()
        var (tally, hasMore) = (RuleTally(call.reader.service.gateway.atlas), true)
        for _ in 0..<testedPageCountMax where hasMore {
            let page = PaymentPage(
                limit: 100, cursor: last.map { .after($0) }, createdFrom: nil, createdThrough: nil)
            guard
                case .payments(let payments, let more) = try await call.reader.ask(
                    .payments(page))
            else { throw .noSuchCursor("payment_intent", isBefore: false) }
            let emails = try await call.reader.emails(
                of: rule.condition.readsEmail ? payments : [])
            for payment in payments {
                let email = payment.terms.details.customer.flatMap { emails[$0] }
                tally.add(payment, customerEmail: email, rule.condition)
            }
            (last, hasMore) = (payments.last?.id, more && !payments.isEmpty)
        }
        let warnings = await call.reader.warnings([rule.condition])
            .about(rule.condition, requestsChallenge: rule.action == .challenge)
        return Answer { writer in
            tally.write(next: hasMore ? last : nil, to: &writer)
            writer.warnings(warnings)
        }
    }
}

extension MerchantReader {
    /// Customers that such a test asks for at once.
    private static let customerCountMax = 25
    /// The wait for a warning, which must not hold up a change that is committed.
    private static let modelPatience = Duration.seconds(2)

    func review(_ id: PartID) async throws(APIError) -> (Payment, Review) {
        guard let payment = try await payment(id.payment), let review = payment.review,
            review.attempt == id.number
        else { throw .noSuchReview(id.text(prefix: PartID.reviewPrefix)) }
        return (payment, review)
    }

    /// The answer to a change of rules that has led to `book`.
    func answer(to draft: CommandDraft, showing book: RuleBook) async -> Answer {
        let warnings = await warnings(book.rules.compactMap(\.condition))
        guard case .object(.command(.rules(let change))) = draft else {
            return Answer(rules: book.rules, warnings)
        }
        return Answer(change, book, warnings)
    }

    /// Asks for the model only if one of the conditions needs it.
    fileprivate func warnings(_ conditions: [Condition]) async -> RuleWarnings {
        var hasModel: Bool?
        if conditions.contains(where: \.readsRisk) {
            let deadline = min(self.deadline, service.loop.now + Self.modelPatience)
            hasModel = await service.gateway.hasModel(for: caller.merchant, deadline: deadline)
        }
        return RuleWarnings(
            hasModel: hasModel, hasCardRanges: service.tokenizer.hasCardRanges,
            hasCountries: service.gateway.atlas?.hasCountries ?? false)
    }

    /// The present addresses of the payments' customers.
    fileprivate func emails(
        of payments: [Payment]
    ) async throws(APIError) -> [CustomerID: String] {
        var seen: Set<CustomerID> = []
        let ids = payments.compactMap(\.terms.details.customer).filter { seen.insert($0).inserted }
        var emails: [CustomerID: String] = [:]
        for start in stride(from: 0, to: ids.count, by: Self.customerCountMax) {
            guard service.loop.now < deadline else { throw .unavailable }
            let batch = ids[start...].prefix(Self.customerCountMax)
            for reply in await ask(all: batch.map { .customer($0) }) {
                if case .failure = reply { throw .unavailable }
                guard case .object(.customer(let customer)?) = reply else { continue }
                emails[customer.id] = customer.details?.contact.email
            }
        }
        return emails
    }
}

/// Past charges by their fate: all of them, and those that a rule matches.
private struct RuleTally {
    private enum Fate: String, CaseIterable {
        case blocked, declined, fraudulent, refunded, succeeded
    }

    private var tested: [Fate: Int64] = [:]
    private var matched: [Fate: Int64] = [:]
    /// The newest charges that match.
    private var examples: [String] = []
    private let atlas: (any AddressAtlas)?

    private static let exampleCountMax = 10

    init(_ atlas: (any AddressAtlas)?) { self.atlas = atlas }

    mutating func add(_ payment: Payment, customerEmail: String?, _ condition: Condition) {
        for attempt in payment.attempts.reversed() where attempt.isCharge {
            let fate: Fate =
                if attempt.hold == nil {
                    attempt.isBlocked ? .blocked : .declined
                } else if payment.isReportedAsFraud {
                    .fraudulent
                } else {
                    payment.amountRefunded > 0 ? .refunded : .succeeded
                }
            tested[fate, default: 0] += 1
            var facts = ScreenedPayment(attempt, of: payment, customerEmail: customerEmail)
            facts.locate(in: atlas)
            guard condition.matches(facts) else { continue }
            matched[fate, default: 0] += 1
            if examples.count < Self.exampleCountMax { examples.append(payment.chargeID(attempt)) }
        }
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

extension ExpandableObject {
    static let review: Self = Self(
        members: ["charge": .charge, "payment_intent": .paymentIntent],
        leaves: "ip_address_location session")
}
