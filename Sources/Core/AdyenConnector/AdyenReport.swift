import Clearing
import Connectors
import Payments
import Primitives

/// Reads a settlement details report. Accounts choose their columns, so these go by their names.
enum AdyenReport {
    /// The lines above the header that a title may take.
    private static let titleLineCountMax = 20

    static func batch(_ number: Int, in bytes: [UInt8], isFormer: Bool) throws(BooksFault)
        -> ProcessorBatch
    {
        var records = records(of: bytes)[...]
        let (places, delimiter) = try header(in: &records)
        var lines: [BookLine] = []
        var account: String?
        var day: CivilDay?
        for (place, record) in zip(records.indices, records) {
            // Another system's reference must not keep the batch from being read.
            let text = record.map { $0 < 0x20 && $0 != delimiter || $0 == 0x7F ? 0x20 : $0 }
            guard let fields = try? CSV.fields(text[...], delimiter: delimiter) else {
                throw .unreadable("line \(place + 1) is no line of CSV")
            }
            guard !fields.isEmpty else { continue }
            let row = AdyenReportRow(line: place + 1, fields: fields, places: places)
            guard Int(row[.batch]) == number else { throw row.fault(.batch, "\(number)") }
            guard row[.account] == account ?? row[.account] else {
                throw row.fault(.account, "one account in a report")
            }
            account = row[.account]
            lines.append(try row.bookLine(isFormer: isFormer))
            let created = try row.day()
            day = max(day ?? created, created)
        }
        guard let day else { throw .unreadable("the report has only its header") }
        return try ProcessorBatch(name: "\(number)", day: day, lines: lines)
    }

    /// Drops the header and all above it.
    private static func header(in records: inout ArraySlice<ArraySlice<UInt8>>) throws(BooksFault)
        -> (places: [AdyenReportRow.Column: Int], delimiter: UInt8)
    {
        let columns = AdyenReportRow.Column.allCases
        var fewestMissing = columns.filter(\.isRequired)
        for _ in 0...titleLineCountMax {
            guard let record = records.popFirst() else { break }
            let delimiter = CSV.delimiter(of: record)
            let names = ((try? CSV.fields(record, delimiter: delimiter)) ?? []).map(folded)
            var places: [AdyenReportRow.Column: Int] = [:]
            for column in columns { places[column] = names.firstIndex(of: folded(column.rawValue)) }
            let missing = columns.filter { $0.isRequired && places[$0] == nil }
            guard !missing.isEmpty else { return (places, delimiter) }
            if missing.count < fewestMissing.count { fewestMissing = missing }
        }
        throw .unreadable(
            "expected a settlement details report as CSV; it lacks the columns "
                + fewestMissing.map(\.rawValue).joined(separator: ", "))
    }

    private static func folded(_ name: String) -> String {
        name.lowercased().filter { $0.isLetter || $0.isNumber }
    }

    /// The lines, whatever ends them. A line end between quotation marks becomes a blank.
    private static func records(of bytes: [UInt8]) -> [ArraySlice<UInt8>] {
        var text: [UInt8] = []
        var (isQuoted, previous) = (false, UInt8(0))
        for byte in TextDecoder.utf8(bytes[...]) {
            if byte == UInt8(ascii: "\"") { isQuoted.toggle() }
            let isEnd = byte == 0x0A || byte == 0x0D
            if byte != 0x0A || previous != 0x0D {
                text.append(!isEnd ? byte : isQuoted ? 0x20 : 0x0A)
            }
            previous = byte
        }
        return text.split(separator: 0x0A, omittingEmptySubsequences: false)
    }
}
