import CLanguages
import Synchronization
import WebWire

/// The texts of one section of a language's file.
struct Words: Sendable {
    var byKey: [String: String] = [:]

    /// Without a key, the text that is named like the calling property.
    func text(_ key: String = #function) -> String { byKey[key] ?? key }

    /// These texts, with those of a JSON object in their place or beside them.
    func adding(_ object: JSONValue) -> Words {
        var whole = self
        for member in object.members { whole.byKey[member.name] = member.value.text }
        return whole
    }
}

/// A file of `Languages`, whose README describes the format. English fills its gaps.
final class Language: Sendable {
    let isRightToLeft: Bool
    /// In the order of the language's alphabet.
    let countries: [(code: String, name: String)]
    private let sections: [String: Words]
    private let usualFormat: AmountFormat
    private let regionalFormats: [String: AmountFormat]

    static let english = Language("en", file("en") ?? .null, over: nil)

    /// A file is parsed for its first visitor, so that the loop never waits for all of them.
    private static let parsed = Mutex(["en": english])

    /// Nil for a code without a file.
    static func named(_ code: String) -> Language? {
        parsed.withLock { parsed in
            if parsed[code] == nil, let file = file(code) {
                parsed[code] = Language(code, file, over: english)
            }
            return parsed[code]
        }
    }

    // Proof: constant C strings of the program, in a table that ends with an entry without a code.
    private static func file(_ code: String) -> JSONValue? {
        var entry: UnsafePointer<sunny_language> = sunny_languages()
        while let name = entry.pointee.code {
            if String(cString: name) == code {
                return JSONValue(parsing: Array(String(cString: entry.pointee.text).utf8))
            }
            entry += 1
        }
        return nil
    }

    private init(_ code: String, _ file: JSONValue, over base: Language?) {
        isRightToLeft = file["direction"].text == "rtl"
        countries = file["countries"].members.map { ($0.name, $0.value.text ?? $0.name) }
        var sections = base?.sections ?? [:]
        for section in file.members where section.name != "countries" {
            sections[section.name] = sections[section.name, default: Words()].adding(section.value)
        }
        self.sections = sections

        let amounts = file["amounts"]
        let usual = AmountFormat(code, amounts[code], symbols: base?.usualFormat.symbols ?? Words())
        var regional: [String: AmountFormat] = [:]
        for entry in amounts.members where entry.name != code {
            let format = AmountFormat(entry.name, entry.value, symbols: usual.symbols)
            regional[String(entry.name.dropFirst(code.count + 1))] = format
            for other in entry.value["otherRegions"].elements.compactMap(\.text) {
                regional[other] = format
            }
        }
        (usualFormat, regionalFormats) = (usual, regional)
    }

    subscript(section: String) -> Words { sections[section] ?? Words() }

    func amounts(in region: String?) -> AmountFormat {
        region.flatMap { regionalFormats[$0] } ?? usualFormat
    }
}
