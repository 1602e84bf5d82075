import Connectors
import Payments
import WebWire

/// The notices that the state of one of Stripe's objects gives, in an event, an answer or a list.
enum StripeNotices {
    /// The end of an intent. A card's capture is told whether we have ordered it or not.
    static func end(of intent: JSONValue) -> [ProcessorNotice] {
        guard let reference = intent.reference, let id = intent.objectID else { return [] }
        if intent["status"] == "canceled" {
            // Versions before March 2025 have the first word for an expiry.
            let isExpiry = ["automatic", "expired"].contains(intent["cancellation_reason"].text)
            return [ProcessorNotice(reference, .ended(attemptID: id, isExpiry: isExpiry))]
        }
        if let credit = PayerCredit(stripe: intent) {
            return [ProcessorNotice(reference, .received(credit))]
        }
        guard intent["status"] == "succeeded", let amount = intent.amount("amount_received"),
            let capture = ProcessorMovement(
                id: intent["latest_charge"].objectID ?? id, amount: amount, attemptID: id)
        else { return [] }
        return [ProcessorNotice(reference, .captured(capture))]
    }

    /// The result of a refund that has our reference.
    static func own(refund: JSONValue) -> [ProcessorNotice] {
        guard let reference = refund.reference else { return [] }
        let fact: ProcessorNotice.Fact
        switch refund.refundState {
        case .done: fact = .done
        case .failed:
            fact = .returned(
                code: Decline(stripeRefund: refund["failure_reason"].text).responseCode)
        case .pending, nil: return []
        }
        let movement = refund.amount("amount").flatMap {
            ProcessorMovement(
                id: refund.objectID ?? "", amount: $0, state: fact == .done ? .done : .failed,
                attemptID: refund["payment_intent"].objectID)
        }
        return [
            ProcessorNotice(
                reference, fact, id: refund.objectID, ifLost: movement.map { .refunded($0) })
        ]
    }

    /// The approval of an intent that holds money.
    static func hold(of intent: JSONValue) -> ProcessorNotice.Fact? {
        guard intent["status"] == "requires_capture", let held = intent.amount("amount_capturable"),
            let facts = intent.objectID.flatMap({ ProcessorFacts(id: $0) })
        else { return nil }
        return .approved(facts, amount: held.units, currency: held.currency, .init())
    }

    /// A refund without our reference, whose intent and balance transaction are expanded.
    static func foreign(refund: JSONValue) -> [ProcessorNotice] {
        let intent = refund["payment_intent"]
        let category = refund["balance_transaction"]["reporting_category"].text
        // Stripe also has refund objects for money that was never taken: a failed debit, and in
        // older versions a canceled hold and the rest of a partial capture.
        guard let reference = intent.reference, intent["status"] == "succeeded",
            category != StripeTransaction.restCategory, category != "charge_failure",
            let id = refund.objectID, let amount = refund.amount("amount"),
            let state = refund.refundState,
            let movement = ProcessorMovement(
                id: id, amount: amount, state: state, attemptID: intent.objectID)
        else { return [] }
        return [ProcessorNotice(reference, .refunded(movement))]
    }

    /// A dispute whose intent is expanded. A second dispute of a payment has an id of its own.
    static func dispute(_ dispute: JSONValue) -> ProcessorNotice? {
        guard let reference = dispute["payment_intent"].reference, let stage = stage(of: dispute),
            let id = dispute.objectID, let amount = dispute.amount("amount"), amount.units > 0
        else { return nil }
        let state = ProcessorDispute(
            id: id, stage: stage, amount: amount,
            reason: Dispute.Reason.allCases.first { $0.name == dispute["reason"].text } ?? .general,
            evidenceDue: dispute["evidence_details"].time("due_by"))
        return ProcessorNotice(reference, .disputed(state))
    }

    private static func stage(of dispute: JSONValue) -> ProcessorDispute.Stage? {
        switch dispute["status"].text {
        case "warning_needs_response", "warning_under_review": return .inquiry
        case "warning_closed": return .inquiryClosed
        case "needs_response", "under_review", "appeal_needs_response", "appeal_under_review":
            return .open
        case "won": return .won
        case "lost": return .lost
        case "prevented":
            // A dispute is also prevented by giving the cardholder the money.
            let taken = dispute["balance_transactions"].elements.reduce(Int128(0)) {
                $0 - Int128($1["amount"].integer ?? 0)
            }
            return taken > 0 ? .lost : nil
        default: return nil
        }
    }
}
