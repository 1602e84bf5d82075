package import Primitives

extension BalanceTransaction {
    /// Its `type` and `reporting_category` in the API.
    public var words: (type: String, category: String) {
        switch entry.cause {
        case .charge: ("charge", "charge")
        case .captureReturned: ("payment_failure_refund", "charge_failure")
        case .refund: ("refund", "refund")
        case .refundReturned: ("refund_failure", "refund_failure")
        case .disputeCovered where entry.merchantNet > 0: ("adjustment", "dispute_reversal")
        case .dispute, .disputeCovered, .disputeCorrected: ("adjustment", "dispute")
        case .disputeWon: ("adjustment", "dispute_reversal")
        case .payout(.left): ("payout", "payout")
        case .payout(.held): ("payout_minimum_balance_hold", "payout_minimum_balance_hold")
        case .payout(.released):
            ("payout_minimum_balance_release", "payout_minimum_balance_release")
        case .payout:
            if case .payout(let payout) = source, payout.state == .canceled {
                ("payout_cancel", "payout_reversal")
            } else {
                ("payout_failure", "payout_reversal")
            }
        case .batchLine where entry.movesReserve:
            (entry.merchantNet < 0 ? "reserve_hold" : "reserve_release", "risk_reserved_funds")
        case .settlement, .batchLine: ("adjustment", "other_adjustment")
        case .disputeLost: preconditionFailure("\(id) changes no balance")
        }
    }

    /// An estimate while it is pending: the acquirer settles within a day.
    package var availableOn: Timestamp {
        availableSince ?? entry.at.advanced(byMilliseconds: CivilDay.milliseconds)
    }

    package var shownDescription: String? {
        switch (source, entry.cause) {
        case (_, .disputeCorrected): "Correction: \(sourceID ?? "") had taken too little"
        case (_, .settlement): "Exchange difference: \(sourceID ?? "") at the processor's rate"
        case (_, .payout(.held)): "Held back for a later payout"
        case (_, .payout(.released)): "Left in the balance by a payout"
        case (_, .batchLine) where entry.movesReserve:
            entry.merchantNet < 0 ? "Added to the reserve" : "Released from the reserve"
        case (.payment(let payment), _): payment.terms.description
        case (.payout(let payout), _): payout.terms.description
        case (.adjustment(let adjustment), _) where adjustment.endsDebt:
            adjustment.from == .bank ? "Negative balance repaid" : "Negative balance written off"
        case (.adjustment(let adjustment), _):
            "Adjustment by the gateway" + (adjustment.payment.map { " for \($0)" } ?? "")
        }
    }

    package enum Subject {
        case charge(Attempt, Payment)
        case refund(Refund, Payment)
        case dispute(Dispute, Payment)
        case payout(Payout)
        case adjustment
    }

    package var subject: Subject {
        switch source {
        case .payout(let payout): return .payout(payout)
        case .adjustment: return .adjustment
        case .payment(let payment):
            switch entry.cause {
            case .charge(let number, _), .captureReturned(let number, _),
                .settlement(.capture(let number, _)):
                return .charge(payment.attempts[number], payment)
            case .refund(let number), .refundReturned(let number), .settlement(.refund(let number)),
                .settlement(.returnedRefund(let number)):
                return .refund(payment.refunds[number], payment)
            case .dispute(let number), .disputeWon(let number), .disputeCovered(let number, _),
                .disputeCorrected(let number, _):
                return .dispute(payment.disputes[number], payment)
            case .disputeLost, .settlement, .payout, .batchLine:
                preconditionFailure("\(id) changes no balance")
            }
        }
    }

    /// Nil for an adjustment, which is no object of the API.
    package var sourceID: String? {
        switch subject {
        case .charge(let attempt, let payment): payment.chargeID(attempt)
        case .refund(let refund, let payment): payment.refundID(refund)
        case .dispute(let dispute, let payment): payment.disputeID(dispute)
        case .payout(let payout): payout.id.description
        case .adjustment: nil
        }
    }
}

extension Payment {
    package func chargeID(_ attempt: Attempt) -> String {
        PartID(payment: id, number: attempt.number).text(prefix: "ch_")
    }

    package func refundID(_ refund: Refund) -> String {
        PartID(payment: id, number: refund.number).text(prefix: "re_")
    }

    package func disputeID(_ dispute: Dispute) -> String {
        PartID(payment: id, number: dispute.number).text(prefix: "dp_")
    }
}

extension BankAccount {
    package var id: String { "ba_\(stem.text)" }
}
