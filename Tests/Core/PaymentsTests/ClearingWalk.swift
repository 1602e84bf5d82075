import Clearing
import Payments
import Primitives

extension Payment {
    /// Every line that an acquirer could send about the payment, in or out of turn.
    var possibleLines: [ClearingLine] {
        guard let attempt = attempts.last else { return [] }
        func line(_ kind: ClearingLine.Kind, _ item: String, _ amount: Int64) -> ClearingLine {
            ClearingLine(
                kind, reference: attempt.trace.reference, item: item, amount: amount,
                currency: "usd", due: CivilDay(Fixture.start))
        }
        var lines = [line(.sale, attempt.trace.item, attempt.amount), line(.fraudWarning, "", 1)]
        lines += [.inquiry, .dispute, .disputeClosed, .chargeback].map {
            line($0, "case", attempt.amount)
        }
        for effect in effects {
            switch effect.kind {
            case .capture(_, _, let amount): lines.append(line(.capture, effect.trace.item, amount))
            case .refund(let number):
                lines += [.refund, .refundReturned].map {
                    line($0, effect.trace.item, refunds[number].amount)
                }
            case .reversal, .partialReversal: lines.append(line(.capture, effect.trace.item, 1))
            }
        }
        return lines
    }
}

extension Walk {
    /// The walk after a line, and whether that was applied.
    func taking(_ line: ClearingLine) -> (walk: Walk, isApplied: Bool) {
        var clearing = PaymentClearing(payment, in: context)
        let isApplied = (try? clearing.take(line, attempt: payment.attempts.count - 1)) != nil
        var next = self
        for event in clearing.events {
            next.payment.mustEvolve(try! PaymentEvent(encoded: event.encoded))
        }
        return (next, isApplied)
    }
}
