public import Primitives

// A card's attempt with an `Arrangement`: at a processor that is reached over HTTPS.
//
//   started ─▶ prepare ─▶ identified ─▶ hold ─┬─▶ approved ─▶ capture, also an automatic one
//                 │ no answer                 ├─▶ declined
//                 ▼                           ├─▶ accepted ─▶ approved, declined, or at its
//              notSent                        │               deadline closed
//                                             └─▶ no usable answer ─▶ closed
//
// Safety:
// - A hold is asked for once, and only after the id that closes it is committed.
// - Only a committed approval is captured, so a stray hold never becomes a charge.
// - A close is a reversal. Acknowledged, it is proven and a fallback may follow. Refused, the
//   attempt ends without one, and a late approval is closed again.
// - A new leader closes what is pending, and waits on for what is accepted.

/// An input that only an attempt with an `Arrangement` has. From version 11 of the cluster on an
/// ISO 8583 host may identify an attempt too.
public enum ProcessorInput: Hashable, Sendable {
    case identified(attempt: Int, ProcessorFacts)
    /// The customer or a bank decides, within this time.
    case accepted(attempt: Int, CustomerAction?, seconds: Int, testPage: String? = nil)
    /// The processor has received a capture or a close, and tells its result by a notice.
    case effectAccepted(number: Int)
    /// A browser is back from the processor, with this URL-encoded result. It decides nothing: the
    /// shard asks the processor.
    case returned(result: String)
    indirect case payer(PayerInput)
    /// The reason in an error's answer to the message with this sequence. It decides nothing.
    indirect case refused(sequence: UInt64, ProcessorRefusal)
    /// Sets or clears `Effect.refusedSince`.
    case onlyRefused(effect: Int, since: Timestamp?)
    case refundIdentified(number: Int, RefundIdentity)
    indirect case unordered(UnorderedAct)
    /// The processor has not named the card that the attempt's page was to save.
    case cardSearchEnded(attempt: Int)
}

/// The fact of a `ProcessorInput`. From version 9 of the cluster on.
public enum ProcessorEvent: Hashable, Sendable {
    case identified(attempt: Int, ProcessorFacts)
    case accepted(attempt: Int, Acceptance)
    case effectAccepted(number: Int, at: Timestamp)
    /// The close of a regional attempt is withdrawn. It waits on, or its answer follows in the same
    /// entry. This and later cases need version 12.
    case reopened(attempt: Int, Acceptance?, at: Timestamp)
    case surplus(SurplusEvent)
    /// The reason why the processor has refused the attempt's request, or with `effect` that
    /// message. The outcome is another event. From version 20 on.
    indirect case refused(attempt: Int, effect: Int?, ProcessorRefusal, at: Timestamp)
    /// This and later cases need version 20.
    case refundIdentified(number: Int, RefundIdentity)
    /// The processor's deadline has come after the approval.
    case holdShortened(attempt: Int, expires: Timestamp)
    /// The processor has captured the hold against our order: see `RivalCapture.swift`.
    case overtaken(attempt: Int, at: Timestamp)
    /// Sets or clears `Effect.refusedSince`.
    case onlyRefused(effect: Int, since: Timestamp?, at: Timestamp)
    /// The card of the attempt's page: see `Payment+card.swift`. This and later cases need version
    /// 22.
    indirect case cardEntered(attempt: Int, CardFacts)
    /// Sets or clears `Attempt.seeksCard`.
    case cardSought(attempt: Int, isSought: Bool)
}

extension Payment {
    /// The attempt that waits for the customer or a bank.
    public var accepted: (attempt: Int, acceptance: Acceptance)? {
        guard case .processing(let number) = status,
            let acceptance = attempts.look(number, { $0.acceptance })
        else { return nil }
        return (number, acceptance)
    }

    /// Whether the processor pays the merchant. Its entries are then only a record: they reach no
    /// books, so that the money is never paid out again. Only the last attempt can have any.
    public var isPaidToMerchant: Bool {
        !attempts.isEmpty
            && attempts.look(attempts.count - 1) { $0.arrangement?.payee == .merchant }
    }

    /// The kind by which an attempt is routed. A sale stays one, also where its message is a hold.
    public func kind(of attempt: Attempt) -> PaymentKind {
        PaymentKind(attempt.arrangement == nil ? attempt.capture : terms.capture, attempt.presence)
    }

    /// The status that merchants see: a payment that waits for its customer requires an action.
    public var statusName: Refusal.StatusName {
        if hasDelayedCapture { return .processing }
        return accepted?.acceptance.action == nil ? status.name : .requiresAction
    }

    func decide(_ input: ProcessorInput, _ context: DecisionContext, _ traces: inout TraceAllocator)
        -> [PaymentEvent]
    {
        let event: ProcessorEvent
        switch input {
        case .identified(let number, var facts):
            guard attempts.indices.contains(number),
                attempts[number].arrangement != nil
                    || context.clusterVersion.supports(.acquirerIdentities)
            else { return [] }
            let entered = decideCard(in: facts, of: number, context)
            facts.card = nil
            // Adyen's notice lacks the deadline that its answer has.
            if let known = attempts[number].processor, known.id == facts.id,
                let end = known.captureBefore
            {
                facts.captureBefore = min(end, facts.captureBefore ?? end)
            }
            if terms.capture == .automatic && !delaysCapture(of: number)
                || !context.clusterVersion.supports(.processorActs)
            {
                facts.captureBefore = nil
            }
            if let end = facts.captureBefore, attempts[number].creditID == facts.id,
                isLive || end > context.now
            {
                event = .holdShortened(attempt: number, expires: end)
            } else {
                event = .identified(attempt: number, facts)
            }
            return admits(event) ? [.processor(event)] + entered : entered
        case .cardSearchEnded(let number):
            event = .cardSought(attempt: number, isSought: false)
        case .refundIdentified(let number, let identity):
            guard context.clusterVersion.supports(.processorActs) else { return [] }
            event = .refundIdentified(number: number, identity)
        case .unordered(let act):
            return decide(act, context)
        case .accepted(let number, let action, let seconds, let testPage):
            let deadline = context.now.advanced(byMilliseconds: Int64(seconds) * 1000)
            let page = isLive ? nil : testPage ?? action?.testPage
            event = .accepted(
                attempt: number, Acceptance(action: action, deadline: deadline, testPage: page))
        case .effectAccepted(let number):
            event = .effectAccepted(number: number, at: context.now)
        case .payer(let input):
            return decidePayer(input, context, &traces)
        case .refused(let sequence, let refusal):
            let effect = effects.last { $0.trace.sequence == sequence }
            guard context.clusterVersion.supports(.refusalReasons), let last = attempts.last,
                effect != nil || last.trace.sequence == sequence
            else { return [] }
            event = .refused(attempt: last.number, effect: effect?.number, refusal, at: context.now)
        case .onlyRefused(let number, let since):
            guard context.clusterVersion.supports(.processorActs) else { return [] }
            event = .onlyRefused(effect: number, since: since, at: context.now)
        case .returned:
            return []
        }
        return admits(event) ? [.processor(event)] : []
    }

    /// The options of a hold that the processor ends at this time.
    func offer(until end: Timestamp, at now: Timestamp) -> HoldOptions {
        // The test clock may be ahead of a sandbox's.
        guard isLive || end > now else { return .none }
        let seconds = end > now ? (end.milliseconds - now.milliseconds) / 1000 : 0
        return HoldOptions(lifetimeSeconds: UInt32(clamping: seconds))
    }

    func hasOutlivedHold(_ number: Int, at now: Timestamp) -> Bool {
        attempts.look(number) { $0.arrangement != nil && ($0.hold?.expires ?? now) <= now }
    }

    /// The capture that follows the approval of a hold which the merchant wanted as a sale.
    func automaticCapture(
        of number: Int, _ amount: Int64, _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> PaymentEvent {
        let money = Money(minorUnits: amount, currency: terms.amount.currency)
        return .captured(
            CaptureMade(
                attempt: number, amount: amount, fee: context.fees.fee(for: money), isFinal: true,
                at: context.now, advice: trace(for: number, context, &traces), release: nil))
    }

    private func admits(_ event: ProcessorEvent) -> Bool {
        switch event {
        case .identified(let number, let facts):
            // Later messages of a hold name it by the id of its approval.
            return attempts.indices.contains(number) && attempts[number].hold == nil
                && attempts[number].processor != facts
        case .accepted(let number, _):
            return attempts.indices.contains(number) && attempts[number].arrangement != nil
                && attempts[number].isPending
        case .effectAccepted(let number, _):
            guard let effect = nextEffect, effect.number == number, effect.state == .open else {
                return false
            }
            return if case .refund = effect.kind { false } else { true }
        case .onlyRefused(let number, let since, _):
            guard let effect = nextEffect, effect.number == number, case .refund = effect.kind
            else { return false }
            return effect.refusedSince != since
        case .reopened(let number, _, _): return isClosing(number)
        case .surplus(let event): return admits(event)
        case .refused(let number, let effect, _, _):
            guard attempts.indices.contains(number) else { return false }
            return effect.map(effects.indices.contains) ?? attempts[number].isPending
        case .refundIdentified(let number, let identity):
            return refunds.indices.contains(number) && refunds[number].identity == nil
                && identity.origin != .adopted && refund(withID: identity.id) == nil
        case .holdShortened(let number, let end):
            return status == .requiresCapture(attempt: number) && end < (expires ?? end)
        case .overtaken(let number, _):
            return RivalCapture(of: number, in: self, atAnyLink: true, orOffline: true) != nil
        case .cardEntered(let number, _):
            // An erasure makes cards alike, so their facts must not matter here.
            return attempts.indices.contains(number)
                && attempts[number].arrangement?.usesPage == true
        case .cardSought(let number, let isSought):
            return attempts.indices.contains(number)
                && attempts[number].arrangement?.usesPage == true
                && attempts[number].seeksCard != isSought
        }
    }

    mutating func take(_ event: ProcessorEvent) throws(Misfit) {
        guard admits(event) else { throw .unexpectedState }
        switch event {
        case .identified(let number, let facts):
            attempts[number].processor = facts
        case .accepted(let number, let acceptance):
            attempts[number].state = .accepted(acceptance)
            attempts[number].wasChallenged =
                acceptance.action != nil && attempts[number].arrangement?.usesPage == false
        case .effectAccepted(let number, let at):
            effects[number].state = .accepted(at: at)
        case .onlyRefused(let number, let since, _): effects[number].refusedSince = since
        case .reopened(let number, let acceptance, let at): reopen(number, acceptance, at)
        case .surplus(let event): take(event)
        case .refused(let number, let effect, let refusal, _):
            if effect == nil { attempts[number].refusal = refusal }
        case .refundIdentified(let number, let identity): refunds[number].identity = identity
        case .holdShortened(let number, let end): try changeHold(number) { $0.expires = end }
        case .overtaken(let number, let at): try reopenOvertaken(number, at: at)
        case .cardEntered(let number, let card): enter(card, in: number)
        case .cardSought(let number, let isSought): attempts[number].seeksCard = isSought
        }
    }
}

extension ProcessorInput: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .identified(let attempt, let facts): writer.fields(0, attempt, facts)
        case .accepted(let attempt, let action, let seconds, let testPage):
            writer.fields(testPage == nil ? 1 : 4, attempt, action, seconds)
            if let testPage { writer.fields(testPage) }
        case .effectAccepted(let number): writer.fields(2, number)
        case .returned(let result): writer.fields(3, result)
        case .payer(let input): writer.fields(5, input)
        case .refused(let sequence, let refusal): writer.fields(20, sequence, refusal)
        case .onlyRefused(let effect, let since): writer.fields(22, effect, since)
        case .refundIdentified(let number, let identity): writer.fields(30, number, identity)
        case .unordered(let act): writer.fields(31, act)
        case .cardSearchEnded(let attempt): writer.fields(40, attempt)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .identified(attempt: try reader.readIndex(), try reader.field())
        case 1:
            self = .accepted(
                attempt: try reader.readIndex(), try reader.field(), seconds: try reader.field())
        case 2: self = .effectAccepted(number: try reader.readIndex())
        case 3: self = .returned(result: try reader.field())
        case 4:
            self = .accepted(
                attempt: try reader.readIndex(), try reader.field(), seconds: try reader.field(),
                testPage: try reader.field(String.self))
        case 5: self = .payer(try reader.field())
        case 20: self = .refused(sequence: try reader.field(), try reader.field())
        case 22: self = .onlyRefused(effect: try reader.readIndex(), since: try reader.field())
        case 30: self = .refundIdentified(number: try reader.readIndex(), try reader.field())
        case 31: self = .unordered(try reader.field())
        case 40: self = .cardSearchEnded(attempt: try reader.readIndex())
        default: throw .invalid(what: "processor's input", offset: start)
        }
    }
}

extension ProcessorEvent: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .identified(let attempt, let facts): writer.fields(0, attempt, facts)
        case .accepted(let attempt, let acceptance): writer.fields(1, attempt, acceptance)
        case .effectAccepted(let number, let at): writer.fields(2, number, at)
        case .reopened(let attempt, let acceptance, let at):
            writer.fields(3, attempt, acceptance, at)
        case .surplus(let event): writer.fields(4, event)
        case .refused(let attempt, let effect, let refusal, let at):
            writer.fields(effect == nil ? 20 : 21, attempt, refusal, at)
            if let effect { writer.fields(effect) }
        case .onlyRefused(let effect, let since, let at): writer.fields(22, effect, since, at)
        case .refundIdentified(let number, let identity): writer.fields(30, number, identity)
        case .holdShortened(let attempt, let expires): writer.fields(31, attempt, expires)
        case .overtaken(let attempt, let at): writer.fields(35, attempt, at)
        case .cardEntered(let attempt, let card): writer.fields(40, attempt, card)
        case .cardSought(let attempt, let isSought): writer.fields(41, attempt, isSought)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .identified(attempt: try reader.readIndex(), try reader.field())
        case 1: self = .accepted(attempt: try reader.readIndex(), try reader.field())
        case 2: self = .effectAccepted(number: try reader.readIndex(), at: try reader.field())
        case 3:
            self = .reopened(
                attempt: try reader.readIndex(), try reader.field(), at: try reader.field())
        case 4: self = .surplus(try reader.field())
        case let tag where tag == 20 || tag == 21:
            let attempt = try reader.readIndex()
            let refusal: ProcessorRefusal = try reader.field()
            let at: Timestamp = try reader.field()
            let effect = tag == 21 ? try reader.readIndex() : nil
            self = .refused(attempt: attempt, effect: effect, refusal, at: at)
        case 22:
            self = .onlyRefused(
                effect: try reader.readIndex(), since: try reader.field(), at: try reader.field())
        case 30: self = .refundIdentified(number: try reader.readIndex(), try reader.field())
        case 31: self = .holdShortened(attempt: try reader.readIndex(), expires: try reader.field())
        case 35: self = .overtaken(attempt: try reader.readIndex(), at: try reader.field())
        case 40: self = .cardEntered(attempt: try reader.readIndex(), try reader.field())
        case 41: self = .cardSought(attempt: try reader.readIndex(), isSought: try reader.field())
        default: throw .invalid(what: "processor's event", offset: start)
        }
    }
}
