import Primitives
import Processors

/// Draws the acts of a processor from a seed.
struct ProcessorLife {
    let seed: UInt64
    /// The mean time between two acts.
    let milliseconds: Int64
    /// The ids of the payments that it may act on; nil for all.
    var payments: Set<String>?
    private var random: SeededRandom
    private var dueAt: MonotonicInstant?

    /// It acts on the payments of the newest lines, so that a draw does not grow with the journal.
    private static let lineCountMax = 64

    init(seed: UInt64, milliseconds: Int64) {
        self.seed = seed
        self.milliseconds = milliseconds
        random = SeededRandom(seed: seed)
    }

    /// The inputs to try in this order, until one changes something; none before its time.
    mutating func draw(at now: MonotonicInstant, from instance: ProcessorInstance)
        -> [ProcessorInput.Content]
    {
        guard dueAt.map({ $0 <= now }) ?? true else { return [] }
        dueAt = now + .milliseconds(Int64.random(in: 0...2 * milliseconds, using: &random))
        if random.chance(1, in: 10) { return [.omit(!instance.omitsOptionalMembers)] }
        // A kind first: there are few open holds and disputes among many captures.
        let recent = instance.lines.suffix(Self.lineCountMax).filter {
            payments?.contains($0.payment) ?? true
        }.shuffled(using: &random)
        let kinds: [ProcessorLine.Kind] = [.hold, .capture, .credit, .dispute, .disputeWon]
        return kinds.shuffled(using: &random).flatMap { kind in
            recent.filter { $0.kind == kind }.map { .act(act(after: $0), payment: $0.payment) }
        }
    }

    private mutating func act(after line: ProcessorLine) -> ProcessorAct {
        let part = Int64.random(in: 1...max(1, line.amount / 2), using: &random)
        let acts: [ProcessorAct] =
            switch line.kind {
            case .hold: [.capture(nil), .capture(part), .cancel, .expire]
            case .dispute: [.reverseDispute]
            case .disputeWon: [.disputeAgain]
            default: [.refund(nil), .refund(part), .refund(part), .dispute, .settleElsewhere]
            }
        return acts[Int.random(in: acts.indices, using: &random)]
    }
}
