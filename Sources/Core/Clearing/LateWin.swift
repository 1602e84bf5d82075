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

    /// Also the line of a win that fits no dispute, or several.
    var mayBeLateWin: Bool { [.state, .amount, .currency].contains(kind) }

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

extension BreakBooking {
    /// The payment whose late win it may pay, unless the operator has said to pay that again.
    public var paidOnce: PaymentID? {
        switch (action, step) {
        case (.charge(_, false), .book(let id, _)), (.charge(_, false), .credit(let id)): id
        default: nil
        }
    }
}

extension PaymentClearing {
    /// Wins the lost dispute that a booking is about. Its adjustment brings a line's money to the
    /// receivable, from which the win pays the merchant and the gateway the parts that they bore.
    mutating func winLate(_ line: BookLine?, _ adjustment: inout Adjustment) throws(LineFault) {
        let currency = payment.terms.amount.currency
        let sum = line?.gross.money(in: context.currencies) ?? adjustment.amount
        let named = payment.disputes.filter { $0.caseNumber == line?.id }
        let cases = named.isEmpty ? payment.disputes : named
        let alike = cases.filter {
            (sum.currency != currency || $0.amount == sum.minorUnits)
                && ($0.status == .lost || payment.isWonLate($0))
        }
        let hasMoney = adjustment.to != adjustment.from
        let lost = alike.filter {
            $0.status == .lost && (hasMoney || !payment.isSettled(.dispute(number: $0.number)))
        }
        guard let dispute = lost.first else {
            throw .broken(.state, "no such dispute is lost, or its money is gone with a chargeback")
        }
        // A line's money pays for any dispute of its amount. A notice may be a repetition.
        guard alike.count == 1 || hasMoney && sum.currency == currency else {
            throw .broken(.state, "it fits several disputes: name the amount and the currency")
        }
        try run(.closeDispute(number: dispute.number, .withdrawn))
        if hasMoney, adjustment.amount.currency != currency {
            adjustment.converted = Money(minorUnits: dispute.amount, currency: currency)
        }
    }
}

extension Payment {
    /// The disputes that were lost, and then won.
    public var lateWinCount: Int { disputes.count { isWonLate($0) } }

    func isWonLate(_ dispute: Dispute) -> Bool {
        dispute.status == .won
            && ledger.contains { $0.cause == .disputeLost(number: dispute.number) }
    }
}
