package import Law
package import Payments
package import Primitives
import Records

/// One command before the rule packs, at one stamp of its shard.
package struct LawQuestion: Sendable {
    private(set) var facts: LawFacts
    private let statutes: Statutes
    let time: Timestamp
    private(set) var ruling: Ruling
    /// False where only a processor keeps the card. It answers for its own storage, as by a token.
    var storesNumber = true

    package init(_ given: LawFacts, _ statutes: Statutes, at time: Timestamp, isLive: Bool) {
        facts = given
        let name = isLive ? "declared_fraud_rate_percent" : "test_fraud_rate_percent"
        let declared = statutes.figures(name, at: time, in: given.merchantCountry)
        facts.fraudRate = declared.lazy.map { $0.thousandths }.max() ?? given.fraudRate
        self.statutes = statutes
        self.time = time
        ruling = statutes.ruling(on: facts, at: time)
    }

    /// Only cards have 3-D Secure: the payer's bank authenticates the other methods.
    var requiresAuthentication: Bool {
        if case .required = ruling.authentication { facts.method == .card } else { false }
    }

    /// Rules again where screening has doubts. A merchant's rule can add one, and removes none.
    package mutating func weigh(_ risk: RiskDecision) {
        // A merchant's higher threshold earns no exemption.
        let isElevated =
            risk.level == .elevated || risk.level == .highest || risk.action != .allow
            || Int(risk.score ?? 0) >= RiskThresholds.standard.review
        guard isElevated || risk.level == .unknown else { return }
        facts.isElevatedRisk = isElevated
        // Without its features a payment has had no risk analysis.
        if risk.level == .unknown { facts.fraudRate = nil }
        ruling = statutes.ruling(on: facts, at: time)
    }

    /// Nil where no rule matches.
    ///
    /// - Parameter canAuthenticate: whether the cardholder has authenticated, or can be asked.
    package func applied(canAuthenticate: Bool) -> AppliedLaw? {
        var rules: [AppliedRule] = []
        if let ground = ruling.refusal { rules.append(AppliedRule(.refuse, ground)) }
        if let ground = ruling.storingRefusal, storesNumber {
            rules.append(AppliedRule(.refuseStoring, ground))
        }
        var unmet = rules.first
        switch facts.method == .card ? ruling.authentication : nil {
        case .required(let ground):
            rules.append(AppliedRule(.authenticate, ground))
            if !canAuthenticate { unmet = unmet ?? rules.last }
        case .exempt(let exemption, let ground):
            rules.append(AppliedRule(.exempt(exemption), ground))
        case nil: break
        }
        if let route = ruling.route { rules.append(AppliedRule(.route(route.links), route.ground)) }
        return rules.isEmpty ? nil : AppliedLaw(rules, unmet: unmet)
    }
}

extension LawFacts {
    /// - Parameter amount: nil where a method is only saved.
    package init(
        _ instrument: Instrument, _ presence: ConfirmationContext, amount: Money?, storesCard: Bool
    ) {
        self.init()
        (self.amount, isSetup) = (amount, amount == nil)
        // A processor's page takes a card that the gateway never sees.
        method = instrument.regional == nil ? .card : instrument.kind
        self.storesCard = storesCard && method == .card
        if let card = instrument.card {
            (brand, funding, cardCountry) = (card.brand, card.funding, card.issuance.country)
        }
        (isMerchantInitiated, isMailOrder) = (presence.isMerchantInitiated, presence.isMailOrder)
        // A processor that keeps a card keeps its first transaction's id too, told or not.
        hasMandate =
            presence.credential?.networkTransactionID != nil
            || presence.credential != nil && instrument.card?.custody.reference != nil
    }
}

extension AppliedRule {
    fileprivate init(_ demand: Demand, _ ground: Ground) {
        self.init(
            demand, pack: ground.pack, version: UInt64(clamping: ground.version),
            packID: ground.id, name: ground.rule)
    }
}
