public import Primitives

/// The names under which an acquirer knows a merchant. A part that is missing here comes from a
/// wider setting: an operator's assignment, then the merchant in the link's file, then the link.
public struct AcquirerIdentity: Hashable, Sendable {
    /// DE 42.
    public var merchantNumber: String?
    /// DE 18: four digits.
    public var category: String?
    /// The pool for DE 41.
    public var terminals: [String]

    /// Half a billion payments a day; an account's row holds them all.
    public static let terminalCountMax = 1000

    public init(merchantNumber: String? = nil, category: String? = nil, terminals: [String] = []) {
        self.merchantNumber = merchantNumber
        self.category = category
        self.terminals = terminals
    }

    public var isEmpty: Bool { merchantNumber == nil && category == nil && terminals.isEmpty }
    public var isComplete: Bool { merchantNumber != nil && category != nil && !terminals.isEmpty }

    public func filled(from wider: AcquirerIdentity?) -> AcquirerIdentity {
        guard let wider else { return self }
        return AcquirerIdentity(
            merchantNumber: merchantNumber ?? wider.merchantNumber,
            category: category ?? wider.category,
            terminals: terminals.isEmpty ? wider.terminals : terminals)
    }
}

/// The identities of a link whose acquirer assigns them, as the nodes' files have them.
public struct LinkIdentities: Hashable, Sendable {
    /// For all merchants.
    public var common: AcquirerIdentity
    public var merchants: [MerchantID: AcquirerIdentity] = [:]
    /// The largest STAN that the host takes.
    public var stanMax = AssignedTerminal.stanMax
    /// The characters that the link's messages have for a terminal, and for a merchant number.
    public var terminalLengthMax = 8
    public var merchantNumberLengthMax = 15

    public init(common: AcquirerIdentity) { self.common = common }

    /// A merchant's identity, which may be incomplete.
    public func identity(of merchant: MerchantID, assigned: AcquirerIdentity?) -> AcquirerIdentity {
        (assigned ?? AcquirerIdentity()).filled(from: merchants[merchant]).filled(from: common)
    }
}

/// An identity that an operator has given a merchant at one link.
public struct IdentityAssignment: Hashable, Sendable {
    public let link: String
    public let identity: AcquirerIdentity

    public init(link: String, identity: AcquirerIdentity) {
        self.link = link
        self.identity = identity
    }
}

// MARK: As people type them

extension LinkIdentities {
    public func merchantNumber(typed text: String) throws(TypingError) -> String {
        try Self.code(text, "a merchant number", lengthMax: merchantNumberLengthMax)
    }

    /// A category of ISO 18245. Spreadsheets drop the zero of those below 1000.
    public static func category(typed text: String) throws(TypingError) -> String {
        let digits = text.singleSpaced
        guard (3...4).contains(digits.utf8.count), digits.utf8.allSatisfy({ $0.isDigit }),
            digits.utf8.contains(where: { $0 != 0x30 })
        else { throw TypingError("a merchant category code has four digits, such as 5999") }
        return digits.utf8.count == 3 ? "0" + digits : digits
    }

    /// Terminals apart by commas, semicolons or blanks; `T0000001..T0000020` names twenty.
    public func terminals(typed text: String) throws(TypingError) -> [String] {
        var found: [String] = []
        for item in Self.items(of: text) {
            let ends = item.split(separator: 0x2E).map { String(decoding: $0, as: UTF8.self) }
            let first = try Self.code(ends.first ?? "", "a terminal", lengthMax: terminalLengthMax)
            found += item.contains(0x2E) ? try Self.range(ends) : [first]
            guard found.count <= AcquirerIdentity.terminalCountMax else { throw Self.tooMany }
        }
        guard !found.isEmpty else { throw TypingError("a pool has at least one terminal") }
        var seen = Set<String>()
        if let twice = found.first(where: { !seen.insert($0).inserted }) {
            throw TypingError("the terminal \(twice) is named twice")
        }
        return found
    }

    private static var tooMany: TypingError {
        TypingError("a pool has up to \(AcquirerIdentity.terminalCountMax) terminals")
    }

    /// Blanks beside the dots of a range do not separate.
    private static func items(of text: String) -> [[UInt8]] {
        var items: [[UInt8]] = []
        for word in text.singleSpaced.utf8.split(whereSeparator: { " ,;".utf8.contains($0) }) {
            if !items.isEmpty, word.first == 0x2E || items.last?.last == 0x2E {
                items[items.count - 1] += word
            } else {
                items.append(Array(word))
            }
        }
        return items
    }

    private static func range(_ ends: [String]) throws(TypingError) -> [String] {
        let parts = ends.map { end in
            let digits = end.utf8.reversed().prefix { $0.isDigit }.prefix(9).reversed()
            return (
                head: String(decoding: end.utf8.dropLast(digits.count), as: UTF8.self),
                width: digits.count, number: digits.reduce(0) { $0 * 10 + Int($1 & 15) }
            )
        }
        guard parts.count == 2, parts[0].head == parts[1].head, parts[0].width > 0,
            parts[0].width == parts[1].width, parts[0].number <= parts[1].number
        else {
            throw TypingError(
                "the ends of a range differ only in their last digits, and rise: "
                    + "T0000001..T0000020")
        }
        guard parts[1].number - parts[0].number < AcquirerIdentity.terminalCountMax else {
            throw tooMany
        }
        return (parts[0].number...parts[1].number).map { number in
            let digits = "\(number)"
            return parts[0].head + String(repeating: "0", count: parts[0].width - digits.utf8.count)
                + digits
        }
    }

    private static func code(_ text: String, _ name: String, lengthMax: Int) throws(TypingError)
        -> String
    {
        let code = text.singleSpaced
        guard (1...lengthMax).contains(code.utf8.count),
            code.utf8.allSatisfy({ Base62.value(of: $0) != nil })
        else {
            throw TypingError("\(name) of this link has 1 to \(lengthMax) letters and digits")
        }
        return code
    }
}

extension AcquirerIdentity {
    /// The pool in the form in which it is typed, with ranges for three or more in a row.
    public var terminalsText: String {
        func follows(_ next: String, _ last: String) -> Bool {
            var bytes = Array(last.utf8)
            for place in bytes.indices.reversed().prefix(9) {
                guard bytes[place].isDigit else { break }
                bytes[place] = bytes[place] == 0x39 ? 0x30 : bytes[place] + 1
                if bytes[place] != 0x30 { return bytes.elementsEqual(next.utf8) }
            }
            return false
        }
        var rows: [[String]] = []
        for terminal in terminals {
            if let last = rows.last?.last, follows(terminal, last) {
                rows[rows.count - 1].append(terminal)
            } else {
                rows.append([terminal])
            }
        }
        return rows.flatMap { $0.count > 2 ? ["\($0[0])..\($0[$0.count - 1])"] : $0 }
            .joined(separator: ", ")
    }
}

extension UInt8 {
    fileprivate var isDigit: Bool { (0x30...0x39).contains(self) }
}

extension IdentityAssignment: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(link, identity.merchantNumber, identity.category, identity.terminals)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        identity = AcquirerIdentity(
            merchantNumber: try reader.field(), category: try reader.field(),
            terminals: try reader.field())
    }
}
