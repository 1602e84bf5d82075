package import Payments
import Primitives

/// Adds up the fees of balance transactions. It reads neither prices nor the merchant's country,
/// which may have changed since, so it names the card's country and not its origin.
package struct FeeStatement: Sendable {
    package struct Line: Codable, Hashable, Sendable {
        package let currency: String
        package let feeType: FeeType
        package let paymentMethodType: String?
        package let cardCountry: String?
        package fileprivate(set) var count: Int64
        /// The amount of the transactions before fees, in minor units.
        package fileprivate(set) var gross: Int64
        package fileprivate(set) var fee: Int64

        fileprivate var key: String {
            "\(currency) \(feeType.rawValue) \(paymentMethodType ?? "") \(cardCountry ?? "")"
        }
    }

    package enum FeeType: String, Codable, Sendable {
        case payment, conversion, dispute
        /// Given back, as for a debit that has failed afterwards.
        case returned
    }

    /// Bounded by the currencies, methods and countries.
    private var sums: [String: Line] = [:]

    package init() {}

    package var lines: [Line] { sums.sorted { $0.key < $1.key }.map(\.value) }

    package mutating func add(_ transaction: BalanceTransaction) {
        let entry = transaction.entry
        let isCharge = if case .charge = entry.cause { true } else { false }
        guard isCharge || entry.fee != 0 else { return }
        var instrument: Instrument?
        if case .payment(let payment) = transaction.source {
            instrument = payment.attempts.last { $0.captured > 0 }?.method.instrument
        }
        func line(_ type: FeeType, _ fee: Int64) -> Line {
            Line(
                currency: transaction.source.currency.code, feeType: type,
                paymentMethodType: instrument?.kind.priced.name,
                cardCountry: instrument?.card?.issuance.country?.code, count: 1,
                gross: entry.merchantGross, fee: fee)
        }
        guard isCharge else {
            return add(line(entry.cause.dispute == nil ? .returned : .dispute, entry.fee))
        }
        add(line(.payment, entry.fee - transaction.conversionFee))
        if transaction.conversionFee != 0 { add(line(.conversion, transaction.conversionFee)) }
    }

    package mutating func add(_ line: Line) {
        var sum = line
        if let old = sums[line.key] {
            (sum.count, sum.fee) = (old.count + line.count, old.fee + line.fee)
            sum.gross += old.gross
        }
        sums[line.key] = sum
    }

    /// - Parameter columns: of `ReportType.fees`.
    package func write(_ columns: [String], to csv: inout CSVWriter) {
        for line in lines {
            guard let currency = Currency(code: line.currency) else { continue }
            for name in columns {
                switch name {
                case "currency": csv.text(line.currency)
                case "fee_type": csv.text(line.feeType.rawValue)
                case "payment_method_type": csv.text(line.paymentMethodType)
                case "card_country": csv.text(line.cardCountry)
                case "count": csv.text("\(line.count)")
                case "gross": csv.amount(line.gross, currency)
                default: csv.amount(line.fee, currency)
                }
            }
            csv.endRow()
        }
    }
}
