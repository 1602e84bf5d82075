package import Clearing
import Cluster
import Connectors
package import Payments
import Primitives
import StateStore

// Breaks that no line of a file causes: a capture that the acquirer has refused, and a close
// without a proof.

extension Payment {
    /// The break for a capture that these events, which led to this state, refuse or return, or for
    /// a close that they leave unproven.
    package func refusal(in events: [PaymentEvent]) -> ClearingBreak? {
        for event in events {
            switch event {
            case .effectRefused(_, PaymentClearing.overtakenCode, _): continue
            case .effectRefused(let effect, let code, let at),
                .cleared(.captureReturned(let effect, let code, let at)):
                return refusal(of: effects[effect], code: code, at: at)
            default: continue
            }
        }
        return nil
    }

    private func refusal(of effect: Effect, code: String, at: Timestamp) -> ClearingBreak? {
        switch effect.kind {
        case .capture(_, let number, let amount):
            ClearingBreak(
                id: ClearingBreak.prefix(ofCapturesOf: "\(id)") + "\(number)", kind: .state,
                source: effect.trace.link, subject: "\(id)",
                detail: "they refused the capture of \(amount) \(terms.amount.currency.code) "
                    + "with response code \(code)", since: at)
        case .reversal(let request)
        where attempts[request.attempt].method.instrument.kind.rules?.mechanism == .debit:
            ClearingBreak(
                id: ClearingBreak.id(ofClose: request.attempt, in: id), kind: .unproven,
                source: effect.trace.link, subject: "\(id)",
                detail: "they never told the end of its debit: later money goes back",
                since: at)
        // There is no hold, and money that comes later is a surplus.
        case .reversal(let request) where attempts[request.attempt].isRegional: nil
        case .reversal(let request) where attempts[request.attempt].presence.offline != nil:
            UnprovenCloses.report(on: attempts[request.attempt], of: self, at: at)
        case .reversal(let request)
        where code == Reading.unproven && !isOfLeftStep(effect, request):
            ClearingBreak(
                id: ClearingBreak.id(ofClose: request.attempt, in: id), kind: .unproven,
                source: effect.trace.link, subject: "\(id)",
                detail:
                    "they have not confirmed its cancellation: a hold may stay until it expires",
                since: at)
        case .reversal, .partialReversal, .refund: nil
        }
    }

    /// Whether it is the first close of a challenge or page that the customer has left. That there
    /// is nothing to cancel is then no news.
    private func isOfLeftStep(_ close: Effect, _ request: AcquirerRequest) -> Bool {
        attempts[request.attempt].state == .reversed(.abandoned)
            && effects.first { $0.kind == close.kind }?.number == close.number
    }
}

extension Payment {
    /// The refunds that a processor has received, and whose result it has not told.
    package var refundsAtProcessor: [Refund] {
        guard !refunds.isEmpty, attempts.last?.arrangement != nil else { return [] }
        return refunds.filter { if case .pending = $0.state { true } else { false } }
    }
}

extension ClearingBreak {
    /// The breaks that one shard lists: more have one cause.
    package static let listedCountMax = 1000
}
