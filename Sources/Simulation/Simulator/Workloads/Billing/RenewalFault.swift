import Primitives
import Topology

/// A fault that begins within the milliseconds in which due invoices are collected.
enum RenewalFault: String, CaseIterable {
    case dark, crash, partition

    /// Lets ten days pass, the first nine of them at once and under a fault, if there is one.
    static func live(under fault: Self?, at office: BillingOffice) throws {
        let run = office.run
        if let fault {
            run.calendar.begin(days: 9)
            try fault.strike(office)
            try run.desk.wait("the orders") {
                run.operations.orders.isAtRest && run.gateway.topology.splits.isEmpty
            }
        }
        try office.pass(days: fault == nil ? 9 : 0)
        // Interrupted attempts are repeated.
        try office.pass(days: 1)
    }

    private func strike(_ office: BillingOffice) throws {
        let (world, injector) = (office.run.world, office.run.injector)
        let span: Int64 = office.client.pick([20_000, 100_000, 400_000]) ?? 0
        try world.run(for: .microseconds(Int64.random(in: 0...span, using: &office.client.random)))
        office.count("fault_\(self)")
        switch self {
        case .crash: injector.killLeader(of: office.scope.merchant)
        case .dark:
            injector.setDark(true)
            try world.run(for: .seconds(3))
            injector.setDark(false)
        case .partition:
            guard let leader = injector.leader(of: office.scope.merchant) else { return }
            injector.cutOff(leader, for: .seconds(4))
            try world.run(for: .seconds(4))
        }
    }
}
