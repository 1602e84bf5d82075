public import Payments
import Primitives

// The one rule for money that leaves for a merchant's bank. `share(of:)` is its function:
//
//   available ─ pending refunds ─ reserve and delay ─ debts in other currencies ─▶ payable
//                                                     nothing, while there is an obstacle
//
// A payout asks it when it is made, by hand or by schedule, and again before each order.

/// One merchant's money in one mode, with all that keeps it from being paid out.
public struct PayoutRule: Sendable {
    /// The merchant's money in one currency.
    public struct Funds: Sendable {
        public let currency: Currency
        public var books: LedgerBalances
        /// The debits of proposals that are not in the books yet, in minor units.
        public var inFlight: Int64 = 0
        let withholding: Withholding

        public init(_ books: LedgerBalances, in currency: Currency, _ withholding: Withholding) {
            (self.books, self.currency, self.withholding) = (books, currency, withholding)
        }

        /// Before debts in other currencies.
        fileprivate var free: Int64 {
            max(0, books.payable(reserved: inFlight) - withholding.kept(in: books))
        }

        fileprivate var isWithheld: Bool {
            books[.merchantReserve] != 0 || withholding.kept(in: books) > 0
        }

        fileprivate func money(_ amount: Int64) -> Money {
            Money(minorUnits: amount, currency: currency)
        }
    }

    /// The next step of an open payout.
    public enum Verdict: Hashable, Sendable {
        case order
        case wait(HeldFunds.Reason)
        /// A debt or a reserve has come to need a part of its money.
        case cancel
    }

    public let plan: PayoutPlan
    public var hasBank = true
    /// By an operator, or by a sanctions hit. The merchant must not be able to tell which.
    public var isHeld = false
    /// Whether the balance may lack a refund or a payout, after a restore.
    public var isInDoubt = false
    /// False before `ClusterFeature.merchantControls`.
    public var countsDebts = true
    public var funds: [Funds] = []
    /// Nil while the node has not loaded them.
    public var rates: Converter?

    public init(_ plan: PayoutPlan) { self.plan = plan }

    /// The reason why no pending payout may leave.
    public var stop: HeldFunds.Reason? { isHeld ? .review : isInDoubt ? .restore : nil }

    /// The reason why no payout of a currency may be made.
    public func obstacle(in currency: Currency) -> HeldFunds.Reason? {
        guard hasBank else { return .noBank }
        return plan.account(for: currency) == nil ? .noBankAccount : stop
    }

    public var debts: [Money] {
        funds.filter { countsDebts && $0.books.debt > 0 }.map { $0.money($0.books.debt) }
    }

    /// The largest new payout in minor units, and the reasons for the rest of the money.
    public func share(of currency: Currency) -> (payable: Int64, held: [HeldFunds]) {
        guard let own = funds.first(where: { $0.currency == currency }) else { return (0, []) }
        let cover = DebtCover(debts: debts, free: funds.map { $0.money($0.free) }, rates: rates)
        let (books, owed) = (own.books, cover[currency])
        let rest = own.free - (owed?.amount.minorUnits ?? 0)
        let obstacle = obstacle(in: currency)
        let payable = obstacle == nil ? own.money(rest).roundedDown.minorUnits : 0
        let refunds = -books[.merchantAvailable] - books.payable(reserved: own.inFlight)
        var held = [
            HeldFunds(own.money(rest - payable), obstacle ?? .fraction),
            HeldFunds(own.money(refunds), .pendingRefunds),
            HeldFunds(own.money(-books[.disputeHold]), .openDisputes),
        ]
        held += own.withholding.held(in: books)
        if let owed { held.append(owed) }
        return (payable, held.filter { $0.amount.minorUnits > 0 })
    }

    /// A pending payout is judged as if it were made now. One in transit only waits for a hold: the
    /// bank may have paid it, so its money is never taken back.
    public func verdict(on payout: Payout) -> Verdict {
        guard case .success(let canceled) = payout.decide(.cancel, at: payout.terms.created) else {
            return isHeld ? .wait(.review) : .order
        }
        if let stop { return .wait(stop) }
        let amount = payout.terms.amount
        // A later refund or dispute alone stops nothing, while pending sales cover it.
        guard let place = funds.firstIndex(where: { $0.currency == amount.currency }),
            !debts.isEmpty || funds[place].isWithheld
        else { return .order }
        var without = self
        for entry in canceled.ledger[payout.ledger.count...] {
            without.funds[place].books.post(entry) { $0.belongsToMerchant }
        }
        let (payable, held) = without.share(of: amount.currency)
        if payable >= amount.minorUnits { return .order }
        return held.contains { $0.reason == .debtWithoutRate } ? .wait(.debtWithoutRate) : .cancel
    }

    /// All money that is held, with that of the pending payouts which wait.
    public func held(beside pending: [Payout]) -> [HeldFunds] {
        funds.flatMap { own -> [HeldFunds] in
            var held = share(of: own.currency).held
            for payout in pending where payout.terms.amount.currency == own.currency {
                guard case .wait(let reason) = verdict(on: payout) else { continue }
                let before = held.first { $0.reason == reason }?.amount.minorUnits ?? 0
                let sum = own.money(before + payout.terms.amount.minorUnits)
                held = [HeldFunds(sum, reason)] + held.filter { $0.reason != reason }
            }
            return held
        }
    }
}
