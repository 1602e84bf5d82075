import Payments
import Primitives
import Records

/// A shop that sells subscriptions, each at a price of its own, and changes and cancels them.
final class BillingShop {
    private struct Sold {
        let id: String
        let item: String
        let customer: String
    }

    private let office: BillingOffice
    /// The daily and the weekly one come first, and are never canceled.
    private var sold: [Sold] = []
    /// Two daily ones.
    private var quitters: [Sold] = []
    private var priceCount = 0
    private var client: ShopClient { office.client }

    private static let cards = ["mastercard", "amex", "visa", "visa", "visa_debit"]

    init(_ office: BillingOffice) { self.office = office }

    func open() throws {
        for interval in ["day", "week"] { try addSubscriber(every: interval) }
        subscribe(every: "month")
        subscribe(every: "month", "&trial_period_days=14")
        subscribe(every: "week")
        try addDebtor()
        let count = sold.count
        for _ in 0..<2 { subscribe(every: "day") }
        try office.awaitAnswers()
        (quitters, sold) = (Array(sold[count...]), Array(sold[..<count]))
    }

    func addSubscriber(every interval: String) throws {
        subscribe(every: interval)
        try office.awaitAnswers()
    }

    /// Cancels one at once, and one for the end of its period.
    func cancelQuitters() {
        guard let first = quitters.first, let last = quitters.last else { return }
        client.send("DELETE", "/v1/subscriptions/\(first.id)", "")
        client.send("POST", "/v1/subscriptions/\(last.id)", "cancel_at_period_end=true") {
            [office] answer in
            let item = answer["items"]?["data"]?.elements.first
            guard let end = (item?["current_period_end"] ?? answer["current_period_end"])?.integer,
                end < answer["canceled_at"]?.integer ?? 0
            else { return }
            office.count("canceled_later_behind")
        }
    }

    /// Its first invoice after the trial fails, and is retried until the subscription ends.
    func addDebtor() throws {
        subscribe(every: "month", "&trial_period_days=5", card: "chargeCustomerFail")
        try office.awaitAnswers()
    }

    /// Sends a request, which the next fault may meet.
    func act() {
        guard let one = client.pick(Array(sold.dropFirst(2))) else {
            return subscribe(every: "month")
        }
        let (path, quantity) = ("/v1/subscriptions/\(one.id)", client.pick([1, 2, 3]) ?? 1)
        let change = "items[0][id]=\(one.item)&items[0][quantity]=\(quantity)"
        let acts: [(String, () -> Void)] = [
            ("subscribed", { self.subscribe(every: "month") }),
            ("changed", { self.client.send("POST", path, change) }),
            (
                "changed_and_billed",
                { self.client.send("POST", path, change + "&proration_behavior=always_invoice") }
            ),
            ("canceled_later", { self.client.send("POST", path, "cancel_at_period_end=true") }),
            ("canceled", { self.client.send("DELETE", path, "") }),
        ]
        guard let (name, act) = client.pick(acts) else { return }
        if name.hasPrefix("canceled") { sold.removeAll { $0.id == one.id } }
        office.count(name)
        act()
    }

    /// Halves the amounts of the daily subscription's next invoices.
    func changeUnseen() throws {
        create("/v1/coupons", "percent_off=50&duration=forever") { [self] coupon, _ in
            create("/v1/customers/\(sold[0].customer)", "coupon=\(coupon)") { _, _ in }
        }
        try office.awaitAnswers()
    }

    /// Pays the invoices whose attempts an outage has put off.
    func payInterrupted(in books: BillingBooks) throws {
        for invoice in books.invoices where !office.debtors.contains(invoice.customer) {
            guard case .scheduled = invoice.collection else { continue }
            client.send("POST", "/v1/invoices/\(invoice.id)/pay", "")
        }
        try office.awaitAnswers()
    }

    /// Pays the debtors' open invoices with new cards.
    func payDebts(in books: BillingBooks) throws {
        for invoice in books.invoices
        where invoice.status == .open && office.debtors.contains(invoice.customer) {
            guard case .scheduled = invoice.collection else { continue }
            office.count("debt_paid_in_lost_time")
            let attach = "/v1/payment_methods/pm_card_discover/attach"
            create(attach, "customer=\(invoice.customer)") { [self] card, _ in
                client.send("POST", "/v1/invoices/\(invoice.id)/pay", "payment_method=\(card)")
            }
        }
        try office.awaitAnswers()
    }

    private func subscribe(every interval: String, _ more: String = "", card given: String? = nil) {
        let (card, amount) = (given ?? Self.cards[priceCount % Self.cards.count], 1001 + priceCount)
        priceCount += 1
        let price =
            "currency=usd&unit_amount=\(amount)&recurring[interval]=\(interval)"
            + "&product_data[name]=Plan"
        create("/v1/prices", price) { [self] price, _ in
            create("/v1/customers", "name=Ada") { [self] customer, _ in
                office.add(customer: customer, isDebtor: given != nil)
                let attach = "/v1/payment_methods/pm_card_\(card)/attach"
                create(attach, "customer=\(customer)") { [self] method, _ in
                    let form =
                        "customer=\(customer)&default_payment_method=\(method)"
                        + "&items[0][price]=\(price)" + more
                    create("/v1/subscriptions", form) { [self] id, answer in
                        let item = answer["items"]?["data"]?.elements.first?["id"]?.text ?? ""
                        if given == nil {
                            sold.append(Sold(id: id, item: item, customer: customer))
                        }
                    }
                }
            }
        }
    }

    private func create(
        _ path: String, _ form: String, _ next: @escaping (String, JSONText) -> Void
    ) {
        let run = office.run
        client.send("POST", path, form) { answer in
            if let id = answer["id"]?.text { return next(id, answer) }
            // A restore may have lost an object of the request before.
            let isMissing = answer["error"]?["code"]?.text == "resource_missing"
            let mayBeLost = run.operations.isRestoring || run.operations.restoreCount > 0
            let isDeclined = answer["error"]?["type"]?.text == "card_error"
            guard self.office.isUndisturbed || !(isMissing && mayBeLost || isDeclined) else {
                return
            }
            run.gateway.fail("P1 \(path): \(answer["error"]?["message"]?.text ?? "")")
        }
    }
}
