import Connectors
import Payments
import WebWire

/// Gives one answer its meaning for one operation.
struct PaystackReader {
    let operation: LinkOperation
    let answer: PaystackAnswer
    private var calls: PaystackCalls { PaystackCalls(operation: operation) }

    var reading: Reading {
        if answer.isLockedOut { return .rejected }
        return switch (operation.kind, answer.call) {
        case (.authorize, .charge): answer.isRefusal ? .rejected : transaction
        case (.lookUp, .verify), (.resume, .verify): transaction
        case (.reverse, .verify): close
        case (.refund, .refund): refund
        case (.refund, .list): listedRefund
        default: .unknown
        }
    }

    private var transaction: Reading {
        let data = answer.data
        guard data["reference"].reference == operation.attemptReference,
            data["domain"] == .null || data["domain"] == (operation.isLive ? "live" : "test"),
            // A charge that fails at once is answered with 400.
            answer.isSuccess || data["status"] == "failed"
        else { return .unknown }
        return switch data["status"].text {
        case "success": data.credit.map { .received([$0]) } ?? .unknown
        // An abandoned one can still be paid.
        case "pay_offline", "pending", "ongoing", "processing", "queued", "abandoned": .accepted()
        // Money that has gone back must not make a payment succeed.
        case "failed", "timeout", "reversed", "reversal-pending": .declined(data.decline)
        // The charge waits for a code that only its sender could submit.
        case "send_otp", "send_pin", "send_phone": .declined(Decline(iso8583: "57"))
        default: .unknown
        }
    }

    private var close: Reading {
        answer.isRefusal || answer.data["status"] == "abandoned" ? .notFound : transaction
    }

    private var refund: Reading {
        if answer.isRefusal { return .declined(Decline(iso8583: "05")) }
        return answer.isSuccess ? state(ofRefund: answer.data) : .unknown
    }

    private var listedRefund: Reading {
        guard let (refunds, next) = answer.page else { return .unknown }
        if let own = refunds.first(where: { $0["merchant_note"].reference == operation.reference })
        {
            return state(ofRefund: own)
        }
        // One without its note may be ours.
        let amounts = refunds.filter { $0["merchant_note"].text == nil }.map { $0["amount"].whole }
        if amounts.contains(nil) || amounts.contains(operation.amount) { return .unknown }
        if let next { return follow(calls.refunds(page: next)) }
        return operation.isRepeat && operation.isKeyExpired ? follow(calls.refund) : .unknown
    }

    private func state(ofRefund refund: JSONValue) -> Reading {
        guard refund["merchant_note"].reference == operation.reference,
            refund.amount() == BookAmount(operation.amount, operation.currency?.code ?? "")
        else { return .unknown }
        let facts = refund.id.flatMap { ProcessorFacts(id: "\($0)") }
        return switch refund["status"].text {
        case "processed": .approved(facts)
        case "pending", "processing", "needs-attention": .accepted(facts)
        case "failed": .declined(Decline(iso8583: "05"))
        default: .unknown
        }
    }

    private func follow(_ call: WebCall?) -> Reading {
        call.map { .follow($0.message) } ?? .unknown
    }
}
