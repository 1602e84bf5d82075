import Chaos
import Payments
import Primitives

/// A live shop that saves its customers' cards on processors' pages, and charges them later.
final class CardShop {
    struct Method {
        let id: String
        let customer: String
        let card: PayerCard
    }

    let merchant: MerchantID
    let client: ShopClient
    /// With the merchant's key for test mode.
    let tester: ShopClient
    private unowned let gateway: GatewayWorld
    private let book: CardBook
    private let payers: CardPayers
    private(set) var customers: [String] = []
    /// The cards that it has seen attached, also those that it has given up since.
    private(set) var methods: [Method] = []
    private var orders: [CardOrder] = []
    private var requests: [(order: CardOrder, path: String, form: String, key: String)] = []
    private let refundsAll: Bool

    static let plainNumber = "4242424242424242"
    /// Its issuer wants the payer for every payment.
    private static let challengedNumber = "4000002760003184"
    /// The last ones are challenged when they are saved, listed late by Adyen, and declined.
    private static let numbers =
        Array(repeating: plainNumber, count: 4) + Array(repeating: challengedNumber, count: 3)
        + ["4000002500003155", "4111111145551142", "4000000000000002"]
    private static let returnURL = "&return_url=https://shop.example"
    private static let payments = "/v1/payment_intents"
    private static let setups = "/v1/setup_intents"

    init(
        _ plan: WorkloadPlan, offset: Int, _ run: SimulationRun, _ book: CardBook,
        _ payers: CardPayers
    ) {
        (gateway, self.book, self.payers) = (run.gateway, book, payers)
        merchant = run.merchant(of: plan, offset: offset).id
        client = run.client(for: plan, offset: offset, isLive: true)
        tester = run.client(for: plan, offset: offset)
        refundsAll = plan.options.flag("refunds")
        // An object may be erased, or lost by a restore.
        client.refusals += [404, 409]
        tester.refusals += [404]
    }

    var openCount: Int { client.openCount + tester.openCount }

    func chance(_ count: UInt64, in total: UInt64) -> Bool {
        client.random.chance(count, in: total)
    }

    func addCustomer() {
        client.send("POST", "/v1/customers", "name=Ada") { [self] in
            customers += [$0["id"]?.text].compactMap { $0 }
        }
    }

    /// Notes a payment method of the API, if it is a customer's card.
    func learn(_ method: JSONText) {
        guard let id = method["id"]?.text, let customer = method["customer"]?.text,
            let card = PayerCard(method: method), !methods.contains(where: { $0.id == id })
        else { return }
        methods.append(Method(id: id, customer: customer, card: card))
    }

    // MARK: Orders

    func save() {
        guard let customer = client.pick(customers.filter { !book.ended.contains($0) }) else {
            return
        }
        let card = book.newCard(of: customer, number: client.pick(Self.numbers)!)
        let order = book.add(client.pick([.savingPayment, .setup, .checkout])!, of: customer, card)
        let page = "&confirm=true&payment_method_data[type]=processor_page" + Self.returnURL
        switch order.kind {
        case .savingPayment:
            begin(order, Self.payments, terms(order) + "&setup_future_usage=off_session" + page)
        case .checkout:
            begin(
                order, "/v1/checkout/sessions",
                "&mode=setup&currency=usd&success_url=https://shop.example")
        default: begin(order, Self.setups, page)
        }
    }

    /// Also charges cards that are given up.
    func charge() {
        let challenged = methods.filter { book[$0.card]?.number == Self.challengedNumber }
        let preferred = chance(1, in: 3) ? client.pick(challenged) : nil
        guard let method = preferred ?? client.pick(methods) else { return save() }
        guard chance(1, in: 6) else {
            charge(method, isOffSession: chance(2, in: 3))
            return
        }
        begin(
            book.add(.secondSetup, of: method.customer, method.card), Self.setups,
            "&confirm=true&payment_method=\(method.id)" + Self.returnURL
                + "&payment_method_options[card][request_three_d_secure]=challenge")
    }

    @discardableResult
    func charge(_ method: Method, isOffSession: Bool) -> CardOrder {
        let order = book.add(.charge, of: method.customer, method.card)
        begin(
            order, Self.payments,
            terms(order) + "&confirm=true&payment_method=\(method.id)"
                + (isOffSession ? "&off_session=true" : Self.returnURL))
        return order
    }

    /// Names a card with another customer, with another shop's key, or in test mode.
    func misuse(with other: CardShop?) {
        guard let method = client.pick(methods) else { return }
        var ways = [
            ("customer", client, customers.first { $0 != method.customer }), ("mode", tester, nil),
        ]
        if let other { ways.append(("merchant", other.client, other.customers.first)) }
        let (name, sender, customer) = client.pick(ways)!
        let order = book.add(.misuse, of: customer ?? "", method.card)
        let form =
            "amount=\(order.amount)&currency=usd&confirm=true&off_session=true"
            + "&payment_method=\(method.id)" + (customer.map { "&customer=\($0)" } ?? "")
        sender.send("POST", Self.payments, form) { [self] answer in
            book.count("charge_refused_for_other_\(name)")
            guard answer["error"]?["type"]?.text != "invalid_request_error" else { return }
            gateway.fail("P5 \(method.id) was not refused for another \(name)")
        }
    }

    private func terms(_ order: CardOrder) -> String {
        "&amount=\(order.amount)&currency=usd" + (chance(1, in: 4) ? "&capture_method=manual" : "")
    }

    private func begin(_ order: CardOrder, _ path: String, _ rest: String) {
        let (form, key) = ("customer=\(order.customer)" + rest, "order-\(orders.count)")
        orders.append(order)
        requests.append((order, path, form, key))
        var first: (id: String, copyCount: Int)?
        for copy in 0..<(chance(1, in: 3) ? 2 : 1) {
            if copy > 0 { book.count("request_repeated") }
            client.send("POST", path, form, key: key) { [self] answer in
                guard let id = Self.object(in: answer)["id"]?.text else { return }
                guard let first else {
                    (first, order.path) = ((id, book.copyCount), "\(path)/\(id)")
                    return proceed(order, answer)
                }
                guard id != first.id else { return }
                let fault = "P2 one key has made \(first.id) and \(id)"
                // A restore loses a session together with its key, and the id is not derived.
                guard order.kind == .checkout, order.isLost, first.copyCount < book.copyCount else {
                    return gateway.fail(fault)
                }
                book.count("lost_checkout_made_again")
                client.send("GET", "\(path)/\(first.id)", "") { [self] in
                    if $0["error"]?["code"]?.text != "resource_missing" { gateway.fail(fault) }
                }
            }
        }
    }

    /// Sends the requests that a restore has lost again, under their keys. Their payers are gone.
    func repeatLost() {
        for (order, path, form, key) in requests where order.isLost {
            book.count("lost_\(order.kind.rawValue)_repeated")
            client.send("POST", path, form, key: key)
        }
    }

    private static func object(in answer: JSONText) -> JSONText {
        answer["error"]?["payment_intent"] ?? answer["error"]?["setup_intent"] ?? answer
    }

    /// Reads the orders that may have changed, as their events would make it do.
    func lookAtOrders() {
        for order in orders where order.status != "canceled" {
            let hasCard = methods.contains { $0.card == order.card }
            if order.status != "succeeded" || !hasCard { look(at: order) }
        }
    }

    private func look(at order: CardOrder) {
        guard let path = order.path else { return }
        client.send("GET", path, "") { [self] in proceed(order, $0) }
    }

    private func proceed(_ order: CardOrder, _ answer: JSONText) {
        let object = Self.object(in: answer)
        guard let path = order.path, let status = object["status"]?.text else { return }
        func once(_ step: String) -> Bool { order.steps.insert(step).inserted }
        func post(_ step: String, _ form: String = "") {
            client.send("POST", "\(path)/\(step)", form) { [self] in proceed(order, $0) }
        }
        if let code = answer["error"]?["code"]?.text, once(code) { book.count("error_\(code)") }
        if status != "open", let setup = object["setup_intent"]?.text {
            order.path = "\(Self.setups)/\(setup)"
            return look(at: order)
        }
        if order.status != "succeeded" { order.status = status }
        switch status {
        case "open" where once("visit"), "requires_action" where once("visit"):
            let address = object["url"] ?? object["next_action"]?["redirect_to_url"]?["url"]
            payers.send(order.card, to: address?.text ?? "") { [self] in look(at: order) }
            guard payers.hesitates, chance(1, in: 7) else { return }
            book.count("canceled_while_payer_acts")
            let delay = Int64.random(in: 0...400, using: &client.random)
            let step = status == "open" ? "expire" : "cancel"
            gateway.schedule(after: .milliseconds(delay)) { post(step) }
        case "requires_payment_method" where order.steps.contains("authentication_required"):
            guard let method = methods.last(where: { $0.card == order.card }), once("confirm")
            else { return }
            post("confirm", "payment_method=\(method.id)" + Self.returnURL)
        case "requires_capture" where once("hold"):
            book.count("hold")
            post(chance(1, in: 4) ? "cancel" : "capture")
        case "succeeded": succeed(order, object, isNew: once("success"))
        default: break
        }
    }

    private func succeed(_ order: CardOrder, _ intent: JSONText, isNew: Bool) {
        if order.savesCard, let id = intent["payment_method"]?.text {
            client.send("GET", "/v1/payment_methods/\(id)", "") { [self] in learn($0) }
        }
        guard isNew else { return }
        order.succeededAt = gateway.elapsed
        book.count("\(order.kind.rawValue)_succeeded")
        if order.steps.contains("confirm") { book.count("challenge_passed_after_refusal") }
        guard order.amount > 0, let id = intent["id"]?.text, refundsAll || chance(1, in: 4) else {
            return
        }
        client.send("POST", "/v1/refunds", "payment_intent=\(id)&amount=500") { [self] in
            if $0["error"] == nil { book.count("refund") }
        }
    }
}
