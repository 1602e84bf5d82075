import Acquirer
import WebWire

struct StripeRefund: StripeObject {
    enum Status: String { case pending, succeeded, failed }

    let id: String
    let created: Int64
    let intent: String
    let charge: String
    let amount: Int64
    let currency: String
    let metadata: JSONValue
    let transaction: String
    var status: Status

    var json: JSONValue {
        let failure = status == .failed ? "expired_or_canceled_card" : nil
        return [
            "id": .string(id), "object": "refund", "amount": JSONValue(amount),
            "balance_transaction": .string(transaction), "charge": .string(charge),
            "created": JSONValue(created), "currency": .string(currency),
            "failure_reason": JSONValue(failure), "metadata": metadata,
            "payment_intent": .string(intent), "status": .string(status.rawValue),
        ]
    }
}

/// The calls and transitions of refunds.
enum StripeRefunds {
    static func create(
        _ form: inout StripeForm, _ book: inout StripeBook
    ) throws(StripeError) -> JSONValue {
        let (intent, asked) = (try form.required("payment_intent"), try form.integer("amount"))
        let metadata = try form.metadata()
        _ = try form.choice("reason", of: ["duplicate", "fraudulent", "requested_by_customer"])
        try form.finish()
        return try make(of: intent, asked, metadata: metadata, &book).json
    }

    /// - Parameter asked: nil is all that is left.
    static func make(
        of intent: String, _ asked: Int64?, metadata: JSONValue, _ book: inout StripeBook
    ) throws(StripeError) -> StripeRefund {
        guard let latest = book.intents[intent].map(\.latest) else {
            throw .invalid("payment_intent", code: "resource_missing")
        }
        guard var charge = latest.flatMap({ book.charges[$0] }), charge.captured > 0,
            book.fault != .refuse
        else { throw StripeError(400, "This PaymentIntent has no successful charge to refund.") }
        let rest = charge.captured - charge.refunded
        guard !charge.isChargedBack else {
            throw StripeError(400, "The charge has been charged back.", code: "charge_disputed")
        }
        guard rest > 0 else {
            throw StripeError(400, "The charge has been refunded.", code: "charge_already_refunded")
        }
        let amount = asked ?? rest
        guard amount <= rest else { throw .invalid("amount", code: "amount_too_large") }
        charge.refunded += amount
        charge.hasRefunds = true
        book.charges.put(charge)
        let isRegional = charge.card == nil
        let isPending = isRegional || charge.card?.aftermath == .refundIsPending
        let (id, currency) = (book.newID(isRegional ? "pyr_" : "re_"), charge.terms.currency)
        let transaction = book.post(
            isRegional ? "payment_refund" : "refund", "refund", -amount, currency, source: id)
        let refund = StripeRefund(
            id: id, created: book.now, intent: intent, charge: charge.id, amount: amount,
            currency: currency, metadata: metadata, transaction: transaction.id,
            status: isPending ? .pending : .succeeded)
        if isRegional { book.agenda.add(.payRefund(id), after: 1, book.turn) }
        book.refunds.put(refund)
        book.journal(.refund, intent, amount, metadata: metadata)
        book.notify("refund.created", refund)
        return refund
    }

    /// Ends the refunds of the test cards whose result comes later.
    static func resolve(_ book: inout StripeBook) {
        for refund in book.refunds.all where refund.status != .failed {
            if refund.status == .pending {
                pay(refund.id, &book)
            } else if book.charges[refund.charge]?.card?.aftermath == .refundFails {
                fail(refund, &book)
            }
        }
    }

    static func pay(_ id: String, _ book: inout StripeBook) {
        guard var refund = book.refunds[id], refund.status == .pending else { return }
        refund.status = .succeeded
        book.refunds.put(refund)
        book.notify("refund.updated", refund)
    }

    static func failNewest(_ count: Int, _ book: inout StripeBook) -> Int {
        let refunds = book.refunds.all.filter { $0.status == .succeeded }.suffix(max(0, count))
        for refund in refunds { fail(refund, &book) }
        return refunds.count
    }

    private static func fail(_ refund: StripeRefund, _ book: inout StripeBook) {
        guard var charge = book.charges[refund.charge] else { return }
        charge.refunded -= refund.amount
        book.charges.put(charge)
        var refund = refund
        refund.status = .failed
        book.refunds.put(refund)
        book.post(
            "refund_failure", "refund_failure", refund.amount, refund.currency, source: refund.id)
        book.journal(.refundFailed, refund.intent, refund.amount, metadata: refund.metadata)
        book.notify("refund.failed", refund)
    }
}
