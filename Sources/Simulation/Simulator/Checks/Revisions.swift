import Cluster
import Environment
import Gateway
import Linearizability
import Node
import Payments
import Primitives

/// The payments that a counterpart has changed after Sunny's answer. `PaymentModel` has no such
/// step, so `MoneyChecks` judges these changes, by the counterpart's journal.
// Proof: a world and all its loops run on one thread.
final class Revisions: @unchecked Sendable {
    /// By their orders: those with a refused or unasked capture.
    private var ofCaptures: Set<String> = []
    /// Those with a failed refund or a dispute.
    private var ofRefunds: Set<String> = []

    init(_ run: SimulationRun) {
        // The final books lack the changes that a restore has lost.
        guard run.gateway.archive != nil else { return }
        run.adjust { [self] configuration in
            configuration.furtherServices = { [earlier = configuration.furtherServices] in
                earlier($0) + [Listener(self, $0)]
            }
        }
    }

    func note(_ payment: Payment) {
        let orders = payment.terms.metadata.lazy.map(\.value)
        if payment.isRevisedByProcessor { ofCaptures.formUnion(orders) }
        let ordered = payment.refunds.map(\.amount).reduce(0, +)
        if !payment.disputes.isEmpty || ordered > payment.amountRefunded {
            ofRefunds.formUnion(orders)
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

private actor Listener: ShardService {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let revisions: Revisions
    private let shard: ShardGateway

    init(_ revisions: Revisions, _ shard: ShardGateway) {
        (self.revisions, self.shard, loop) = (revisions, shard, shard.loop)
    }

    nonisolated func committed(_ events: [ShardEvent]) {
        for case .payment(let scope, 1..., _) in events {
            onLoop { listener in _ = Task { await listener.read(scope.payment) } }
        }
    }

    private func read(_ id: PaymentID) async {
        if let payment = await shard.replica.payment(id) { revisions.note(payment) }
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
