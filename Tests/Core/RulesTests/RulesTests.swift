import Primitives
import Rules
import Testing

/// A payment of $10.50 by a prepaid card, without a score.
private struct Shop: Vocabulary, RuleFacts {
    private let entries: [(name: String, kind: Attribute.Kind, value: RuleValue?)] = [
        ("amount", .number, .number(thousandths: 10_500)), ("score", .number, nil),
        ("funding", .word(["credit", "prepaid"]), .text("prepaid")),
        ("email", .text, .text("Ada@Example.com")), ("name", .text, nil),
        ("description", .text, .text(String(repeating: "É", count: 40))),
        ("customer", .identifier, .text("cus_A")), ("is_checkout", .flag, .flag(true)),
        ("level", .word(["normal", "highest", "not_assessed"]), .placeholder("not_assessed")),
    ]

    var names: [String] { entries.map(\.name) }

    func attribute(named name: String) -> Attribute? {
        names.firstIndex(of: name).map { Attribute(id: $0, kind: entries[$0].kind) }
    }

    func value(of attribute: Attribute) -> RuleValue? { entries[attribute.id].value }

    func metadata(_ key: String) -> String? {
        [
            "Item ID": "5A-9", "age": "22", "buyer": "ADA@example.com", "run": "aabaaabaaac",
            "long": String(repeating: "é", count: 40),
        ][key]
    }
}

private let conditions: [(String, Bool)] = [
    (":amount: > 10.499", true), (":amount: > 10.5", false), (":amount: >= 10.50", true),
    (":amount: < 11", true), (":amount: <= -11", false), (":amount: != 10.5", false),
    (":amount: in (1, 10.5)", true), (":funding: = 'PREPAID'", true),
    (":funding: IN ('credit')", false), (":customer: = 'cus_a'", false),
    (#":customer: = "cus_A""#, true), (":email: includes 'A@EX'", true),
    (":email: includes '%'", false), (":email: like 'ada%.com'", true),
    (":email: like 'ada'", false), (":email: like '%a%a%a%'", true),
    (":email: like '%a%a%a%a%'", false), (":email: like 'ada@example.com%m'", false),
    (":is_checkout:", true), ("not :is_checkout:", false), ("!!:is_checkout:", true),
    ("::Item ID:: = '5A-9'", true), ("::Item ID:: = '5a-9'", false), ("::age:: < 30", true),
    ("::age:: > :amount:", true), ("::buyer:: = :email:", true),
    // A match that begins within a failed one, and a long text that is read twice.
    ("::run:: includes 'aabaaac'", true), ("::run:: includes 'aaaa'", false),
    ("::run:: like '%ab%%ab%c'", true), ("::run:: like '%aaab%baaa%'", false),
    (":description: includes 'éé' and :description: = ::long::", true),
    // Missing values.
    (":score: > 1", false), (":score: <= 1", false), ("not :score: > 1", false),
    (":name: != 'x'", false), (":name: = :name:", false), ("not ::Item ID:: > 1", false),
    ("is_missing(:score:)", true), ("is_missing(::age::)", false),
    (":score: > 1 or :is_checkout:", true), ("not (:score: > 1 and :amount: = 1)", true),
    ("not (:score: > 1 or :amount: = 1)", false),
    // A value that is not known.
    (":level: != 'normal'", false), ("not :level: = 'normal'", false),
    ("not :level: in ('normal', 'highest')", false), (":level: like '%'", false),
    (":level: != :funding:", false), (":level: = 'NOT_ASSESSED'", true),
    (":level: in ('highest', 'not_assessed')", true), (":level: != 'not_assessed'", false),
    ("not :level: != 'not_assessed'", true), ("is_missing(:level:)", false),
    // Precedence.
    (":is_checkout: or :amount: = 1 and :amount: = 2", true),
    ("(:is_checkout: || :amount: = 1) && :amount: = 2", false),
    ("not :amount: = 1 and :amount: = 2", false),
]

@Test("conditions hold as Radar's do", arguments: conditions)
func evaluation(text: String, holds: Bool) throws {
    #expect(try Condition(text, Shop()).matches(Shop()) == holds)
}

@Test(
    "a rule has an action and keeps the text of its condition",
    arguments: [
        ("Allow", Rule.Action.allow), ("BLOCK", .block), ("review", .review),
        ("Request 3D Secure", .challenge), ("Request 3DS", .challenge),
    ])
func actions(words: String, action: Rule.Action) throws {
    let rule = try Rule(" \(words) if  :amount: > 1 ", Shop())
    #expect(rule.action == action && rule.predicate == ":amount: > 1")
}

@Test(
    "an error names the column, here marked with ^",
    arguments: [
        ("^", "expected Allow"), ("^Deny if :is_checkout:", "expected Allow"),
        ("Block ^:is_checkout:", "expected if"), ("Block if ^", "expected an attribute"),
        ("Block if ^:amuont: > 1", "did you mean :amount:?"),
        ("Block if :amount: > ^'1'", "expected a number"),
        ("Block if :amount: > ^1.2345", "3 decimals"),
        ("Block if :amount: > ^99999999999999999999", "15 digits"),
        ("Block if :amount: ^includes '1'", "only texts"),
        ("Block if :amount: = ^:email:", "different types"),
        ("Block if :email: ^< 'a'", "texts are compared"),
        ("Block if :email: = ^ada", "in quotes"), ("Block if :email: = ^'ada", "never closed"),
        ("Block if :email: = ^‘a’", "straight quotes"),
        ("Block if :email: = 'é' ^:name:", "expected and"),
        ("Block if :email: in ^@bad", "named lists"),
        ("Block if :email: = 'a^\u{1B}'", "control characters"),
        ("Block if :funding: = ^'debit'", "one of 'credit', 'prepaid'"),
        ("Block if :is_checkout: ^= 'true'", "true or false"),
        ("Block if ::a:: in (1, ^'b')", "either numbers or texts"),
        ("Block if ^::customer:a:: = 'b'", "own metadata"),
        ("Block if (:is_checkout:^", "expected )"),
        (
            "Block if " + String(repeating: "(", count: 13) + "^"
                + String(repeating: "(", count: 900), "nested"
        ),
        (
            "Block if " + String(repeating: ":is_checkout: or ", count: 16) + "^:is_checkout:",
            "16 comparisons"
        ),
        ("^Block if :email: = '" + String(repeating: "a", count: 2000) + "'", "2000 bytes"),
    ])
func errors(marked: String, message: String) throws {
    let error = try #require(throws: RuleError.self) {
        try Rule(marked.filter { $0 != "^" }, Shop())
    }
    #expect(error.column == marked.unicodeScalars.prefix { $0 != "^" }.count + 1)
    #expect(error.message.contains(message))
}

@Test("a damaged rule is read again from its predicate, or rejected within its text")
func damage() throws {
    var random = SeededRandom(seed: 24)
    let alphabet = Array(":'\"()!,.-%9 aé\u{301}".unicodeScalars)
    var acceptedCount = 0
    for _ in 0..<5000 {
        var scalars = Array(
            "Block if \(conditions.randomElement(using: &random)!.0)".unicodeScalars)
        let place = Int.random(in: scalars.indices, using: &random)
        let inserted = alphabet.shuffled(using: &random).prefix(
            Int.random(in: 0...2, using: &random))
        scalars.replaceSubrange(place...place, with: inserted)
        do throws(RuleError) {
            let rule = try Rule(String(String.UnicodeScalarView(scalars)), Shop())
            let again = try Condition(rule.predicate, Shop())
            #expect(again == rule.condition)
            _ = again.matches(Shop())
            acceptedCount += 1
        } catch {
            #expect((1...scalars.count + 1).contains(error.column))
        }
    }
    #expect((100..<4000).contains(acceptedCount))
}
