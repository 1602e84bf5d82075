import Chaos
import Payments
import Primitives
import Records

/// A subscriber of a merchant that gets pauses. Its renewals have to wait, and are then charged
/// once each, in order, and at their first attempt.
final class PausedSubscriber {
    private unowned let run: SimulationRun
    private let office: BillingOffice
    private let officer: RiskOfficer
    /// The invoices whose attempts may have begun before a pause.
    private var begun: (pause: Control, invoices: Set<InvoiceID>)?
    private var settled: BillingBooks?
    private var found: [String] = []

    init(of merchant: MerchantID, key: String, _ officer: RiskOfficer, _ run: SimulationRun) {
        (self.run, self.officer) = (run, officer)
        let client = ShopClient(
            run.gateway, origin: WorldBalancer.origin, secretKey: key, name: "paused")
        office = BillingOffice(of: merchant, client, isUndisturbed: false, run)
    }

    func enroll() throws {
        func make(_ path: String, _ form: String) throws -> String {
            try office.ask("/v1/" + path, form)["id"]?.text ?? ""
        }
        let card = "pm_card_visa"
        let payer = try make(
            "customers", "payment_method=\(card)&invoice_settings[default_payment_method]=\(card)")
        office.add(customer: payer)
        // That step may bring months, whose daily renewals cost as much as dozens of other seeds.
        let interval = run.scenario.has(.dayEnd) ? "week" : "day"
        // Small, so that it leaves a daily volume to the shop's sales.
        let plan = try make(
            "plans", "amount=1303&currency=usd&interval=\(interval)&product[name]=News")
        _ = try make(
            "subscriptions", "customer=\(payer)&items[0][plan]=\(plan)&trial_period_days=1")
    }

    func look() throws {
        guard let pause = officer.known[.pause] else { return }
        let invoices = try office.readAll().invoices
        if invoices.contains(where: { $0.control != nil }) { run.count("renewal_waited") }
        try officer.look()
        // A copy may adopt a charge from before the pause at any time.
        guard officer.known[.pause] == pause, run.operations.restoreCount == 0 else { return }
        guard let begun, begun.pause == pause else {
            return self.begun = (pause, Set(invoices.filter { $0.status != .draft }.map(\.id)))
        }
        for one in invoices where one.amountPaid > 0 && !begun.invoices.contains(one.id) {
            found.append("P2 \(one.id) was charged under a pause")
        }
    }

    /// Once the pause and the daily volume are lifted.
    func finish() throws {
        // The manual's time for a renewal to notice that.
        try run.calendar.pass(hours: 1)
        let books = try office.settle()
        settled = books
        try office.cancelAll(in: books)
    }

    func violations(in books: Books) throws -> [String] {
        try found + BillingChecks(office.readAll(), books, office).violations(settled: settled)
    }
}
