import Clearing
import Connectors
import Payments
import Primitives

/// Visits every order of the events of a payment whose payer sends the money, with the real
/// decisions, readings, notices and lines.
///
/// The payer pays at any time, up to twice, also a wrong amount. A notice comes at any time after
/// its fact, again and again, or never. The leader may change between any message and its answer.
/// Wherever the payment is at rest, the processor's books are read, and every cent has to be with
/// the merchant or back with the payer.
struct PayerExplorer {
    enum World: CaseIterable {
        /// A code that expires or is canceled.
        case code
        /// After a failure the merchant changes amount and currency, and asks at another link.
        case changed
        /// The merchant refunds, and the processor may fail one refund.
        case refunds
        /// A debit, which cannot be closed, and may come back.
        case debit
    }

    private struct Credit: Hashable {
        let attempt: Int
        let money: PayerCredit
        /// By their sequences, whether its refunds were made.
        var refunds: [UInt64: Bool] = [:]
        var isChargedBack = false
        var isRefunded: Bool { refunds.values.contains(true) }
    }

    private struct State {
        var walk: PayerWalk
        var credits: [Credit] = []
        var payment: Payment { walk.payment }
    }

    private struct Key: Hashable {
        let payment: Payment
        let credits: [Credit]
    }

    private let world: World
    private(set) var stateCount = 0
    private(set) var violations: Set<String> = []
    /// Rare paths that were taken.
    private(set) var witnesses: Set<String> = []

    init(_ world: World) {
        self.world = world
        var first = State(walk: PayerWalk(world == .debit ? PayerWalk.debit : .wechatPay))
        first.walk.run(.confirm(method: first.walk.method))
        if world == .refunds || world == .changed { first.walk.accept() }
        var (seen, frontier) = (Set<Key>(), [first])
        while violations.isEmpty, let state = frontier.popLast() {
            let work = leaderSteps(state)
            check(state, hasWork: !work.isEmpty)
            if work.isEmpty { audit(state) }
            for next in work + merchantSteps(state) + payerSteps(state) + notices(state)
            where next.payment.version != state.payment.version || next.credits != state.credits {
                var payment = next.payment
                payment.version = 0
                if seen.insert(Key(payment: payment, credits: next.credits)).inserted {
                    frontier.append(next)
                }
            }
        }
        stateCount = seen.count
    }

    private func after(_ state: State, _ step: (inout PayerWalk) -> Void) -> State {
        var next = state
        step(&next.walk)
        return next
    }

    // MARK: What may happen

    /// The work that a leader has to do. The first step always leads towards rest.
    private mutating func leaderSteps(_ state: State) -> [State] {
        let payment = state.payment
        var next: [State] = []
        if let attempt = payment.attempts.last, attempt.state == .pending {
            next.append(after(state) { $0.accept() })
            // A new leader finds it without an answer.
            next.append(
                after(state) {
                    $0.run(.unanswered(.authorization(attempt: attempt.number), .connectionLost))
                })
        }
        if let effect = payment.nextEffect {
            let operation = LinkOperation(effect, of: payment, isRepeat: true)!
            if case .reversal(let request) = effect.kind {
                let paid = state.credits.filter { $0.attempt == request.attempt }.map(\.money)
                var readings: [Reading] = [paid.isEmpty ? .approved() : .received(paid)]
                if world != .changed { readings.append(.notFound) }
                if world == .debit, effect.number < 2 { readings.append(.accepted()) }
                next += readings.map { reading in after(state) { $0.answer(reading) } }
            } else {
                next += refundSteps(operation, state) { $0.command(for: effect) }
            }
        }
        for surplus in payment.surpluses where surplus.isDue {
            guard surplus.state == .sending else {
                next.append(after(state) { $0.run(.payer(.orderRefunds)) })
                continue
            }
            next += refundSteps(LinkOperation(surplus, of: payment, isRepeat: true)!, state) {
                $0.command(for: surplus)
            }
        }
        return next
    }

    /// The processor acts once under each key. Its answer is a step of its own: a new leader gets
    /// it by a repetition.
    private mutating func refundSteps(
        _ operation: LinkOperation, _ state: State, _ command: (Reading) -> PaymentCommand?
    ) -> [State] {
        let named = PayerCredit(
            id: operation.processor?.id ?? "", amount: operation.amount,
            currency: operation.currency?.code ?? "")
        guard let place = state.credits.firstIndex(where: { $0.money == named }),
            operation.trace.link == "link\(state.credits[place].attempt)"
        else {
            violations.insert("a refund names money that the processor does not have")
            return []
        }
        let (credit, key) = (state.credits[place], operation.trace.sequence)
        if let isMade = credit.refunds[key] {
            let readings: [Reading] =
                [isMade ? .approved() : .declined(.orderedRefusal)]
                + (world == .refunds ? [.accepted()] : [])
            return readings.map { reading in after(state) { $0.run(command(reading)) } }
        }
        if credit.isRefunded { violations.insert("a credit goes back twice") }
        let mayFail =
            world == .refunds && !state.credits.contains { $0.refunds.values.contains(false) }
        return (mayFail ? [true, false] : [!credit.isChargedBack]).map { isMade in
            var next = state
            next.credits[place].refunds[key] = isMade
            return next
        }
    }

    /// Also those of the clock and of operators.
    private func merchantSteps(_ state: State) -> [State] {
        let payment = state.payment
        switch world {
        case .code:
            return [after(state) { $0.expire() }, after(state) { $0.run(.cancel(reason: nil)) }]
        case .debit: return [after(state) { $0.expire() }]
        case .changed:
            guard payment.attempts.count == 1 else { return [] }
            guard payment.statusName == .requiresPaymentMethod else {
                return [after(state) { $0.expire() }]
            }
            return [
                after(state) {
                    $0.change(to: 700, "usd")
                    $0.ask()
                }
            ]
        case .refunds:
            var commands = payment.surpluses.map { $0.command(.retried) }
            if payment.refunds.isEmpty {
                commands.append(.refund(amount: nil, reason: nil, metadata: []))
            }
            return commands.map { command in after(state) { $0.run(command) } }
        }
    }

    private func payerSteps(_ state: State) -> [State] {
        if world == .debit, let credit = state.credits.first {
            var next = state
            next.credits[0].isChargedBack = !credit.isRefunded
            return [next]
        }
        guard state.credits.count < 2 else { return [] }
        let errors: [Int64] = world == .code && state.credits.isEmpty ? [0, -1, 1] : [0]
        return state.payment.attempts.flatMap { attempt in
            errors.map { error in
                var next = state
                let money = PayerCredit(
                    id: "E\(state.credits.count)", amount: attempt.amount + error,
                    currency: attempt.number == 0 ? "eur" : "usd")
                next.credits.append(Credit(attempt: attempt.number, money: money))
                return next
            }
        }
    }

    private func notices(_ state: State) -> [State] {
        state.credits.flatMap { credit in
            [after(state) { $0.hear(.received(credit.money), attempt: credit.attempt) }]
                + credit.refunds.map { key, isMade in
                    after(state) {
                        $0.hear(
                            isMade ? .done : .refused(code: "05"), of: Self.trace(key),
                            attempt: credit.attempt)
                    }
                }
        }
    }

    private static func trace(_ sequence: UInt64) -> AcquirerTrace {
        AcquirerTrace(link: "", shard: 7, sequence: sequence, transmittedAt: PayerWalk.start)
    }

    // MARK: What must hold

    private mutating func expect(_ holds: Bool, _ violation: String) {
        if !holds { violations.insert(violation) }
    }

    private mutating func check(_ state: State, hasWork: Bool) {
        let (payment, told) = (state.payment, state.walk.told)
        expect(
            (try? Payment(encoded: payment.encoded)) == payment, "a new leader reads another state")
        violations.formUnion(WaitAudit(payment).faults)
        expect(!hasWork || payment.needsLeader, "a new leader does not find its work")
        expect(
            hasWork || !payment.needsLeader || !payment.surpluses.isEmpty,
            "a new leader loads a payment that only waits")
        expect(
            hasWork || payment.status.name != .processing || payment.expires != nil,
            "it waits for ever")
        let counted = payment.attempts.compactMap(\.creditID) + payment.surpluses.map(\.credit.id)
        expect(Set(counted).count == counted.count, "a credit counts twice")
        let endCount = told.count { $0 == .paymentSucceeded || $0 == .paymentFailed }
        expect(endCount <= payment.attempts.count, "an attempt ends twice")
        expect(told.count { $0 == .chargePending } <= 1, "a charge begins twice")
        expect(
            !told.contains(.paymentCanceled) || payment.amountReceived == 0,
            "a canceled payment is paid")
        witnesses.formUnion(payment.surpluses.map(\.reason.name))
        if payment.amountReceived > 0, case .withdrawn? = payment.effects.first?.state {
            witnesses.insert("paid after its close began")
        }
        if payment.surpluses.contains(where: { $0.refunds.count > 1 }) {
            witnesses.insert("sent again")
        }
    }

    /// Reads the books, lets the leader finish, and counts the money.
    private mutating func audit(_ resting: State) {
        var state = resting
        for credit in state.credits {
            book(.capture, credit, &state)
            if credit.isChargedBack { book(.chargeback, credit, &state) }
            // A failure is in no books: without its notice, it becomes a break after some days.
            for (key, isMade) in credit.refunds where !isMade {
                state.walk.hear(.refused(code: "05"), of: Self.trace(key), attempt: credit.attempt)
            }
        }
        for surplus in state.payment.surpluses { state.walk.run(surplus.command(.retried)) }
        while violations.isEmpty, let next = leaderSteps(state).first { state = next }
        var kept: [String: Int64] = [:]
        for credit in state.credits {
            for (key, isMade) in credit.refunds where isMade {
                book(.refund, credit, &state, key: key)
            }
            if !credit.isRefunded, !credit.isChargedBack {
                kept[credit.money.currency, default: 0] += credit.money.amount
            }
        }
        let walk = state.walk
        for code in ["eur", "usd"] {
            expect(
                kept[code, default: 0] == -walk.sum(.merchantAvailable, code)
                    - walk.sum(.fees, code),
                "the payer has paid another sum than the merchant has got")
            let passing: [LedgerAccount] = [
                .suspense, .acquirerReceivable, .processorClearing, .merchantPending, .disputeHold,
            ]
            expect(passing.allSatisfy { walk.sum($0, code) == 0 }, "money is left on its way")
        }
        if walk.payment.surpluses.contains(where: { $0.state == .reclaimed }) {
            witnesses.insert("reclaimed")
        }
    }

    private mutating func book(
        _ kind: BookLine.Kind, _ credit: Credit, _ state: inout State, key: UInt64? = nil
    ) {
        let line = state.walk.line(
            kind, credit.money, of: key.map(Self.trace), attempt: credit.attempt)
        expect(state.walk.book(line, attempt: credit.attempt) == nil, "a true line becomes a break")
    }
}
