import Clearing
import Environment
package import Payments
package import Primitives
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

/// A record whose timer starts one payment, by `ShardGateway.startPayment`.
package protocol PaymentStarter: PaymentParticipant {
    /// The record's lane.
    var lane: Lane { get }
    /// The time from which any leader may have started the payment, by the clock of its mode.
    var due: Timestamp { get }

    /// The record's next version, which names a new or an adopted payment. Nil if it wants none any
    /// more. Runs in `lane`.
    func naming(_ payment: PaymentID, in shard: ShardGateway) async -> MerchantRecord?
}

extension PaymentStarter {
    package func lanes(for step: PaymentStep, in shard: ShardGateway) async -> [Lane] { [lane] }

    /// The original's charge may be adopted much later, as when its line names no merchant.
    package func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        guard let doubt = shard.window.newest(isLive: step.new.isLive), due < doubt.end else {
            return []
        }
        return [WatchedCharge(step.new, .later).fact]
    }

    package func admit(
        _ order: inout PaymentOrder, on payment: Payment, in shard: ShardGateway
    ) async -> Objection? {
        guard let next = await naming(payment.id, in: shard) else { return .failure(.unavailable) }
        order.facts.append(.recordChanged(next, told: nil))
        return nil
    }
}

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
    let isCommand: Bool
}

/// A command about a payment, with its context.
package struct PaymentOrder: Sendable {
    enum Deferral {
        /// It is deferred if no link can be used.
        case allowed
        /// The answer has to show a charge.
        case forbidden
        /// It is deferred whatever the links' state.
        case required
    }

    let payment: PaymentID
    let command: PaymentCommand
    let key: KeyFacts
    let owner: MerchantMode
    let deadline: MonotonicInstant
    let timeline: Timeline?
    /// Other facts that are committed with it, such as a new payment method.
    package var facts: [ShardEvent] = []
    /// Set when this command creates the payment.
    var creation: PaymentCreated?
    var participant: (any PaymentParticipant)?
    var browser: BrowserDetails?
    var deferral = Deferral.allowed
}
