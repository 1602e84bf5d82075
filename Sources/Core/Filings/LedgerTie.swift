package import Payments

/// Ties a report to the ledger: each balance transaction of its merchants is in exactly one class.
package struct LedgerTie: Sendable {
    package enum Class: String, Sendable, CaseIterable, Encodable {
        case reported
        case belowThreshold = "below_threshold"
        case domestic
        case payerOutside = "payer_outside"
        case payerUnknown = "payer_unknown"
        case outOfScope = "out_of_scope"
        case refunds, undone, disputes, other

        /// That of a line that a report does not look at.
        init(unreported line: FilingLine) {
            self =
                switch line.kind {
                case .payment: .outOfScope
                case .refund: .refunds
                case .undone: .undone
                case .dispute: .disputes
                case .other: .other
                }
        }
    }

    /// In minor units of the balance's currency.
    package struct Row: Hashable, Sendable, Encodable {
        package let currency: String
        /// Nil for the sum of all.
        package let `class`: Class?
        package var count = 0
        package var gross: Int128 = 0
        package var fees: Int128 = 0
    }

    private struct Key: Hashable {
        let currency: Currency
        let kind: Class?
    }

    private var sums: [Key: Row] = [:]

    package var rows: [Row] {
        Set(sums.keys.map(\.currency)).sorted().flatMap { currency in
            (Class.allCases + [nil]).compactMap { sums[Key(currency: currency, kind: $0)] }
        }
    }

    package func count(of kind: Class) -> Int {
        rows.reduce(0) { $1.class == kind ? $0 + $1.count : $0 }
    }

    mutating func add(_ line: FilingLine, as kind: Class) {
        func add(to key: Key) {
            var row = sums[key] ?? Row(currency: key.currency.code, class: key.kind)
            row.count += 1
            row.gross += Int128(line.booked.minorUnits)
            row.fees += Int128(line.fee)
            sums[key] = row
        }
        add(to: Key(currency: line.booked.currency, kind: kind))
        add(to: Key(currency: line.booked.currency, kind: nil))
    }
}

/// The result of a report beside its files.
package struct FilingSummary: Sendable {
    package internal(set) var tie = LedgerTie()
    package internal(set) var warnings: [String] = []

    mutating func warn(ofUnknownPayers count: Int, _ consequence: String) {
        guard count > 0 else { return }
        warnings.append(
            "\(count) transactions have no payer's country, and \(consequence): "
                + "install card ranges (sunny ranges)")
    }
}

/// A table of figures.
package struct FilingSheet: Sendable {
    package enum Cell: Hashable, Sendable {
        case text(String)
        /// In minor units.
        case amount(Int128)
    }

    package let columns: [String]
    package let currency: Currency
    package internal(set) var rows: [[Cell]] = []
    package internal(set) var summary = FilingSummary()
}

/// A number with so many decimal places, such as `-10.99`.
package func decimalText(_ units: some BinaryInteger, places: Int) -> String {
    var digits = Array(String(units.magnitude).utf8)
    digits.insert(contentsOf: repeatElement(0x30, count: max(0, places + 1 - digits.count)), at: 0)
    if places > 0 { digits.insert(0x2E, at: digits.count - places) }
    return (units < 0 ? "-" : "") + String(decoding: digits, as: UTF8.self)
}
