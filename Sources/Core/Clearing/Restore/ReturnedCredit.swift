public import Payments
public import Primitives

extension Adjustment {
    /// Gives the fee back when events adopt the refund of all of a credit that a restore has lost.
    /// No record tells that from a surplus which the original has sent back, and which has no fee.
    ///
    /// - Parameter start: of the window of doubt, by the mode's clock; nil in a closed copy.
    public init?(
        feeOf payment: Payment, after events: [PaymentEvent], lostFrom start: Timestamp?,
        random: any RandomSource
    ) {
        var (isApproved, isRefunded) = (false, false)
        for event in events {
            if case .approved = event { isApproved = true }
            if case .refundCreated = event { isRefunded = true }
        }
        guard isRefunded, payment.refunds.count == 1, let attempt = payment.attempts.last,
            attempt.arrangement != nil, let approval = attempt.hold?.approval,
            payment.amountRefunded == payment.amountReceived
        else { return nil }
        // Cards have no surpluses, but adoption gives an unknown method a card.
        let isLost = isApproved || start.map { approval.at >= $0 } == true
        guard attempt.isRegional ? isLost : attempt.method.instrument.card?.isUnknown == true else {
            return nil
        }
        let source = BalanceTransaction.Source.payment(payment)
        let fee = source.transactions.first?.entry.fee ?? 0
        guard fee > 0 else { return nil }
        self.init(
            stem: IdentifierStem(slot: payment.id.stem.slot, random: random), owner: source.owner,
            created: payment.refunds[0].created, link: attempt.trace.link, subjects: [],
            amount: Money(minorUnits: fee, currency: source.currency), from: .fees,
            to: .merchantAvailable)
        self.payment = payment.id
    }
}

extension Payment {
    /// The second credit of a payment whose first one has gone back whole. An original may have
    /// heard of them in the other order, and no record tells its surplus from a refund by the shop.
    var crossedCredit: Surplus? {
        guard amountRefunded == amountReceived, refunds.map(\.amount) == [amountReceived],
            refunds[0].reason == nil
        else {
            return nil
        }
        return surpluses.first { $0.reason == .second && $0.isHeld }
    }

    /// Tells the operator of a restored shard how to decide on that credit. A surplus that has gone
    /// back may likewise have been the refund of the shop.
    public func breakOfCrossedCredits(at now: Timestamp) -> ClearingBreak? {
        let returned = surpluses.first { $0.reason == .second && $0.state == .returned }
        guard let second = crossedCredit ?? (refunds.isEmpty ? returned : nil) else { return nil }
        let remedy =
            second.state == .returned
            ? "if \(merchant) has ordered that refund, have it refund the payment again"
            : "unless \(merchant) has ordered that refund, surplus \(second.number) is due to it, "
                + "not to the payer"
        return ClearingBreak(
            id: "\(id):crossed", kind: .unproven, source: attempts[second.attempt].trace.link,
            subject: "\(id)",
            detail: "it was paid twice, and one credit has gone back: " + remedy, since: now)
    }
}
