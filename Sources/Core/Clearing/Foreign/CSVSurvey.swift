/// The columns of a CSV file and some of their values, from which a mapping is written.
public struct CSVSurvey: Sendable {
    public struct Column: Hashable, Sendable {
        public let name: String
        /// The first different ones, fit to be shown.
        public fileprivate(set) var values: [String] = []
        public fileprivate(set) var hasMore = false
    }

    public let headerLine: Int
    public let delimiter: Character
    public private(set) var rowCount = 0
    public private(set) var columns: [Column]
    private let byte: UInt8
    private var table = CSVTable()
    private var isBehindHeader = false

    /// Enough for the kinds of rows.
    private static let valueCountMax = 24
    private static let columnCountMax = 500

    /// Takes the first line with the most words for the header.
    ///
    /// - Parameter head: the beginning of the file, which is fed all the same.
    public init(head: [UInt8]) throws(ClearingError) {
        var (table, best) = (
            CSVTable(), (line: 0, delimiter: CSV.comma, names: [String](), count: 1)
        )
        table.append(head + [0x0A, 0x00])
        while try table.next(), table.line <= CSVTable.preambleCountMax {
            for delimiter in CSVTable.delimiters {
                let names = table.names(by: delimiter)
                let count = names.count { $0.first?.isLetter == true }
                if count > best.count { best = (table.line, delimiter, names, count) }
            }
        }
        let isBinary = head.count { (1...8).contains($0) } > head.count / 100 + 8
        guard best.line > 0, !isBinary else {
            throw ClearingError("no line names columns; expected CSV with a header, or ISO 20022")
        }
        (headerLine, byte) = (best.line, best.delimiter)
        delimiter = Character(Unicode.Scalar(byte))
        columns = best.names.prefix(Self.columnCountMax).map { Column(name: Self.shown($0)) }
    }

    /// Any column may have card numbers, and in any form.
    private static func shown(_ text: String) -> String {
        ForeignText.shown(text, countMax: 60, hidesLongNumbers: true)
    }

    /// No bytes mean the end of the file.
    public mutating func feed(_ bytes: [UInt8]) throws(ClearingError) {
        table.append(bytes)
        while try table.next() {
            guard isBehindHeader else {
                isBehindHeader = table.line >= headerLine
                if isBehindHeader { table.takeHeader(delimiter: byte) }
                continue
            }
            guard table.firstFilled() != nil else { continue }
            rowCount += 1
            for place in columns.indices where !columns[place].hasMore {
                let value = Self.shown(table[place])
                guard !value.isEmpty, !columns[place].values.contains(value) else { continue }
                columns[place].hasMore = columns[place].values.count == Self.valueCountMax
                if !columns[place].hasMore { columns[place].values.append(value) }
            }
        }
    }
}
