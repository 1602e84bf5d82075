import Payments
import WebWire

/// Reads Stripe's JSON, `customers[].cards[]`, with one customer in memory at a time.
struct CustomerScanner {
    private var depth = 0
    private var isInString = false
    private var isEscaped = false
    /// The beginning of the last string of the outermost object.
    private var name: [UInt8] = []
    private var isInList = false
    private var hasList = false
    private var customer: [UInt8] = []
    private var cardCount = 0

    /// Thousands of cards.
    private static let customerByteCountMax = 1 << 20

    mutating func read(
        _ text: ArraySlice<UInt8>, isEnd: Bool, by rules: RowRules, omitting omitted: [CardColumn]
    ) throws(FileFault) -> [ReadRow] {
        var rows: [ReadRow] = []
        for byte in text {
            try take(byte)
            guard depth == 2, !customer.isEmpty else { continue }
            guard let parsed = JSONValue(parsing: customer),
                parsed["cards"] == .null || parsed["cards"] == .array(parsed["cards"].elements)
            else { throw malformed }
            customer = []
            let metadata = Self.metadata(of: parsed)
            for card in parsed["cards"].elements {
                var cells = Self.cells(card, of: parsed)
                cells.metadata = metadata
                for column in omitted { cells[column] = nil }
                cardCount += 1
                rows.append(rules.read(cells, line: cardCount))
            }
        }
        guard !isEnd || depth == 0 && hasList else { throw malformed }
        return rows
    }

    private var malformed: FileFault {
        FileFault(
            line: cardCount + 1, what: "the file is not whole JSON with customers[].cards[]",
            remedy: "have it exported again, as CSV if possible")
    }

    private mutating func take(_ byte: UInt8) throws(FileFault) {
        let sign = Unicode.Scalar(byte)
        if isInList, depth > 2 || sign == "{" { customer.append(byte) }
        guard customer.count <= Self.customerByteCountMax else {
            throw FileFault(
                line: cardCount + 1, what: "a customer has more than 1 MiB",
                remedy: "have the file exported as CSV")
        }
        if isInString {
            isInString = isEscaped || sign != "\""
            isEscaped = !isEscaped && sign == "\\"
            if isInString, depth == 1, name.count < 16 { name.append(byte) }
            return
        }
        guard byte > 32 else { return }
        // Nothing that could be a card is passed over.
        guard depth > 0 || sign == "{",
            !isInList || depth > 2 || "{,]".unicodeScalars.contains(sign)
        else { throw malformed }
        switch sign {
        case "\"": (isInString, name) = (true, [])
        case "{", "[":
            if depth == 1, sign == "[", name.elementsEqual("customers".utf8) {
                (isInList, hasList) = (true, true)
            }
            depth += 1
        case "}", "]":
            depth -= 1
            if depth == 1 { isInList = false }
        default: break
        }
    }

    private static func cells(_ card: JSONValue, of customer: JSONValue) -> RowCells {
        var cells = RowCells(isFromCSV: false)
        for (column, heading) in CardColumn.ofCards {
            let value =
                heading.hasPrefix("card.") ? card[String(heading.dropFirst(5))] : customer[heading]
            cells[column] = text(value.elements.first ?? value)
        }
        return cells
    }

    private static func metadata(of customer: JSONValue) -> Metadata {
        var metadata: [String: String] = [:]
        for member in customer["metadata"].members { metadata[member.name] = text(member.value) }
        return metadata.filter { !$0.value.isEmpty }.sorted { $0.key < $1.key }
            .map { MetadataEntry(key: $0.key, value: $0.value) }
    }

    private static func text(_ value: JSONValue) -> String? {
        value == .null || value == []
            ? nil : value.text ?? String(decoding: value.bytes, as: UTF8.self)
    }
}
