package import Payments
package import Primitives

/// Converts amounts to a report's currency: at the rate that the ledger has applied, or else at
/// reference rates.
package struct FilingRates: Sendable {
    let currency: Currency
    private var tables: [CivilDay: RateTable] = [:]

    /// - Parameter isAveraged: whether the period's mean counts, or the last rate through each day.
    package init(
        to currency: Currency, _ rates: [EuroRate], over days: Range<CivilDay>, isAveraged: Bool
    ) {
        self.currency = currency
        let means = Dictionary(grouping: rates.filter { days.contains($0.day) }, by: \.currency)
            .mapValues { $0.reduce(0) { $0 + $1.millionths } / Int64($0.count) }
        let sorted = rates.sorted { $0.day < $1.day }
        for offset in 0..<days.upperBound.number - days.lowerBound.number where !rates.isEmpty {
            let day = days.lowerBound.advanced(by: offset)
            let current = sorted.filter { $0.day <= day && !$0.isStale(on: day) }
            tables[day] = RateTable(
                current.compactMap { rate in
                    guard isAveraged, let mean = means[rate.currency] else { return rate }
                    return EuroRate(rate.currency, millionths: mean, on: day)
                })
        }
    }

    func value(of line: FilingLine) throws -> Int128 {
        guard line.booked.currency != currency else { return Int128(line.booked.minorUnits) }
        return try value(line.amount.minorUnits, in: line)
    }

    /// - Parameter units: of the payer's currency.
    func value(_ units: Int64, in line: FilingLine) throws -> Int128 {
        let (source, day) = (line.amount.currency, CivilDay(line.at))
        if source == currency { return Int128(units) }
        let applied = line.booked.currency == currency ? line.rate : nil
        guard let rate = applied ?? (try? tables[day]?.rate(from: source, to: currency).rate) else {
            throw FilingRefusal(
                what: "there is no rate from \(source.code) to \(currency.code) on \(day)",
                remedy: "name a file with the period's rates: --rates eurofxref-hist.csv")
        }
        return Int128(rate.convert(units, to: currency))
    }
}
