import Clearing
import Connectors
import Payments
import Primitives

/// Visits every order in which a shop, the processor and time end one hold, and in which that is
/// told. A look-up tells what a notice does, and either may come any number of times.
struct HoldExplorer {
    private(set) var stateCount = 0
    private(set) var violations: Set<String> = []
    private(set) var witnesses: Set<String> = []

    /// All of the hold, and a part.
    private static let amounts: [Int64] = [1000, 600]

    /// The hold at the processor.
    private enum Hold: Hashable {
        case open
        case ended(isExpiry: Bool)
        /// `isRival` for a capture in the processor's dashboard.
        case captured(Int64, isRival: Bool)
    }

    private struct State: Hashable {
        var held = HeldPayment()
        var hold = Hold.open
        /// Whether the gateway has been told of the hold's end, or its deadline has passed.
        var isKnownDead = false
        var isLineRead = false
    }

    mutating func explore() {
        var (seen, frontier) = (Set<State>(), [State()])
        while let state = frontier.popLast() {
            let due = ourSteps(state) + timeSteps(state) + lineSteps(state)
            if due.isEmpty { check(atRest: state) }
            let optional = shopSteps(state) + processorSteps(state)
            for next in due + optional where seen.insert(next).inserted { frontier.append(next) }
        }
        stateCount = seen.count
    }

    private func after(_ state: State, _ step: (inout State) -> Void) -> State {
        var next = state
        step(&next)
        return next
    }

    private mutating func shopSteps(_ state: State) -> [State] {
        var steps = [after(state) { $0.held.run(.cancel(reason: nil)) }]
        for amount in Self.amounts {
            var next = state
            guard case .success = next.held.run(.capture(amount: amount)) else { continue }
            if state.isKnownDead { violations.insert("a dead hold is captured") }
            if case .ended = state.hold { witnesses.insert("an untold end meets a capture") }
            steps.append(next)
        }
        return steps
    }

    private func processorSteps(_ state: State) -> [State] {
        switch state.hold {
        case .open:
            let ends: [Hold] =
                [.ended(isExpiry: true), .ended(isExpiry: false)]
                + Self.amounts.map { .captured($0, isRival: true) }
            return ends.map { end in after(state) { $0.hold = end } }
        case .ended(let isExpiry):
            return [
                after(state) {
                    $0.held.hear(.ended(attemptID: "psp", isExpiry: isExpiry))
                    $0.isKnownDead = true
                }
            ]
        case .captured(let amount, _):
            return [after(state) { $0.held.hear(.captured(.init("c", amount))) }]
        }
    }

    /// The deadline passes, and the payment's timer follows at any later time.
    private func timeSteps(_ state: State) -> [State] {
        guard state.held.payment.statusName == .requiresCapture,
            let deadline = state.held.payment.expires
        else { return [] }
        guard state.held.now < deadline else { return [after(state) { $0.held.run(.expire) }] }
        return [after(state) { ($0.held.now, $0.isKnownDead) = (deadline, true) }]
    }

    /// Our capture or cancel arrives, and is answered in a step of its own.
    private func ourSteps(_ state: State) -> [State] {
        guard let effect = state.held.payment.nextEffect else { return [] }
        let operation = LinkOperation(effect, of: state.held.payment, isRepeat: false)!
        let isCapture = operation.kind == .capture
        let refused = Reading.declined(Decline(reason: .generic))
        let readings: [Reading]
        switch state.hold {
        case .open:
            let end: Hold =
                isCapture ? .captured(operation.amount, isRival: false) : .ended(isExpiry: false)
            return [after(state) { $0.hold = end }]
        case .ended: readings = [isCapture ? refused : .approved()]
        case .captured where !isCapture: readings = [.notFound]
        case .captured(_, isRival: false): readings = [.approved()]
        // Stripe's answer cannot tell a rival of our amount from ours. Adyen refuses ours.
        case .captured(let amount, _):
            readings = amount == operation.amount ? [.approved(), refused] : [refused]
        }
        return readings.map { reading in
            after(state) { $0.held.run(reading.input(for: effect, operation)!) }
        }
    }

    private mutating func lineSteps(_ state: State) -> [State] {
        guard case .captured(let amount, _) = state.hold, !state.isLineRead else { return [] }
        var next = state
        next.isLineRead = true
        if next.held.read(.capture, "c", amount) != nil {
            violations.insert("the capture's line is a break")
        }
        if state.held.payment.statusName == .canceled {
            witnesses.insert("a capture is told after our cancel or refusal")
        }
        return [next]
    }

    private mutating func check(atRest state: State) {
        let payment = state.held.payment
        var (status, received, net) = (Refusal.StatusName.canceled, Int64(0), Int64(0))
        switch state.hold {
        case .open: violations.insert("the hold is left at the processor")
        case .ended: break
        case .captured(let amount, _):
            let fee = Fixture.fees.fee(for: Money(minorUnits: amount, currency: Fixture.usd))
            (status, received, net) = (.succeeded, amount, amount - fee)
        }
        if payment.statusName != status || payment.amountReceived != received
            || state.held.credit(.merchantPending) != 0
            || state.held.credit(.merchantAvailable) != net
        {
            violations.insert("\(state.hold) there, and \(payment.statusName) with us")
        }
        if (try? Payment(encoded: payment.encoded)) != payment {
            violations.insert("no round trip")
        }
    }
}
