import Chaos
import Payments
import Primitives

/// Clients pay while rivals change the same payments, and lookers read them at every node.
final class ContentionWorkload: Workload {
    let group: ClientGroup
    let edgeFaults: EdgeFaults
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private var rivals: [SimulatedRival] = []
    private var lookers: [SimulatedLooker] = []
    private var expiredCount = 0
    /// All payments in the final books, also those of the shop's back office.
    private(set) var bookedCount: Int?

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run) = (plan, run)
        (group, edgeFaults) = (ClientGroup(plan, run), EdgeFaults(run.gateway))
        if let count = plan.options.number("asked_nodes") {
            run.gateway.askedNodeCount = min(count, run.gateway.nodes.count)
        }
    }

    var counts: [String: Int] {
        ["contended_payment": group.paymentCount, "expired_hold": expiredCount]
    }

    /// Whether no fault and no jump of a clock can delay the end of a hold.
    private var isUndisturbed: Bool {
        run.scenario.steps.isEmpty && run.scenario.load.workloads == [plan] && !plan.isAimed
            && !run.scenario.cluster.hasProcessors && run.gateway.holdSeconds <= 60
    }

    func play() throws {
        startPrograms(paymentCount: plan.size)
        if plan.isAimed { edgeFaults.start() }
        while !run.isLoadOver { try run.world.run(for: .milliseconds(250)) }
        if plan.isAimed { edgeFaults.stop() }
        for looker in lookers { looker.stop() }
    }

    private func startPrograms(paymentCount: Int) {
        let contends = plan.options.flag("rivals", else: true)
        let clients = (0..<(plan.options.number("clients") ?? 4)).map { _ in
            group.makeClient(paymentCount: paymentCount, contends: contends)
        }
        // By chance alone, no hold would expire in some seeds.
        for client in clients.dropFirst() { client.forgetsNextHold = plan.isAimed }
        for client in clients { client.start() }
        for _ in 0..<(contends ? 2 : 0) {
            rivals.append(SimulatedRival(group.makeSender("r"), clients: clients))
            rivals.last?.start()
        }
        for number in 0..<(plan.options.number("lookers") ?? 0) {
            let node = number % run.gateway.nodes.count
            lookers.append(SimulatedLooker(group.makeSender("l"), node: node))
            lookers.last?.start()
        }
    }

    private func stopBystanders() {
        for rival in rivals { rival.stop() }
        for looker in lookers { looker.stop() }
    }

    /// The clients send nothing for a while, so that the timers of a quiet link run.
    func rest(for duration: Duration) {
        let duration = min(duration, run.scenario.load.duration)
        for client in group.clients { client.sender.rest(for: duration) }
    }

    func willRestore() {
        stopBystanders()
        group.beginNewHistory()
    }

    func didRestore() { startPrograms(paymentCount: 1) }

    func finish() throws {
        // Pauses only serve to meet faults.
        for client in group.clients { client.haste = 10 }
        _ = try run.world.run(limit: run.world.elapsed + .seconds(5)) { group.isDone }
        stopBystanders()
        while !group.isDone {
            let before = group.paymentCount
            try ClientWait(run: run) { [group] in group.clients }.wait("the clients") {
                group.isDone || group.paymentCount > before
            }
        }
        try run.desk.wait("the rivals") {
            rivals.allSatisfy(\.isDone) && lookers.allSatisfy(\.isDone)
        }
        guard isUndisturbed else { return }
        try run.world.run(for: .seconds(run.gateway.holdSeconds) + GatewayChecks.expiryMax)
    }

    func violations(in books: Books) throws -> [String] {
        try group.audit()
        bookedCount = books.payments.count
        expiredCount = books.payments.count { group.owns($0) && $0.isEndedByTime }
        return group.violations(in: books, expiryMax: isUndisturbed ? GatewayChecks.expiryMax : nil)
            + (plan.isAimed ? try edgeFaults.violations() : [])
    }
}
