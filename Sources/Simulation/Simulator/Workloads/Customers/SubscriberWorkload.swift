import Chaos
import Payments
import Records

/// The daily subscriptions of `load.subscriptions`, which renew whenever a day passes.
final class SubscriberWorkload: Workload {
    private unowned let run: SimulationRun
    private let office: BillingOffice
    private var settled: BillingBooks?
    private var subscribers: ChaosSubscribers { run.chaos.subscribers }

    init(_ run: SimulationRun) {
        // No plan has a workload of this size, so it never counts as the only one.
        (self.run, office) = (run, BillingOffice(WorkloadPlan(.billing, size: 0), run))
    }

    var counts: [String: Int] {
        let count = settled?.invoices.count { $0.reason == .cycle } ?? 0
        return office.counts.merging(["subscriber_renewal": count], uniquingKeysWith: +)
    }

    func open() throws {
        subscribers.enroll()
        try run.desk.wait("the subscribers' enrollment") { subscribers.areEnrolled }
        for customer in subscribers.customers { office.add(customer: customer) }
    }

    func play() {}

    func finish() throws {
        let books = try office.settle()
        settled = books
        try office.cancelAll(in: books)
    }

    func violations(in books: Books) throws -> [String] {
        let own = try office.readAll()
        let (count, total) = (own.subscriptions.count, run.scenario.load.subscriptionCount)
        let wrong = own.invoices.filter {
            $0.reason == .cycle && $0.total != ChaosSubscribers.amount
        }
        let checks = BillingChecks(own, books, office)
        for name in checks.cases where name == "lost_hold_ended" { office.count(name) }
        return checks.violations(settled: settled)
            + wrong.map { "P2 \($0.id) bills \($0.total)" }
            + (count == total ? [] : ["P1 \(count) of \(total) subscriptions exist"])
    }
}
