import ConfigText
import Law
import Primitives
import Settings

let now = Timestamp(milliseconds: 1_790_000_000_000)

func time(_ text: String) throws -> Timestamp { try LawPeriod.instant(text) }

let house = """
    name: house
    version: 1
    from: 2026-01-01
    until: 2028-01-01
    countries: [de, NO]
    parameters:
      - {name: limit, value: 30, until: "2027-04-01T00:00:00+02:00", citation: Old}
      - {name: limit, value: 20, from: "2027-03-31T17:00:00-05:00", citation: New, checked: source}
    rules:
      - {name: small, if: ":converted_amount_in_eur: <= :limit:", then: exempt low_value,
         citation: Policy 7}
      - {name: others, if: ":is_card:", then: authenticate, citation: Policy 1}
    examples:
      - {facts: {amount: 25 eur}, expect: exempt low_value}
      - {facts: {amount: 25 eur}, at: 2027-04-01, expect: authenticate, holds: ":limit: = 20"}
    """

func read(_ yaml: String) throws(CommandFailure) -> RulePackText {
    try RulePackSource.read(yaml, file: "house.yaml", jurisdiction: "eu", today: CivilDay(now))
}

func housePack(_ id: UInt64 = 1, _ change: (inout RulePackText) -> Void = { _ in }) throws
    -> RulePack
{
    var text = try read(house)
    change(&text)
    return try RulePack(text, id: PackID(id))
}

/// A pack of one rule, which a payment of 25 EUR matches.
func pack(
    _ name: String, _ action: String, if condition: String = ":is_card:", from: String? = nil,
    id: UInt64 = 9
) throws -> RulePack {
    try housePack(id) {
        $0.name = name
        $0.rules = [.init("only", action, if: condition, citation: "Policy")]
        $0.examples = [.init(["amount=25 eur", "stores_card=true"], expect: action)]
        $0.rules[0].from = from
        $0.examples[0].at = from
    }
}

/// The text of the error, or "accepted".
func refusal(_ body: () throws -> Void) -> String {
    do { try body() } catch { return "\(error)" }
    return "accepted"
}
