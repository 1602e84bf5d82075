import Accounting
import CommandKit
import Payments
import Requests
import WebWire

/// A report of the books: amounts by currency and labels, as a table, as CSV and as JSON.
struct BooksSheet {
    private struct Key: Hashable {
        let currency: Currency
        let labels: [String]

        var cells: [String] { [currency.code] + labels }
    }

    private let columns: [String]
    private var sums: [Key: [Int64]] = [:]

    init(labels: [String], amounts: [String]) { columns = ["currency"] + labels + amounts }

    /// Rows with the same labels become one.
    mutating func add(_ currency: Currency, _ labels: [String], _ amounts: [Int64]) {
        sums.merge([Key(currency: currency, labels: labels): amounts]) { zip($0, $1).map(+) }
    }

    private var rows: [(key: Key, value: [Int64])] {
        sums.sorted { $0.key.cells.lexicographicallyPrecedes($1.key.cells) }
    }

    /// In minor units.
    var json: JSONValue {
        .array(
            rows.map { key, amounts in
                let cells = key.cells.map(JSONValue.string) + amounts.map { JSONValue($0) }
                return .object(zip(columns, cells).map { JSONValue.Member($0, $1) })
            })
    }

    var csv: [UInt8] {
        var csv = CSVWriter()
        csv.header(columns)
        for (key, amounts) in rows {
            for cell in key.cells { csv.text(cell) }
            for amount in amounts { csv.amount(amount, key.currency) }
            csv.endRow()
        }
        return csv.bytes
    }

    /// With a total for each currency that can have several rows.
    var text: String {
        var table = TextTable(row: columns.map { $0.uppercased().replacing("_", with: " ") })
        let byCurrency = Dictionary(grouping: rows, by: \.key.currency)
        for (currency, own) in byCurrency.sorted(by: { $0.key.code < $1.key.code }) {
            var lines = own.map { ($0.key.labels, $0.value) }
            let labels = own[0].key.labels.indices.map { $0 == 0 ? "total" : "" }
            let total = own.dropFirst().reduce(own[0].value) { zip($0, $1.value).map(+) }
            if !labels.isEmpty { lines.append((labels, total)) }
            for (labels, amounts) in lines {
                table.add(row: [currency.code] + labels + amounts.map { Self.text($0, currency) })
            }
        }
        return sums.isEmpty ? "No postings." : table.text
    }

    private static func text(_ amount: Int64, _ currency: Currency) -> String {
        var csv = CSVWriter()
        csv.amount(amount, currency)
        return String(decoding: csv.bytes, as: UTF8.self)
    }
}
