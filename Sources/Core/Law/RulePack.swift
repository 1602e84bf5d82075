public import Payments
public import Primitives
import Rules

/// Dated rules and parameters, ready to decide.
///
/// A pack answers four questions: authentication, refusal, storing and route. For each, the first
/// rule that is in force and matches decides.
public final class RulePack: Sendable {
    struct DatedRule: Sendable {
        let action: LawAction
        let condition: Condition
        let period: LawPeriod
    }

    /// One clause of `text.parameters`.
    public struct Value: Sendable {
        fileprivate let name: Int
        public let place: Int
        public let thousandths: Int64
        public let period: LawPeriod
    }

    public let text: RulePackText
    public let id: PackID
    /// The pack decides from its start on. After its end it is due for review, and still decides:
    /// the law does not lapse with it.
    public let period: LawPeriod
    public let values: [Value]
    let countries: [Country]
    let rules: [DatedRule]
    private let parameterNames: [String]

    /// With its signature a pack fits one request to the admin port.
    public static let byteCountMax = 64 << 10
    /// Every payment may meet every rule and every value, on the shard's loop.
    private static let clauseCountMax = 64

    public init(_ text: RulePackText, id: PackID) throws(LawError) {
        try Self.checkBounds(text)
        (self.text, self.id) = (text, id)
        period = try LawPeriod(from: text.from, until: text.until)
        countries = try text.countries.map { (code) throws(LawError) in
            guard let country = Country(code: code) else {
                throw LawError("a country is its code of ISO 3166, such as DE or GB")
            }
            return country
        }
        let (names, values) = try Self.parameters(of: text)
        (parameterNames, self.values) = (names, values)
        var rules: [DatedRule] = []
        try LawError.each(text.rules, of: "rules") { (rule, place) throws(LawError) in
            let period = try RulePack.period(of: rule)
            guard !text.rules[..<place].contains(where: { $0.name == rule.name }) else {
                throw LawError("another rule is named \(rule.name)")
            }
            rules.append(
                DatedRule(
                    action: try LawAction(rule.value),
                    condition: try RulePack.condition(rule.condition, names), period: period))
        }
        self.rules = rules
    }

    public var demandsAuthentication: Bool { rules.contains { $0.action == .authenticate } }

    public func isExpired(at time: Timestamp) -> Bool { time.milliseconds >= period.end }

    /// A merchant without a country is covered, so that no law is missed.
    public func covers(_ country: Country?) -> Bool {
        guard let country, !countries.isEmpty else { return true }
        return countries.contains(country)
    }

    func decide(_ facts: LawFacts, at time: Timestamp, into ruling: inout Ruling) {
        guard !rules.isEmpty, time.milliseconds >= period.start, covers(facts.merchantCountry)
        else { return }
        let subject = LawCase(facts: facts, pack: self, time: time)
        var answered = facts.storesCard ? 0 : LawAction.refuseStoring.question
        for (place, rule) in rules.enumerated()
        where answered & rule.action.question == 0 && rule.period.contains(time)
            && rule.condition.matches(subject)
        {
            answered |= rule.action.question
            ruling.add(rule.action, ground(text.rules[place]))
        }
    }

    func figure(_ name: String, at time: Timestamp) -> LawFigure? {
        guard time.milliseconds >= period.start, let name = parameterNames.firstIndex(of: name),
            let value = value(ofParameter: name, at: time)
        else { return nil }
        return LawFigure(
            thousandths: value.thousandths, ground: ground(text.parameters[value.place]))
    }

    func value(ofParameter name: Int, at time: Timestamp) -> Value? {
        values.first { $0.name == name && $0.period.contains(time) }
    }

    private func ground(_ clause: RulePackText.Clause) -> Ground {
        Ground(
            pack: text.name, version: text.version, id: id, rule: clause.name,
            citation: clause.citation)
    }

    // MARK: Checks

    /// Runs the examples. Each rule has to decide one, and to have its parameters at all its times.
    public func test() throws(LawError) {
        guard !text.examples.isEmpty else { throw LawError("the pack has no example") }
        var used: Set<String> = []
        try LawError.each(text.examples, of: "examples") { (example, _) throws(LawError) in
            used.formUnion(try run(example).grounds.map(\.rule))
        }
        let times = turningPoints(from: try LawPeriod.instant(text.from))
        try LawError.each(rules, of: "rules") { (rule, place) throws(LawError) in
            guard used.contains(text.rules[place].name) else {
                throw LawError("\(text.rules[place].name) decides no example")
            }
            let names = rule.condition.attributes.map { $0.id - LawVocabulary.ownNames.count }
            for time in times where rule.period.contains(time) {
                for name in names where name >= 0 && value(ofParameter: name, at: time) == nil {
                    throw LawError("\(parameterNames[name]) has no value on \(CivilDay(time))")
                }
            }
        }
    }

    /// A time, and the later ones at which something begins or ends.
    func turningPoints(from start: Timestamp) -> [Timestamp] {
        let periods = [period] + rules.map(\.period) + values.map(\.period)
        let times = periods.compactMap(\.from) + periods.compactMap(\.until)
        return [start] + Set(times.filter { $0 > start }).sorted()
    }

    private func run(_ example: RulePackText.Example) throws(LawError) -> Ruling {
        let facts = try LawFacts(written: example.facts)
        let time = try LawPeriod.instant(example.at ?? text.from)
        var (ruling, expected) = (Ruling(), Set<LawAction>())
        decide(facts, at: time, into: &ruling)
        for part in example.expected.split(separator: ",") where example.expected != "nothing" {
            expected.insert(try LawAction(part))
        }
        guard Set(ruling.actions) == expected else {
            throw LawError("expected \(example.expected), but the rules say \(ruling.outcome)")
        }
        if let holds = example.holds,
            !(try Self.condition(holds, parameterNames))
                .matches(LawCase(facts: facts, pack: self, time: time))
        {
            throw LawError("\(holds) does not hold")
        }
        return ruling
    }

    private static func checkBounds(_ text: RulePackText) throws(LawError) {
        try check(name: text.name, byteCountMax: 15)
        guard (1...Int(Int32.max)).contains(text.version) else {
            throw LawError("versions count from 1")
        }
        guard max(text.rules.count, text.parameters.count) <= clauseCountMax,
            text.encoded.count <= byteCountMax
        else {
            throw LawError(
                "a pack has at most \(clauseCountMax) rules, \(clauseCountMax) values of "
                    + "parameters, and \(byteCountMax >> 10) KiB")
        }
        // They reach operators' terminals.
        var shown = (text.parameters + text.rules).flatMap { [$0.value, $0.citation] }
        shown += text.examples.flatMap { $0.facts + [$0.expected] } + [text.jurisdiction]
        let scalars = shown.joined().unicodeScalars
        guard !scalars.contains(where: { $0.properties.generalCategory == .control }) else {
            throw LawError("a pack has no line breaks or control characters in its texts")
        }
    }

    /// Names are short, as every attempt stores them.
    private static func check(name: String, byteCountMax: Int) throws(LawError) {
        guard (1...byteCountMax).contains(name.utf8.count),
            name.utf8.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789_-".utf8.contains)
        else { throw LawError("a name has 1 to \(byteCountMax) of a-z, 0-9, _ and -") }
    }

    private static func period(of clause: RulePackText.Clause) throws(LawError) -> LawPeriod {
        try check(name: clause.name, byteCountMax: clause.condition.isEmpty ? 63 : 31)
        guard clause.citation.contains(where: { !$0.isWhitespace }) else {
            throw LawError("\(clause.name) has no citation")
        }
        return try LawPeriod(from: clause.from, until: clause.until)
    }

    private static func parameters(of text: RulePackText) throws(LawError) -> ([String], [Value]) {
        var (names, values) = ([String](), [Value]())
        try LawError.each(text.parameters, of: "parameters") { (clause, place) throws(LawError) in
            let period = try period(of: clause)
            guard !LawVocabulary.ownNames.contains(clause.name) else {
                throw LawError("\(clause.name) is the name of an attribute")
            }
            guard let number = RuleValue.thousandths(in: clause.value), number >= 0,
                number < 1_000_000_000_000
            else { throw LawError("a value has up to 9 digits and 3 decimals, and no sign") }
            let name = names.firstIndex(of: clause.name) ?? names.count
            if name == names.count { names.append(clause.name) }
            guard !values.contains(where: { $0.name == name && $0.period.overlaps(period) }) else {
                throw LawError("\(clause.name) has two values at one time: end the first by until")
            }
            values.append(Value(name: name, place: place, thousandths: number, period: period))
        }
        return (names, values)
    }

    private static func condition(_ text: String, _ names: [String]) throws(LawError) -> Condition {
        let condition: Condition
        do { condition = try Condition(text, LawVocabulary(parameters: names)) } catch {
            throw LawError(error.description)
        }
        guard !condition.readsMetadata else {
            throw LawError("a pack cannot read metadata, which merchants choose")
        }
        return condition
    }
}
