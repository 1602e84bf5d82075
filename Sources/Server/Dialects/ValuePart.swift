import ConfigText
import ISO8583
import Payments

/// Reads the values of a dialect's messages, and checks that their places can hold them.
struct ValuePart {
    let answers: AnswerRules
    /// Aliases of YAML let a small file have many.
    private var remainingCount = 20_000
    private static let depthMax = 3

    init(_ answers: AnswerRules) { self.answers = answers }

    mutating func read(
        _ section: ConfigurationSection, _ key: String, for place: Place, depth: Int = 0
    ) throws(CommandFailure) -> FieldValue {
        remainingCount -= 1
        guard remainingCount > 0, depth <= Self.depthMax else {
            throw section.failure(
                key, "the choices are too many, or more than \(Self.depthMax) deep",
                remedy: "join cases under present or else")
        }
        guard !section.isMapping(key) else {
            return try choice(section.section(key, keys: nil), for: place, depth: depth)
        }
        let text = try section.value(
            key, expecting: "a constant, facts such as $amount, or a choice"
        ) { $0.isEmpty ? nil : $0 }
        let pieces = try Self.pieces(text, section, key)
        try check(pieces, place, section, key)
        return .pieces(pieces)
    }

    /// The characters that a value has at most, of those that its place has room for.
    func longest(_ value: FieldValue, in place: Place) -> Int {
        let lengths = value.alternatives.map { pieces in
            sample(pieces).count + FieldValue.pieces(pieces).facts.reduce(0) { $0 + $1.slack }
        }
        return min(lengths.max() ?? 0, place.room)
    }

    private mutating func choice(
        _ section: ConfigurationSection, for place: Place, depth: Int
    ) throws(CommandFailure) -> FieldValue {
        let name = try section.value("by", expecting: "the name of a fact") { $0 }
        let fact = try Self.fact(String(name.trimmingPrefix("$")), section, "by")
        var cases: [FieldValue.Case] = []
        var (present, otherwise): (FieldValue?, FieldValue?)
        for key in section.keys where key != "by" {
            let value = try read(section, key, for: place, depth: depth + 1)
            switch key {
            case "present": present = value
            case "else": otherwise = value
            default:
                if let words = fact.words, !words.contains(key) {
                    throw section.failure(
                        key, "\(fact.rawValue) is never this",
                        remedy: "write \((words + ["present", "else"]).joined(separator: ", "))")
                }
                cases.append(FieldValue.Case(text: Array(key.utf8), value: value))
            }
        }
        guard section.keys.count > 1 else {
            throw section.failure(
                "by", "a choice needs cases", remedy: "add one, or present or else")
        }
        return .choice(fact, cases: cases, present: present, otherwise: otherwise)
    }

    /// Splits `R$amount`, `${stan}0`; `$$` is a dollar sign.
    private static func pieces(
        _ text: String, _ section: ConfigurationSection, _ key: String
    ) throws(CommandFailure) -> [FieldValue.Piece] {
        var pieces: [FieldValue.Piece] = []
        var (rest, constant) = (Substring(text), [UInt8]())
        while let character = rest.popFirst() {
            guard character == "$", rest.first != "$" else {
                constant += character.utf8
                if character == "$" { rest.removeFirst() }
                continue
            }
            var name = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "." }
            if rest.first == "{", let end = rest.firstIndex(of: "}") {
                name = rest[..<end].dropFirst()
                rest = rest[end...].dropFirst()
            } else {
                rest = rest[name.endIndex...]
            }
            if !constant.isEmpty { pieces.append(.text(constant)) }
            constant = []
            pieces.append(try piece(String(name), section, key))
        }
        return constant.isEmpty ? pieces : pieces + [.text(constant)]
    }

    private static func piece(
        _ name: String, _ section: ConfigurationSection, _ key: String
    ) throws(CommandFailure) -> FieldValue.Piece {
        let clock = TimePattern.Clock.allCases.first { (name + ".").hasPrefix($0.rawValue + ".") }
        guard let clock else { return .fact(try fact(name, section, key)) }
        guard let pattern = TimePattern(name.dropFirst(clock.rawValue.count + 1)) else {
            let parts = TimePattern.Part.allCases.map(\.rawValue).joined(separator: ", ")
            throw section.failure(
                key, "$\(clock.rawValue) needs its digits behind a dot",
                remedy: "write $\(clock.rawValue).YYMM or the like, of \(parts)")
        }
        return .time(clock, pattern)
    }

    private static func fact(
        _ name: String, _ section: ConfigurationSection, _ key: String
    ) throws(CommandFailure) -> Fact {
        if let fact = Fact(rawValue: name) { return fact }
        let name = String(name.prefix(60))
        let nearest = Spelling.nearest(to: name, among: Fact.allCases.map(\.rawValue))
        throw section.failure(
            key, "there is no fact $\(name)",
            remedy: nearest.map { "did you mean $\($0)?" }
                ?? "docs/reference/links/dialects.md lists the facts")
    }

    private func check(
        _ pieces: [FieldValue.Piece], _ place: Place, _ section: ConfigurationSection, _ key: String
    ) throws(CommandFailure) {
        let facts = FieldValue.pieces(pieces).facts
        for fact in facts
        where [.hostReference, .approvalCode].contains(fact) && source(of: fact) == nil {
            throw section.failure(
                key, "no answer has $\(fact.rawValue)",
                remedy: "name its field under answers.\(fact.rawValue)")
        }
        // Digits would be taken for hexadecimal ones, and padded on the wrong side.
        if place.definition.content == .binary,
            let fact = facts.first(where: {
                $0 != .cryptogramHex && source(of: $0)?.definition.content != .binary
            })
        {
            throw section.failure(
                key, "field \(place) has bytes, and $\(fact.rawValue) characters",
                remedy: "give it a format such as ans..20, or n12 with the encoding bcd")
        }
        var sample = sample(pieces)
        guard sample.count <= place.room else {
            throw section.failure(
                key,
                "the value needs \(sample.count) characters, and field \(place) has room for "
                    + "\(place.room)", remedy: "correct the value, or the field's format")
        }
        guard (try? place.fit(&sample)) != nil, place.definition.allows(sample) else {
            let isBinary = place.definition.content == .binary
            throw section.failure(
                key, "the class of field \(place) does not allow the value's characters",
                remedy: isBinary
                    ? "write bytes as pairs of hexadecimal digits, or give it a class such as ans"
                    : "correct the value (a fact begins with $), or the field's class")
        }
    }

    private func source(of fact: Fact) -> Place? {
        fact == .hostReference
            ? answers.hostReference : fact == .approvalCode ? answers.approvalCode : nil
    }

    /// A value with the characters and the length that its place must allow.
    private func sample(_ pieces: [FieldValue.Piece]) -> [UInt8] {
        pieces.flatMap { piece -> [UInt8] in
            switch piece {
            case .text(let text): return text
            case .time(_, let pattern): return Array(repeating: 0x39, count: pattern.digitCount)
            case .fact(let fact):
                guard let source = source(of: fact) else { return Array(fact.sample.utf8) }
                let isDigits = [.numeric, .binary].contains(source.definition.content)
                return Array(
                    repeating: UInt8(ascii: isDigits ? "9" : "Z"), count: min(source.room, 255))
            }
        }
    }
}

extension Fact {
    /// Of the longest length, or of one character where the length is the operator's or is cut.
    fileprivate var sample: String {
        func digits(_ count: Int) -> String { String(repeating: "9", count: count) }
        return switch self {
        case .cardNumber: digits(19)
        case .networkTransactionID: digits(15)
        case .amount, .remainingAmount, .releasedAmount: digits(12)
        case .stan, .originalSTAN: digits(6)
        case .cvc, .merchantCategory, .originalType: digits(4)
        case .currency, .merchantCountryNumber: digits(3)
        case .eci: digits(2)
        case .acquirerID, .terminal, .merchantNumber, .hostReference, .approvalCode: digits(1)
        case .reference: "ZZZZZZZZZZZZ"
        case .currencyCode, .merchantCountryAlpha3: "ZZZ"
        case .merchantCountry: "ZZ"
        case .merchantTaxID: "Z"
        case .station, .merchantName, .merchantStreet, .merchantCity, .merchantPostalCode,
            .merchantState, .statementText:
            "-"
        case .cryptogram: digits(27) + "="
        case .cryptogramHex: digits(39) + "F"
        case .directoryID: digits(35) + "-"
        case .brand, .initiator, .recurring, .exemption, .reversalReason:
            words?.max { $0.count < $1.count } ?? ""
        }
    }

    /// The characters that it may have beyond its sample.
    fileprivate var slack: Int {
        mayBeCut ? 99 : [.acquirerID, .terminal, .merchantNumber].contains(self) ? 15 : 0
    }

    /// All that it can be; nil for a fact that is no word.
    fileprivate var words: [String]? {
        switch self {
        case .brand: CardBrand.allCases.map(\.name)
        case .exemption: Exemption.allCases.map(\.name)
        case .initiator: ["cardholder", "merchant"]
        case .recurring: ["first", "later"]
        case .reversalReason: ["timeout", "cancel"]
        default: nil
        }
    }
}
