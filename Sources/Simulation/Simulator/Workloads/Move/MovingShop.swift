import Chaos
import Primitives
import WebWire

/// A shop with subscribers at Stripe. It changes them through the gateway, its staff does so in
/// Stripe's dashboard, and it remembers what has to follow from that.
final class MovingShop {
    final class Sold {
        let id: String
        let item: String
        let customer: String
        /// The time at which its quantity became two.
        fileprivate(set) var doubledAt: Int64?
        /// Whether nothing can keep it at Stripe through two cut-overs that are days apart.
        fileprivate(set) var mustMove = false
        /// Whether only Stripe can bill it rightly.
        fileprivate(set) var mustStay = false
        /// The time of its cancellation, for then or for its period's end.
        fileprivate(set) var canceledAt: Int64?
        /// Each is changed once at most, so that the outcome depends on no order.
        fileprivate var isChanged = false

        /// The seconds by which the test clock may have jumped while its change was under way.
        fileprivate(set) var jump: Int64 = 0

        fileprivate init(_ json: JSONValue) {
            (id, customer) = (json["id"].text ?? "", json["customer"].text ?? "")
            item = json["items"]["data"].elements.first?["id"].text ?? ""
        }
    }

    enum Past: String, CaseIterable {
        case deletedPlan = "plan_deleted"
        case reusedPlan = "plan_id_reused"
        /// Its discount expands to the new coupon, so that only the preview shows the old one.
        case reusedCoupon = "coupon_id_reused"
        case sharedID = "id_of_two_kinds"
        case ownID = "customer_with_own_id"
        case indianCard = "indian_card"
        case surcharge = "hidden_surcharge"
    }

    enum StaffAct: CaseIterable { case cancel, cancelLater, billAnew, double }

    private(set) var sold: [Sold] = []
    /// The sum of each customer's credits.
    private(set) var credits: [(customer: String, amount: Int64)] = []
    /// The subscriptions of which `customer.subscription.deleted` has come, by any way.
    private(set) var heardDeleted: Set<String> = []
    private(set) var oldEndpoint = ""
    /// The card that has become the steady subscriber's default at Stripe.
    private(set) var newCard: String?
    private(set) var hasOldCard = true
    /// A subscriber without credits or changes, the last of `credits`.
    private var steady: String { credits.last?.customer ?? "" }
    /// A lead of the test clock that the cluster is known to have.
    var knownLead: Int64 = 0
    private let office: BillingOffice
    private let stripe: WatchedStripe
    private var retryCount = 0
    private var lastHeard = Duration.zero
    private var client: ShopClient { office.client }
    private var gateway: GatewayWorld { office.run.gateway }

    private static let url = "https://moving.example/hook"
    private static let hook = "url=\(url)&enabled_events[]=*"

    init(_ office: BillingOffice, _ stripe: WatchedStripe) {
        (self.office, self.stripe) = (office, stripe)
        // Stripe's errors reach the shop: a refused key as 502.
        if office.run.scenario.has(.acquirer401) { office.client.retried.append(502) }
        if office.run.scenario.has(.acquirer500) { office.client.refusals.append(500) }
        // Days pass between two attempts here, after which an endpoint that has failed is disabled.
        let hooks = SimulatedHooks(gateway.world, name: "move", failureCountMax: 0)
        hooks.didReceive = { [unowned self] in hear($0) }
        gateway.hooks.others[Self.url] = hooks
        stripe.didNotify = { [unowned self] in if $0 == oldEndpoint { hear($1) } }
    }

    /// Waits until its server has had no event for longer than it takes to answer one.
    func awaitEvents() throws {
        try office.run.desk.wait("the shop's events") {
            gateway.world.elapsed > lastHeard + .milliseconds(450)
        }
    }

    private func hear(_ body: [UInt8]) {
        lastHeard = gateway.world.elapsed
        let event = JSONValue(parsing: body) ?? .null
        guard event["type"] == "customer.subscription.deleted" else { return }
        let id = event["data"]["object"]["id"].text ?? ""
        gateway.world.note("the shop hears the end of \(id)")
        heardDeleted.insert(id)
    }

    /// Twelve customers. One is in debt, one has two subscriptions, one has none, one has a past,
    /// and one is steady.
    func open(past: Past?) {
        let types = [
            "customer.subscription.deleted", "invoice.paid", "invoiceitem.updated", "sku.created",
        ]
        let aged =
            "url=\(Self.url)&simulated[past]=true"
            + types.map { "&enabled_events[]=\($0)" }.joined()
        let isAged = draw(0...2) == 0
        if isAged { office.count("retired_event_types") }
        oldEndpoint = make("webhook_endpoints", isAged ? aged : Self.hook)
        client.send("POST", "/v1/webhook_endpoints", Self.hook)
        let off = client.pick(["percent_off=10", "percent_off=33.3", "amount_off=250&currency=usd"])
        let coupon = make(
            "coupons", "\(off ?? "")&duration=repeating&duration_in_months=\(draw(2...4))")
        let tax = make("tax_rates", "display_name=VAT&percentage=7.5&inclusive=\(draw(0...3) == 0)")
        let debtor = addCustomer(card: "chargeCustomerFail")
        let debt = subscribe(debtor, "month", "&trial_period_days=1")
        stripe.call("POST", "subscriptions/\(debt.id)", "trial_end=now")
        debt.isChanged = true
        let terms = [
            "", "", "&discounts[0][coupon]=\(coupon)", "&default_tax_rates[]=\(tax)",
            "&trial_period_days=20", "&trial_end=\(stripe.seconds + draw(0...9) * 86_400 + 3600)",
        ]
        for more in terms { subscribe(addCustomer(), "month", more).mustMove = true }
        subscribe(addCustomer(), "week")
        let both = addCustomer()
        for interval in ["month", "week"] { subscribe(both, interval) }
        _ = addCustomer()
        subscribe(with: past ?? client.pick(Past.allCases) ?? .deletedPlan)
        let mode = draw(0...1) == 0 ? "classic" : "flexible"
        let last = subscribe(addCustomer(), to: addPlan("basic"), "&billing_mode[type]=\(mode)")
        (last.isChanged, last.mustMove) = (true, true)
        if draw(0...1) == 0 { make("prices/basic", "active=false") }
        for _ in 0..<4 { credit(atStripe: true) }
    }

    private func subscribe(with past: Past) {
        office.count(past.rawValue)
        let customer = addCustomer(
            card: past == .indianCard ? "in" : "visa", past == .ownID ? "&id=ada@shop.example" : "")
        let coupon = "id=\(past == .sharedID ? "gold" : "friends")&duration=forever&percent_off="
        var more = past == .surcharge ? "&simulated[surcharge]=1" : ""
        if past == .reusedCoupon || past == .sharedID {
            more = "&discounts[0][coupon]=" + make("coupons", coupon + "20")
        }
        let one = subscribe(customer, to: addPlan("gold", amount: 500), more)
        one.mustStay = [.reusedCoupon, .indianCard, .surcharge].contains(past)
        one.mustMove = !one.mustStay
        if past == .deletedPlan || past == .reusedPlan { stripe.call("DELETE", "plans/gold") }
        if past == .reusedPlan { _ = addPlan("gold") }
        if past == .reusedCoupon {
            stripe.call("DELETE", "coupons/friends")
            make("coupons", coupon + "5")
        }
    }

    /// The steady subscriber chooses a new card in Stripe's portal, and may remove the old one.
    func replaceCard(removesOld: Bool = false) {
        let settings = stripe.call("GET", "customers/\(steady)")["invoice_settings"]
        let new = make("payment_methods/pm_card_mastercard/attach", "customer=\(steady)")
        make("customers/\(steady)", "invoice_settings[default_payment_method]=\(new)")
        (newCard, hasOldCard) = (new, !removesOld && draw(0...1) != 0)
        guard !hasOldCard, let old = settings["default_payment_method"].text else {
            return office.count("default_changed_at_stripe")
        }
        office.count("card_replaced_at_stripe")
        make("payment_methods/\(old)/detach", "")
    }

    func creditSteady() {
        make("customers/\(steady)/balance_transactions", "amount=-100&currency=usd")
        credits[credits.count - 1].amount -= 100
    }

    /// Sends a request before a run, and again with its idempotency key after it. A second credit
    /// would show in the balance, and a second update would undo a later one.
    func retry(across run: () throws -> Void) throws {
        retryCount += 1
        let (place, isCredit, key) = (takeCustomer(), draw(0...1) == 0, "move-retry-\(retryCount)")
        let customer = "/v1/customers/\(credits[place].customer)"
        let (path, form) =
            isCredit
            ? (customer + "/balance_transactions", "amount=-70&currency=usd")
            : (customer, "description=\(key)")
        office.count(isCredit ? "credit_retried" : "update_retried")
        let first = try post(path, form, key: key)
        if isCredit, first != nil { credits[place].amount -= 70 }
        let later = isCredit ? first : try post(customer, "description=later", key: nil)
        try run()
        guard first != nil, later != nil else { return office.count("shop_refused") }
        if try post(path, form, key: key) != first {
            gateway.fail("P1 a retry of \(path) has another answer")
        } else if !isCredit, try client.get(customer)["description"]?.text == key {
            gateway.fail("P1 a retry of \(path) has acted again")
        }
    }

    /// Runs the world until the answer is there, and returns its id; nil for a refusal.
    private func post(_ path: String, _ form: String, key: String?) throws -> String? {
        let answer = try office.ask(path, form, key: key)
        let id = answer["id"]?.text ?? (answer.hasActed ? "unknown" : nil)
        gateway.world.note(
            "the shop: \(path) \(form): \(id ?? answer["error"]?["message"]?.text ?? "")")
        return id
    }

    /// A request through the gateway, whichever side bills.
    func act() {
        guard draw(0...3) > 0, let one = takeUnchanged() else { return credit(atStripe: false) }
        change(one, kind: draw(0...2))
    }

    /// Doubles one whose earlier periods are still to be billed. Those have to keep their amount.
    func changeBehind() throws {
        for one in sold where !one.isChanged {
            let item = try client.get("/v1/subscriptions/\(one.id)")["items"]?["data"]?.elements
                .first
            guard item?["current_period_end"]?.integer ?? .max < stripe.seconds else { continue }
            (one.isChanged, one.mustMove) = (true, false)
            office.count("changed_behind")
            change(one, kind: 1)
        }
        try office.awaitAnswers()
    }

    /// Returns the id of a subscription that Stripe has billed until now.
    func cancelOneThatStays() -> String? {
        guard let one = sold.first(where: { $0.mustStay && $0.canceledAt == nil }) else {
            return nil
        }
        one.isChanged = false
        actAtStripe(on: one.id, .cancel)
        return one.id
    }

    private func change(_ one: Sold, kind: Int64) {
        let (path, calendar) = ("/v1/subscriptions/\(one.id)", office.run.calendar)
        let before = knownLead + gateway.world.skippedTime.wholeMilliseconds
        let form = kind == 0 ? "cancel_at_period_end=true" : kind == 1 ? doubling(one) : ""
        client.send(kind == 2 ? "DELETE" : "POST", path, form) { [self] answer in
            gateway.world.note("the shop: \(path) \(form): \(answer["error"]?["code"]?.text ?? "")")
            // Stripe does not know the repetition of a deletion.
            let there = stripe.call("GET", "subscriptions/\(one.id)")
            let isDeleted = there["status"] == "canceled" && there["cancel_at"] == .null
            guard answer.hasActed || kind == 2 && isDeleted else {
                return office.count("shop_refused")
            }
            office.count(["shop_canceled_later", "shop_changed", "shop_canceled"][Int(kind)])
            one.jump = (calendar.lead + gateway.world.skippedTime.wholeMilliseconds - before) / 1000
            let now = one.jump == 0 ? stripe.seconds : calendar.now.seconds
            if kind == 1 { one.doubledAt = now } else { one.canceledAt = now }
        }
    }

    /// A change in the dashboard.
    ///
    /// - Parameter id: of a subscription; nil for any.
    func actAtStripe(on id: String? = nil, _ act: StaffAct? = nil) {
        guard id != nil || draw(0...3) > 0 else { return credit(atStripe: true) }
        guard let one = takeUnchanged({ id == nil || $0.id == id }) else { return }
        let path = "subscriptions/\(one.id)"
        let there = stripe.call("GET", path)
        guard there["status"] != "canceled" else { return one.isChanged = false }
        switch act ?? client.pick(StaffAct.allCases) {
        case .cancel:
            office.count("canceled_at_stripe")
            stripe.call("DELETE", path)
            one.canceledAt = stripe.seconds
        case .cancelLater where there["cancel_at"] == .null:
            office.count("canceled_later_at_stripe")
            stripe.call("POST", path, "cancel_at_period_end=true")
            one.canceledAt = stripe.seconds
        case .billAnew:
            office.count("billed_anew_at_stripe")
            stripe.call("POST", path, "billing_cycle_anchor[type]=now")
        default:
            office.count("changed_at_stripe")
            stripe.call("POST", path, doubling(one))
            one.doubledAt = stripe.seconds
        }
    }

    /// Reads the ends whose events went to an endpoint of which the gateway had lost the secret.
    func catchUp() {
        for one in sold where one.canceledAt != nil {
            let there = stripe.call("GET", "subscriptions/\(one.id)")
            if there["status"] == "canceled" { heardDeleted.insert(one.id) }
        }
    }

    /// Follows the finding `unconfirmed`: only the shop's records show a cancellation that came
    /// just before its mark.
    func unmarkCanceled(of customers: [String]) {
        for one in sold where one.canceledAt != nil && customers.contains(one.customer) {
            let path = "subscriptions/\(one.id)"
            guard stripe.call("GET", path)["metadata"]["sunny_move"] != .null else { continue }
            office.count("canceled_one_unmarked")
            make(path, "metadata[sunny_move]=")
        }
    }

    /// The staff sees an end that no customer has asked for, and takes it back.
    func resumeAtStripe() {
        let one = takeUnchanged {
            let there = stripe.call("GET", "subscriptions/\($0.id)")
            return there["cancel_at_period_end"] == true && there["status"] != "canceled"
        }
        guard let one else { return }
        office.count("resumed_at_stripe")
        stripe.call("POST", "subscriptions/\(one.id)", "cancel_at_period_end=false")
    }

    /// The staff removes a marker, cancels behind another, and writes some of its own.
    func editMarkers() {
        let marker = "metadata[sunny_move]=\(office.scope.merchant)"
        let (undo, cancel) = ("cancel_at_period_end=false", "cancel_at_period_end=true")
        let edits: [(name: String, isMarked: Bool, forms: [String])] = [
            ("marker_removed", true, ["metadata="]), ("end_set_again", true, [undo, cancel]),
            ("marker_forged", false, ["\(cancel)&\(marker)"]),
        ]
        for (name, isMarked, forms) in edits {
            let one = takeUnchanged {
                let there = stripe.call("GET", "subscriptions/\($0.id)")
                return there["cancel_at_period_end"].flag == isMarked && there["ended_at"] == .null
            }
            guard let one else { continue }
            office.count(name)
            for form in forms { stripe.call("POST", "subscriptions/\(one.id)", form) }
            if name != "marker_removed" { one.canceledAt = stripe.seconds }
        }
        credit(atStripe: true, "&description=Moved+to+Sunny&\(marker)")
    }

    /// A part of an invoice, or more than all of them.
    private func credit(atStripe: Bool, _ more: String = "") {
        let place = takeCustomer(mayStay: !atStripe || !more.isEmpty)
        let amount = draw(0...1) == 0 ? -draw(100...900) : -draw(50_000...60_000)
        let path = "customers/\(credits[place].customer)/balance_transactions"
        let form = "amount=\(amount)&currency=usd" + more
        guard !atStripe else {
            stripe.call("POST", path, form)
            return credits[place].amount += amount
        }
        client.send("POST", "/v1/" + path, form) { [self] answer in
            office.count(answer.hasActed ? "shop_credited" : "shop_refused")
            if answer.hasActed { credits[place].amount += amount }
        }
    }

    /// A place in `credits`, other than the steady subscriber's.
    private func takeCustomer(mayStay: Bool = true) -> Int {
        let place = Int(draw(0...Int64(credits.count - 2)))
        for one in sold where mayStay && one.customer == credits[place].customer {
            one.mustMove = false
        }
        return place
    }

    private func doubling(_ one: Sold) -> String {
        "items[0][id]=\(one.item)&items[0][quantity]=2&proration_behavior=none"
    }

    private func takeUnchanged(_ fits: (Sold) -> Bool = { _ in true }) -> Sold? {
        let one = client.pick(sold.filter { !$0.isChanged && fits($0) })
        one?.isChanged = true
        one?.mustMove = false
        return one
    }

    private func addCustomer(card: String = "visa", _ more: String = "") -> String {
        let method = "pm_card_\(card)"
        let form = "payment_method=\(method)&invoice_settings[default_payment_method]=\(method)"
        credits.append((make("customers", form + more), 0))
        return credits[credits.count - 1].customer
    }

    @discardableResult
    private func subscribe(_ customer: String, _ interval: String, _ more: String = "") -> Sold {
        let price = make(
            "prices",
            "currency=usd&unit_amount=\(draw(800...1300))&recurring[interval]=\(interval)"
                + "&product_data[name]=Plan")
        return subscribe(customer, to: price, more)
    }

    private func addPlan(_ id: String, amount: Int64 = 1200) -> String {
        make("plans", "id=\(id)&amount=\(amount)&currency=usd&interval=month&product[name]=Plan")
    }

    private func subscribe(_ customer: String, to price: String, _ more: String) -> Sold {
        let id = make("subscriptions", "customer=\(customer)&items[0][price]=\(price)" + more)
        sold.append(Sold(stripe.call("GET", "subscriptions/\(id)")))
        return sold[sold.count - 1]
    }

    @discardableResult
    private func make(_ path: String, _ form: String) -> String {
        let answer = stripe.call("POST", path, form)
        if let message = answer["error"]["message"].text { gateway.fail("\(path): \(message)") }
        return answer["id"].text ?? ""
    }

    private func draw(_ range: ClosedRange<Int64>) -> Int64 {
        Int64.random(in: range, using: &client.random)
    }
}

extension JSONText {
    /// The simulated Stripe makes a change before it answers 500, as its dashboard would show.
    fileprivate var hasActed: Bool {
        self["error"] == nil || self["error"]?["message"]?.text == "An unknown error occurred."
    }
}
