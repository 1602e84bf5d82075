import Payments
import Primitives
import Processors

/// Checks that a payer's money is held only for an open payment, and at one link at a time.
struct HoldChecks {
    /// The places of the processors' lines in their common order.
    private let places: [ProcessorLine: Int]

    init(_ witness: ProcessorWitness) {
        places = Dictionary(zip(witness.lines, 0...), uniquingKeysWith: min)
    }

    func fault(of one: PaymentComparison) -> String? {
        one.payment.attempts.lazy.compactMap {
            $0.arrangement == nil ? hostFault($0, one) : processorFault($0, one)
        }.first.map { "P2 \(one.payment.id): \($0)" }
    }

    private func hostFault(_ attempt: Attempt, _ one: PaymentComparison) -> String? {
        let held = one.theirs(of: attempt).reduce(0) { $0 + $1.held }
        // No file tells a copy of the holds that the original has raised or closed.
        guard held == attempt.heldAmount || one.isRestored else {
            return "the issuer holds \(held) and should hold \(attempt.heldAmount)"
        }
        guard case .canceled(let end, .automatic?) = one.payment.status, let hold = attempt.hold,
            attempt.number == one.payment.attempts.count - 1, end < hold.expires
        else { return nil }
        return "gave a hold back \(hold.expires.milliseconds - end.milliseconds) ms before its end"
    }

    private func processorFault(_ attempt: Attempt, _ one: PaymentComparison) -> String? {
        let (payment, own) = (one.payment, one.theirs(of: attempt).flatMap(\.lines))
        guard own.contains(where: { $0.kind == .hold }) else { return nil }
        let end = own.first { [.capture, .cancel, .expiry].contains($0.kind) }
        if let next = payment.attempts.dropFirst(attempt.number + 1).first,
            next.start.isFallback || next.presence.offline != nil
        {
            let start = one.theirs(of: next).first.flatMap { places[$0.lines[0]] } ?? .max
            if end.map({ places[$0] ?? 0 > start }) ?? true {
                return "attempt \(attempt.number) held money behind the next one"
            }
        }
        // The processor may have a refused capture after all, so its hold stays, with a break.
        if attempt.captured > attempt.collectible, !one.breaks.isEmpty { return nil }
        // Without its notice, a late hold behind an unproven close is left to expire.
        let isUntold =
            one.losesNotices && payment.effects.contains { $0.isUnprovenClose(of: attempt) }
        return end == nil && (payment.openHold == nil || attempt.hold == nil) && !isUntold
            ? "attempt \(attempt.number) still holds money" : nil
    }
}

extension Effect {
    func isUnprovenClose(of attempt: Attempt) -> Bool {
        guard case .refused = state else { return false }
        return kind == .reversal(.authorization(attempt: attempt.number))
    }
}
