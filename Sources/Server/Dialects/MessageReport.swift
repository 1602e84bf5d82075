import ConfigText
package import ISO8583
import Payments

/// A message for people, without card data: the number keeps six and four digits, and codes,
/// tracks, PIN blocks, cryptograms and keys nothing.
package struct MessageReport: Encodable, Hashable, Sendable {
    package struct Field: Encodable, Hashable, Sendable {
        /// `4`, or `48.92`.
        package let field: String
        package let name: String?
        /// Bytes as hexadecimal digits.
        package let value: String
        package let masked: Bool
    }

    package let dialect: String
    package let type: String
    /// Of a request that the dialect has.
    package let operation: String?
    /// Of an answer's response code.
    package let meaning: String?
    package let fields: [Field]

    private static let mask = "***"

    package init(_ message: Message, _ dialect: Dialect) {
        self.dialect = dialect.name
        type = message.type.description
        operation = dialect.operation(of: message)?.rawValue
        let answered = Dialect.Operation.allCases.first {
            dialect[$0]?.answerType == message.type.first
        }
        meaning = answered.map {
            switch dialect.meaning(of: message, to: $0) {
            case .approved: "approved"
            case .partial: "approved in part"
            case .declined(let code): "declined as \(code)"
            case .unknown, nil: "unknown"
            }
        }
        let known =
            Dialect.Operation.allCases.flatMap { dialect[$0]?.entries.map(\.place) ?? [] }
            + dialect.answers.places
        let cards = Self.cardNumbers(message, dialect)
        fields = message.fieldNumbers.flatMap {
            Self.fields($0, message, dialect, known: known, cards: cards)
        }
    }

    /// The message's own: the first digits of its tracks, and of the places of a card number.
    private static func cardNumbers(_ message: Message, _ dialect: Dialect) -> [String] {
        let standard = ([2, 35, 45] as [FieldNumber]).compactMap { number in
            dialect.specification.fields[number].map { Place(number, $0) }
        }
        let own = Dialect.Operation.allCases.compactMap { dialect[$0]?.place(of: .cardNumber) }
        return Set(standard + own).compactMap { dialect.text(at: $0, in: message) }
            .map { String($0.drop { !$0.isNumber }.prefix { $0.isNumber }) }
            .filter { $0.count >= 12 }
    }

    private static func fields(
        _ number: FieldNumber, _ message: Message, _ dialect: Dialect, known: [Place],
        cards: [String]
    ) -> [Field] {
        guard let definition = dialect.specification.fields[number], let value = message[number]
        else { return [] }
        let secrets = dialect.secretPlaces.filter { $0.field == number }
        let isPrivate = number.isSensitive || !secrets.isEmpty
        guard let format = dialect.fields.format(of: number),
            !dialect.fields.secrets.contains(number),
            let elements = format.split(value), !elements.isEmpty,
            !secrets.contains(Place(number, definition))
        else {
            let isSecret = isPrivate || dialect.fields.secrets.contains(number)
            let isNumber = number == .primaryAccountNumber && definition.content != .binary
            let text = text(value, definition)
            let isFree = definition.length != .fixed && !known.contains(Place(number, definition))
            return [
                Field(
                    "\(number)", names[number], text,
                    shown: !isSecret
                        ? withoutCardNumbers(text, cards, isFree: isFree)
                        : isNumber ? masked(text) : mask)
            ]
        }
        // In a private field, only what the dialect knows to be something else is shown.
        return elements.map { element in
            let subfield = format.subfield(element.key)
            let isKnown = known.contains { $0.field == number && $0.subfield == element.key }
            let isSecret = secrets.contains { $0.subfield == element.key } || isPrivate && !isKnown
            let text = text(element.value, subfield?.definition ?? definition)
            let isFree = !isKnown && subfield?.definition.length != .fixed
            return Field(
                "\(number).\(subfield?.name ?? name(ofTag: element.key, definition))",
                names[number],
                text, shown: isSecret ? mask : withoutCardNumbers(text, cards, isFree: isFree))
        }
    }

    private static func name(ofTag key: UInt32, _ field: FieldDefinition) -> String {
        let bytes = (0..<4).map { UInt8(truncatingIfNeeded: key >> (24 - 8 * $0)) }.drop { $0 == 0 }
        return text(bytes, field)
    }

    private static func text(_ value: ArraySlice<UInt8>, _ definition: FieldDefinition) -> String {
        definition.content == .binary
            ? Hexadecimal.text(Array(value)).uppercased() : String(decoding: value, as: UTF8.self)
    }

    private static func masked(_ number: String) -> String {
        guard number.count >= 13 else { return mask }
        return number.prefix(6) + String(repeating: "*", count: number.count - 10)
            + number.suffix(4)
    }

    /// Hosts also put card numbers into fields of their own, and behind one a track's rest.
    ///
    /// - Parameter isFree: Whether nothing is known of the text: any long run may hide a number.
    private static func withoutCardNumbers(
        _ text: String, _ cards: [String], isFree: Bool
    ) -> String {
        var (shown, rest) = ("", Substring(text))
        while !rest.isEmpty {
            let digits = rest.prefix { $0.isNumber }
            let other = rest[digits.endIndex...].prefix { !$0.isNumber }
            rest = rest[other.endIndex...]
            let isNumber =
                13...19 ~= digits.count && CardNumber.passesLuhn(digits.utf8.map { $0 & 0xF })
            let hidesOwn = cards.contains { digits != $0 && digits.contains($0) }
            guard
                isNumber || hidesOwn || cards.contains(String(digits))
                    || isFree && digits.count >= 13
            else {
                shown += digits + other
                continue
            }
            shown += isNumber && !hidesOwn ? masked(String(digits)) : mask
            if let next = other.first, "=D^".contains(next) { return shown + mask }
            shown += other
        }
        return shown
    }

    /// Of the fields that mean the same in 1987 and 1993.
    private static let names: [FieldNumber: String] = [
        2: "card number", 3: "processing code", 4: "amount", 7: "transmission time", 11: "STAN",
        12: "local time", 14: "expiry", 15: "settlement date", 18: "merchant type",
        22: "entry mode", 32: "acquirer", 33: "forwarder", 35: "track 2", 36: "track 3",
        37: "reference", 38: "approval code", 39: "response code", 41: "terminal",
        42: "merchant number", 43: "name and location", 44: "response data", 45: "track 1",
        48: "private data", 49: "currency", 52: "PIN block", 53: "security control",
        54: "additional amounts", 55: "chip data", 64: "MAC", 70: "network code",
        90: "original", 95: "replacement amounts", 128: "MAC",
    ]
}

extension MessageReport.Field {
    fileprivate init(_ field: String, _ name: String?, _ text: String, shown: String) {
        self.init(field: field, name: name, value: shown, masked: shown != text)
    }
}
