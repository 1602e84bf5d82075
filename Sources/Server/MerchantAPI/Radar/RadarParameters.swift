import Payments
import Primitives
import Records
import Requests
import Rules

/// Reads commands about rules and reviews.
enum RadarParameters {
    static func addRule(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let rule = try stored(try parameters.required("rule"), param: "rule", in: context)
        try parameters.finish()
        return .object(.command(.rules(.add(rule))))
    }

    static func replaceRules(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        // A forgotten parameter must not remove all rules.
        guard try parameters.group("rules") || parameters.has("rules") else {
            throw .missing("rules")
        }
        let texts = try parameters.takeArray("rules")
        try parameters.finish()
        try context.requireRadar()
        guard texts.count <= RuleBook.countMax else { throw APIError(.rulesExhausted) }
        var rules: [StoredRule] = []
        for (place, text) in texts.enumerated() {
            rules.append(try stored(text, param: "rules[\(place)]", in: context))
        }
        return .object(.command(.rules(.replace(rules))))
    }

    static func deleteRule(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        try context.requireRadar()
        guard let id = RuleID(text) else { throw APIError(.noSuchRule) }
        return .object(.command(.rules(.remove(id))))
    }

    static func approveReview(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        guard let id = PartID(prefix: PartID.reviewPrefix, text) else { throw .noSuchReview(text) }
        var update = PaymentUpdate()
        update.judgement.approvesReview = true
        return .updateCharge(id, update)
    }

    private static func stored(
        _ text: String, param: String, in context: ReadingContext
    ) throws(APIError) -> StoredRule {
        try context.requireRadar()
        let rule = try Rule(text, param: param)
        // An older leader would leave it out.
        let known = RuleAttributes(version: context.clusterVersion)
        let isNewest = context.clusterVersion == SupportedVersions.current.newest
        guard isNewest || (try? Condition(rule.predicate, known)) != nil else {
            throw .beingUpdated
        }
        let action: StoredRule.Action =
            switch rule.action {
            case .allow: .allow
            case .block: .block
            case .review: .review
            case .challenge: .challenge
            }
        // No request is routed by the id of a rule.
        let stem = IdentifierStem(slot: MerchantID.operators.stem.slot, random: context.random)
        return StoredRule(id: RuleID(stem: stem), action: action, predicate: rule.predicate)
    }
}

extension Rule {
    init(_ text: String, param: String) throws(APIError) {
        do { try self.init(text, RuleAttributes()) } catch {
            throw .invalid("Invalid rule, at \(error)", param: param)
        }
    }
}

extension ReadingContext {
    fileprivate func requireRadar() throws(APIError) {
        guard clusterVersion.supports(.radar) else { throw .beingUpdated }
    }
}

extension Parameters {
    /// `radar_options`: the payer's browser, and, beyond the public API, the payer's address.
    mutating func screening(in context: ReadingContext) throws(APIError) -> Screening? {
        guard try group("radar_options") else { return nil }
        let name = "radar_options[ip_address]"
        // The other members are accepted without effect, or unknown.
        let sent = [try take(name), try take("radar_options[session]")]
        guard sent != [nil, nil] else { return nil }
        try context.requireRadar()
        let payer = Payer(
            address: try text(name),
            device: try text("radar_options[session]", characterCountMax: 128))
        guard payer.address.map({ PayerAddress($0) != nil }) ?? true else {
            throw .invalid("Invalid \(name): it must be an IPv4 or IPv6 address.", param: name)
        }
        return Screening(payer)
    }

    /// `fraud_details[user_report]`.
    mutating func fraudReport(in context: ReadingContext) throws(APIError) -> Judgement.Report? {
        guard try group("fraud_details") else { return nil }
        try context.requireRadar()
        let name = "fraud_details[user_report]"
        if try take(name) == "" { return .withdrawn }
        return try choice(name, of: [("safe", .safe), ("fraudulent", .fraudulent)])
    }
}
