import Environment
import Primitives
import Records

/// A committed command whose outcome is still unknown. It belongs to its payment's actor.
final class PendingCommand {
    typealias Answer = (command: PendingCommand, reference: OutcomeReference)

    let id: UInt64
    let awaited: AwaitedOutcome
    let key: KeyFacts
    /// False for a command that a new leader found in the log: its caller is gone.
    let hasCaller: Bool
    /// The end of its patience.
    let deadline: MonotonicInstant
    /// Nil until the shard's next sweep, before which most commands end.
    var timer: (any LoopTimer)?
    private var waiting: Resumption<CommandReply>?
    /// A reply that arrived before its caller waited.
    private var early: CommandReply?

    init(
        id: UInt64, awaited: AwaitedOutcome, key: KeyFacts, hasCaller: Bool,
        deadline: MonotonicInstant
    ) {
        (self.id, self.awaited, self.key) = (id, awaited, key)
        (self.hasCaller, self.deadline) = (hasCaller, deadline)
    }

    /// Waits for the outcome; after the patience, the present state is reported.
    func reply(on loop: any NodeLoop) async -> CommandReply {
        if let early { return early }
        return await loop.suspend { waiting = $0 }
    }

    func finish(_ reply: CommandReply) {
        timer?.cancel()
        if let waiting { waiting.resume(returning: reply) } else { early = reply }
    }
}
