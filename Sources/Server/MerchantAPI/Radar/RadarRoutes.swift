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

    /// Pages of a hundred payments that one test of a rule reads: it shares the loop with payments.
    private static let testedPageCountMax = 10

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
        let warnings = await call.reader.warnings(rules.compactMap(\.condition))
        return Answer(for: call.viewer) { $0.rules(rules, warnings) }
    }

    private static func changed(
        _ record: MerchantRecord, _ draft: CommandDraft, _ reader: MerchantReader
    ) async throws(APIError) -> Answer? {
        guard case .rules(let book) = record, case .object(.command(.rules(let change))) = draft
        else { return nil }
        let warnings = await reader.warnings(book.rules.compactMap(\.condition))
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
        let page = ObjectPage(
            kind: .all(.ruleBook), limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)
        guard case .objects(let records, _) = try await call.reader.ask(.objects(page)) else {
            throw .unavailable
        }
        return if case .rules(let book)? = records.first { book.rules } else { [] }
    }

    /// Holds a rule against past charges, each with the features and the score that it had.
    private static func testRule(_ call: inout APICall) async throws(APIError) -> Answer {
        let rule = try Rule(try call.parameters.required("rule"), param: "rule")
        var last = try call.parameters.text("starting_after").map { (text) throws(APIError) in
            try PaymentID.named(text)
        }
        try call.parameters.finish()
        var (tally, hasMore) = (RuleTally(call.reader.service.gateway.atlas), true)
        tally.lists = try await call.reader.lists(of: rule.condition)
        for _ in 0..<testedPageCountMax where hasMore {
            let page = PaymentPage(
                limit: 100, cursor: last.map { .after($0) }, createdFrom: nil, createdThrough: nil)
            guard
                case .payments(let payments, let more) = try await call.reader.ask(
                    .payments(page))
            else { throw .noSuchCursor("payment_intent", isBefore: false) }
            let customers = try await call.reader.customers(
                of: rule.condition.readsCustomer ? payments : [])
            let names = try await call.reader.service.names(
                of: customers.keys.compactMap { MarkedID($0.description.utf8) },
                for: MerchantMode(merchant: call.caller.merchant, isLive: call.caller.isLive),
                by: call.reader.deadline)
            let charges = payments.flatMap { payment in
                let id = payment.terms.details.customer
                return tally.charges(
                    of: payment, id.flatMap { customers[$0] }, named: id.flatMap { names[$0.stem] })
            }
            try await call.reader.fill(&tally.lists, for: rule.condition, charges.map(\.facts))
            for charge in charges { tally.add(charge, rule.condition) }
            (last, hasMore) = (payments.last?.id, more && !payments.isEmpty)
        }
        let warnings = await call.reader.warnings([rule.condition])
            .about(rule.condition, requestsChallenge: rule.action == .challenge)
        return Answer(for: call.viewer) { writer in
            tally.write(next: hasMore ? last : nil, to: &writer)
            writer.warnings(warnings + RuleWarnings.aboutTest(of: rule.condition))
        }
    }
}

extension MerchantReader {
    /// Queries of one request that are in flight together.
    private static let askCountMax = 25
    /// The wait for a warning, which must not hold up a change that is committed.
    private static let modelPatience = Duration.seconds(2)

    func review(_ id: PartID) async throws(APIError) -> (Payment, Review) {
        guard let payment = try await payment(id.payment), let review = payment.review,
            review.attempt == id.number
        else { throw .noSuchReview(id.text(prefix: PartID.reviewPrefix)) }
        return (payment, review)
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

    /// The replies are in no order.
    func ask(inBatches queries: [MerchantQuery]) async throws(APIError) -> [QueryReply] {
        var replies: [QueryReply] = []
        for start in stride(from: 0, to: queries.count, by: Self.askCountMax) {
            guard service.loop.now < deadline else { throw .unavailable }
            for reply in await ask(all: Array(queries[start...].prefix(Self.askCountMax))) {
                if case .failure = reply { throw .unavailable }
                replies.append(reply)
            }
        }
        return replies
    }

    /// The payments' customers as they are now.
    fileprivate func customers(
        of payments: [Payment]
    ) async throws(APIError) -> [CustomerID: Customer] {
        var seen: Set<CustomerID> = []
        let ids = payments.compactMap(\.terms.details.customer).filter { seen.insert($0).inserted }
        var customers: [CustomerID: Customer] = [:]
        let replies = try await ask(inBatches: ids.map { .customer($0) })
        for case .object(.customer(let customer)?) in replies { customers[customer.id] = customer }
        return customers
    }

    /// The lists that a condition names, without their items.
    fileprivate func lists(of condition: Condition) async throws(APIError) -> [ListedValues] {
        var lists: [ListedValues] = []
        for use in condition.lists where lists[alias: use.alias] == nil {
            let page = ValueListPage(kind: .lists(alias: use.alias, containing: nil), limit: 1)
            let reply = try await ask(.lists(page), requiring: .valueLists)
            guard case .objects(let found, _) = reply else { throw .unavailable }
            lists += found.compactMap(ValueList.init(record:)).map(ListedValues.init)
        }
        if let refusal = lists.refusal(of: condition) { throw APIError(refusal) }
        return lists
    }

    /// Adds the items that the condition finds for these charges: a whole list may be large.
    fileprivate func fill(
        _ lists: inout [ListedValues], for condition: Condition, _ charges: [ScreenedPayment]
    ) async throws(APIError) {
        for place in lists.indices {
            let list = lists[place].list
            let texts = condition.lists.filter { $0.alias == list.alias }
                .flatMap { use in charges.compactMap { use.text(in: $0) } }
            let values = Set(texts).filter { list.itemType.key(of: $0) != nil }.sorted()
            let pages = stride(from: 0, to: values.count, by: 100).map {
                ValueListPage(
                    kind: .matches(in: list.id, Array(values[$0...].prefix(100))), limit: 100)
            }
            for case .objects(let items, _) in try await ask(inBatches: pages.map { .lists($0) }) {
                for case .listItem(let item) in items { lists[place].put(item) }
            }
        }
    }
}

/// Past charges by their fate: all of them, and those that a rule matches.
private struct RuleTally {
    enum Fate: String, CaseIterable {
        case blocked, declined, fraudulent, refunded, succeeded
    }

    struct Charge {
        let id: String
        let fate: Fate
        let facts: ScreenedPayment
    }

    var lists: [ListedValues] = []
    private var tested: [Fate: Int64] = [:]
    private var matched: [Fate: Int64] = [:]
    /// The newest charges that match.
    private var examples: [String] = []
    private let atlas: (any AddressAtlas)?

    private static let exampleCountMax = 10

    init(_ atlas: (any AddressAtlas)?) { self.atlas = atlas }

    func charges(of payment: Payment, _ customer: Customer?, named name: String?) -> [Charge] {
        payment.attempts.reversed().filter(\.isCharge).map { attempt in
            let fate: Fate =
                if attempt.hold == nil {
                    attempt.isBlocked ? .blocked : .declined
                } else if payment.isReportedAsFraud {
                    .fraudulent
                } else {
                    payment.amountRefunded > 0 ? .refunded : .succeeded
                }
            var facts = ScreenedPayment(
                attempt, of: payment, customerEmail: customer?.details?.contact.email)
            facts.records.customerMetadata = customer?.header.metadata ?? []
            facts.records.importedCustomer = name
            facts.locate(in: atlas)
            return Charge(id: payment.chargeID(attempt), fate: fate, facts: facts)
        }
    }

    mutating func add(_ charge: Charge, _ condition: Condition) {
        tested[charge.fate, default: 0] += 1
        var facts = charge.facts
        facts.records.lists = lists
        guard condition.matches(facts) else { return }
        matched[charge.fate, default: 0] += 1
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
