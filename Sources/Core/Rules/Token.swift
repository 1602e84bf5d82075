/// A word or a sign of a rule.
struct Token: Hashable {
    enum Kind: Hashable {
        /// In lower case.
        case word(String)
        case attribute(String)
        case metadata(String)
        case list(String)
        case value(RuleValue)
        case sign(String)
        case end
    }

    let kind: Kind
    let column: Int

    private static let signs = ["!=", "<=", ">=", "&&", "||", "=", "<", ">", "!", "(", ")", ","]

    /// The tokens of a text, with `end` as the last.
    static func split(_ text: [Unicode.Scalar]) throws(RuleError) -> [Token] {
        if let place = text.firstIndex(where: { $0.isControl }) {
            throw RuleError(column: place + 1, message: "a rule has no control characters")
        }
        var (tokens, rest) = ([Token](), text[...])
        while true {
            rest = rest.drop { $0.properties.isWhitespace }
            let column = rest.startIndex + 1
            guard !rest.isEmpty else { return tokens + [Token(kind: .end, column: column)] }
            tokens.append(Token(kind: try take(from: &rest), column: column))
        }
    }

    private static func take(
        from rest: inout ArraySlice<Unicode.Scalar>
    ) throws(RuleError) -> Kind {
        let column = rest.startIndex + 1
        if let key = try rest.take(between: "::") { return .metadata(key) }
        if let name = try rest.take(between: ":") { return .attribute(name) }
        if let text = try rest.take(between: rest.first == "\"" ? "\"" : "'") {
            return .value(.text(text))
        }
        if let sign = signs.first(where: { rest.starts(with: $0.unicodeScalars) }) {
            rest = rest.dropFirst(sign.utf8.count)
            return .sign(sign)
        }
        if rest.first == "@", case let alias = rest.dropFirst().prefix(while: \.isOfWord),
            !alias.isEmpty
        {
            rest = rest.dropFirst(alias.count + 1)
            return .list(String(alias))
        }
        let letters = rest.prefix { $0.isOfWord }
        rest = rest.dropFirst(letters.count)
        let word = String(letters).lowercased()
        guard !word.isEmpty else {
            let message =
                rest.first == "@"
                ? "expected the alias of a list, as in @blocked"
                : "unexpected character; texts stand in straight quotes, as in 'usd'"
            throw RuleError(column: column, message: message)
        }
        guard word.utf8.allSatisfy({ (0x2D...0x39).contains($0) }) else { return .word(word) }
        guard let number = RuleValue(decimal: word) else {
            throw RuleError(column: column, message: "a number has up to 15 digits and 3 decimals")
        }
        return .value(number)
    }
}

extension Unicode.Scalar {
    fileprivate var isControl: Bool {
        value < 0x20 && self != "\t" || (0x7F...0x9F).contains(value)
    }

    var isOfWord: Bool {
        switch self {
        case "a"..."z", "A"..."Z", "0"..."9", "_", ".", "-": true
        default: false
        }
    }
}

extension ArraySlice<Unicode.Scalar> {
    /// Takes a text with `mark` at both ends; nil where none begins.
    fileprivate mutating func take(between mark: String) throws(RuleError) -> String? {
        guard starts(with: mark.unicodeScalars) else { return nil }
        let inner = dropFirst(mark.utf8.count)
        guard
            let end = inner.indices.first(where: { inner[$0...].starts(with: mark.unicodeScalars) })
        else { throw RuleError(column: startIndex + 1, message: "this \(mark) is never closed") }
        self = inner[end...].dropFirst(mark.utf8.count)
        return String(inner[..<end])
    }
}

extension String {
    init(_ scalars: ArraySlice<Unicode.Scalar>) {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(scalars.count)
        for scalar in scalars { UTF8.encode(scalar) { bytes.append($0) } }
        self.init(decoding: bytes, as: UTF8.self)
    }
}
