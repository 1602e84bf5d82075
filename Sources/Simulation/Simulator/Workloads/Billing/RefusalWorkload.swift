import Acquirer
import Chaos
import Environment
import Gateway
import ISO8583
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Records
import Topology

/// Two months of `RefusedPayers`. When aimed, each ten days have a fault, and the stops and the
/// debt have to outlast a split and a restore.
final class RefusalWorkload: Workload {
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let office: BillingOffice
    private let payers: RefusedPayers
    private let faults: [RenewalFault?]
    private var settled: BillingBooks?

    /// A link may take this long to come back after a fault.
    private static let linkRecovery = Duration.seconds(15)

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, office) = (plan, run, BillingOffice(plan, run))
        payers = RefusedPayers(office, code: ResponseCode(plan.options["code"] ?? "") ?? .lostCard)
        faults = RenewalFault.allCases.shuffled(using: &office.client.random)
            .map { plan.isAimed ? $0 : nil }
    }

    var counts: [String: Int] { office.counts }

    func play() throws {
        try run.desk.wait("the upgrade") { run.gateway.topology.version.supports(.cardStops) }
        try run.awaitVersion()
        // The bank's order returns the newest debit, which may be another workload's.
        try payers.enroll(returnsAtOnce: !office.isUndisturbed)
        try office.rest()
        try stopCards()
        let bank = run.counterparts.processor(.sepa)
        if office.isUndisturbed { bank?.tell("dispute count 1") }
        if plan.isAimed { run.operations.orders.split(at: office.scope.merchant.stem.slot) }
        // A lift at another link ends no stop.
        try live(under: faults[0], lifting: bank?.link.name)
        try run.desk.wait("the return's invoice") {
            if payers.hasLostWork { return true }
            let books = try office.readAll()
            return books.invoices.contains(where: \.lines.isEmpty) || payers.giveUpDebit(in: books)
        }
        if plan.isAimed {
            _ = try run.operations.backUp()
            try run.world.run(for: Operations.archiving)
            try run.operations.restore()
            payers.losslessRestoreCount += 1
        }
        try office.closeWindow()
        try payers.prepareRecovery(office.readAll(), Books.read(run))
        try payers.recover()
        try live(under: faults[1])
        try payers.recover()
        try office.rest()
        for _ in 0..<5 where try !office.isUndisturbed && payers.hasUnpaidPage(in: office.readAll())
        {
            try run.awaitCalm()
            try run.world.run(for: Self.linkRecovery)
            try payers.recover()
            try office.rest()
        }
        payers.expectLift(after: try Books.read(run))
        try live(under: faults[2], lifting: run.counterparts.hostLink.name)
        if plan.isAimed { try live(under: faults[0]) }
    }

    func finish() throws {
        try office.closeWindow()
        if !plan.isAimed || !office.isUndisturbed { try live(under: nil) }
        let books = try office.readAtRest()
        settled = books
        try office.cancelAll(in: books)
    }

    func violations(in books: Books) throws -> [String] {
        if let settled { payers.check(settled, books) }
        var checks = BillingChecks(try office.readAll(), books, office)
        checks.hasStops = true
        return payers.violations + checks.violations(settled: settled)
    }

    /// The host declines the payers' renewals, until the gateway has heard that of each.
    private func stopCards() throws {
        var isOver = false
        let issuer = run.world.spawn("the issuer") { [self] in
            // A host that starts again has forgotten the order.
            while !isOver {
                let host = run.gateway.host
                decline(Dictionary(payers.amounts.map { ($0, payers.code) }) { $1 })
                _ = try run.gateway.run(forCalm: .seconds(60)) {
                    isOver || run.gateway.host !== host
                }
            }
            decline([:])
        }
        try live(under: plan.isAimed ? office.client.pick([.crash, .partition]) : nil)
        for round in 0..<4
        where try !office.isUndisturbed && !payers.areStopped(in: Books.read(run)) {
            try run.awaitCalm()
            if round > 0 { try run.world.run(for: Self.linkRecovery) }
            try office.closeWindow()
            try live(under: nil)
        }
        isOver = true
        try run.desk.wait("the issuer") { issuer.isDone }
    }

    private func decline(_ codes: [Int64: ResponseCode]) {
        guard let host = run.gateway.host else { return }
        run.gateway.acquirer.incarnation?.loop.start(host) { $0.declinesByAmount = codes }
    }

    /// - Parameter link: one whose stops the operator lifts meanwhile.
    private func live(under fault: RenewalFault?, lifting link: String? = nil) throws {
        if let link {
            // A node's clock may have run ahead at the decline.
            let until = run.calendar.now.advanced(byMilliseconds: CivilDay.milliseconds)
            let lift = StopLift(
                link: link, from: Timestamp(milliseconds: 0), until: until, onlyCounts: false)
            run.operations.orders.repeatUntilDone("a lift") {
                (try? await MoneyOperations($0).lift(lift)) != nil
            }
        }
        try RenewalFault.live(under: fault, at: office)
    }
}
