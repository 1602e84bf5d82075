package import Gateway
package import Payments
package import Primitives
import Records

/// Values amounts in euro cents, to compare merchants. It moves no money, so a stale rate will do.
package struct EuroValues: Sendable {
    private var factors: [Currency: Double] = [RateTable.euro: 1]

    package init(_ table: RateTable) {
        for rate in table.rates {
            factors[rate.currency] =
                Self.par(rate.currency) * Double(EuroRate.one) / Double(rate.millionths)
        }
    }

    func hasRate(_ currency: Currency) -> Bool { factors[currency] != nil }

    /// Without a rate, a major unit counts as a euro: leaving it out would hide the merchant.
    func cents(_ minorUnits: Int64, _ currency: Currency) -> Double {
        Double(minorUnits) * (factors[currency] ?? Self.par(currency))
    }

    private static func par(_ currency: Currency) -> Double {
        (0..<currency.apiExponent).reduce(100) { cents, _ in cents / 10 }
    }
}

/// The provider's risk from one merchant in one mode.
package struct MerchantExposure: Sendable {
    package enum Sign: String, Sendable, BinaryCodable {
        case disputeRate = "dispute_rate"
        case volumeJump = "volume_jump"
    }

    /// In minor units of one settlement currency.
    package struct Funds: Sendable {
        package let currency: Currency
        package let hasRate: Bool
        /// Of the last `Turnover.dayCount` days.
        package fileprivate(set) var sales = Sales()
        package fileprivate(set) var pending: Int64 = 0
        package fileprivate(set) var available: Int64 = 0
        package fileprivate(set) var reserve: Int64 = 0

        /// The loss if all recent sales came back. A positive balance is no security, as it leaves
        /// with the next payout.
        package var exposure: Int64 {
            let kept = max(0, sales.volume &- sales.refunded &- sales.disputed)
            return max(0, kept &- min(0, pending &+ available) &- reserve)
        }
    }

    package let merchant: MerchantID
    /// Sorted by currency.
    package private(set) var funds: [Funds] = []
    package private(set) var signs: [Sign] = []
    /// Set while the period has earlier sales that were not counted.
    package private(set) var countedFrom: CivilDay?

    /// Fewer chargebacks are chance at a small shop.
    private static let disputeCountMin: Int64 = 5
    /// One chargeback in so many payments, before the card schemes' limit of 1.5 %.
    private static let paymentsPerDispute: Int64 = 100
    /// Against the best earlier day, so that a busy weekday is no jump.
    private static let jumpFactor = 3.0
    /// A smaller day is no threat to a provider.
    private static let jumpCentsMin = 1_000_000.0
    /// The days that have to be counted before they stand for a merchant's earlier sales.
    private static let baselineDayCount: Int64 = 8

    package init(_ merchant: MerchantID) { self.merchant = merchant }

    package init(_ turnover: Turnover, on today: CivilDay, _ values: EuroValues) {
        merchant = turnover.owner.merchant
        var cents = [Double](repeating: 0, count: Int(Turnover.dayCount))
        var all = Sales()
        for one in turnover.days {
            let age = Int(today.number - one.day.number)
            guard cents.indices.contains(age) else { continue }
            cents[age] += values.cents(one.sales.volume, one.currency)
            let place = place(of: one.currency, values)
            funds[place].sales.add(one.sales)
            all.add(one.sales)
        }
        if all.disputeCount >= Self.disputeCountMin,
            all.disputeCount &* Self.paymentsPerDispute >= all.paymentCount
        {
            signs.append(.disputeRate)
        }
        let countedDays = turnover.countedFrom.map { today.number - $0.number } ?? .max
        if countedDays < Turnover.dayCount { countedFrom = turnover.countedFrom }
        // Yesterday too, so that midnight does not end a warning that is minutes old.
        let (recent, usual) = (max(cents[0], cents[1]), cents[2...].max() ?? 0)
        if countedDays > Self.baselineDayCount,
            recent >= max(Self.jumpCentsMin, Self.jumpFactor * usual)
        {
            signs.append(.volumeJump)
        }
    }

    package mutating func add(_ books: LedgerBalances, in currency: Currency, _ values: EuroValues)
    {
        let (place, balance) = (place(of: currency, values), Balance.Funds(books, in: currency))
        funds[place].pending = balance.pending
        funds[place].available = balance.available
        funds[place].reserve = -books[.merchantReserve]
    }

    /// The exposure over all currencies.
    package func cents(_ values: EuroValues) -> Int64 {
        let sum = funds.reduce(0) { $0 + values.cents($1.exposure, $1.currency) }
        // A browser reads whole numbers up to this one.
        return Int64(min(sum + 0.5, 0x1p53))
    }

    private mutating func place(of currency: Currency, _ values: EuroValues) -> Int {
        if let found = funds.firstIndex(where: { $0.currency == currency }) { return found }
        let place = funds.count { $0.currency < currency }
        funds.insert(Funds(currency: currency, hasRate: values.hasRate(currency)), at: place)
        return place
    }
}

extension MerchantExposure: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, signs, countedFrom)
        writer.writeArray(funds) {
            $0.fields($1.currency, $1.hasRate, $1.sales)
            $0.fields($1.pending, $1.available, $1.reserve)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        signs = try reader.field()
        countedFrom = try reader.field()
        funds = try reader.readArray { (reader) throws(DecodingError) in
            Funds(
                currency: try reader.field(), hasRate: try reader.field(),
                sales: try reader.field(), pending: try reader.field(),
                available: try reader.field(), reserve: try reader.field())
        }
    }
}
