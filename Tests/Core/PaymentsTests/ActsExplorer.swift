import Clearing
import Connectors
import Payments
import Primitives

/// A hold of 1000 at a processor, which hears notices and lines as a shard does.
struct HeldPayment: Hashable {
    private(set) var payment: Payment
    private(set) var nextSequence: UInt64 = 0
    var now = Fixture.start
    var version = SupportedVersions.current.newest
    var link = "east"
    private var arrangement = Arrangement()
    /// The ids of the captures that have failed before they were adopted.
    private var failedCaptures: Set<String> = []

    /// Before any answer.
    init(asking arrangement: Arrangement, version: ClusterVersion? = nil) {
        payment = Walk(.manual).payment
        self.arrangement = arrangement
        if let version { self.version = version }
        run(.confirm(method: nil))
    }

    init(captureBefore: Timestamp? = nil, version: ClusterVersion? = nil) {
        self.init(asking: Arrangement(), version: version)
        let facts = ProcessorFacts(id: "psp", captureBefore: captureBefore)!
        run(.processor(.identified(attempt: 0, facts)))
        run(.answered(.authorization(attempt: 0), .approved(code: "", .absent)))
    }

    static var captured: HeldPayment {
        var held = HeldPayment()
        held.run(.capture(amount: nil))
        held.run(.effectAcknowledged(number: 0))
        return held
    }

    private var context: DecisionContext {
        var context = DecisionContext(
            now: now, link: link, fees: Fixture.fees, clusterVersion: version)
        context.arrangement = arrangement
        return context
    }

    /// The attempt's, or that of our refund with this number.
    func reference(refund: Int? = nil, about message: AcquirerTrace? = nil) -> ProcessorReference {
        let first = payment.attempts[0].trace
        let trace = refund.map { payment.refunds[$0].trace } ?? message ?? first
        return ProcessorReference(trace, of: first, stem: payment.id.stem)
    }

    @discardableResult
    mutating func run(_ command: PaymentCommand) -> Result<[PaymentEvent], Refusal> {
        var traces = TraceAllocator(shard: 7, next: nextSequence)
        let decision = payment.decide(command, in: context, traces: &traces)
        nextSequence = traces.next
        apply((try? decision.get()) ?? [])
        return decision
    }

    mutating func run(_ input: PaymentInput) {
        for case let command? in [input.first, input.command] { run(command) }
    }

    /// Returns the kind of its break.
    @discardableResult
    mutating func hear(
        _ fact: ProcessorNotice.Fact, refund: Int? = nil, about message: AcquirerTrace? = nil,
        id: String? = nil
    ) -> ClearingBreak.Kind? {
        let sent = ProcessorNotice(reference(refund: refund, about: message), fact, id: id)
        guard let notice = try! ProcessorNotice(encoded: sent.encoded).known(in: version) else {
            return nil
        }
        guard notice.needsBooks(for: payment.attempts[0], of: payment) else {
            run(notice.input(for: payment.attempts[0], of: payment))
            return nil
        }
        guard case .captured(let capture) = notice.fact else {
            return clear { try $0.take(notice, attempt: 0) }
        }
        if failedCaptures.contains(capture.id) { return nil }
        if let kind = clear({ try $0.take(notice, attempt: 0) }) { return kind }
        if PaymentClearing(payment, in: context).isUnadoptedFailure(capture, attempt: 0) {
            failedCaptures.insert(capture.id)
        }
        return nil
    }

    @discardableResult
    mutating func read(_ kind: BookLine.Kind, _ id: String, _ amount: Int64, refund: Int? = nil)
        -> ClearingBreak.Kind?
    {
        let line = BookLine(
            kind, reference: reference(refund: refund), id: id, net: BookAmount(amount, "usd"),
            attemptID: "psp")
        let hasFailed =
            failedCaptures.contains(id)
            && PaymentClearing(payment, in: context).mayBeOfUnadoptedFailure(line, attempt: 0)
        return clear { _ = try $0.take(line, attempt: 0, hasFailed: hasFailed) }
    }

    private mutating func clear(_ step: (inout PaymentClearing) throws -> Void)
        -> ClearingBreak.Kind?
    {
        var clearing = PaymentClearing(payment, in: context)
        do { try step(&clearing) } catch {
            guard case LineFault.broken(let kind, _) = error else { return .late }
            return kind
        }
        apply(clearing.events)
        return nil
    }

    private mutating func apply(_ events: [PaymentEvent]) {
        for event in events { payment.mustEvolve(try! PaymentEvent(encoded: event.encoded)) }
    }

    /// The merchant's money, of one account of the ledger.
    func credit(_ account: LedgerAccount) -> Int64 {
        var sums = LedgerBalances()
        for entry in payment.ledger { sums.post(entry) { _ in true } }
        return -sums[account]
    }
}

extension ProcessorMovement {
    init(_ id: String, _ amount: Int64, _ state: State = .done, of attempt: String = "psp") {
        self.init(id: id, amount: BookAmount(amount, "usd"), state: state, attemptID: attempt)!
    }
}

/// Visits every order in which a processor's own capture and refunds, and one of ours, are made
/// and told. All refunds have one amount, and each notice may come any number of times.
struct ActsExplorer {
    /// Whether the line of our refund has its reference.
    let hasReferences: Bool
    private(set) var stateCount = 0
    private(set) var violations: Set<String> = []
    private(set) var witnesses: Set<String> = []

    private static let captured: Int64 = 900
    private static let part: Int64 = 300

    private struct State: Hashable {
        var held = HeldPayment()
        /// The ids of the refunds that the processor has made. Only "a" may fail.
        var made: Set<String> = []
        var hasFailed = false
        /// The lines that were read.
        var read: Set<String> = []
        /// The lines of "a" that are breaks: +1 for the refund's, -1 for its return's.
        var unpaired = 0
        /// The number of our refund.
        var ours: Int?
        var isOnWire = false
    }

    init(hasReferences: Bool) { self.hasReferences = hasReferences }

    mutating func explore() {
        var (seen, frontier) = (Set<State>(), [State()])
        while let state = frontier.popLast() {
            let due = lineSteps(state) + ourSteps(state)
            check(state, isAtRest: due.isEmpty)
            for next in due + optionalSteps(state) where seen.insert(next).inserted {
                frontier.append(next)
            }
        }
        stateCount = seen.count
    }

    private func after(_ state: State, _ step: (inout State) -> Void) -> State {
        var next = state
        step(&next)
        return next
    }

    private func optionalSteps(_ state: State) -> [State] {
        var next = [after(state) { $0.held.hear(.captured(.init("c", Self.captured))) }]
        if let id = ["a", "b"].first(where: { !state.made.contains($0) }) {
            next.append(after(state) { $0.made.insert(id) })
        }
        if state.made.contains("a") { next.append(after(state) { $0.hasFailed = true }) }
        for id in state.made.subtracting(["ours"]) {
            next.append(after(state) { $0.held.hear(.refunded(.init(id, Self.part))) })
        }
        if state.hasFailed {
            next.append(after(state) { $0.held.hear(.refunded(.init("a", Self.part, .failed))) })
        }
        if state.made.contains("ours") {
            next.append(after(state) { $0.held.hear(.done, refund: state.ours, id: "ours") })
        }
        if state.ours == nil, state.held.payment.amountRefundable > 0 {
            next.append(
                after(state) {
                    $0.ours = state.held.payment.refunds.count
                    $0.held.run(.refund(amount: Self.part, reason: nil, metadata: []))
                })
        }
        return next
    }

    /// Our refund is sent, arrives at any later time, and is answered.
    private func ourSteps(_ state: State) -> [State] {
        if state.isOnWire {
            return [after(state) { ($0.isOnWire, $0.made) = (false, state.made.union(["ours"])) }]
        }
        guard let effect = state.held.payment.nextEffect else { return [] }
        guard state.made.contains("ours") else { return [after(state) { $0.isOnWire = true }] }
        let operation = LinkOperation(effect, of: state.held.payment, isRepeat: false)!
        let input = Reading.approved(ProcessorFacts(id: "ours")).input(for: effect, operation)!
        return [after(state) { $0.held.run(input) }]
    }

    private mutating func lineSteps(_ state: State) -> [State] {
        var lines: [(name: String, kind: BookLine.Kind, id: String, amount: Int64)] = [
            ("c", .capture, "c", Self.captured)
        ]
        if state.read.contains("c") { lines += state.made.map { ($0, .refund, $0, -Self.part) } }
        if state.hasFailed, state.read.contains("a") {
            lines.append(("back", .refundReturned, "a", Self.part))
        }
        var steps: [State] = []
        for line in lines where !state.read.contains(line.name) {
            var next = state
            next.read.insert(line.name)
            let refund = line.id == "ours" && hasReferences ? state.ours : nil
            if let kind = next.held.read(line.kind, line.id, line.amount, refund: refund) {
                if line.id == "a", state.hasFailed {
                    next.unpaired += line.kind == .refund ? 1 : -1
                } else {
                    violations.insert("a break \(kind) of the line \(line.name)")
                }
            }
            steps.append(next)
        }
        return steps
    }

    private mutating func check(_ state: State, isAtRest: Bool) {
        let payment = state.held.payment
        if payment.refunds.count(where: { $0.state != .requested }) > state.made.count {
            violations.insert("more refunds are booked than were made")
        }
        if payment.refund(withID: "ours")?.isAdopted == true {
            witnesses.insert("ours exists beside its match")
        }
        guard isAtRest else { return }
        if state.unpaired != 0 { violations.insert("a break stays without its opposite") }
        if state.ours != nil, !state.made.contains("ours") {
            witnesses.insert("a match spares ours")
        }
        if (try? Payment(encoded: payment.encoded)) != payment {
            violations.insert("no round trip")
        }
        let refunded = Self.part * Int64(state.made.count - (state.hasFailed ? 1 : 0))
        let fee = Fixture.fees.fee(for: Money(minorUnits: Self.captured, currency: Fixture.usd))
        if payment.amountRefunded != refunded || state.held.credit(.merchantPending) != 0
            || state.held.credit(.merchantAvailable) != Self.captured - fee - refunded
        {
            violations.insert("the processor and the ledger disagree")
        }
    }
}
