import Law
import Node
import Payments
import Primitives

/// A rule pack whose threshold falls while a shop lives, and the checks of its payments.
struct DatedLaw {
    /// The instant from which the lower threshold holds.
    private let turn: Timestamp

    /// Installs the pack, with its turn in the middle of the next 15 seconds.
    init(_ desk: SimulatedOperator, now: Timestamp) throws {
        let turn = Timestamp(milliseconds: (now.seconds + 12) * 1000)
        self.turn = turn
        _ = try desk.operate { node in
            let pack = try RulePack(Self.text(turn: turn), id: PackID(1))
            try await RuleBookStore(node).changeRuleBook(
                .install(SignedRules(pack, signer: "operator")))
            try await RuleBookStore(node).changeRuleBook(.promote(pack.id))
            return []
        }
        try desk.gateway.world.run(for: .seconds(3))
    }

    private static func text(turn: Timestamp) -> RulePackText {
        var text = RulePackText(
            name: "dated", version: 1, jurisdiction: "eu", from: "2000-01-01",
            until: "2099-01-01")
        text.parameters = ["150", "80"].map { RulePackText.Clause("limit", $0, citation: "-") }
        text.parameters[0].until = WebTime.rfc3339(turn)
        text.parameters[1].from = WebTime.rfc3339(turn)
        // The sales of `ProgressChecks` are far above the shop's, and have to pass.
        let usd = ":converted_amount_in_usd:"
        text.rules = [
            ("small", "exempt low_value", "\(usd) <= :limit: or \(usd) > 500"),
            ("large", "authenticate", ":is_card:"),
            ("huge", "refuse", "\(usd) > 185 and \(usd) <= 500"),
            ("home", "route adyen", ":card_brand: = 'mastercard'"),
        ].map { RulePackText.Clause($0, $1, if: $2, citation: "-") }
        text.examples = [
            RulePackText.Example(["amount=1 usd"], expect: "exempt low_value"),
            RulePackText.Example(
                ["amount=190 usd", "card_brand=mastercard"],
                expect: "authenticate, refuse, route adyen"),
        ]
        return text
    }

    /// Reckons without the pack's code.
    func fault(of payment: Payment) -> String? {
        var (confirmed, wasRefused) = (payment.created, false)
        for attempt in payment.attempts {
            if !attempt.start.isFallback { (confirmed, wasRefused) = (attempt.created, false) }
            let name = "\(payment.id): attempt \(attempt.number)"
            let isSmall = attempt.amount <= (confirmed < turn ? 15_000 : 8000)
            guard let law = attempt.presence.law, (law.exemption != nil) == isSmall else {
                return "\(name) was not ruled by the law of its stamp"
            }
            if attempt.state == .notSent { continue }
            if attempt.amount > 18_500 { return "\(name) was sent against a refusal" }
            if attempt.method.instrument.brand == .mastercard, attempt.trace.link != "adyen" {
                return "\(name) went to a forbidden link"
            }
            if !isSmall || wasRefused, attempt.arrangement?.asksForChallenge != true {
                return "\(name) went without authentication"
            }
            wasRefused = wasRefused || attempt.failure?.reason == .authenticationRequired
        }
        return nil
    }

    /// The paths that the payments have taken.
    func counts(of payments: [Payment]) -> [String: Int] {
        var counts: [String: Int] = [:]
        for attempt in payments.flatMap(\.attempts) {
            for rule in attempt.presence.law?.rules ?? [] {
                counts["rule_\(rule.name)", default: 0] += 1
            }
            counts[attempt.created < turn ? "before_the_turn" : "after_the_turn", default: 0] += 1
            if attempt.presence.law?.exemption != nil, attempt.start.isFallback,
                attempt.arrangement?.asksForChallenge == true,
                attempt.method.instrument.card?.lastFour == "4242"
            {
                counts["challenge_after_soft_decline", default: 0] += 1
            }
        }
        return counts
    }
}
