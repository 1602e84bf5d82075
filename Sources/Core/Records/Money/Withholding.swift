public import Payments
public import Primitives

/// The money of one currency that reserves and a delay keep from payouts on one day.
///
/// It follows from terms and sales alone. The ledger's reserve is brought up to it later, so a
/// payout never depends on that booking, and a lost or repeated booking corrects itself.
public struct Withholding: Hashable, Sendable {
    private let currency: Currency
    private let fixed: Int64
    /// The earliest first.
    private var rolling: [HeldFunds.Release] = []
    private var delayed: [HeldFunds.Release] = []

    public init(_ terms: ReserveTerms, _ sales: KeptSales, _ currency: Currency, on today: CivilDay)
    {
        self.currency = currency
        let named = terms.fixed.first { $0.currency == currency }?.minorUnits ?? 0
        fixed = max(0, min(KeptSales.sumMax, named))
        var shares: [CivilDay: Int64] = [:]
        if let rate = terms.rolling {
            for one in KeptSales.days(sales.reserved, keptFor: rate.dayCount, on: today) {
                let (high, low) = max(0, one.sum).quotientAndRemainder(dividingBy: 10_000)
                let exact = high * rate.basisPoints + low * rate.basisPoints / 10_000
                let share = Money(minorUnits: exact, currency: currency).roundedDown.minorUnits
                shares[one.day] = share
                rolling.append(.init(share, on: one.day.advanced(by: rate.dayCount)))
            }
        }
        for one in KeptSales.days(sales.delayed, keptFor: terms.delayDayCount, on: today) {
            let rest = max(0, one.sum - (shares[one.day] ?? 0))
            delayed.append(.init(rest, on: one.day.advanced(by: terms.delayDayCount)))
        }
    }

    /// The reserve that the terms ask for.
    private var target: Int64 { rolling.reduce(fixed) { $0 + $1.amount } }

    private func shortfall(in books: LedgerBalances) -> Int64 {
        max(0, target + books[.merchantReserve])
    }

    /// The minor units of the available balance that may not leave; it may have fewer.
    public func kept(in books: LedgerBalances) -> Int64 {
        delayed.reduce(shortfall(in: books)) { $0 + $1.amount }
    }

    /// The booking that is due, in minor units: positive out of the reserve, negative into it.
    /// The reserve covers a negative available balance, and never causes one.
    public func release(in books: LedgerBalances) -> Int64 {
        let booked = -books[.merchantReserve]
        let wanted = min(target, max(0, booked - books[.merchantAvailable]))
        let most = Int64(Adjustment.amountMax)
        return max(-most, min(most, booked - wanted))
    }

    /// The reserve and the delayed money, as far as the merchant has them.
    public func held(in books: LedgerBalances) -> [HeldFunds] {
        let payable = books.payable(reserved: 0)
        let unbooked = min(payable, shortfall(in: books))
        let reserve = unbooked - books[.merchantReserve]
        let waiting = min(payable, kept(in: books)) - unbooked
        return [
            HeldFunds(
                Money(minorUnits: reserve, currency: currency), .reserve,
                releases: Self.latest(of: rolling, upTo: reserve - fixed)),
            HeldFunds(
                Money(minorUnits: waiting, currency: currency), .delay,
                releases: Self.latest(of: delayed, upTo: waiting)),
        ].filter { $0.amount.minorUnits > 0 }
    }

    /// Money that is missing is missing from the earliest releases.
    private static func latest(of releases: [HeldFunds.Release], upTo total: Int64)
        -> [HeldFunds.Release]
    {
        var (rest, found) = (total, [HeldFunds.Release]())
        for one in releases.reversed() where rest > 0 && one.amount > 0 {
            found.append(.init(min(rest, one.amount), on: one.day))
            rest -= one.amount
        }
        return found.reversed()
    }
}
