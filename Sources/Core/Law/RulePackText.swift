public import Primitives

/// A rule pack in the words of its author, as it is signed. `RulePack` gives them their meaning.
public struct RulePackText: Hashable, Sendable {
    /// The text against which the author compared a clause.
    public enum Check: String, Sendable, CaseIterable, BinaryField {
        /// The cited one.
        case source
        /// Another party's account of it.
        case secondary
        case no
    }

    /// A rule, or one dated value of a parameter.
    public struct Clause: Hashable, Sendable {
        public var name: String
        /// The action of a rule, or the number of a parameter.
        public var value: String
        /// Empty for a parameter.
        public var condition: String
        public var from: String?
        public var until: String?
        public var citation: String
        public var checked = Check.no

        public init(_ name: String, _ value: String, if condition: String = "", citation: String) {
            (self.name, self.value) = (name, value)
            (self.condition, self.citation) = (condition, citation)
        }
    }

    public struct Example: Hashable, Sendable {
        /// Nil for the start of the pack.
        public var at: String?
        /// As `LawFacts` reads them.
        public var facts: [String]
        /// The `outcome` of the ruling, in any order.
        public var expected: String
        /// A condition that has to match as well.
        public var holds: String?

        public init(_ facts: [String], expect expected: String) {
            (self.facts, self.expected) = (facts, expected)
        }
    }

    public var name: String
    public var version: Int
    /// The label in the cluster's configuration.
    public var jurisdiction: String
    public var from: String
    public var until: String
    /// Those of the merchants that it binds; empty for all.
    public var countries: [String] = []
    public var parameters: [Clause] = []
    public var rules: [Clause] = []
    public var examples: [Example] = []

    public init(name: String, version: Int, jurisdiction: String, from: String, until: String) {
        (self.name, self.version, self.jurisdiction) = (name, version, jurisdiction)
        (self.from, self.until) = (from, until)
    }

    public var uncheckedCount: Int { (parameters + rules).count { $0.checked == .no } }
}

/// The reason why a rule pack, or a change of the packs, is refused.
public struct LawError: Error, Hashable, Sendable, CustomStringConvertible {
    public let message: String
    /// Such as `rules[2]`.
    public private(set) var place: String?

    public init(_ message: String) { self.message = message }

    public var description: String { place.map { "\($0): \(message)" } ?? message }

    /// Calls `body` with each item of a list, and names the item in its error.
    static func each<Item>(
        _ items: [Item], of list: String, _ body: (Item, Int) throws(LawError) -> Void
    ) throws(LawError) {
        for (index, item) in items.enumerated() {
            do { try body(item, index) } catch {
                var placed = error
                placed.place = "\(list)[\(index)]"
                throw placed
            }
        }
    }
}

extension RulePackText: BinaryCodable {
    private static let format: UInt8 = 1

    public func encode(to writer: inout ByteWriter) {
        writer.fields(Self.format, name, version, jurisdiction)
        writer.fields(from, until, countries)
        writer.fields(parameters, rules, examples)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        try reader.readVersion(Self.format)
        self.init(
            name: try reader.field(), version: try reader.field(),
            jurisdiction: try reader.field(), from: try reader.field(), until: try reader.field())
        countries = try reader.field()
        parameters = try reader.field()
        rules = try reader.field()
        examples = try reader.field()
    }
}

extension RulePackText.Clause: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, value, condition, citation)
        writer.fields(from, until, checked)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            try reader.field(), try reader.field(), if: try reader.field(),
            citation: try reader.field())
        from = try reader.field()
        until = try reader.field()
        checked = try reader.field()
    }
}

extension RulePackText.Example: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(facts, expected, at, holds) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(), expect: try reader.field())
        at = try reader.field()
        holds = try reader.field()
    }
}
