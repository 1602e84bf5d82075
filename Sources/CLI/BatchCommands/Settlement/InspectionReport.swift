import Admin
import Clearing
import CommandKit
import ConfigText
import Connectors
import Glibc
import Primitives

/// Prints a file's lines as they are read, and then its sums and the verdict.
struct InspectionReport {
    private struct Line: Encodable {
        /// Nil in Sunny's own format, whose lines are printed as they stand.
        var line: Int?
        var kind: String
        var reference: String?
        var item: String?
        var day: String?
        var amount: Int64?
        var currency: String?
        var fee: Int64?
        var net: Int64?
        var netCurrency: String?
        var note: String?
    }

    private struct Sum: Encodable {
        let kind: String
        let currency: String?
        var count = 0
        var amount: Int64 = 0
        var fee: Int64?
        var net: Int64?
        var netCurrency: String?
    }

    private struct Summary: Encodable {
        struct Transfer: Encodable {
            let amount: Int64
            let currency: String
        }

        var format = ""
        var id: String?
        var label: String?
        var day: String?
        var closesDay = false
        var lineCount = 0
        var sums: [Sum] = []
        var transfers: [Transfer] = []
        var refusal: String?
    }

    private let isJSON: Bool
    private let limit: Int
    private var waiting: [Line] = []
    private var hasPrinted = false
    private var sums: [[String]: Sum] = [:]
    private var summary = Summary()

    /// The lines of one table.
    private static let portion = 1000
    /// Every kind in dozens of currencies.
    private static let sumCountMax = 2000

    init(_ output: OutputOption, limit: Int) {
        isJSON = output.format == .json
        self.limit = limit
    }

    mutating func read(_ input: inout FileInput, by reader: any ForeignReader, named path: String)
        throws
    {
        var scan = ForeignScan(reader)
        do {
            while let bytes = try input.next() { for line in try scan.feed(bytes) { add(line) } }
        } catch let error as ClearingError {
            return summary.refusal = ForeignText.shown("\(error)")
        }
        let file = scan.file(named: String(path.split(separator: "/").last ?? ""), revision: [])
        (summary.format, summary.label) = (scan.facts.format, file.label)
        summary.id = scan.facts.id.map { ForeignText.shown($0) }
        summary.day = file.day?.description
        summary.closesDay = scan.facts.closesDay && file.day != nil
        summary.transfers = file.transfers.map { .init(amount: $0.units, currency: $0.currency) }
    }

    mutating func readOwn(_ input: inout FileInput, of source: String?) throws {
        var parser = ClearingParser()
        do {
            while let bytes = try input.next() {
                for line in try parser.feed(bytes) { add(Self.line(line, row: nil)) }
            }
            let header = try parser.summary().header
            guard header.source == source ?? header.source else {
                throw ClearingError("its header names another source than \(source ?? "")")
            }
            summary.format = "Sunny's own, with amounts as they are written"
            summary.id = ForeignText.shown("\(header.source):\(header.number)")
            (summary.day, summary.closesDay) = ("\(header.day)", header.cutOver != nil)
        } catch let error as ClearingError {
            summary.refusal = "\(error)"
        }
    }

    private static func line(_ own: ClearingLine, row: Int?) -> Line {
        Line(
            line: row, kind: own.kind.rawValue, reference: own.reference, item: own.item,
            day: own.due?.description, amount: own.amount, currency: own.currency, note: own.detail)
    }

    private mutating func add(_ foreign: ForeignLine) {
        switch foreign.content {
        case .bank(let own): add(Self.line(own, row: foreign.row))
        case .unclear(let text): add(Line(line: foreign.row, kind: "break", note: text))
        case .ignored(let text): add(Line(line: foreign.row, kind: "ignored", note: text))
        case .debit(let one):
            add(
                Line(
                    line: foreign.row, kind: one.kind.rawValue, reference: "\(one.reference)",
                    amount: one.amount, currency: "eur", note: one.reason))
        case .acquirer(let one):
            add(
                Line(
                    line: foreign.row, kind: one.kind.rawValue, reference: one.reference,
                    item: one.caseNumber, day: one.day?.description, amount: one.gross.units,
                    currency: one.gross.currency, fee: one.fee, net: one.net.units,
                    netCurrency: one.net.currency, note: one.detail))
        }
    }

    private mutating func add(_ given: Line) {
        var line = given
        let key = [line.kind, line.currency ?? "", line.netCurrency ?? ""]
        if sums.count < Self.sumCountMax || sums[key] != nil {
            func plus(_ sum: Int64?, _ more: Int64?) -> Int64? {
                more.map { Int64(clamping: Int128(sum ?? 0) + Int128($0)) }
            }
            var sum = sums[key] ?? Sum(kind: line.kind, currency: line.currency)
            (sum.count, sum.amount) = (sum.count + 1, plus(sum.amount, line.amount) ?? 0)
            (sum.fee, sum.net) = (plus(sum.fee, line.fee), plus(sum.net, line.net))
            sum.netCurrency = line.netCurrency
            sums[key] = sum
        }
        summary.lineCount += 1
        guard summary.lineCount <= limit else { return }
        for path in [\Line.reference, \.item, \.note] {
            line[keyPath: path] = line[keyPath: path].flatMap {
                $0.isEmpty ? nil : ForeignText.shown($0)
            }
        }
        waiting.append(line)
        if waiting.count == Self.portion { flush() }
    }

    private static func cells(_ values: [(any CustomStringConvertible)?]) -> [String] {
        values.map { $0?.description ?? "-" }
    }

    private static func money(_ amount: Int64?, _ currency: String?) -> String? {
        currency.flatMap { code in amount.map { "\($0) \(code)" } }
    }

    private mutating func flush() {
        guard !waiting.isEmpty else { return }
        if isJSON {
            let lines = waiting.map { "    " + String(decoding: JSON.line($0), as: UTF8.self) }
            let start = hasPrinted ? ",\n" : "{\n  \"lines\" : [\n"
            Console.write(start + lines.joined(separator: ",\n"), to: STDOUT_FILENO)
        } else {
            var table = TextTable(
                "LINE", "KIND", "REFERENCE", "ITEM", "DAY", "AMOUNT", "FEE", "NET", "NOTE")
            for one in waiting {
                table.add(
                    row: Self.cells([
                        one.line, one.kind, one.reference, one.item, one.day,
                        Self.money(one.amount, one.currency), one.fee,
                        Self.money(one.net, one.netCurrency), one.note,
                    ]))
            }
            Console.print(table.text + "\n")
        }
        (waiting, hasPrinted) = ([], true)
    }

    /// False for a file that is refused.
    mutating func finish() -> Bool {
        flush()
        summary.sums = sums.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value)
        if isJSON {
            let lines = hasPrinted ? "\n  ]," : "{\n  \"lines\" : [],"
            Console.print(lines + JSON.text(summary).dropFirst())
        } else if let refusal = summary.refusal {
            Console.complain("sunny: the file would be refused: \(refusal)")
        } else {
            Console.print(text)
        }
        return summary.refusal == nil
    }

    private var text: String {
        var table = TextTable("KIND", "LINES", "AMOUNT", "FEE", "NET")
        for sum in summary.sums {
            table.add(
                row: Self.cells([
                    sum.kind, sum.count, Self.money(sum.amount, sum.currency), sum.fee,
                    Self.money(sum.net, sum.netCurrency),
                ]))
        }
        var facts = TextTable("format", summary.format)
        if let id = summary.id { facts.add("id", id) }
        if let label = summary.label { facts.add("label", label) }
        if let day = summary.day { facts.add(summary.closesDay ? "closes" : "day", day) }
        let more = summary.lineCount > limit ? "; --limit \(summary.lineCount) shows all" : ""
        facts.add("lines", "\(summary.lineCount)\(more)")
        for one in summary.transfers { facts.add("transfer", "\(one.amount) \(one.currency)") }
        return (summary.sums.isEmpty ? "" : table.text + "\n\n") + facts.text
    }
}

/// The columns of a file that has no mapping yet.
struct SurveyReport: Encodable {
    private struct Column: Encodable {
        let name: String
        let values: [String]
        let hasMore: Bool
    }

    private let format = "CSV without a mapping"
    private let headerLine: Int
    private let delimiter: String
    private let rowCount: Int
    private let columns: [Column]

    init(_ survey: CSVSurvey) {
        (headerLine, delimiter, rowCount) = (
            survey.headerLine, "\(survey.delimiter)", survey.rowCount
        )
        columns = survey.columns.map {
            Column(name: $0.name, values: $0.values, hasMore: $0.hasMore)
        }
    }

    var text: String {
        var table = TextTable("COLUMN", "VALUES")
        for column in columns {
            // All of a column of kinds, and examples of the others.
            let isFew = !column.hasMore && column.values.allSatisfy { $0.first?.isLetter == true }
            let shown = isFew ? column.values : Array(column.values.prefix(3))
            let more = shown.count < column.values.count ? ["…"] : []
            table.add(column.name, (shown + more).joined(separator: " | "))
        }
        return """
            \(format): \(rowCount) rows below the header in line \(headerLine)

            \(table.text)

            Write the names of its columns and kinds into a file, and try it with --mapping FILE:

            columns: {kind: …, reference: …, date: …, currency: …, gross: …, net: …}
            kinds: {sale: […], refund: […], chargeback: […], fee: […], payout: […], ignored: […]}

            docs/reference/money/clearing-files.md has all keys.
            """
    }
}
