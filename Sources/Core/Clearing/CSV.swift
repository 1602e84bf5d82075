/// Fields between commas (RFC 4180), without line ends inside them.
enum CSV {
    private static let quote = UInt8(ascii: "\"")
    private static let comma = UInt8(ascii: ",")

    static func text(_ fields: [String]) -> String {
        fields.map { field in
            guard field.utf8.contains(where: { $0 == quote || $0 == comma }) else { return field }
            let doubled = field.utf8.flatMap { $0 == quote ? [quote, quote] : [$0] }
            return "\"\(String(decoding: doubled, as: UTF8.self))\""
        }.joined(separator: ",")
    }

    /// Drops blanks around fields, and the empty fields that spreadsheets add at the end.
    static func fields(_ line: ArraySlice<UInt8>) throws(ClearingError) -> [String] {
        var fields: [String] = []
        var field: [UInt8] = []
        var isQuoted = false
        var previous: UInt8 = 0
        func endField() {
            while field.last == 0x20 { field.removeLast() }
            fields.append(String(decoding: field.drop { $0 == 0x20 }, as: UTF8.self))
            field.removeAll(keepingCapacity: true)
        }
        for byte in line {
            switch byte {
            case quote:
                if !isQuoted, previous == quote { field.append(quote) }
                isQuoted.toggle()
            case comma where !isQuoted: endField()
            case ..<0x20, 0x7F: throw ClearingError("expected UTF-8 text with commas")
            default: field.append(byte)
            }
            previous = byte
        }
        guard !isQuoted else { throw ClearingError("a quotation mark is not closed") }
        endField()
        while fields.last?.isEmpty == true { fields.removeLast() }
        return fields
    }
}
