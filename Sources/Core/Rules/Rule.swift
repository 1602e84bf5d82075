// A merchant's rule, in the syntax of Stripe Radar.
//
//   rule        action "if" condition
//   action      "Allow" | "Block" | "Review" | "Request 3D Secure" | "Request 3DS"
//   condition   all { ("or" | "||") all }
//   all         single { ("and" | "&&") single }
//   single      ("not" | "!") single | "(" condition ")" | "is_missing(" field ")" | comparison
//   comparison  field [ ("=" | "!=" | "<" | "<=" | ">" | ">=") (value | field)
//                     | "in" "(" value { "," value } ")" | "in" "@" alias
//                     | ("includes" | "like") text ]
//   field       ":" attribute ":" | "::" [ "customer:" ] metadata key "::"

/// An action, and the condition under which it is taken.
public struct Rule: Hashable, Sendable {
    public enum Action: Hashable, Sendable {
        case allow, block, review, challenge
    }

    public let action: Action
    /// The text behind `if`.
    public let predicate: String
    public let condition: Condition

    public init(_ text: String, _ vocabulary: some Vocabulary) throws(RuleError) {
        var parser = try Parser(text, vocabulary)
        action = try parser.action()
        predicate = parser.rest
        condition = try parser.wholeCondition()
    }
}

/// A fact about a payment that rules can name.
public struct Attribute: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case number, flag
        /// Compared exactly, as ids are.
        case identifier
        /// Compared without regard to case.
        case text
        /// The same, and one of these words in lower case.
        case word([String])
        /// Compared with addresses and ranges: see `Vocabulary.prefix(ofRange:)`.
        case address

        /// For the authors of rules.
        public var description: String {
            switch self {
            case .number: "number"
            case .flag: "boolean"
            case .address: "IP address or range"
            case .identifier: "case-sensitive text"
            case .word(let words) where words.count <= 10: words.joined(separator: ", ")
            case .text, .word: "text"
            }
        }
    }

    /// The vocabulary's own number for it.
    public let id: Int
    public let kind: Kind

    public init(id: Int, kind: Kind) {
        self.id = id
        self.kind = kind
    }
}

/// The attributes that exist.
public protocol Vocabulary {
    func attribute(named name: String) -> Attribute?
    /// For suggestions.
    var names: [String] { get }
    /// The text with which the values of all addresses in a range begin; nil for no range.
    func prefix(ofRange text: String) -> String?
    /// Whether rules may name lists and the metadata of customers.
    var hasRecords: Bool { get }
}

extension Vocabulary {
    public var hasRecords: Bool { false }
    public func prefix(ofRange text: String) -> String? { nil }
}

public enum RuleValue: Hashable, Sendable {
    /// In thousandths: no currency has smaller units.
    case number(thousandths: Int64)
    case text(String)
    case flag(Bool)
    /// The word for a value that is not known, such as `not_assessed`. A comparison that names the
    /// word sees it; for any other the value is missing.
    case placeholder(String)
}

/// One payment, as rules see it. Nil is missing.
public protocol RuleFacts {
    func value(of attribute: Attribute) -> RuleValue?
    func metadata(_ key: String) -> String?
    func customerMetadata(_ key: String) -> String?
    /// Nil without such a list.
    func isListed(_ value: String, in alias: String) -> Bool?
}

extension RuleFacts {
    public func customerMetadata(_ key: String) -> String? { nil }
    public func isListed(_ value: String, in alias: String) -> Bool? { nil }
}

/// The reason why a text is no rule.
public struct RuleError: Error, Hashable, Sendable, CustomStringConvertible {
    /// Counts Unicode scalars from 1.
    public let column: Int
    public let message: String

    public var description: String { "column \(column): \(message)" }
}

/// Every payment may meet every rule of its merchant, on the shard's loop.
public enum RuleLimits {
    public static let byteCountMax = 2000
    public static let comparisonCountMax = 16
    /// Of parentheses and negations: parser and evaluation recurse.
    public static let depthMax = 12
    /// Of the text behind `includes` and `like`, which is searched for.
    public static let patternByteCountMax = 64
}
