package import Payments
package import Primitives

/// The money that one merchant has asked of payers in one mode and day, by payment.
///
/// It counts authorizations and not captures, as holds and debits would pass any limit otherwise.
package struct DayVolume: Sendable {
    package let day: CivilDay
    /// Some 50 bytes for each of the day's payments that has not failed.
    private var shares: [PaymentID: Money] = [:]
    private var sums: [Currency: Int128] = [:]

    package init(of day: CivilDay) { self.day = day }

    /// A payment's part of a day. A failure and a released hold give their amounts back.
    package static func share(of payment: Payment, on day: CivilDay) -> Money {
        // These were admitted, and their attempts are still to come. A device's sale is
        // admitted only when it is sent.
        if payment.isDeferred && payment.offline?.device == nil
            || payment.status.name == .requiresAction
        {
            return payment.terms.amount
        }
        var sum: Int64 = 0
        for attempt in payment.attempts where attempt.failure == nil {
            var asked = attempt.created >= day.start ? attempt.amount : 0
            for increment in attempt.hold?.increments ?? [] where increment.created >= day.start {
                switch increment.state {
                case .pending, .approved, .reversing: asked += increment.amount
                case .declined, .notSent, .reversed: break
                }
            }
            switch attempt.state {
            case .pending, .accepted, .authorized, .reversing: sum += asked
            case .captured: sum += min(asked, attempt.collectible)
            case .declined, .notSent, .reversed, .voided: break
            }
            if let hold = attempt.hold, hold.collectible > hold.authorized {
                let ofDay = hold.captures.filter { $0.at >= day.start && $0.refusalCode == nil }
                sum += min(hold.collectible - hold.authorized, ofDay.reduce(0) { $0 + $1.amount })
            }
        }
        return Money(minorUnits: sum, currency: payment.terms.amount.currency)
    }

    package subscript(payment: PaymentID) -> Money? {
        get { shares[payment] }
        set {
            if let old = shares[payment] {
                sums[old.currency, default: 0] -= Int128(old.minorUnits)
            }
            if let new = newValue { sums[new.currency, default: 0] += Int128(new.minorUnits) }
            shares[payment] = newValue?.minorUnits == 0 ? nil : newValue
        }
    }

    /// Whether it stays within a limit with a further amount. A currency without a rate does not
    /// count, so the caller refuses new amounts in it.
    ///
    /// - Returns: nil when it needs `rates`, which are not loaded yet.
    package func admits(_ amount: Money, within limit: Money, at rates: Converter?) -> Bool? {
        var all = sums
        all[amount.currency, default: 0] += Int128(amount.minorUnits)
        var total = all.removeValue(forKey: limit.currency) ?? 0
        for (currency, sum) in all where sum > 0 {
            guard let rates else { return nil }
            let money = Money(minorUnits: Int64(clamping: sum), currency: currency)
            total += Int128(rates.estimate(money, in: limit.currency) ?? 0)
        }
        return total <= Int128(limit.minorUnits)
    }
}
