import Payments
import Records

/// Of three subscribers, one owes a balance and one a pending item. The original collects both with
/// invoices that a restore loses, so the copy puts them on the next renewals.
struct LostDebts {
    let office: BillingOffice
    let shop: BillingShop
    private var run: SimulationRun { office.run }

    func play() throws {
        for _ in 0..<3 { try shop.addSubscriber(every: "week") }
        let debtors = try office.readAll().subscriptions.prefix(2).map(\.customer)
        guard debtors.count == 2 else { return }
        _ = try office.ask("/v1/customers/\(debtors[0])", "balance=500")
        _ = try office.ask("/v1/invoiceitems", "customer=\(debtors[1])&amount=500&currency=usd")
        try run.operations.backUp()
        try run.world.run(for: Operations.archiving)
        var order = RestoreOrder()
        order.whileArchiveIsDown = { for customer in debtors { try collect(from: customer) } }
        try run.operations.restore(order)
        try office.pass(days: 8)
        // A renewal is drafted, finalized, and held after a wait. Each step needs a jump.
        for _ in 0..<3 {
            try office.pass(days: 1)
            try run.world.run(for: .seconds(1))
        }
        for invoice in try office.readAll().invoices where invoice.reason == .cycle {
            let isDebtor = debtors.contains(invoice.customer)
            if invoice.collection == .held {
                office.count("lost_debt_held")
                _ = try office.ask("/v1/customers/\(invoice.customer)", "balance=-500")
                try office.confirmRestores()
                _ = try office.ask("/v1/invoices/\(invoice.id)/pay", "")
                if !isDebtor { run.gateway.fail("P3 \(invoice.id) was held") }
            } else if isDebtor, invoice.paidAt != nil {
                run.gateway.fail("P2 \(invoice.id) has collected a debt again")
            }
        }
    }

    private func collect(from customer: CustomerID) throws {
        let form = "customer=\(customer)"
        let card = try office.ask("/v1/payment_methods/pm_card_discover/attach", form)
        let invoice = try office.ask(
            "/v1/invoices", form + "&pending_invoice_items_behavior=include")
        _ = try office.ask(
            "/v1/invoices/\(invoice["id"]?.text ?? "")/pay",
            "payment_method=\(card["id"]?.text ?? "")")
    }
}
