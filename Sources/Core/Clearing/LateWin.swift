import Connectors
public import Payments
import Primitives

// A late win: the acquirer decides for the merchant after Sunny has the dispute as lost.
//
//   a notice or a line ─▶ a `state` break ─ an operator's `charge` ─▶ the dispute is won
//
// It takes an operator, as the notice of a second chargeback may have overtaken the win.

extension ClearingBreak {
    /// Only the detail tells, also in the breaks of older releases.
    public var isLateWin: Bool {
        kind == .state
            && (detail == Self.lostDispute || detail.hasPrefix(Self.lostDispute + ", in "))
    }

    /// The amount of a late win that brings the gateway no money: a line of a merchant's own
    /// account, or the notice of a host that has never taken it. Only Sunny's own file format has
    /// such a notice, and leaves the line's place out of the detail.
    var wonWithoutMoney: Money? {
        switch money {
        case .ofMerchant(let amount, _)? where isLateWin: amount
        case .noted(let amount)? where isOfLine && detail == Self.lostDispute: amount
        default: nil
        }
    }

    private static let lostDispute = PaymentClearing.detail(ofDispute: .lost)
}

extension PaymentClearing {
    /// Wins the lost dispute that a booking is about. Its adjustment brings a line's money to the
    /// receivable, from which the win pays the merchant and the gateway the parts that they bore.
    mutating func winLate(_ line: BookLine?, _ adjustment: inout Adjustment) throws(LineFault) {
        let currency = payment.terms.amount.currency
        let sum = line?.gross.money(in: context.currencies) ?? adjustment.amount
        let lost = payment.disputes.filter { $0.status == .lost }
        let fitting = lost.filter {
            sum.currency == currency ? $0.amount == sum.minorUnits : lost.count == 1
        }
        guard let dispute = fitting.first(where: { $0.caseNumber == line?.id }) ?? fitting.first
        else { throw .broken(.state, "no dispute of this amount is lost any more") }
        let hasMoney = adjustment.to != adjustment.from
        guard hasMoney || !payment.isSettled(.dispute(number: dispute.number)) else {
            throw .broken(.state, "the host has taken the money, and no line returns it")
        }
        try run(.closeDispute(number: dispute.number, .withdrawn))
        if hasMoney, adjustment.amount.currency != currency {
            adjustment.converted = Money(minorUnits: dispute.amount, currency: currency)
        }
    }
}

extension Payment {
    /// The disputes that were lost, and then won.
    public var lateWinCount: Int {
        disputes.count { dispute in
            dispute.status == .won
                && ledger.contains { $0.cause == .disputeLost(number: dispute.number) }
        }
    }
}
