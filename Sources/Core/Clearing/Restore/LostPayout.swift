public import Payments
public import Primitives

extension PayoutTerms {
    /// Those of a payout that a restore has lost. An order has its account, which has to be the
    /// merchant's: a restore may have lost another of that slot. Test mode shares one account.
    ///
    /// - Parameters:
    ///   - plans: of the merchants in the slot of its id.
    ///   - time: that of one whose line has no day of arrival.
    public init(
        lost line: ClearingLine, _ id: PayoutID, in currency: Currency, at bank: String,
        among plans: [PayoutPlan], time: Timestamp
    ) throws(ClearingError) {
        let number =
            line.kind == .payout ? line.item.split(separator: "-").joined(separator: "/") : nil
        var plans = plans
        if plans.count > 1 || plans.first?.owner.isLive == true, let number {
            plans.removeAll { $0.account(for: currency)?.number != number }
        }
        guard plans.count == 1 else { throw ClearingError("it fits \(plans.count) merchants") }
        let created = line.due?.advanced(by: -2).start ?? time
        let known = number == nil ? plans[0].account(for: currency) : nil
        let account =
            known ?? plans[0].accounts.first { $0.number == number }
            ?? BankAccount(
                stem: id.stem, number: number ?? "unknown", holder: "Unknown", currency: nil,
                usableFrom: CivilDay(created))
        self.init(
            owner: plans[0].owner, amount: Money(minorUnits: line.amount, currency: currency),
            created: created, bank: bank, destination: account, period: nil, description: nil)
    }
}

extension Doubt {
    /// The break of a lost payout whose line has no account, if the window is so long that a
    /// merchant who was created in it can have been paid.
    public func ownerBreak(of terms: PayoutTerms, by line: ClearingLine, at now: Timestamp)
        -> ClearingBreak?
    {
        let usable = CivilDay(from).advanced(by: BankAccount.waitingDayCount)
        guard isLive, line.kind != .payout, usable <= CivilDay(until) else { return nil }
        return ClearingBreak(
            id: "\(line.reference):owner", kind: .unproven, source: source, subject: line.reference,
            detail: "only its id points to \(terms.owner.merchant), which is debited: "
                + "ask the bank whose account it has paid", since: now)
    }
}
