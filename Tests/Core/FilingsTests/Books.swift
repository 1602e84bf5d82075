import Filings
import Payments
import Primitives

/// Merchants and their lines, which are read in portions of three, through their bytes.
struct Books {
    var merchants: [FilingMerchant] = []
    var portions: [FilingPortion] = []

    mutating func add(
        _ country: String, _ lines: [FilingLine], account: String? = nil, taxID: String = ""
    ) throws {
        var (profile, portion) = (MerchantProfile(), FilingPortion())
        try profile.set(.country, typed: country)
        try profile.set(.taxID, typed: taxID)
        let digits = String(repeating: "0", count: IdentifierStem.characterCount - 1)
        let id = MerchantID("acct_\(digits)\(merchants.count)")!
        (portion.lines, portion.account) = (lines, account)
        for place in lines.indices {
            portion.lines[place].reference = "ch_\(merchants.count)_\(place)"
        }
        merchants.append(FilingMerchant(id, name: "Shop \(merchants.count)", profile))
        portions.append(portion)
    }

    func ledger(_ period: FilingPeriod) throws -> FilingLedger {
        FilingLedger(period, try merchants.map { try FilingMerchant(encoded: $0.encoded) }) {
            id, cursor in
            var portion = portions[merchants.firstIndex { $0.id == id }!]
            let first = cursor.flatMap { Int($0) } ?? 0
            portion.next = first + 3 <= portion.lines.count ? "\(first + 3)" : nil
            portion.lines = Array(portion.lines.dropFirst(first).prefix(3))
            return try FilingPortion(encoded: portion.encoded)
        }
    }
}

func line(
    _ units: Int64 = 1000, _ currency: String = "eur", from payer: String = "FR",
    on day: String = "2026-07-01", _ change: (inout FilingLine) -> Void = { _ in }
) -> FilingLine {
    var line = FilingLine(
        units < 0 ? .refund : .payment, at: CivilDay(day)!.start,
        Money(minorUnits: units, currency: Currency(code: currency)!))
    line.payer = Country(code: payer)
    change(&line)
    return line
}

func lines(_ count: Int, _ one: FilingLine = line()) -> [FilingLine] {
    Array(repeating: one, count: count)
}

extension FilingSummary {
    var classes: [String] {
        tie.rows.map { "\($0.class?.rawValue ?? "all") \($0.count) \($0.gross)" }
    }
}
