import Chaos
import Primitives

/// The customers of `load.rate`. `ChaosRun` brings them, as on every back-end.
final class CustomerWorkload: Workload {
    private unowned let run: SimulationRun
    private var customers: ChaosCustomers { run.chaos.customers }

    init(_ run: SimulationRun) { self.run = run }

    var worksInAnyVersion: Bool { true }
    var counts: [String: Int] { ["customer": customers.traffic.paymentCount] }

    func play() {}

    func willRestore() { customers.beginNewHistories() }

    func finish() throws {
        try ClientWait(run: run) { [customers] in customers.clients }
            .wait("the customers' requests") { customers.isDone }
    }

    func violations(in books: Books) throws -> [String] {
        let end = run.world.elapsed + customers.audit(at: run.gateway.servingNodes)
        while !customers.isDone, run.world.elapsed < end {
            try run.world.run(for: .milliseconds(200))
        }
        let clients = customers.clients.filter {
            !$0.wasCutShort
                && !$0.answerTimes.contains(where: run.operations.mayHaveLost(answeredAt:))
        }
        return GatewayChecks(books.snapshot, clients: clients).clientViolations
            + (customers.isDone ? [] : ["P7 a look at a payment at rest had no answer"])
    }
}
