import Clearing
import Environment
package import Payments
import Primitives
import Telemetry

/// A feature that joins the steps of payments. All its calls run in the payment's lane.
///
///     a command: prepare ─▶ lanes ─▶ admit ─▶ decide ─▶ facts ─▶ one entry ─▶ committed
///     an answer:                     decide ─▶ lanes ─▶ facts ─▶ one entry ─▶ committed
///
/// Those of `Participants.standing` join every payment that they take part in, under any leader.
/// That of a `PaymentOrder` joins only its command.
package protocol PaymentParticipant: Sendable {
    /// Asked of standing participants before each step, so it must not allocate.
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool

    /// Whether a step has to follow when another holder of the payment's lane, such as the
    /// treasury, may have changed it.
    func followsOthers(on payment: Payment) -> Bool

    /// Completes its own order before the payment is read, and may set its `creation`.
    func prepare(_ order: inout PaymentOrder, in shard: ShardGateway) async throws(Refusal)

    /// The lanes of further rows that it checks or changes; they come after the payment's. A
    /// command is not decided yet, and its step has no events.
    func lanes(for step: PaymentStep, in shard: ShardGateway) async -> [Lane]

    /// Checks a command, and may add facts to it.
    func admit(
        _ order: inout PaymentOrder, on payment: Payment, in shard: ShardGateway
    ) async -> Objection?

    /// Facts for the step's entry.
    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent]

    /// Follows the commit. Only the payment's lane is still held.
    func committed(_ step: PaymentStep, in shard: ShardGateway) async
}

extension PaymentParticipant {
    package func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool { true }
    package func followsOthers(on payment: Payment) -> Bool { false }
    package func prepare(_ order: inout PaymentOrder, in shard: ShardGateway) async throws(Refusal)
    {}
    package func lanes(for step: PaymentStep, in shard: ShardGateway) async -> [Lane] { [] }
    package func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] { [] }
    package func committed(_ step: PaymentStep, in shard: ShardGateway) async {}

    package func admit(
        _ order: inout PaymentOrder, on payment: Payment, in shard: ShardGateway
    ) async -> Objection? { nil }
}

/// The participant of an invoice's payment. As the own one of a command, by `ShardGateway.collect`,
/// it takes the place of the standing one, and has checked the command against a restore itself.
package protocol CollectingParticipant: PaymentParticipant {}

/// A participant's reason against a command.
package enum Objection: Sendable {
    /// Final, and stored under the caller's key.
    case refusal(Refusal)
    /// Not stored: a retry is decided again.
    case failure(GatewayFailure)
}

/// The change of a payment by one entry.
package struct PaymentStep: Sendable {
    package let old: Payment
    package let new: Payment
    /// May be empty, as when another holder of the lane has changed the payment.
    package let events: [PaymentEvent]
    /// False for an answer, a notice or a timer.
    package let isCommand: Bool
}

/// A command about a payment, with its context.
package struct PaymentOrder: Sendable {
    package enum Deferral {
        /// It is deferred if no link can be used.
        case allowed
        /// The answer has to show a charge.
        case forbidden
        /// It is deferred whatever the links' state.
        case required
    }

    let payment: PaymentID
    package var command: PaymentCommand
    let key: KeyFacts
    let owner: MerchantMode
    let deadline: MonotonicInstant
    let timeline: Timeline?
    /// Other facts that are committed with it, such as a new payment method.
    package var facts: [ShardEvent] = []
    /// Set when this command creates the payment.
    var creation: PaymentCreated?
    var participant: (any PaymentParticipant)?
    package var browser: BrowserDetails?
    package var deferral = Deferral.allowed

    /// The events that precede those of the command, and the payment after them.
    @inline(never)
    func prelude(on payment: Payment, in shard: ShardGateway) async throws(Refusal)
        -> (Payment, [PaymentEvent])
    {
        var (next, events) = (payment, [PaymentEvent]())
        if case .confirm = command, payment.yieldsChallenge {
            events = [.authenticationFailed(at: shard.clock.now(isLive: payment.isLive))]
            next.mustEvolve(events[0])
        }
        guard case .update(let update) = browser else { return (next, events) }
        switch await shard.decider.decide(next, .update(update, method: nil)) {
        case .success(let more):
            for event in more { next.mustEvolve(event) }
            return (next, events + more)
        // The command itself is refused in such a status, and says so in its own words.
        case .failure(.unexpectedStatus): return (next, events)
        case .failure(let refusal): throw refusal
        }
    }
}
