import ConfigText
import Primitives

/// The declaration of an optional key. Reading, writing, drawing and shrinking follow from it.
public struct PlanOption: Sendable {
    public enum Values: Sendable {
        /// `true` or `false`.
        case flag
        case number(ClosedRange<Int>)
        /// Such as `500ms` or `7d`.
        case time
        case choice([String])
        /// Some of these words, with spaces between.
        case words([String])
        /// A name or a path, which its user checks.
        case text
    }

    public let name: String
    public let values: Values
    /// Its meaning, as `sunny chaos list --workloads` prints it.
    public let about: String
    /// A mixed seed leaves the key out, or gives it one of these values.
    let drawn: [String]

    init(_ name: String, _ values: Values, _ about: String, drawn: [String] = []) {
        (self.name, self.values, self.about, self.drawn) = (name, values, about, drawn)
    }

    /// The allowed values, in words.
    public var expectation: String {
        switch values {
        case .flag: "true or false"
        case .number(let range): "\(range.lowerBound) to \(range.upperBound)"
        case .time: "a time, such as 500ms or 7d"
        case .choice(let words): "one of \(words.joined(separator: ", "))"
        case .words(let words): "some of \(words.joined(separator: " "))"
        case .text: "a text"
        }
    }

    func accepts(_ text: String) -> Bool {
        switch values {
        case .flag: text == "true" || text == "false"
        case .number(let range): Int(text).map(range.contains) ?? false
        case .time: PlanTime.read(text) != nil
        case .choice(let words): words.contains(text)
        case .words(let words): text.split(separator: " ").allSatisfy { words.contains(String($0)) }
        case .text: !text.isEmpty
        }
    }
}

/// The values of declared options, as a file spells them. An absent option reads as nil.
public struct PlanOptions: Hashable, Sendable, ExpressibleByDictionaryLiteral {
    private var texts: [String: String] = [:]

    /// A nil value leaves its option out.
    public init(dictionaryLiteral pairs: (String, String?)...) {
        for (name, text) in pairs { texts[name] = text }
    }

    init(_ declared: [PlanOption], in section: ConfigurationSection) throws(CommandFailure) {
        for option in declared where section.has(option.name) {
            let text: String = try section.value(option.name, expecting: option.expectation) {
                option.accepts($0) ? $0 : nil
            }
            texts[option.name] = text
        }
    }

    public var names: [String] { texts.keys.sorted() }

    public subscript(name: String) -> String? {
        get { texts[name] }
        set { texts[name] = newValue }
    }

    public func flag(_ name: String, else fallback: Bool = false) -> Bool {
        texts[name].map { $0 == "true" } ?? fallback
    }

    public func number(_ name: String) -> Int? { texts[name].flatMap { Int($0) } }

    public func time(_ name: String) -> Duration? { texts[name].flatMap(PlanTime.read) }

    public func choice<Choice: RawRepresentable<String>>(_ name: String) -> Choice? {
        texts[name].flatMap { Choice(rawValue: $0) }
    }

    public func words(_ name: String) -> [String] {
        texts[name]?.split(separator: " ").map(String.init) ?? []
    }
}

/// Times as scenario files spell them.
public enum PlanTime {
    private static let units: [(name: String, milliseconds: Int64)] = [
        ("d", 86_400_000), ("h", 3_600_000), ("min", 60_000), ("s", 1000), ("ms", 1), ("m", 60_000),
    ]
    /// More than a yearly subscription's period.
    static let longest = Duration.seconds(400 * 86_400)

    /// Reads `0s` to `400d`; nil for another text.
    public static func read(_ text: String) -> Duration? {
        if let time = ConfigurationSection.time(text) { return time }
        let digits = text.prefix { $0.isASCII && $0.isNumber }
        guard let unit = units.first(where: { $0.name == text.dropFirst(digits.count) }),
            let count = Int64(digits), count <= longest.wholeMilliseconds / unit.milliseconds
        else { return nil }
        return .milliseconds(count * unit.milliseconds)
    }

    public static func text(_ time: Duration) -> String {
        let count = time.wholeMilliseconds
        guard count != 0, let unit = units.first(where: { count % $0.milliseconds == 0 }) else {
            return "0s"
        }
        return "\(count / unit.milliseconds)\(unit.name)"
    }
}
