import Payments
import Primitives
import Risk

/// Reads transactions from CSV as programs and spreadsheets save it, in one pass and one record's
/// memory. Titles above the header, empty rows, repeated headers and a row of totals are skipped.
public struct TransactionReader {
    private enum Column: String, CaseIterable {
        case time = "TX_DATETIME"
        case card = "CUSTOMER_ID"
        case merchant = "TERMINAL_ID"
        case amount = "TX_AMOUNT"
        case fraud = "TX_FRAUD"
        case account = "ACCOUNT_ID"
        case device = "DEVICE_ID"
        case address = "IP_ADDRESS"
        case declined = "TX_DECLINED"
        case rhythm = "ROBOT_LIKENESS"
        case pasted = "FIELDS_PASTED"
        case filled = "FIELDS_FILLED"
        case repeats = "TRACE_REPEATS"
        case cardCountry = "CARD_COUNTRY"
        case addressCountry = "IP_COUNTRY"
        case billingCountry = "BILLING_COUNTRY"
        case shippingCountry = "SHIPPING_COUNTRY"

        static let required: [Column] = [.time, .card, .merchant, .amount, .fraud]
        static let ids: [Column] = [.card, .merchant, .account, .device, .address]
    }

    /// The dialect that was given, and what the file has shown since.
    public private(set) var dialect: CSVDialect
    /// True after a fault for a date that can be read in two ways.
    public private(set) var needsDateOrder = false

    private var records = CSVRecords()
    private var places: [Column: Int] = [:]
    private var fieldCount = 0
    /// Of the line that came closest to a header.
    private var missing = Column.required

    private static let titleLineCountMax = 100
    public static let dateRemedy = "name the order: --dates day-first, or --dates month-first"

    public init(dialect: CSVDialect = CSVDialect()) { self.dialect = dialect }

    /// Takes the next bytes; an empty chunk ends the file.
    public mutating func read(_ chunk: ArraySlice<UInt8>, _ body: (Transaction) throws -> Void)
        throws
    {
        records.append(chunk)
        while try records.next(isEnd: chunk.isEmpty) {
            if records.delimiter == nil {
                try lookForHeader()
            } else if let transaction = try transaction() {
                try body(transaction)
            }
        }
        if chunk.isEmpty, records.delimiter == nil { throw noHeader }
    }

    private var noHeader: CSVFault {
        CSVFault(
            line: nil, what: "no column \(missing.map { $0.rawValue }.joined(separator: ", "))",
            remedy: "the header names TRANSACTION_ID, "
                + Column.required.map { $0.rawValue }.joined(separator: ", "))
    }

    private static func name(_ field: some Sequence<UInt8>) -> [UInt8] {
        field.filter { $0.isLetter || $0 &- 48 < 10 }.map { $0 | 32 }
    }

    private mutating func lookForHeader() throws(CSVFault) {
        for delimiter in ",;\t|".utf8 {
            var isQuoted = false
            let names = records.bytes.split(omittingEmptySubsequences: false) { byte in
                if byte == UInt8(ascii: "\"") { isQuoted.toggle() }
                return byte == delimiter && !isQuoted
            }.map { Self.name($0) }
            var found: [Column: Int] = [:]
            for column in Column.allCases {
                found[column] = names.firstIndex(of: Self.name(column.rawValue.utf8))
            }
            let lacking = Column.required.filter { found[$0] == nil }
            if lacking.count < missing.count { missing = lacking }
            guard lacking.isEmpty else { continue }
            for (column, place) in found.sorted(by: { $0.value < $1.value })
            where names.lastIndex(of: names[place]) != place {
                throw CSVFault(
                    line: records.line, what: "two columns are named \(column.rawValue)",
                    remedy: "remove or rename one")
            }
            (places, fieldCount, records.delimiter) = (found, names.count, delimiter)
            return
        }
        guard records.line <= Self.titleLineCountMax else { throw noHeader }
    }

    private func field(_ column: Column) -> ArraySlice<UInt8> { records.field(places[column]) }

    private mutating func transaction() throws(CSVFault) -> Transaction? {
        let at: Timestamp
        do {
            at = try dialect.time(field(.time))
        } catch {
            needsDateOrder = error == .ambiguous
            guard !needsDateOrder else { throw fault(.time, "is ambiguous", Self.dateRemedy) }
            try rejectSpreadsheetError(.time)
            let isHeader = Self.name(field(.time)) == Self.name(Column.time.rawValue.utf8)
            let hasDigits = field(.time).contains { $0 &- 48 < 10 }
            let isNote = id(.merchant) == nil && (id(.card) == nil || !hasDigits)
            if isHeader || isNote && (!hasDigits || field(.fraud).isEmpty) { return nil }
            throw fault(.time, "is not a time", "write it as 2026-12-24 18:30:00")
        }
        guard
            (fieldCount..<max(fieldCount, records.ends.count)).allSatisfy({
                records.field($0).isEmpty
            })
        else {
            throw CSVFault(
                line: records.line,
                what: "the row has \(records.ends.count) fields, and the header \(fieldCount)",
                remedy: "quote values that contain the delimiter")
        }
        // A failed look-up leaves an id unknown. Any other error would join strangers under one id.
        for column in Column.ids where id(column) != nil { try rejectSpreadsheetError(column) }
        var seen = Observation(
            amount: try amount(), card: id(.card), customer: id(.account), address: id(.address),
            device: id(.device), merchant: id(.merchant),
            rhythm: try number(.rhythm, upTo: 100).map { Int($0) })
        seen.signals = try signals()
        var transaction = Transaction(at: at, observation: seen, isFraud: try flag(.fraud))
        if !field(.declined).isEmpty { transaction.isDeclined = try flag(.declined) }
        return transaction
    }

    private func rejectSpreadsheetError(_ column: Column) throws(CSVFault) {
        guard CSVDialect.isSpreadsheetError(field(column)) else { return }
        throw fault(column, "is a spreadsheet's error", "correct the cell, or remove the row")
    }

    private func signals() throws(CSVFault) -> Signals {
        var signals = Signals()
        signals.card = try place(.cardCountry)
        signals.address = try place(.addressCountry)
        signals.billing = try place(.billingCountry)
        signals.shipping = try place(.shippingCountry)
        signals.pastedCount = try number(.pasted, upTo: .max)
        signals.filledCount = try number(.filled, upTo: .max)
        signals.repeatCount = try number(.repeats, upTo: .max)
        return signals
    }

    /// `NA` is Namibia. Two characters that name no country, such as `ZZ`, are an unknown one.
    private func place(_ column: Column) throws(CSVFault) -> Place? {
        let text = field(column)
        guard !text.isEmpty else { return nil }
        if let country = Country(anyCode: String(decoding: text, as: UTF8.self)) {
            return Place(code: country.code.utf8)
        }
        guard text.count > 2, id(column) != nil else { return nil }
        throw fault(column, "is not a country's code", "write DE, DEU or 276, or leave it empty")
    }

    /// Nil where it is not known, which a number beyond the range also says.
    private func number(_ column: Column, upTo limit: UInt8) throws(CSVFault) -> UInt8? {
        guard id(column) != nil else { return nil }
        let text = String(decoding: field(column).map { $0 == 44 ? 46 : $0 }, as: UTF8.self)
        guard let value = Double(text) else {
            throw fault(column, "is not a number", "write 0 to \(limit), or leave it empty")
        }
        return (0...Double(limit)).contains(value) ? UInt8(value) : nil
    }

    private mutating func amount() throws(CSVFault) -> Int64 {
        let text = field(.amount)
        // Between commas, a point is a decimal point.
        if dialect.decimalMark == nil, records.delimiter == 44, !text.contains(44),
            text.contains(46)
        {
            dialect.decimalMark = .point
        }
        do {
            return try dialect.amount(text)
        } catch {
            throw error == .ambiguous
                ? fault(
                    .amount, "is ambiguous", "name the mark: --decimal point, or --decimal comma")
                : fault(.amount, "is not an amount", "write it as 1234.50")
        }
    }

    private func flag(_ column: Column) throws(CSVFault) -> Bool {
        guard let flag = CSVDialect.flag(field(column)) else {
            throw fault(column, "is neither 0 nor 1", "write 1 for yes, and 0 for no")
        }
        return flag
    }

    /// FNV-1a; nil for an empty field and the usual words for one.
    private func id(_ column: Column) -> UInt64? {
        let text = field(column)
        guard let first = text.first else { return nil }
        if text.count <= 4, first &- 48 >= 10,
            ["na", "n/a", "#n/a", "nan", "null", "none", "-"]
                .contains(String(decoding: text, as: UTF8.self).lowercased())
        {
            return nil
        }
        return text.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }

    private func fault(_ column: Column, _ what: String, _ remedy: String) -> CSVFault {
        let shown = String(decoding: field(column).prefix(40).map { max($0, 32) }, as: UTF8.self)
        return CSVFault(
            line: records.line, what: "\(column.rawValue) \"\(shown)\" \(what)", remedy: remedy)
    }
}
