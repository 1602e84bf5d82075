import Linearizability
import Payments

/// The payments that a counterpart has changed after Sunny's answer. `PaymentModel` has no such
/// step, so `MoneyChecks` judges these changes, by the counterpart's journal.
struct Revisions {
    /// By their orders: those with a refused or unasked capture.
    private let ofCaptures: Set<String>
    /// Those with a failed refund or a dispute.
    private let ofRefunds: Set<String>

    init(_ payments: [Payment]) {
        func orders(where isRevised: (Payment) -> Bool) -> Set<String> {
            Set(payments.filter(isRevised).flatMap { $0.terms.metadata.map(\.value) })
        }
        ofCaptures = orders(where: \.isRevisedByProcessor)
        ofRefunds = orders {
            !$0.disputes.isEmpty || $0.refunds.map(\.amount).reduce(0, +) > $0.amountRefunded
        }
    }

    /// The part of a history that the model has to explain.
    func untouched(_ history: PaymentHistory) -> PaymentHistory {
        PaymentHistory(
            history.requests.compactMap { request in
                let order = ClientRecorder.order(request.payment)
                guard !ofCaptures.contains(order) else { return nil }
                guard ofRefunds.contains(order) else { return request }
                if case .command(.refund, _) = request.question { return nil }
                guard case .shown(let seen)? = request.answer else { return request }
                let rest = PaymentModel.Snapshot(
                    id: seen.id, status: seen.status, amount: seen.amount,
                    capturable: seen.capturable, received: seen.received, refunded: nil)
                return PaymentHistory.Request(
                    client: request.client, payment: request.payment, question: request.question,
                    answer: .shown(rest), called: request.called, returned: request.returned)
            })
    }
}

extension Payment {
    /// Whether a processor has refused its capture, or captured a hold that Sunny had closed. Only
    /// then may one end follow another.
    var isRevisedByProcessor: Bool {
        amountCaptured > amountReceived
            || effects.contains { effect in
                switch (effect.kind, effect.state) {
                case (.capture, .refused): return true
                case (.reversal(let request), _):
                    let attempt = attempts[request.attempt]
                    return attempt.arrangement != nil && attempt.captured > 0
                default: return false
                }
            }
    }
}
