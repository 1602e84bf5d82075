/// Converts names to the characters that every bank carries: `a-z A-Z 0-9 / - ? : ( ) . , ' +`
/// and the space.
///
/// Latin letters lose their marks, and Greek and Cyrillic ones follow the EPC's conversion table
/// (EPC217-08), with the further letters of Russian, Ukrainian and Belarusian.
/// That table cuts `ß` to `s`, and drops or dots what it lacks; here ligatures keep
/// both letters, and a letter without a conversion is an error, since banks compare payees' names.
public enum SEPAText {
    public enum Fault: Error, Hashable, Sendable, CustomStringConvertible {
        case character(Unicode.Scalar)
        case empty

        public var description: String {
            switch self {
            case .character(let scalar):
                let number = String(scalar.value, radix: 16, uppercase: true)
                let zeros = String(repeating: "0", count: max(0, 4 - number.count))
                return "has the character U+\(zeros)\(number), which banks do not carry"
            case .empty: return "has no letter or digit"
            }
        }
    }

    /// SEPA's bounds; the schema allows longer names.
    public static let nameCountMax = 70
    static let townCountMax = 35

    public static func isCarried(_ byte: UInt8) -> Bool {
        byte.isDigit || byte.isCapital || (byte ^ 0x20).isCapital
            || " /-?:().,'+".utf8.contains(byte)
    }

    public static func convert(_ text: String) throws(Fault) -> String {
        let scalars = Array(text.unicodeScalars)
        var converted = ""
        for (place, scalar) in scalars.enumerated() {
            guard let latin = latin(scalar) else { throw .character(scalar) }
            guard !scalar.isASCII, scalar.properties.isUppercase else {
                converted += latin
                continue
            }
            let isBeforeSmall = scalars.dropFirst(place + 1).first?.properties.isLowercase == true
            converted +=
                isBeforeSmall
                ? latin.prefix(1).uppercased() + latin.dropFirst() : latin.uppercased()
        }
        guard converted.contains(where: { $0.isLetter || $0.isNumber }) else { throw .empty }
        return converted.split(separator: " ").joined(separator: " ")
    }

    /// Small, unless the scalar is ASCII.
    private static func latin(_ scalar: Unicode.Scalar) -> String? {
        if scalar.isASCII, isCarried(UInt8(scalar.value)) { return String(scalar) }
        let properties = scalar.properties
        if properties.isWhitespace { return " " }
        // Accents that follow their letter, and marks that print nothing.
        if (0x300...0x36F).contains(scalar.value) || properties.generalCategory == .format {
            return ""
        }
        if let known = properties.lowercaseMapping.unicodeScalars.first.flatMap({ table[$0] }) {
            return known
        }
        // Such as LATIN SMALL LETTER O WITH STROKE.
        let words = (properties.name ?? "").split(separator: " ")
        guard words.count > 4, words[0] == "LATIN", words[2] == "LETTER", words[3].count == 1,
            words[4] == "WITH", !words[5...].contains("LETTER")
        else { return nil }
        return words[3].lowercased()
    }

    private static let table: [Unicode.Scalar: String] = {
        let rows = """
            ß=ss æ=ae œ=oe ĳ=ij þ=th ð=d ı=i ŋ=n ə=e ª=a º=o €=E &=+ ＆=+ ¿=? ;=, [{<=( ]}>=) \\|=/ \
            _~‐‑‒–—−=- `´‘’‚“”„«»"ʼ=' !¡#$%*=@^·•°=. ®©™= \
            αά=a β=v γ=g δ=d εέ=e ζ=z ηήιίϊΐ=i θ=th κ=k λ=l μ=m ν=n ξ=x οόωώ=o π=p ρ=r σς=s τ=t \
            υύϋΰ=y φ=f χ=ch ψ=ps \
            аъ=a б=b в=v г=g д=d е=e ж=zh з=z и=i йь=y к=k л=l м=m н=n о=o п=p р=r с=s т=t у=u \
            ф=f х=h ц=ts ч=ch ш=sh щ=sht ю=yu я=ya ы=y эё=e ії=i є=ye ґ=g ў=u
            """
        var table: [Unicode.Scalar: String] = [:]
        for row in rows.split(separator: " ") {
            let sign = row.lastIndex(of: "=")!
            for scalar in row[..<sign].unicodeScalars {
                table[scalar] = String(row[sign...].dropFirst())
            }
        }
        return table
    }()
}
