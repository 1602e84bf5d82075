import Billing
import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import Vault

// A command that pays is answered in a later entry than the one that decides it. The first entry
// completes a key that is derived from the caller's, so that a retry under any leader finds it:
//
//   derived key? ─ no ─▶ decide ─┬─ nothing to pay ─▶ one entry, with the caller's key
//        │ yes                   └─ `.requested` ───▶ one entry, with the derived key
//        ▼                                                  │
//      wait for the attempt ◀───────────────────────────────┘
//        └─▶ the caller's key gets the newest record, or the decline

/// Runs a caller's command about subscriptions or invoices. The caller holds no lane. Loop only.
struct BillingRequest {
    private let context: CommandContext
    private let condition: (any BillingCondition)?
    private var shard: ShardGateway { context.shard }

    /// The time reserved for storing and sending the answer.
    private static let margin = Duration.seconds(1)
    /// Looking again costs a cached row.
    private static let pauseMax = Duration.milliseconds(25)

    init(_ context: CommandContext, condition: (any BillingCondition)? = nil) {
        (self.context, self.condition) = (context, condition)
    }

    func run(_ command: BillingCommand) async -> CommandReply {
        guard let key = context.key, let deadline = context.deadline else {
            preconditionFailure("a billing command has no caller")
        }
        let derived = Self.derive(from: key)
        var begun = await record(of: derived)
        if begun == nil {
            if case .createSubscription(let new) = command {
                for case .promotionCode(let id) in new.terms.discounts ?? [] {
                    await BillingDesk(context).reclaim(id, of: new.customer, for: nil)
                }
            }
            let reply = await context.commit(
                DecideBilling(
                    command: command, derived: derived, condition: condition,
                    desk: BillingDesk(context)))
            guard let shown = reply.record else { return reply }
            begun = await record(of: derived)
            if begun == nil { return .showing(await numbered(shown)) }
        }
        guard let begun, begun.matches(key.claim.fingerprint),
            case .completed(.record(.invoice(let awaited))) = begun.state
        else { return .failure(.keyMismatch) }
        shard.services.first(InvoicingService.self)?.start(RecordID(.invoice, awaited.id.stem))
        guard let (invoice, isKnown) = await outcome(of: awaited.id, by: deadline)
        else { return .failure(.unavailable) }
        let isPayment = if case .payInvoice = command { true } else { false }
        let mustBePaid = isPayment || awaited.tentative != nil
        // Callers take the success of such a request for the money. Its retry goes on waiting.
        if mustBePaid, !isKnown { return .failure(.unavailable) }
        if invoice.status == .deleted
            || isPayment && invoice.takesMoney && !invoice.isSubmitted
        {
            return await failure(of: invoice, since: begun.created, isPayment, key)
        }
        var shown: MerchantRecord? = .invoice(invoice)
        if command.showsSubscription, let id = invoice.subscription {
            shown = await context.replica.record(RecordID(.subscription, id.stem))
        }
        guard let shown else { return .failure(.unavailable) }
        return await shard.complete(key, with: shown, after: [])
    }

    // MARK: The derived key

    private static func derive(from key: KeyFacts) -> KeyFacts {
        let own = key.claim.keyDigest
        let digest = sha256Digest(of: Array("sunny billing key 1".utf8) + own).prefix(own.count)
        return KeyFacts(
            merchant: key.merchant,
            claim: IdempotencyClaim(keyDigest: Array(digest), fingerprint: key.claim.fingerprint),
            requestID: key.requestID)
    }

    private func record(of key: KeyFacts) async -> IdempotencyRecord? {
        guard let found = await context.replica.record(key.claim) else { return nil }
        return found.isExpired(at: shard.clock.nextStamp()) ? nil : found
    }

    // MARK: The answer

    /// The state machine has given the invoice its number after the decision.
    private func numbered(_ record: MerchantRecord) async -> MerchantRecord {
        guard let id = record.id, record.lacksNumber else { return record }
        return record.numbered(as: await context.replica.record(id))
    }

    /// The invoice once its attempt has ended, or as it is near the deadline; nil after the term.
    private func outcome(of id: InvoiceID, by deadline: MonotonicInstant) async
        -> (Invoice, isKnown: Bool)?
    {
        var pause = Duration.milliseconds(1)
        while !shard.hasEnded, let invoice: Invoice = await context.replica.stored(id.stem) {
            let isTentative = invoice.tentative != nil && invoice.status != .deleted
            let isKnown = !invoice.awaitsAnswer && !isTentative
            if isKnown || shard.loop.now + pause + Self.margin > deadline {
                return (invoice, isKnown)
            }
            await shard.loop.sleep(for: pause)
            pause = min(pause * 2, Self.pauseMax)
        }
        return nil
    }

    /// Stores and returns the reason why the invoice is not paid.
    ///
    /// - Parameter stamp: of the entry that requested the attempt.
    private func failure(
        of invoice: Invoice, since stamp: Timestamp, _ isPayment: Bool, _ key: KeyFacts
    ) async -> CommandReply {
        if case .refused(let refusal)? = invoice.obstacle {
            return await shard.complete(key, with: refusal)
        }
        guard let id = invoice.payment else { return await refuse(.unattempted, key) }
        // The reply has to show the version that the key keeps.
        await shard.lanes.enter(.payment(id))
        defer { shard.lanes.leave(.payment(id)) }
        guard let payment = await context.replica.payment(id) else { return .failure(.unavailable) }
        let start = stamp.advanced(byMilliseconds: payment.isLive ? 0 : shard.clock.testLead)
        let last = payment.attempts.last.flatMap { $0.created >= start ? $0 : nil }
        if payment.statusName != .requiresAction, let last, last.isCharge, last.failure != nil {
            let fact = ShardEvent.keyCompleted(key, .declined(attempt: last.number), payment: id)
            guard await shard.propose([fact]) else { return .failure(.unavailable) }
            return .outcome(.declined(payment, attempt: last.number), replayOf: nil)
        }
        // The failure of a tentative invoice cancels its payment, and with it the challenge. Any
        // event beside the creation and that cancellation is one of a challenge.
        let plainVersion: UInt64 = payment.statusName == .canceled ? 2 : 1
        let wasChallenged =
            payment.statusName == .requiresAction || last != nil
            || !isPayment && payment.version > plainVersion
        return await refuse(wasChallenged ? .needsAction(ofInvoice: isPayment) : .unattempted, key)
    }

    private func refuse(_ refusal: BillingRefusal, _ key: KeyFacts) async -> CommandReply {
        await shard.complete(key, with: Refusal(refusal))
    }
}

/// A further check of a command, in the lanes of its decision.
protocol BillingCondition: Sendable {
    /// The facts that the same entry commits.
    func facts(beside decision: BillingDecision, in context: CommandContext) async throws(Refusal)
        -> [ShardEvent]
}

/// The entry that decides a command.
private struct DecideBilling: RecordCommand {
    let command: BillingCommand
    let derived: KeyFacts
    let condition: (any BillingCondition)?
    let desk: BillingDesk

    func lanes(in context: CommandContext) async -> [Lane] {
        await desk.lanes(for: .command(command))
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let decision: BillingDecision
        do { decision = try await desk.decide(.command(command)) } catch {
            if error.kind == .busy { return .reply(.failure(.lockTimeout)) }
            // The key stays free, as only it gives a retry the ids of its lost invoice.
            if error == .restoreUnconfirmed {
                return .reply(.outcome(.refused(Refusal(error), nil), replayOf: nil))
            }
            throw Refusal(error)
        }
        // Time has passed since the lanes were chosen, which may have changed the decision.
        guard context.holds(decision.lanes) else { return .reply(.failure(.lockTimeout)) }
        guard decision.stored.allSatisfy({ $0.metadata.isWithinLimits }) else {
            throw .metadataTooLarge
        }
        guard let shown = decision.shown else { preconditionFailure("a command has no answer") }
        let further = try await condition?.facts(beside: decision, in: context) ?? []
        let facts = await desk.facts(of: decision) + further
        guard let id = decision.awaited.map({ RecordID(.invoice, $0.stem) }) else {
            return .commit(facts, showing: shown)
        }
        var awaited = decision.stored.first { $0.id == id }
        if awaited == nil { awaited = await context.replica.record(id) }
        guard let awaited else { preconditionFailure("an awaited invoice does not exist") }
        // A refused attempt would leave the subscriber past due, so the request changes nothing.
        if case .invoice(let invoice) = awaited,
            let refusal = await context.shard.refusal(ofCharging: invoice)
        {
            return .reply(.outcome(.refused(refusal, nil), replayOf: nil))
        }
        let begun = ShardEvent.keyCompleted(derived, .record(awaited), payment: nil)
        return .begin(facts + [begun], showing: shown)
    }
}

extension BillingCommand {
    fileprivate var showsSubscription: Bool {
        switch self {
        case .createSubscription, .updateSubscription, .cancelSubscription, .resumeSubscription:
            true
        default: false
        }
    }
}

extension BillingRefusal {
    fileprivate static let unattempted = BillingRefusal(
        .unpaid, "The payment method cannot be charged. Use another one.", code: "card_declined")

    fileprivate static func needsAction(ofInvoice: Bool) -> BillingRefusal {
        BillingRefusal(
            .unpaid,
            ofInvoice
                ? "This payment requires additional user action before it can be completed "
                    + "successfully. Payment can be completed using the PaymentIntent associated "
                    + "with the invoice."
                : "Payment for this subscription requires additional user action before it can "
                    + "be completed successfully. Use payment_behavior=allow_incomplete or "
                    + "default_incomplete to let the customer complete it.",
            code: (ofInvoice ? "invoice" : "subscription") + "_payment_intent_requires_action")
    }
}
