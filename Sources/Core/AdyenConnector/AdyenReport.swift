import Clearing
import Connectors
import Payments
import Primitives

/// Reads Adyen's reports. Accounts choose their columns, so these go by their names.
enum AdyenReport {
    /// The lines above the header that a title may take.
    private static let titleLineCountMax = 20

    static func batch(_ number: Int, in bytes: [UInt8], isFormer: Bool) throws(BooksFault)
        -> ProcessorBatch
    {
        var records = records(of: bytes)[...]
        let (places, delimiter) = try header(in: &records, of: .settlement)
        var lines: [BookLine] = []
        var account: String?
        var day: CivilDay?
        for (place, record) in zip(records.indices, records) {
            let fields = try Self.fields(of: record, at: place, delimiter)
            guard !fields.isEmpty else { continue }
            let row = AdyenReportRow(
                layout: .settlement, line: place + 1, fields: fields, places: places)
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

    /// The gateway's captures and refunds in a payment accounting report.
    static func orders(in bytes: [UInt8]) throws(BooksFault) -> [BookLine] {
        var records = records(of: bytes)[...]
        let (places, delimiter) = try header(in: &records, of: .accounting)
        var lines: [BookLine] = []
        for (place, record) in zip(records.indices, records) {
            let fields = try Self.fields(of: record, at: place, delimiter)
            guard !fields.isEmpty else { continue }
            guard places.values.allSatisfy({ $0 < fields.count }) else {
                throw .unreadable("line \(place + 1) is cut off")
            }
            let row = AdyenReportRow(
                layout: .accounting, line: place + 1, fields: fields, places: places)
            if let line = try row.order() { lines.append(line) }
        }
        return lines
    }

    private static func fields(of record: ArraySlice<UInt8>, at place: Int, _ delimiter: UInt8)
        throws(BooksFault) -> [String]
    {
        // Another system's reference must not keep the report from being read.
        let text = record.map { $0 < 0x20 && $0 != delimiter || $0 == 0x7F ? 0x20 : $0 }
        guard let fields = try? CSV.fields(text[...], delimiter: delimiter) else {
            throw .unreadable("line \(place + 1) is no line of CSV")
        }
        return fields
    }

    /// Drops the header and all above it.
    private static func header(
        in records: inout ArraySlice<ArraySlice<UInt8>>, of layout: AdyenReportRow.Layout
    ) throws(BooksFault)
        -> (places: [AdyenReportRow.Column: Int], delimiter: UInt8)
    {
        let columns = layout.columns
        var fewestMissing = columns.filter(\.isRequired)
        for _ in 0...titleLineCountMax {
            guard let record = records.popFirst() else { break }
            let delimiter = CSV.delimiter(of: record)
            let names = ((try? CSV.fields(record, delimiter: delimiter)) ?? []).map(folded)
            var places: [AdyenReportRow.Column: Int] = [:]
            for column in columns {
                places[column] = names.firstIndex(of: folded(layout.name(of: column)))
            }
            let missing = columns.filter { $0.isRequired && places[$0] == nil }
            guard !missing.isEmpty else { return (places, delimiter) }
            if missing.count < fewestMissing.count { fewestMissing = missing }
        }
        throw .unreadable(
            "expected a \(layout.title) report as CSV; it lacks the columns "
                + fewestMissing.map(layout.name(of:)).joined(separator: ", "))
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
