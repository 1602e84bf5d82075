import Clearing
import Connectors
import Payments
import Primitives

/// Visits every order in which a chargeback of a whole payment, its reversal and a second
/// chargeback are told. Each notice comes any number of times, and each line once.
struct DisputeExplorer {
    /// The way in which a processor names the second chargeback.
    enum Naming: CaseIterable {
        /// As Adyen does, whose notice may also lack the case.
        case sameCase, noCase
        /// As Stripe does, whose disputes are listed with each fetch.
        case ownCase
    }

    private let naming: Naming
    private(set) var stateCount = 0
    private(set) var violations: Set<String> = []
    private(set) var witnesses: Set<String> = []

    private static let amount: Int64 = 1000

    private struct State: Hashable {
        var held = HeldPayment.captured
        /// Of the three steps, those that the processor has taken.
        var stepCount = 0
        /// The steps whose lines were read.
        var read: Set<Int> = []
        /// The sum of the lines that are breaks.
        var unpaired: Int64 = 0
        /// Whether the last line came before the reversal's.
        var isOvertaken = false
    }

    init(_ naming: Naming) { self.naming = naming }

    mutating func explore() {
        var first = State()
        first.held.read(.capture, "c", Self.amount)
        var (seen, frontier) = (Set<State>(), [first])
        while let state = frontier.popLast() {
            let told = (0..<state.stepCount).map { telling($0, state) }
            let listed = naming == .ownCase ? told.filter { $0 != state } : []
            let due = lineSteps(state) + listed
            check(state, isAtRest: due.isEmpty)
            var further = state
            further.stepCount = min(3, state.stepCount + 1)
            for next in due + told + [further] where seen.insert(next).inserted {
                frontier.append(next)
            }
        }
        stateCount = seen.count
    }

    private func telling(_ step: Int, _ state: State) -> State {
        let second: (String, ProcessorDispute.Stage) =
            switch naming {
            case .sameCase: ("d", .lost)
            case .noCase: ("psp", .lost)
            case .ownCase: ("e", .open)
            }
        let (id, stage) = [("d", .open), ("d", .won), second][step]
        let dispute = ProcessorDispute(
            id: id, stage: stage, amount: BookAmount(Self.amount, "usd"), namesCase: id != "psp")
        var next = state
        next.held.hear(.disputed(dispute))
        return next
    }

    private mutating func lineSteps(_ state: State) -> [State] {
        let lines: [(kind: BookLine.Kind, id: String, amount: Int64)] = [
            (.chargeback, "d", -Self.amount), (.chargebackReversed, "d", Self.amount),
            naming == .ownCase
                ? (.chargeback, "e", -Self.amount) : (.secondChargeback, "d", -Self.amount),
        ]
        var steps: [State] = []
        for (step, line) in lines.prefix(state.stepCount).enumerated()
        where !state.read.contains(step) {
            var next = state
            next.read.insert(step)
            if step == 2, !state.read.contains(1) { next.isOvertaken = true }
            if next.held.read(line.kind, line.id, line.amount) != nil {
                // The treasury tries such a line again.
                guard naming != .ownCase else {
                    witnesses.insert("a line waits for its case")
                    continue
                }
                next.unpaired += line.amount
                if next.unpaired == 0 { witnesses.insert("two breaks cancel out") }
            }
            steps.append(next)
        }
        return steps
    }

    private mutating func check(_ state: State, isAtRest: Bool) {
        let payment = state.held.payment
        let fee = Fixture.fees.fee(for: Money(minorUnits: Self.amount, currency: Fixture.usd))
        let borne = Self.amount - fee - state.held.credit(.merchantAvailable)
        if borne > Self.amount { violations.insert("the merchant bears it twice") }
        if payment.disputes.count > (state.stepCount + 1) / 2 {
            violations.insert("more disputes than chargebacks")
        }
        if payment.disputes.count == 2 { witnesses.insert("a second dispute") }
        guard isAtRest else { return }
        if state.read.count < state.stepCount || state.unpaired != 0 && !state.isOvertaken {
            violations.insert("a line stays a break")
        }
        if borne != Self.amount * Int64(state.stepCount % 2) || payment.loss != 0 {
            violations.insert("the processor and the ledger disagree")
        }
    }
}
