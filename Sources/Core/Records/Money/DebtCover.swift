public import Payments

extension LedgerBalances {
    /// The merchant's debt in minor units: what its pending sales and its reserve do not cover.
    public var debt: Int64 { -max(-Int64.max, min(0, merchantBalance)) }
}

/// The money that a merchant's debts hold back in its other currencies. Nothing is exchanged.
///
/// Currencies cover a debt in a fixed order, so that it is held once, and so that paying out the
/// rest of one currency does not move the hold to another.
public struct DebtCover: Hashable, Sendable {
    /// At most one for each currency.
    public private(set) var held: [HeldFunds] = []

    /// - Parameters:
    ///   - debts: positive, by currency.
    ///   - free: by currency, the money that could be paid out if there were no debts.
    ///   - rates: nil while the node has not loaded them.
    public init(debts: [Money], free: [Money], rates: Converter?) {
        let free = free.filter { $0.minorUnits > 0 }.sorted { $0.currency < $1.currency }
        var left = free.map { $0.minorUnits }
        var unrated: Set<Int> = []
        for debt in debts.sorted(by: { $0.currency < $1.currency }) {
            var (rest, skipped) = (debt.minorUnits, [Int]())
            for (place, funds) in free.enumerated() where rest > 0 && left[place] > 0 {
                guard let rate = rates?.freshRate(from: debt.currency, to: funds.currency) else {
                    skipped.append(place)
                    continue
                }
                let needed = rate.convert(rest, to: funds.currency)
                let taken = min(needed, left[place])
                left[place] -= taken
                rest = taken == needed ? 0 : rest - rate.inverse.convert(taken, to: debt.currency)
            }
            if rest > 0 { unrated.formUnion(skipped) }
        }
        for (place, funds) in free.enumerated() {
            let taken = Money(minorUnits: funds.minorUnits - left[place], currency: funds.currency)
            if unrated.contains(place) {
                held.append(HeldFunds(funds, .debtWithoutRate))
            } else if taken.minorUnits > 0 {
                held.append(HeldFunds(taken, .debt))
            }
        }
    }

    public subscript(currency: Currency) -> HeldFunds? {
        held.first { $0.amount.currency == currency }
    }
}
