import Payments
import Primitives
import Records

/// A daily subscriber who is deleted while many periods behind. A split and a restore meet the
/// late drafts of those periods, if the cluster commits slowly enough.
struct DeletedSubscriber {
    let office: BillingOffice
    let periodCount: Int
    private var run: SimulationRun { office.run }

    func play() throws {
        try run.operations.backUp()
        // The first renewal waits for its link, and holds back the others.
        run.injector.setDark(true)
        try run.world.run(for: .seconds(1))
        try run.calendar.pass(days: Int64(periodCount))
        run.gateway.hooks.meetsErasures = true
        office.debtors = office.scope.customers
        for one in try office.readAll().subscriptions {
            office.client.send("DELETE", "/v1/customers/\(one.customer)", "")
        }
        try office.awaitAnswers()
        run.injector.setDark(false)
        try run.operations.split(office.scope.merchant)
        countIfDrafting("late_drafts_split")
        try run.world.run(for: Operations.archiving)
        var order = RestoreOrder()
        order.whileArchiveIsDown = {
            try run.world.run(for: .milliseconds(500))
            countIfDrafting("late_drafts_restored")
        }
        try run.operations.restore(order)
    }

    /// `BillingChecks` requires one invoice for each period. These must also stay drafts.
    func violations(in books: BillingBooks) -> [String] {
        guard let end = books.subscriptions.first?.status.ended else { return [] }
        return books.invoices
            .filter { $0.created > end && ($0.status != .draft || $0.autoAdvance) }
            .map { "P2 \($0.id) of a deleted customer is \($0.status), and \($0.collection)" }
    }

    private func countIfDrafting(_ name: String) {
        if !office.witness.drafting.isDisjoint(with: office.scope.customers) { office.count(name) }
    }
}
