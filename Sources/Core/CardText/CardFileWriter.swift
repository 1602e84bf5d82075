import Payments
import Primitives

/// Writes Stripe's CSV (RFC 4180), for another processor's program: texts are as they are stored.
public enum CardFileWriter {
    public static let cardHeader = record(CardColumn.ofCards.map(\.heading))
    public static let mandateHeader = record(CardColumn.ofMandates.map(\.heading))

    /// A line under the header of the row's kind.
    public static func line(_ row: FileRow, number: some Collection<UInt8>) -> [UInt8] {
        let number = String(decoding: number, as: UTF8.self)
        var cells = RowCells(isFromCSV: false)
        (cells[.customer], cells[.method]) = (row.customer, row.method)
        cells[.isDefault] = row.isDefault ? row.method : nil
        (cells[.name], cells[.email]) = (row.contact.name, row.contact.email)
        (cells[.description], cells[.holder]) = (row.description, row.billing.name)
        (cells[.line1], cells[.line2]) = (row.billing.line1, row.billing.line2)
        (cells[.city], cells[.state]) = (row.billing.city, row.billing.state)
        (cells[.postalCode], cells[.country]) = (row.billing.postalCode, row.billing.country)
        switch row.kind {
        case .card(let expiry, let networkID):
            (cells[.number], cells[.networkID]) = (number, networkID)
            (cells[.month], cells[.year]) = ("\(expiry.month)", "\(expiry.year)")
            return record(CardColumn.ofCards.map { cells[$0.column] })
        case .debit(let reference, let signed, let creditor):
            (cells[.iban], cells[.reference]) = (number, reference)
            (cells[.signed], cells[.creditor]) = (signed?.description, creditor)
            cells[.email] = row.contact.email ?? row.billing.email
            if row.method?.hasPrefix("src_") == true {
                (cells[.source], cells[.method]) = (row.method, nil)
            }
            // The one heading without a column is the currency.
            return record(CardColumn.ofMandates.map { $0.column.map { cells[$0] } ?? "eur" })
        }
    }

    /// A line of a file without numbers, which people open: no cell is a formula.
    public static func plainLine(_ cells: [String?]) -> [UInt8] {
        record(
            cells.map { cell in
                cell.map { $0.utf8.first.map("=+-@".utf8.contains) == true ? "'" + $0 : $0 }
            })
    }

    private static func record(_ cells: [String?]) -> [UInt8] {
        var bytes: [UInt8] = []
        for (place, cell) in cells.enumerated() {
            if place > 0 { bytes.append(UInt8(ascii: ",")) }
            guard let text = cell?.utf8 else { continue }
            guard text.contains(where: { $0 < 32 || $0 == 34 || $0 == 44 || $0 == 59 }) else {
                bytes += text
                continue
            }
            bytes += [34] + text.flatMap { $0 == 34 ? [34, 34] : [$0] } + [34]
        }
        return bytes + [13, 10]
    }
}

/// The lines of an import's mapping file.
public enum MappingLine {
    public static let header = CardFileWriter.plainLine([
        "row", "old_customer", "old_method", "customer", "payment_method", "last4", "outcome",
        "reason",
    ])

    /// - Parameter outcome: `created`, `joined` or `unchanged`.
    public static func stored(
        _ row: FileRow, outcome: String, customer: String, method: String, lastFour: String
    ) -> [UInt8] {
        CardFileWriter.plainLine([
            "\(row.line)", row.customer, row.method, customer, method, lastFour, outcome, nil,
        ])
    }

    public static func refused(_ row: FileRow, reason: String) -> [UInt8] {
        CardFileWriter.plainLine([
            "\(row.line)", row.customer, row.method, nil, nil, nil, "refused", reason,
        ])
    }

    /// Without its ids, as any cell of an invalid row may hold a number.
    public static func invalid(line: Int, _ fault: RowFault) -> [UInt8] {
        CardFileWriter.plainLine(["\(line)", nil, nil, nil, nil, nil, "invalid", fault.code])
    }
}
