import Payments
package import Primitives
package import Records

/// The values for a list in a text file: one a line, or a column of CSV.
package struct ValueFile: Sendable {
    /// Cleaned and checked, in the file's order.
    package private(set) var values: [String] = []

    private let type: ValueList.ItemType

    private static let delimiters = Array(",;\t".utf8)
    /// Exports have a title and a few notes above their header.
    private static let titleLineCountMax = 20

    /// - Parameter column: its heading; nil for a file of values alone.
    package init(_ text: String, of type: ValueList.ItemType, column: String?) throws(CSVFault) {
        self.type = type
        let bytes = ArraySlice(text.utf8)
        if let column { try read(column, of: bytes) } else { try readLines(of: text) }
        guard !values.isEmpty else {
            throw CSVFault(line: nil, what: "the file has no values", remedy: "write one a line")
        }
    }

    private mutating func readLines(of text: String) throws(CSVFault) {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (number, line) in zip(1..., lines) {
            // Excel's line that names the delimiter, and the comments of published block lists.
            if number == 1 && line.hasPrefix("sep=") || !type.isFreeText && line.hasPrefix("#") {
                continue
            }
            let cells = try Self.cells(of: line, at: number).filter { !$0.isEmpty }
            guard cells.count <= 1 || !type.isFreeText else {
                throw CSVFault(
                    line: number, what: "the line has \(cells.count) columns",
                    remedy: "name one with --column, or put the whole value in double quotes")
            }
            for cell in cells {
                try add(
                    cell, at: number,
                    remedy: "correct it; if the file has headings, name a column with --column")
            }
        }
    }

    /// Each line may have another delimiter, as pasted lists do.
    private static func cells(of line: Substring, at number: Int) throws(CSVFault) -> [String] {
        var isQuoted = false
        let first = line.utf8.first { byte in
            if byte == UInt8(ascii: "\"") { isQuoted.toggle() }
            return !isQuoted && delimiters.contains(byte)
        }
        var records = CSVRecords()
        records.delimiter = first ?? delimiters[0]
        records.append(ArraySlice(line.utf8))
        do { return try nextCells(&records) ?? [] } catch {
            throw CSVFault(line: number, what: error.what, remedy: "correct it")
        }
    }

    private mutating func read(_ column: String, of bytes: ArraySlice<UInt8>) throws(CSVFault) {
        guard let (start, headings, place) = Self.header(with: column, in: bytes) else {
            throw CSVFault(
                line: nil, what: "no column has the heading \(column)",
                remedy: "name a heading of the file; leave out --column if it has none")
        }
        var records = start
        while let cells = try Self.nextCells(&records) {
            guard cells.dropFirst(headings.count).allSatisfy(\.isEmpty) else {
                throw CSVFault(
                    line: records.line,
                    what: "the row has \(cells.count) fields, and the header \(headings.count)",
                    remedy: "put values that contain the delimiter in double quotes")
            }
            guard place < cells.count, !cells[place].isEmpty, cells != headings else { continue }
            try add(cells[place], at: records.line, remedy: "correct it, or remove the row")
        }
    }

    /// The records behind the first row that has this heading.
    private static func header(with column: String, in bytes: ArraySlice<UInt8>)
        -> (records: CSVRecords, headings: [String], place: Int)?
    {
        for delimiter in delimiters {
            var records = CSVRecords()
            records.delimiter = delimiter
            records.append(bytes)
            while records.line <= titleLineCountMax, let cells = try? nextCells(&records) {
                if let place = cells.firstIndex(where: { $0.lowercased() == column.lowercased() }) {
                    return (records, cells, place)
                }
            }
        }
        return nil
    }

    private static func nextCells(_ records: inout CSVRecords) throws(CSVFault) -> [String]? {
        guard try records.next(isEnd: true) else { return nil }
        return records.ends.indices.map { TextDecoder.lenientText(part: records.field($0)) }
    }

    /// The fault does not repeat the value, which may be a card number.
    private mutating func add(_ cell: String, at line: Int, remedy: String) throws(CSVFault) {
        let value = type.cleaned(cell)
        guard !value.isEmpty else { return }
        if let flaw = type.flaw(of: value) {
            throw CSVFault(line: line, what: "the value \(flaw)", remedy: remedy)
        }
        guard !CardNumber.isEvident(in: value) else {
            throw CSVFault(
                line: line, what: "the value looks like a card number",
                remedy: "remove it; a list names a card by its fingerprint")
        }
        guard values.count < ListItem.countMax else {
            throw CSVFault(
                line: line, what: "a merchant's lists have at most \(ListItem.countMax) values",
                remedy: "shorten the file")
        }
        values.append(value)
    }
}
