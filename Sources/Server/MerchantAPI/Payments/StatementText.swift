import Payments

/// The line on a cardholder's statement: the merchant's name, and behind an asterisk the payment's
/// suffix. It has 22 characters of ASCII, without those that break the schemes' records.
package enum StatementText {
    static let characterCountMax = 22
    private static let separator = "* "
    private static let forbidden = Array(#"<>\'"*"#.utf8)

    static func isAllowed(_ byte: UInt8) -> Bool {
        (0x20..<0x7F).contains(byte) && !forbidden.contains(byte)
    }

    /// Nil when there is neither a name nor a suffix. A name gives way to the suffix.
    package static func make(name: String, suffix: String? = nil) -> String? {
        let name = transliterated(name)
        guard let suffix else {
            return name.isEmpty ? nil : String(name.prefix(characterCountMax))
        }
        let room = characterCountMax - separator.utf8.count - suffix.utf8.count
        guard room > 0, !name.isEmpty else { return suffix }
        return name.prefix(room) + separator + suffix
    }

    /// The name in ASCII. Words of other scripts are left out; empty if they had all its letters.
    private static func transliterated(_ name: String) -> String {
        if name.utf8.allSatisfy(isAllowed), name.first != " " { return name }
        let words = name.unicodeScalars.split { $0.properties.isWhitespace }.map { word in
            let parts = word.map(ascii)
            return parts.contains(nil) ? nil : parts.compactMap { $0 }.joined()
        }
        let text = words.compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: " ")
        return words.contains(nil) && !text.contains(where: \.isLetter) ? "" : text
    }

    /// Empty for an accent or a sign that statements lack; nil for a letter that is not Latin.
    private static func ascii(_ written: Unicode.Scalar) -> String? {
        let scalar = written.narrow
        if scalar.isASCII { return isAllowed(UInt8(ascii: scalar)) ? String(scalar) : "" }
        if let digit = scalar.asciiDigit { return String(Unicode.Scalar(digit)) }
        let properties = scalar.properties
        switch properties.generalCategory {
        case .lowercaseLetter: return latin(scalar)?.lowercased()
        case .uppercaseLetter, .titlecaseLetter: return latin(scalar)
        case .otherLetter: return spellings[scalar]
        case .dashPunctuation: return "-"
        default: return ""
        }
    }

    /// Unicode names a letter by its base: LATIN SMALL LETTER L WITH STROKE.
    private static func latin(_ letter: Unicode.Scalar) -> String? {
        let small = letter.properties.lowercaseMapping.unicodeScalars.first ?? letter
        if let spelling = spellings[small] { return spelling.uppercased() }
        let words = (letter.properties.name ?? "").split(separator: " ").prefix { $0 != "WITH" }
        guard words.first == "LATIN" else { return nil }
        return words.dropFirst(3).first { $0.count <= 3 }.map { String($0) }
    }

    /// The letters whose names do not spell them.
    private static let spellings: [Unicode.Scalar: String] = [
        "ß": "ss", "þ": "th", "ð": "d", "ə": "e", "ŋ": "ng", "ĸ": "k", "ʒ": "z", "ʃ": "sh",
        "ɣ": "g", "ª": "a", "º": "o",
    ]
}

extension Parameters {
    /// `statement_descriptor_suffix`. Of `statement_descriptor` the API has no use with cards.
    mutating func statementSuffix(_ named: (String) -> String = { $0 }) throws(APIError) -> String?
    {
        guard try clearableText(named("statement_descriptor")) == nil else {
            throw .invalid(
                "statement_descriptor cannot be used with cards. Send statement_descriptor_suffix: "
                    + "cardholders read it behind the name of your account.",
                param: named("statement_descriptor"))
        }
        let name = named("statement_descriptor_suffix")
        let text = try clearableText(name, characterCountMax: StatementText.characterCountMax)
        guard text?.utf8.allSatisfy(StatementText.isAllowed) ?? true else {
            throw .invalid(
                "The statement descriptor suffix can have letters without accents, digits, blanks "
                    + "and signs of ASCII, but none of < > \\ ' \" *",
                code: "invalid_characters", param: name)
        }
        return text
    }
}
