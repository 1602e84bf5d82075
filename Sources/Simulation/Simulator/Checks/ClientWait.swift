import Payments
import Primitives

/// Waits for card clients, which poll each payment until it is decided.
///
/// In a restored copy, a payment whose key the original used is decided only by the processor's
/// records. Its client moves on, and the closing of the books requires its end.
struct ClientWait {
    let run: SimulationRun
    let clients: () -> [SimulatedClient]

    /// Most waits end sooner, and are spared the reading of all payments.
    private static let usualTime = Duration.seconds(30)

    func wait(_ what: String, until isDone: () -> Bool) throws {
        let late = run.gateway.calmTime + Self.usualTime
        try run.desk.wait(what, why: { "\(clients().compactMap(\.openWork).prefix(4))" }) {
            if !isDone(), run.gateway.calmTime > late { try leavePaymentsInDoubt() }
            return isDone()
        }
    }

    private func leavePaymentsInDoubt() throws {
        guard run.operations.restoreCount > 0, try !run.operations.doubts().isEmpty else { return }
        let ids = try Books.read(run).compared
            .filter { $0.payment.awaitsFirstUse && !isOwnReplay($0) }.map { "\($0.payment.id)" }
        for client in clients() { client.unpolled = ids }
    }

    /// Whether the processor has the key from the copy's own attempt.
    private func isOwnReplay(_ one: PaymentComparison) -> Bool {
        guard !one.precedesOpening, let last = one.payment.attempts.last else { return false }
        return one.payment.attempts.contains {
            $0.trace.link == last.trace.link && $0.arrangement?.keyTurn == last.arrangement?.keyTurn
                && !one.theirs(of: $0).isEmpty
        }
    }
}
