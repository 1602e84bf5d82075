import Connectors
import Payments
import Primitives

/// Visits every order of a payment's events at processors over HTTPS, with the real decisions,
/// readings and notices. The processor's side is computed from the messages that reach it.
struct ProcessorExplorer {
    /// With it the processor is like Stripe: a close is a proof, and is answered at once. Without,
    /// like Adyen: a close finds only a hold, and results come as notices.
    let prepares: Bool
    let capture: CaptureMethod
    private(set) var stateCount = 0
    private(set) var violations: Set<String> = []
    /// Rare paths that were taken.
    private(set) var witnesses: Set<String> = []

    private static let amount: Int64 = 1000

    private enum Hold: Hashable { case nothing, waiting, held, taken, released, denied }

    private struct Told: Hashable {
        let attempt: Int
        /// Nil for a notice about the attempt.
        let effect: Int?
        let fact: ProcessorNotice.Fact
        var deliveryCount = 0
    }

    private struct Outside: Hashable {
        var holds: [Hold] = []
        /// Holds that were written, and may arrive at any later time.
        var onWire: Set<Int> = []
        /// Each is delivered up to twice.
        var notices: [Told] = []
        /// The result under the key of each effect.
        var results: [Int: Bool] = [:]
    }

    private struct State {
        var walk: Walk
        var outside = Outside()
        var payment: Payment { walk.payment }
    }

    private struct Key: Hashable {
        let payment: StateDigest
        let facts: [ProcessorFacts?]
        let isFallback: Bool
        let outside: Outside
    }

    init(prepares: Bool, capture: CaptureMethod) {
        self.prepares = prepares
        self.capture = capture
    }

    mutating func explore() {
        var seen: Set<Key> = []
        var frontier = [State(walk: Walk(amount: Self.amount, capture))]
        while let state = frontier.popLast() {
            let (due, optional) = (dueSteps(state), optionalSteps(state))
            check(state, isAtRest: due.isEmpty)
            for next in due + optional {
                let key = Key(
                    payment: StateDigest(next.walk), facts: next.payment.attempts.map(\.processor),
                    isFallback: next.payment.attempts.last?.start.isFallback ?? false,
                    outside: next.outside)
                if seen.insert(key).inserted { frontier.append(next) }
            }
        }
        stateCount = seen.count
    }

    // MARK: What may happen

    /// Steps of which one has to happen at some time.
    private mutating func dueSteps(_ state: State) -> [State] {
        var next = state.payment.attempts.flatMap { steps(of: $0, state) } + outboxSteps(state)
        if state.payment.expires != nil { next.append(taking(PaymentInput(.expire), state)) }
        for place in state.outside.notices.indices
        where state.outside.notices[place].deliveryCount == 0 {
            next.append(delivering(place, state))
        }
        return next
    }

    private mutating func optionalSteps(_ state: State) -> [State] {
        var commands: [PaymentCommand] = []
        switch state.payment.statusName {
        case .requiresConfirmation: commands = [.confirm(method: nil)]
        case .requiresPaymentMethod where state.payment.attempts.count == 1:
            commands = [.confirm(method: Fixture.visa)]
        case .requiresAction: commands = [.cancel(reason: nil)]
        case .requiresCapture: commands = [.capture(amount: Self.amount - 1)]
        case .requiresPaymentMethod, .processing, .succeeded, .canceled: break
        }
        var next = commands.map { taking(PaymentInput($0), state) }
        if state.payment.attempts.count == 1, let fallback = fallingBack(state) {
            next.append(fallback)
        }
        // Only the first attempt has repeated notices: the second would add no other order.
        for (place, told) in state.outside.notices.enumerated()
        where told.deliveryCount == 1 && told.attempt == 0 && state.payment.attempts.count == 1 {
            next.append(delivering(place, state))
        }
        return next
    }

    private mutating func steps(of attempt: Attempt, _ state: State) -> [State] {
        let number = attempt.number
        let request = AcquirerRequest.authorization(attempt: number)
        var next: [State] = []
        guard number == 0 else {
            return attempt.state == .pending ? [approving(attempt, state)] : []
        }
        if attempt.state == .pending {
            // A timeout, or a new leader.
            next.append(taking(PaymentInput(.unanswered(request, .timedOut)), state))
        }
        if attempt.isPreparing {
            var prepared = answering(.prepared(Self.facts(number)), attempt, state)
            prepared.outside.onWire.insert(number)
            next.append(prepared)
        }
        if state.outside.holds[number] == .waiting {
            next += [holding(number, state), setting(number, .denied, state)]
        }
        guard state.outside.onWire.contains(number) else { return next }
        var arrived = state
        arrived.outside.onWire.remove(number)
        next.append(arrived)
        guard state.outside.holds[number] == .nothing else { return next }
        let action = CustomerAction(url: "https://issuer.example/challenge")
        for (after, reading) in [
            (
                holding(number, arrived),
                Reading.approved(code: "A", check: .pass, Self.facts(number))
            ),
            (setting(number, .denied, arrived), .declined(Fixture.decline)),
            (setting(number, .waiting, arrived), .accepted(nil, action)),
        ] {
            next.append(after)
            if attempt.state == .pending { next.append(answering(reading, attempt, after)) }
        }
        return next
    }

    /// The second attempt only succeeds: its failures are those of the first.
    private mutating func approving(_ attempt: Attempt, _ state: State) -> State {
        let facts = Self.facts(attempt.number)
        guard !attempt.isPreparing else { return answering(.prepared(facts), attempt, state) }
        return answering(
            .approved(code: "A", check: .pass, facts), attempt,
            setting(attempt.number, .held, state))
    }

    private mutating func outboxSteps(_ state: State) -> [State] {
        guard let effect = state.payment.nextEffect else { return [] }
        let (attempt, isCapture): (Int, Bool)
        switch effect.kind {
        case .capture(let number, _, _): (attempt, isCapture) = (number, true)
        case .reversal(let request): (attempt, isCapture) = (request.attempt, false)
        case .partialReversal, .refund:
            violations.insert("an effect that no processor needs")
            return []
        }
        guard effect.state == .open else {
            let giveUp = PaymentInput(Reading.notFound.command(for: effect))
            return isCapture ? [] : [taking(giveUp, state)]
        }
        if state.outside.results[effect.number] != nil {
            let reading = prepares ? Reading.approved() : .accepted()
            return [taking(PaymentInput(reading.command(for: effect)), state)]
        }
        var next = state
        let hold = state.outside.holds[attempt]
        let isDone = hold == .held || prepares && !isCapture
        if isCapture, hold != .held { violations.insert("a capture without a hold") }
        if !isCapture, hold == .taken { violations.insert("a close of what was captured") }
        if !isCapture, hold == .held, effect.number > 0, attempt == 0 {
            witnesses.insert("a late hold is closed")
        }
        if isDone { next.outside.holds[attempt] = isCapture ? .taken : .released }
        next.outside.results[effect.number] = isDone
        if !prepares {
            let fact: ProcessorNotice.Fact = isDone ? .done : .refused(code: "")
            next.outside.notices.append(Told(attempt: attempt, effect: effect.number, fact: fact))
        }
        return [next]
    }

    // MARK: One step

    private static func facts(_ attempt: Int) -> ProcessorFacts {
        ProcessorFacts(id: "psp\(attempt)")!
    }

    private func setting(_ attempt: Int, _ hold: Hold, _ state: State) -> State {
        var next = state
        next.outside.holds[attempt] = hold
        return next
    }

    private func holding(_ attempt: Int, _ state: State) -> State {
        var next = setting(attempt, .held, state)
        let fact = ProcessorNotice.Fact.approved(
            Self.facts(attempt), amount: Self.amount, currency: "USD",
            .init(code: "A", check: .pass))
        next.outside.notices.append(Told(attempt: attempt, effect: nil, fact: fact))
        return next
    }

    private mutating func answering(_ reading: Reading, _ attempt: Attempt, _ state: State) -> State
    {
        let request = AcquirerRequest.authorization(attempt: attempt.number)
        let input = reading.input(
            for: request, LinkOperation(request, of: state.payment)!, sentVerificationCode: true,
            acceptedFor: .seconds(60))
        return taking(input, state)
    }

    private mutating func delivering(_ place: Int, _ state: State) -> State {
        let (told, payment) = (state.outside.notices[place], state.payment)
        let attempt = payment.attempts[told.attempt]
        let trace = told.effect.map { payment.effects[$0].trace } ?? attempt.trace
        let notice = ProcessorNotice(
            ProcessorReference(trace, of: attempt.trace, stem: payment.id.stem), told.fact)
        if attempt.state == .pending { witnesses.insert("a notice before the answer") }
        var next = taking(notice.input(for: attempt, of: payment), state)
        next.outside.notices[place].deliveryCount += 1
        return next
    }

    private func context(_ state: State, now: Timestamp, route: Route? = nil) -> DecisionContext {
        var context = DecisionContext(
            now: now, link: "link\(state.payment.attempts.count)", fees: Fixture.fees,
            offer: Fixture.allOptions, route: route)
        context.arrangement = Arrangement(prepares: prepares)
        context.linkChallenges = true
        return context
    }

    private mutating func taking(_ input: PaymentInput, _ state: State) -> State {
        var next = state
        for case let command? in [input.first, input.command] {
            let now = command == .expire ? next.payment.expires ?? Fixture.start : Fixture.start
            let (payment, context) = (next.payment, context(next, now: now))
            let events = try? payment.decide(command, in: context, traces: &next.walk.traces).get()
            apply(events ?? [], to: &next)
        }
        return next
    }

    private mutating func fallingBack(_ state: State) -> State? {
        let route = Route(
            policy: "", rule: nil, reason: .only, candidates: [],
            fallback: state.payment.fallbackCause)
        var next = state
        let context = context(state, now: Fixture.start, route: route)
        guard let start = state.payment.decideFallback(in: context, traces: &next.walk.traces)
        else {
            return nil
        }
        if route.fallback == .reversed { witnesses.insert("a fallback after a close") }
        apply([start], to: &next)
        return next
    }

    private mutating func apply(_ events: [PaymentEvent], to state: inout State) {
        for event in events {
            if (try? PaymentEvent(encoded: event.encoded)) != event {
                violations.insert("an event does not round trip")
            }
            state.walk.payment.mustEvolve(event)
            guard case .attemptStarted(let start) = event else { continue }
            state.outside.holds.append(.nothing)
            if !prepares, start.number == 0 { state.outside.onWire.insert(start.number) }
        }
    }

    // MARK: What must hold

    private mutating func check(_ state: State, isAtRest: Bool) {
        let (payment, holds) = (state.payment, state.outside.holds)
        var faults = PaymentAudit(payment, isInOrder: true).faults + WaitAudit(payment).faults
        if (try? Payment(encoded: payment.encoded)) != payment { faults.append("no round trip") }
        if holds.count(where: { $0 == .taken }) > 1 { faults.append("charged twice") }
        if payment.attempts.last?.start.isFallback == true, holds[0] == .held {
            faults.append("money is held behind a fallback")
        }
        if isAtRest {
            if payment.hasUnfinishedWork { faults.append("left open") }
            if holds.contains(.held) { faults.append("left held") }
            if holds.contains(.taken) != (payment.statusName == .succeeded) {
                faults.append("the processor and the payment disagree")
            }
        }
        violations.formUnion(faults)
    }
}
