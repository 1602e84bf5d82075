public import Primitives

// A regional attempt: the payer, or the payer's bank, sends the money. There is no hold.
//
//   started ─▶ asked ─▶ accepted ─┬─▶ a credit that fits ─▶ succeeded ◀──────────┐
//                │         ▲      ├─▶ declined                                   │ it was paid
//                │         │      └─▶ deadline, or the payer leaves ─▶ closing ──┤
//                │         └────── a debit or prompt is under way ───────┤       └─▶ failed
//                └─▶ no usable answer ───────────────────────────────────┘
//
// Safety:
// - A credit is counted once, by its processor's id: as the payment, or as a surplus.
// - Only an attempt that has neither failed nor been canceled is paid, and only by its own amount.
// - Once it may have been sent, it never falls back.

/// An input about a payer's money. From version 12 of the cluster on.
public enum PayerInput: Hashable, Sendable {
    /// The oldest first.
    case received(attempt: Int, [PayerCredit])
    /// The payer or the bank has refused, perhaps while the attempt is being closed.
    case failed(attempt: Int, Decline)
    /// A close has found a debit or a prompt under way.
    case underWay(effect: Int, testPage: String?)
    /// Gives each surplus that is owed a message.
    case orderRefunds
    case surplus(number: Int, Surplus.Step)
}

extension Attempt {
    /// Whether the payer sends the money.
    public var isRegional: Bool { currency != nil }

    /// That of a regional attempt; the payment's may have changed since. Nil for a card.
    public var currency: Currency? { start.arrangement?.currency }

    /// The processor's id of the money that has paid the attempt; nil without any.
    public var creditID: String? {
        guard let hold, arrangement != nil else { return nil }
        return isRegional ? hold.approval.code : processor?.id
    }

    /// True while a debit or a prompt waits: its charge is `pending`.
    public var isPendingCharge: Bool { isUnresolved && isCharge }

    /// The payer's time; nil for a card.
    public var lifetimeSeconds: Int? { presence.lifetimeSeconds(of: method.instrument.kind) }
}

extension ConfirmationContext {
    /// The payer's time; nil for a card.
    public func lifetimeSeconds(of kind: Instrument.Kind) -> Int? {
        kind.rules.map { regional?.lifetimeSeconds ?? $0.lifetimeSeconds }
    }
}

// MARK: Deciding

extension Payment {
    /// The effects up to which an attempt waits on after a close. Each wait costs one.
    private static let waitingEffectCountMax = 16
    /// The age up to which it does: no bank takes so long.
    private static let waitingMillisecondsMax = 20 * CivilDay.milliseconds

    /// The regional attempt that waits for its payer.
    public var awaitedAttempt: Attempt? {
        guard let number = accepted?.attempt, attempts[number].isRegional else { return nil }
        return attempts[number]
    }

    /// Whether a new leader has to load the payment. One that only waits for its payer is found by
    /// a notice, or by its deadline.
    public var needsLeader: Bool {
        if surpluses.contains(where: { $0.isHeld && !$0.isRefused }) { return true }
        if attempts.contains(where: { $0.seeksCard }) { return true }
        return hasUnfinishedWork && (awaitedAttempt == nil || nextEffect != nil || awaitsFirstUse)
    }

    func decidePayer(
        _ input: PayerInput, _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> [PaymentEvent] {
        guard context.clusterVersion.supports(.regionalMethods) else { return [] }
        switch input {
        case .received(let number, let credits):
            guard attempts.indices.contains(number) else { return [] }
            var (after, events) = (self, [PaymentEvent]())
            for credit in credits {
                for event in after.decideCredit(credit, attempts[number], context, &traces) {
                    guard (try? after.evolve(event)) != nil else { return [] }
                    events.append(event)
                }
            }
            return events
        case .failed(let number, let decline):
            return decideEnd(of: number, .declined(decline), context, &traces)
        case .underWay(let effect, let testPage):
            return decideWait(after: effect, testPage, context.now)
        case .orderRefunds:
            return surpluses.filter { $0.state == .owed }.map {
                event(.ordered(trace(for: $0.attempt, context, &traces)), of: $0, context.now)
            }
        case .surplus(let number, let step):
            guard surpluses.indices.contains(number), surpluses[number].admits(step) else {
                return []
            }
            return [event(step, of: surpluses[number], context.now)]
        }
    }

    /// Whether the credit has paid the payment, or is a surplus.
    public func hasCounted(_ id: String, at link: String) -> Bool {
        attempts.contains { $0.link == link && $0.creditID == id }
            || surpluses.contains { attempts[$0.attempt].link == link && $0.credit.id == id }
    }

    private func decideCredit(
        _ credit: PayerCredit, _ attempt: Attempt, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> [PaymentEvent] {
        // A payment that was adopted after a restore does not know its method.
        guard attempt.isRegional || attempt.creditID != nil, ProcessorFacts(id: credit.id) != nil,
            !hasCounted(credit.id, at: attempt.link), let amount = money(of: credit, attempt)
        else { return [] }
        guard let reason = surplusReason(amount, attempt) else {
            return decideEnd(
                of: attempt.number, .approved(code: credit.id, .absent), context, &traces)
        }
        guard surpluses.count < Surplus.countMax else { return [] }
        let received = SurplusEvent(
            number: surpluses.count, link: attempt.link, amount: amount,
            step: .received(attempt: attempt.number, credit, reason), at: context.now)
        return [.processor(.surplus(received))]
    }

    private func money(of credit: PayerCredit, _ attempt: Attempt) -> Money? {
        guard let currency = Currency(code: credit.currency) else { return nil }
        let isAsked = currency == attempt.currency ?? terms.amount.currency
        let scale = isAsked ? attempt.scale : AcquirerCurrencies.standard.scale(of: currency)
        guard let amount = scale.amount(ofUnits: credit.amount),
            (1...Money.chargeMaximum).contains(amount)
        else { return nil }
        return Money(minorUnits: amount, currency: currency)
    }

    /// Nil for the money that the attempt waits for.
    private func surplusReason(_ amount: Money, _ attempt: Attempt) -> Surplus.Reason? {
        switch status {
        case .processing(attempt.number): break
        case .succeeded(attempt.number): return .second
        case .canceled: return .canceled
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .deferred, .requiresCapture, .succeeded:
            return .late
        }
        guard amount.currency == attempt.currency else { return .otherCurrency }
        if amount.minorUnits < attempt.amount { return .tooLittle }
        return amount.minorUnits > attempt.amount ? .tooMuch : nil
    }

    /// Answers the open attempt, and withdraws its close if it has one.
    private func decideEnd(
        of number: Int, _ answer: AcquirerAnswer, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> [PaymentEvent] {
        let reopened = PaymentEvent.processor(.reopened(attempt: number, nil, at: context.now))
        var after = self
        let first = (try? after.evolve(reopened)) == nil ? [] : [reopened]
        return first + after.decideAnswer(.authorization(attempt: number), answer, context, &traces)
    }

    private func decideWait(after effect: Int, _ testPage: String?, _ now: Timestamp)
        -> [PaymentEvent]
    {
        guard isOpen(effect: effect), effects.count <= Self.waitingEffectCountMax,
            case .reversal(.authorization(let number)) = effects[effect].kind, isClosing(number),
            now < attempts[number].created.advanced(byMilliseconds: Self.waitingMillisecondsMax),
            !attempts[number].wasChallenged, let seconds = attempts[number].lifetimeSeconds
        else { return [] }
        let acceptance = Acceptance(
            action: nil, deadline: now.advanced(byMilliseconds: Int64(seconds) * 1000),
            testPage: isLive ? nil : testPage)
        // Merchants hear of a pending charge once.
        if attempts[number].isPendingCharge {
            return [.processor(.reopened(attempt: number, acceptance, at: now))]
        }
        return [
            .processor(.reopened(attempt: number, nil, at: now)),
            .processor(.accepted(attempt: number, acceptance)),
        ]
    }

    /// The refusal of a refund after the days that the attempt's method allows, or nil.
    func refusalOfLateRefund(_ number: Int, at now: Timestamp) -> Refusal? {
        guard attempts.look(number, { $0.isRegional }) else { return nil }
        let kind = attempts[number].method.instrument.kind
        guard let days = kind.rules?.refundDays, let paid = attempts[number].hold?.approval.at,
            now > paid.advanced(byMilliseconds: Int64(days) * CivilDay.milliseconds)
        else { return nil }
        return .object(.method(MethodRefusal(kind, .refundTooLate)))
    }

    private func event(_ step: Surplus.Step, of surplus: Surplus, _ now: Timestamp) -> PaymentEvent
    {
        .processor(
            .surplus(
                SurplusEvent(
                    number: surplus.number, link: attempts[surplus.attempt].link,
                    amount: surplus.amount, step: step, at: now)))
    }
}

// MARK: Evolving

extension Payment {
    /// Whether a regional attempt is being closed, and can still be paid.
    public func isClosing(_ number: Int) -> Bool {
        guard status == .processing(attempt: number) else { return false }
        return attempts.look(number) { $0.isRegional && !$0.isUndecided }
    }

    mutating func reopen(_ number: Int, _ acceptance: Acceptance?, _ at: Timestamp) {
        withdrawReversals(of: number, at: at)
        attempts[number].state = acceptance.map { .accepted($0) } ?? .pending
    }

    func admits(_ event: SurplusEvent) -> Bool {
        if case .received(let attempt, _, _) = event.step {
            return event.number == surpluses.count && event.number < Surplus.countMax
                && attempts.indices.contains(attempt) && attempts[attempt].link == event.link
                && (1...Money.chargeMaximum).contains(event.amount.minorUnits)
        }
        guard surpluses.indices.contains(event.number) else { return false }
        let surplus = surpluses[event.number]
        return surplus.amount == event.amount && attempts[surplus.attempt].link == event.link
            && surplus.admits(event.step)
    }

    mutating func take(_ event: SurplusEvent) {
        if case .received(let attempt, let credit, let reason) = event.step {
            surpluses.append(Surplus(event, attempt: attempt, credit, reason))
        } else {
            surpluses[event.number].take(event.step, at: event.at)
        }
    }
}

extension PaymentCommand {
    public static func payer(_ input: PayerInput) -> PaymentCommand { .processor(.payer(input)) }
}

extension PayerInput: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .received(let attempt, let credits): writer.fields(0, attempt, credits)
        case .failed(let attempt, let decline): writer.fields(1, attempt, decline)
        case .underWay(let effect, let testPage): writer.fields(2, effect, testPage)
        case .orderRefunds: writer.fields(3)
        case .surplus(let number, let step): writer.fields(4, number, step)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .received(attempt: try reader.readIndex(), try reader.field())
        case 1: self = .failed(attempt: try reader.readIndex(), try reader.field())
        case 2: self = .underWay(effect: try reader.readIndex(), testPage: try reader.field())
        case 3: self = .orderRefunds
        case 4: self = .surplus(number: try reader.readIndex(), try reader.field())
        default: throw .invalid(what: "payer's input", offset: start)
        }
    }
}

extension Payment {
    /// From the acceptance of a debit to its end, also while the bank is asked about it.
    package var isDebiting: Bool {
        guard case .processing(let number) = status else { return false }
        return attempts.look(number) {
            $0.method.instrument.kind.rules?.mechanism == .debit && $0.isPendingCharge
        }
    }
}
