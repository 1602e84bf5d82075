public import Primitives

/// Where a merchant is, and its number at the tax office. A text that is not set is empty.
public struct MerchantProfile: Hashable, Sendable {
    public var country: Country?
    public var line1 = ""
    public var line2 = ""
    public var city = ""
    public var postalCode = ""
    public var state = ""
    /// In capitals, without separators.
    public var taxID = ""

    /// The raw value is the name in files and requests.
    public enum Part: String, Sendable, CaseIterable {
        case country, line1, line2, city
        case postalCode = "postal_code"
        case state
        case taxID = "tax_id"
    }

    public init() {}

    public var isEmpty: Bool { self == MerchantProfile() }

    public subscript(part: Part) -> String {
        switch part {
        case .country: country?.code ?? ""
        case .line1: line1
        case .line2: line2
        case .city: city
        case .postalCode: postalCode
        case .state: state
        case .taxID: taxID
        }
    }

    /// The address on one line; empty where only the country is known.
    public var addressText: String {
        let lines = [line1, line2, (postalCode + " " + city).singleSpaced, state]
            .filter { !$0.isEmpty }
        return lines.isEmpty
            ? "" : (lines + [country?.code].compactMap { $0 }).joined(separator: ", ")
    }

    /// Sets a part as a person has typed it; an empty text removes it. The lengths are those of
    /// ISO 20022's postal address.
    public mutating func set(_ part: Part, typed given: String) throws(TypingError) {
        let text = given.singleSpaced
        func line(_ name: String, upTo count: Int) throws(TypingError) -> String {
            guard text.unicodeScalars.count <= count,
                !text.unicodeScalars.contains(where: { $0.movesCursor })
            else { throw TypingError("\(name) has up to \(count) printable characters") }
            return text
        }
        switch part {
        case .country: country = text.isEmpty ? nil : try Self.country(text)
        case .line1: line1 = try line("a line of an address", upTo: 70)
        case .line2: line2 = try line("a line of an address", upTo: 70)
        case .city: city = try line("a city", upTo: 35)
        case .postalCode: postalCode = try line("a postal code", upTo: 16)
        case .state: state = try line("a state", upTo: 35)
        case .taxID: taxID = text.isEmpty ? "" : try Self.taxID(text)
        }
    }

    private static func country(_ text: String) throws(TypingError) -> Country {
        let code = text.capitals
        guard let country = Country(anyCode: code == "UK" ? "GB" : code) else {
            throw TypingError("a country is its code of ISO 3166, such as DE, DEU or 276")
        }
        return country
    }

    /// Only the form is checked: `DE 123 456 789`, `12-3456789`, `12.345.678/0001-95`.
    private static func taxID(_ text: String) throws(TypingError) -> String {
        let kept = text.capitals.unicodeScalars.filter { !" .-/–".unicodeScalars.contains($0) }
        // Mexico's ids may have the first two, and Ireland's old ones the others.
        let isValid = kept.allSatisfy {
            ("0"..."9").contains($0) || ("A"..."Z").contains($0)
                || "&Ñ+*".unicodeScalars.contains($0)
        }
        guard isValid, (4...35).contains(kept.count),
            kept.contains(where: { ("0"..."9").contains($0) })
        else {
            throw TypingError("a tax id has 4 to 35 letters and digits, such as DE123456789")
        }
        return String(String.UnicodeScalarView(kept))
    }
}

/// Why a typed value is refused. It never repeats free text.
public struct TypingError: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    public init(_ description: String) { self.description = description }
}

extension String {
    /// Without blanks at its ends, and with one space for each run of blanks and line ends.
    var singleSpaced: String {
        let blanks = " \t\r\n\u{A0}\u{2009}\u{202F}\u{3000}\u{FEFF}".unicodeScalars
        return unicodeScalars.split { blanks.contains($0) }.map { String($0) }
            .joined(separator: " ")
    }

    fileprivate var capitals: String {
        String(decoding: utf8.map { (0x61...0x7A).contains($0) ? $0 - 0x20 : $0 }, as: UTF8.self)
    }
}

extension Unicode.Scalar {
    /// Control characters, separators of lines, and overrides of the direction.
    fileprivate var movesCursor: Bool {
        value < 0x20 || (0x7F...0x9F).contains(value) || (0x2028...0x202E).contains(value)
            || (0x2066...0x2069).contains(value) || value == 0xFFFE || value == 0xFFFF
    }
}

extension MerchantProfile: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(country, line1, line2, city)
        writer.fields(postalCode, state, taxID)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        country = try reader.field()
        line1 = try reader.field()
        line2 = try reader.field()
        city = try reader.field()
        postalCode = try reader.field()
        state = try reader.field()
        taxID = try reader.field()
    }
}
