/// The daily subscriptions of `load.subscriptions`, which renew whenever a day passes.
final class SubscriberWorkload: Workload {
    private unowned let run: SimulationRun
    private var subscribers: ChaosSubscribers { run.chaos.subscribers }

    init(_ run: SimulationRun) { self.run = run }

    var counts: [String: Int] { ["subscriber_renewal": subscribers.renewalCount] }

    func open() throws {
        subscribers.enroll()
        try run.desk.wait("the subscribers' enrollment") { subscribers.areEnrolled }
    }

    func play() {}

    func didRestore() { subscribers.didRestore() }

    func finish() throws {
        subscribers.audit()
        try run.desk.wait("the subscribers' audit") { subscribers.areAudited }
    }

    func violations(in books: Books) -> [String] { subscribers.violations }
}
