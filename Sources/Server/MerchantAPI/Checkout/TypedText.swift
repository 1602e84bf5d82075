package import Primitives
import WebWire

/// Reads what people type, paste and autofill. `Sources/Web/checkout/card.ts` reads alike.
package enum TypedText {
    /// The digits of a secret field in ASCII, without spaces and signs. A letter becomes `?`, which
    /// no number has.
    package static func digits(of secret: SensitiveBytes) -> SensitiveBytes {
        let copy = SensitiveBytes(capacity: secret.count)
        secret.read { bytes in
            _ = transcode(
                bytes.makeIterator(), from: UTF8.self, to: UTF32.self, stoppingOnError: false
            ) { value in
                guard let scalar = Unicode.Scalar(value) else { return }
                if let digit = scalar.asciiDigit {
                    copy.append(CollectionOfOne(digit))
                } else if scalar.properties.isAlphabetic {
                    copy.append(CollectionOfOne(UInt8(ascii: "?")))
                }
            }
        }
        return copy
    }

    /// `4/31`, `04 / 2031`, `0431`, `2031-04`, `2031-04-30`, `2031年4月`, and the like.
    package static func expiry(_ text: String) -> (month: Int, year: Int)? {
        var parts = text.unicodeScalars.filter { !$0.isInvisible }.map { $0.asciiDigit ?? 0 }
            .split(separator: 0).map { String(decoding: $0, as: UTF8.self)[...] }
        guard let first = parts.first else { return nil }
        // No month begins with 20, and February of the years 00 to 09 is over.
        let isYearFirst = first.hasPrefix("20") && first.count >= 4
        if parts.count == 1 {
            let hasShortMonth =
                first.count == 5 || first.count == 3 && Int(first.prefix(2)) ?? 0 > 12
            let cut = isYearFirst ? 4 : hasShortMonth ? 1 : 2
            parts = [first.prefix(cut), first.dropFirst(cut)]
        }
        if isYearFirst, parts.count <= 3 { parts = [parts[1], parts[0]] }
        guard parts.count == 2, parts[0].count <= 2, let month = Int(parts[0]),
            (1...12).contains(month), let year = Int(parts[1]),
            parts[1].count == 2 || parts[1].count == 4 && parts[1].hasPrefix("20")
        else { return nil }
        return (month, year)
    }

    /// An e-mail address without the spaces, `mailto:` or `Name <…>` around it, and with ASCII for
    /// the wide characters of East Asian keyboards.
    package static func address(_ text: String) -> String {
        let scalars = text.unicodeScalars.filter { !$0.isInvisible }.map {
            $0 == "。" ? "." : $0.narrow
        }
        var address = line(String(String.UnicodeScalarView(scalars)))[...]
        if address.last == ">", let start = address.lastIndex(of: "<") {
            address = address[start...].dropFirst().dropLast()
        }
        if address.prefix(7).lowercased() == "mailto:" { address = address.dropFirst(7) }
        return String(address)
    }

    /// A phone number as E.164 writes it; nil without a country code after `+` or `00`.
    package static func phone(_ text: String) -> String? {
        let scalars = text.unicodeScalars.filter { !$0.isInvisible }.map(\.narrow)
        // `+44 (0)20 …` has the zero for callers within the country.
        let typed = withASCIIDigits(String(String.UnicodeScalarView(scalars))).replacing(
            "(0)", with: "")
        let marks = typed.filter { !$0.isWhitespace && !$0.isPunctuation }
        guard let prefix = ["+", "00"].first(where: marks.hasPrefix) else { return nil }
        let digits = marks.dropFirst(prefix.count)
        guard (7...15).contains(digits.count), digits.first != "0",
            digits.utf8.allSatisfy({ (0x30...0x39).contains($0) })
        else { return nil }
        return "+" + digits
    }

    /// The words of a text, with one plain space between them.
    package static func line(_ text: String) -> String {
        text.unicodeScalars.split { $0.properties.isWhitespace }
            .filter { !$0.allSatisfy(\.isInvisible) }.map { String($0) }.joined(separator: " ")
    }

    /// The text with ASCII for the digits of every script.
    package static func withASCIIDigits(_ text: String) -> String {
        let scalars = text.unicodeScalars.map { $0.asciiDigit.map { Unicode.Scalar($0) } ?? $0 }
        return String(String.UnicodeScalarView(scalars))
    }
}

extension Unicode.Scalar {
    /// Marks of direction, spaces without width and the like, which come along with copied text.
    fileprivate var isInvisible: Bool { properties.generalCategory == .format }
}
