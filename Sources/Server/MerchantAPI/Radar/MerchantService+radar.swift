import Environment
import Gateway
import Payments
import Primitives
import Rules

extension MerchantService {
    /// Pages of a hundred payments that one test of a rule reads: it shares the loop with payments.
    private static let testedPageCountMax = 10
    /// Customers that such a test asks for at once.
    private static let customerCountMax = 25
    /// The wait for a warning, which must not hold up a change that is committed.
    private static let modelPatience = Duration.seconds(2)

    static func review(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        guard let id = PartID(prefix: PartID.reviewPrefix, text) else { throw .noSuchReview(text) }
        let (payment, review) = try await service.review(id, asker)
        let whole = try await service.bringMethods(of: [payment], to: expansion, asker)
        return Answer { $0.review(review, of: payment, whole) }
    }

    func review(_ id: PartID, _ asker: Asker) async throws(APIError) -> (Payment, Review) {
        guard let payment = try await payment(id.payment, asker), let review = payment.review,
            review.attempt == id.number
        else { throw .noSuchReview(id.text(prefix: PartID.reviewPrefix)) }
        return (payment, review)
    }

    static func reviews(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.partPage(.reviews, "review", PartID.reviewPrefix)
        try parameters.finish()
        guard service.gateway.clusterVersion.supports(.radar) else { throw .beingUpdated }
        let (parts, hasMore) = try await service.parts(page, "review", asker)
        let whole = try await service.bringMethods(of: parts.map(\.payment), to: expansion, asker)
        return Answer(list: parts, url: "/v1/reviews", hasMore: hasMore) { writer, part in
            guard let review = part.payment.review else { return }
            writer.review(review, of: part.payment, whole["data"] ?? .none)
        }
    }

    static func rules(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        guard service.gateway.clusterVersion.supports(.radar) else { throw .beingUpdated }
        let page = ObjectPage(
            kind: .ruleBooks, limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)
        guard case .objects(let records, _) = try await service.ask(.objects(page), asker) else {
            throw .unavailable
        }
        let rules: [StoredRule] =
            if case .rules(let book)? = records.first { book.rules } else { [] }
        return Answer(rules: rules, await service.warnings(rules.compactMap(\.condition), asker))
    }

    /// The answer to a change of rules that has led to `book`.
    func answer(to draft: CommandDraft, showing book: RuleBook, _ asker: Asker) async -> Answer {
        let warnings = await warnings(book.rules.compactMap(\.condition), asker)
        guard case .object(.command(.rules(let change))) = draft else {
            return Answer(rules: book.rules, warnings)
        }
        return Answer(change, book, warnings)
    }

    /// Asks for the model only if one of the conditions needs it.
    private func warnings(_ conditions: [Condition], _ asker: Asker) async -> RuleWarnings {
        guard conditions.contains(where: \.readsRisk) else { return RuleWarnings(hasModel: nil) }
        let deadline = min(asker.deadline, loop.now + Self.modelPatience)
        return RuleWarnings(
            hasModel: await gateway.hasModel(for: asker.caller.merchant, deadline: deadline))
    }

    /// The present addresses of the payments' customers.
    private func emails(
        of payments: [Payment], _ asker: Asker
    ) async throws(APIError) -> [CustomerID: String] {
        var seen: Set<CustomerID> = []
        let ids = payments.compactMap(\.terms.details.customer).filter { seen.insert($0).inserted }
        var emails: [CustomerID: String] = [:]
        for start in stride(from: 0, to: ids.count, by: Self.customerCountMax) {
            let tasks = ids[start...].prefix(Self.customerCountMax).map { id in
                Task { try? await self.ask(.customer(id), asker) }
            }
            for task in tasks {
                guard let reply = await task.value else { throw .unavailable }
                guard case .object(.customer(let customer)?) = reply else { continue }
                emails[customer.id] = customer.details?.contact.email
            }
        }
        return emails
    }

    /// Holds a rule against past charges, each with the features and the score that it had.
    static func testRule(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let rule = try Rule(try parameters.required("rule"), param: "rule")
        var last = try parameters.text("starting_after").map { (text) throws(APIError) in
            try PaymentID.named(text)
        }
        try parameters.finish()
        var (tally, hasMore) = (RuleTally(), true)
        for _ in 0..<testedPageCountMax where hasMore {
            let page = PaymentPage(
                limit: 100, cursor: last.map { .after($0) }, createdFrom: nil, createdThrough: nil)
            guard
                case .payments(let payments, let more) = try await service.ask(
                    .payments(page), asker)
            else { throw .noSuchCursor("payment_intent", isBefore: false) }
            let emails = try await service.emails(
                of: rule.condition.readsEmail ? payments : [], asker)
            for payment in payments {
                let email = payment.terms.details.customer.flatMap { emails[$0] }
                tally.add(payment, customerEmail: email, rule.condition)
            }
            (last, hasMore) = (payments.last?.id, more && !payments.isEmpty)
        }
        let warnings = await service.warnings([rule.condition], asker)
            .about(rule.condition, requestsChallenge: rule.action == .challenge)
        return Answer { writer in
            tally.write(next: hasMore ? last : nil, to: &writer)
            writer.warnings(warnings)
        }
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

    private static let exampleCountMax = 10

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
            let facts = ScreenedPayment(attempt, of: payment, customerEmail: customerEmail)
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
