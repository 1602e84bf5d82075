/// Names and addresses in ASCII, without the characters that break the card schemes' records.
public enum LatinText {
    private static let forbidden = Array(#"<>\'"*"#.utf8)

    public static func isAllowed(_ byte: UInt8) -> Bool {
        (0x20..<0x7F).contains(byte) && !forbidden.contains(byte)
    }

    /// The name in ASCII. Words of other scripts are left out; empty if they had all its letters.
    public static func ascii(_ name: String) -> String {
        if name.utf8.allSatisfy(isAllowed), name.first != " " { return name }
        let words = name.unicodeScalars.split { $0.properties.isWhitespace }.map { word in
            let parts = word.map(spelling)
            return parts.contains(nil) ? nil : parts.compactMap { $0 }.joined()
        }
        let text = words.compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: " ")
        return words.contains(nil) && !text.contains(where: \.isLetter) ? "" : text
    }

    /// Empty for an accent or a sign that statements lack; nil for a letter that is not Latin.
    private static func spelling(_ written: Unicode.Scalar) -> String? {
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

extension Unicode.Scalar {
    /// Nil for anything but a decimal digit of some script.
    public var asciiDigit: UInt8? {
        guard properties.generalCategory == .decimalNumber else { return nil }
        return properties.numericValue.map { UInt8(ascii: "0") + UInt8($0) }
    }

    /// The character of ASCII for its fullwidth form; any other as it is.
    public var narrow: Unicode.Scalar {
        (0xFF01...0xFF5E).contains(value) ? Unicode.Scalar(UInt8(value - 0xFEE0)) : self
    }
}
