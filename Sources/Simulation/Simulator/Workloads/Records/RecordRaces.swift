import Node
import Payments
import Primitives
import Records
import Vault
import WebWire

/// The commands that meet in each round, and the promises that their answers alone show.
final class RecordRaces {
    private typealias Command = RacingShop.Command

    private enum CustomerFate: CaseIterable {
        case stays, deleted, erased
    }

    private let shop: RacingShop
    private let merchant: MerchantID
    /// Whether no other workload uses the merchant.
    private let isAlone: Bool
    private let orders: OperatorOrders
    private var gateway: GatewayWorld { shop.gateway }
    private(set) var redactions: [RecordChecks.Redaction] = []
    private var flagRules: [(rule: FlagRule, setAt: Duration)] = []
    /// The customers with a code for first purchases.
    private var firstBuyers: [String] = []

    private static let card = "card[number]=4242424242424242"
    private static let customers = "/v1/customers"
    private static let endpoints = "/v1/webhook_endpoints"
    private static let hooks = "https://shop/records"
    private static let jobs = "/v1/privacy/redaction_jobs"
    private static let lists = "/v1/radar/value_lists"
    private static let methods = "/v1/payment_methods"
    private static let sessions = "/v1/checkout/sessions"

    init(_ shop: RacingShop, of merchant: MerchantID, isAlone: Bool) {
        (self.shop, self.merchant, self.isAlone) = (shop, merchant, isAlone)
        orders = OperatorOrders(shop.gateway)
        let server = SimulatedHooks(gateway.world, name: "records")
        server.onlyCounts = true
        gateway.hooks.others[Self.hooks] = server
    }

    /// Draws up to 15, and adds the two that begin and end the exemption of a field.
    func rounds(_ count: Int) -> [() throws -> Void] {
        let each = CustomerFate.allCases.map { fate in { try self.customer(fate) } }
        let others = [
            session, session, catalog, valueLists, limit, devicesAndFlags, firstPurchase,
            firstPurchase, firstPurchase,
        ]
        var drawn = Array((each + each + others).shuffled(using: &shop.client.random).prefix(count))
        drawn.insert({ try self.exempt(true) }, at: 1)
        return drawn + [{ try self.exempt(false) }]
    }

    /// Drops the confirmations that a restore may have lost.
    func forget(where isLost: (Duration) -> Bool) {
        flagRules.removeAll { isLost($0.setAt) }
        for place in redactions.indices where redactions[place].doneAt.map(isLost) == true {
            redactions[place].doneAt = nil
        }
    }

    private func some(_ commands: [Command]) -> [Command] {
        commands.filter { _ in shop.client.random.chance(2, in: 3) }
    }

    // MARK: Customers and cards

    private func customer(_ fate: CustomerFate) throws {
        let name = shop.newName("Person")
        let id = try shop.create(Self.customers, "name=\(name)")
        let other = try shop.create(Self.customers, "")
        let own = try shop.create(Self.methods + "/pm_card_visa/attach", "customer=\(id)")
        let loose = try shop.create(
            Self.methods, "type=card&\(Self.card)&card[exp_month]=12&card[exp_year]=2040")
        let (path, ownPath) = ("\(Self.customers)/\(id)", "\(Self.methods)/\(own)")
        let session = try shop.create(Self.sessions, newSession(of: id))
        var commands = [
            form(of: session, name: name),
            Command(name: "session", path: Self.sessions, form: newSession(of: id)),
            Command(name: "rename", path: path, form: "description=\(name)"),
            Command(name: "rename", path: ownPath, form: "billing_details[name]=\(name)"),
            Command(name: "detach", path: ownPath + "/detach"),
            Command(name: "detach", path: "\(Self.methods)/\(loose)/detach"),
            Command(
                name: "attach", path: "\(Self.methods)/\(loose)/attach", form: "customer=\(other)"),
        ]
        for card in [own, loose] {
            let form = "invoice_settings[default_payment_method]=\(card)"
            commands.append(Command(name: "default", path: path, form: form))
        }
        for card in [loose, "pm_card_visa"] {
            let form = "customer=\(id)&payment_method=\(card)&confirm=true&description=\(name)"
            let sale = "&amount=1000&currency=usd&setup_future_usage=off_session"
            commands += [
                Command(
                    name: "attach", path: "\(Self.methods)/\(card)/attach", form: "customer=\(id)"),
                Command(name: "setup", path: "/v1/setup_intents", form: form),
                Command(name: "payment", path: "/v1/payment_intents", form: form + sale),
            ]
        }
        guard fate != .erased else { return try erase(id, named: name, amid: some(commands)) }
        commands += [path, path, ownPath, "\(Self.methods)/\(loose)"].map(shop.update)
        let deletion = Command(name: "delete", path: path, method: "DELETE")
        try shop.race(some(commands) + (fate == .deleted ? [deletion] : []))
    }

    private func erase(_ customer: String, named name: String, amid commands: [Command]) throws {
        let job = "\(Self.jobs)/\(try shop.create(Self.jobs, "objects[customers][]=\(customer)"))"
        redactions.append(.init(customer: customer, name: name))
        var status: String?
        func wait(while busy: String) throws {
            try SimulatedOperator(gateway: gateway).wait("a redaction job") {
                status = try shop.ask("GET", job)["status"]?.text
                return status != busy
            }
        }
        try wait(while: "validating")
        // These take turns, so that one is in flight when the job has ended its search.
        let renames = (0..<Int.random(in: 4...12, using: &shop.client.random)).map {
            Command(
                name: "rename", path: "\(Self.customers)/\(customer)",
                form: "metadata[name\($0)]=\(name)")
        }
        shop.client.send("POST", job + "/run", "")
        try gateway.world.run(
            for: .milliseconds(Int.random(in: 0...150, using: &shop.client.random)))
        try shop.race(commands + renames)
        try wait(while: "redacting")
        // A job fails if it meets a payment or a setup in flight.
        shop.counts["redaction_\(status ?? "lost")", default: 0] += 1
        if status == "succeeded" { redactions[redactions.count - 1].doneAt = gateway.elapsed }
    }

    // MARK: Checkout

    /// The parameters for a payment that saves its card, a setup, or an order of zero.
    private func newSession(of customer: String) -> String {
        let line =
            "mode=payment&line_items[0][quantity]=1&line_items[0][price_data][currency]=usd"
            + "&line_items[0][price_data][product_data][name]=Tea"
            + "&line_items[0][price_data][unit_amount]="
        let sale = line + "500&payment_intent_data[setup_future_usage]=off_session"
        let mode = shop.client.pick([sale, sale, line + "0", "mode=setup&currency=usd"]) ?? sale
        return "\(mode)&customer=\(customer)&customer_update[name]=auto"
            + "&success_url=https://shop.example"
    }

    private func form(of session: String, name: String) -> Command {
        Command(
            name: "form", path: "/pay/\(merchant)/\(session)",
            form: shop.cardForm(name))
    }

    private func session() throws {
        let customer = try shop.create(Self.customers, "")
        let id = try shop.create(Self.sessions, newSession(of: customer))
        let path = "\(Self.sessions)/\(id)"
        try shop.race(
            [form(of: id, name: "Ada"), form(of: id, name: "Grace")]
                + some([Command(name: "expire", path: path + "/expire")])
                + [path, path, "\(Self.customers)/\(customer)"].map(shop.update))
    }

    // MARK: Unique keys and limits

    private func catalog() throws {
        let price = "currency=usd&unit_amount=500&product="
        let (kept, doomed) = (
            try shop.create("/v1/products", "name=Tea"), try shop.create("/v1/products", "name=Cup")
        )
        let old = try shop.create("/v1/prices", price + kept)
        let link = try shop.create(
            "/v1/payment_links", "line_items[0][price]=\(old)&line_items[0][quantity]=1")
        let named = Command(name: "product", path: "/v1/products", form: "name=Pot&id=pot")
        let accepted = try shop.race(
            [
                named, named,
                Command(name: "delete", path: "/v1/products/\(doomed)", method: "DELETE"),
                Command(name: "price", path: "/v1/prices", form: price + doomed + "&lookup_key=a"),
                Command(name: "price", path: "/v1/prices", form: price + kept + "&lookup_key=a"),
                Command(
                    name: "price", path: "/v1/prices/\(old)",
                    form: "lookup_key=a&transfer_lookup_key=true"),
                Command(
                    name: "default", path: "/v1/products/\(kept)", form: "default_price=\(old)"),
                Command(name: "archive", path: "/v1/prices/\(old)", form: "active=false"),
            ]
                + [
                    "products/\(kept)", "prices/\(old)", "payment_links/\(link)",
                    "payment_links/\(link)",
                ]
                .map { shop.update("/v1/" + $0) })
        shop.expect(accepted["product"]?.count == 1, "a product's id is not unique")
        shop.expect(
            accepted["default"] == nil || accepted["archive"] == nil, "a default is archived")
        let prices = try [true, false].flatMap {
            try shop.client.list("/v1/prices", "active=\($0)")
        }
        shop.expect(
            prices.count { $0["lookup_key"]?.text == "a" } == 1, "a lookup key is not unique")
        let isDeleted = try shop.ask("GET", "/v1/products/\(doomed)")["name"] == nil
        shop.expect(
            isDeleted != prices.contains { $0["product"]?.text == doomed },
            "a product is deleted with its price, or stays without one")
    }

    private func valueLists() throws {
        let list = try shop.create(Self.lists, "alias=first&name=First&item_type=email")
        let (path, items) = ("\(Self.lists)/\(list)", "/v1/radar/value_list_items")
        let twin = Command(name: "list", path: Self.lists, form: "alias=second&name=Second")
        let item = Command(
            name: "item", path: items, form: "value_list=\(list)&value=a@shop.example")
        let rules = [":email: in @first", ":amount_in_usd: > 900"].map {
            Command(name: "rule", path: "/v1/radar/rules", form: "rule=Review if \($0)")
        }
        let scores = Command(
            name: "scores", path: "/v1/radar/thresholds", form: "review_score=66&block_score=76")
        func countRules() throws -> Int {
            try shop.client.get("/v1/radar/rules")["data"]?.elements.count ?? 0
        }
        let earlierCount = try countRules()
        let accepted = try shop.race(
            [twin, twin, item, item, scores, shop.update(path)] + rules
                + [Command(name: "delete", path: path, method: "DELETE")])
        shop.expect(accepted["list"]?.count == 1, "a list's alias is not unique")
        shop.expect(accepted["item", default: []].count <= 1, "a list has one value twice")
        let ruleCount = try countRules() - earlierCount
        shop.expect(ruleCount == accepted["rule"]?.count, "a rule is lost")
        let isSet = try shop.client.get(scores.path)["block_score"]?.integer == 76
        shop.expect(isSet || accepted["scores"] == nil, "the risk thresholds are lost")
        guard try shop.ask("GET", path)["alias"] == nil else { return }
        shop.expect(ruleCount == 1, "a rule names a deleted list")
        for id in accepted["item"] ?? [] {
            let isGone = try shop.ask("GET", "\(items)/\(id)")["value"] == nil
            shop.expect(isGone, "an item has outlived its list")
        }
    }

    private func limit() throws {
        let limit = WebhookEndpoint.countMax
        let form = "url=\(Self.hooks)&enabled_events[]=payout.paid"
        let endpoint = Command(name: "endpoint", path: Self.endpoints, form: form)
        let made = try shop.race(Array(repeating: endpoint, count: limit + 2))["endpoint"] ?? []
        let listed = try shop.client.list(Self.endpoints).map { $0["id"]?.text }
        shop.expect(
            listed.count == limit && made.allSatisfy(listed.contains),
            "the limit of endpoints is missed: \(made.count) made, \(listed.count) listed")
        guard !isAlone else { return }
        try shop.race(
            made.map { Command(name: "delete", path: "\(Self.endpoints)/\($0)", method: "DELETE") })
    }

    // MARK: Plans, codes and exempt fields

    private static let planPrice: Int64 = 1222

    private func exempt(_ isExempt: Bool) throws {
        guard let field = ExemptField("metadata[voucher]") else {
            return shop.expect(false, "a key of metadata cannot be exempt")
        }
        let texts = [("voucher", field.name), ("card_in_text", "description")].map {
            Command(name: $0, path: Self.customers, form: $1 + "=6228+4801+2345+6790+013")
        }
        if !isExempt { _ = try gateway.run(forCalm: .seconds(60)) { !orders.hasRunningTries } }
        order(.exempt(field, isExempt: isExempt))
        let early = try shop.race([texts[1]], faultOdds: 2)
        try awaitOrders()
        let counts = try shop.race(texts + texts, faultOdds: 2).mapValues(\.count)
        shop.expect(
            early.isEmpty && counts == (isExempt ? ["voucher": 2] : [:]),
            "the guard has let \(counts) pass, \(isExempt ? "with" : "after") an exemption")
    }

    /// One customer spends a code for first purchases through invoices and sessions at once.
    private func firstPurchase() throws {
        let id = shop.newName("offer")
        let plan = Command(
            name: "plan", path: "/v1/plans",
            form: "id=\(id)&amount=\(Self.planPrice)&currency=usd&interval=month"
                + "&product[name]=Club")
        shop.expect(
            try shop.race([plan, plan, plan], faultOdds: 2)["plan"] == [id],
            "a plan's id is not unique")
        let coupon = try shop.create("/v1/coupons", "percent_off=50")
        let code = try shop.create(
            "/v1/promotion_codes",
            "promotion[type]=coupon&promotion[coupon]=\(coupon)"
                + "&restrictions[first_time_transaction]=true")
        let buyer = try shop.create(Self.customers, "")
        firstBuyers.append(buyer)
        let customer = "customer=" + buyer
        let card = try shop.create(Self.methods + "/pm_card_visa/attach", customer)
        let offer = "\(customer)&discounts[0][promotion_code]=\(code)"
        let direct = Command(
            name: "subscribe", path: "/v1/subscriptions",
            form: "\(offer)&items[0][plan]=\(id)&default_payment_method=\(card)")
        var commands = [direct]
        for _ in 0..<2 {
            let session = try shop.create(
                Self.sessions,
                "\(offer)&mode=subscription&line_items[0][price]=\(id)&line_items[0][quantity]=1"
                    + "&success_url=https://shop.example")
            let path = "/pay/\(merchant)/\(session)"
            let page = try shop.ask("GET", path).text?.split(separator: "\"") ?? []
            let revision = page.drop { $0 != "revision" }.dropFirst(2).first ?? ""
            let later = direct.form + "&payment_behavior=default_incomplete"
            let invoice = try shop.ask("POST", direct.path, later)["latest_invoice"]?.text ?? ""
            commands += [
                Command(
                    name: "form", path: path, form: shop.cardForm("Ada") + "&revision=\(revision)"),
                Command(name: "pay", path: "/v1/invoices/\(invoice)/pay"),
            ]
        }
        try shop.race(some(commands), faultOdds: 2)
        let sessions = try shop.ask("GET", Self.sessions, customer)["data"]?.elements ?? []
        if sessions.contains(where: { $0["status"]?.text == "complete" }) {
            shop.counts["first_purchase_by_session", default: 0] += 1
        }
    }

    func checkFirstPurchases(in books: Books) {
        for buyer in firstBuyers {
            let count = books.compared.filter {
                $0.payment.terms.details.customer == CustomerID(buyer)
            }
            .flatMap(\.theirs).count { $0.captured - $0.refunded == Self.planPrice / 2 }
            shop.expect(count <= 1, "a code for first purchases has paid \(count) times")
            if count > 0 { shop.counts["first_purchase", default: 0] += 1 }
        }
    }

    // MARK: Devices, and operators' commands

    private func newDevice() -> String {
        let random = SimulatedRandom(SeededRandom(seed: shop.client.random.next()))
        return "public_key=" + Base64URL.encoded(DeviceSigner(random).publicKey)
    }

    private func devicesAndFlags() throws {
        let device = try shop.create("/v1/devices", newDevice())
        let rules = FeatureFlag.allCases.map {
            FlagRule(flag: $0.rawValue, scope: .region("elsewhere"), percent: 0)
        }
        for rule in rules { set(rule) }
        let revocation = Command(name: "revoke", path: "/v1/devices/\(device)/revoke")
        try shop.race([revocation, revocation, revocation])
        try awaitOrders()
        flagRules += rules.map { ($0, gateway.elapsed) }
    }

    private func set(_ rule: FlagRule) {
        orders.repeatUntilDone("a flag") { await FlagStore($0).change(.set(rule)) != nil }
    }

    private func order(_ command: AccountCommand) {
        orders.repeatUntilDone("\(command)") { [merchant] node in
            let reply = await MerchantAccounts(node).change(command, of: merchant)
            // The answer to an earlier try was lost.
            if case .refused(.keyIsTaken) = reply { return true }
            return if case .done = reply { true } else { false }
        }
    }

    private func awaitOrders() throws {
        try SimulatedOperator(gateway: gateway).wait("\(orders.open)") { orders.isAtRest }
        if shop.isInterrupted { throw RestoreInterruption() }
    }

    func switchDevicesOff() throws {
        let rule = FlagRule(
            flag: FeatureFlag.devices.rawValue, scope: .merchant(merchant), percent: 0)
        let wanted = flagRules.map(\.rule) + [rule]
        set(rule)
        orders.repeatUntilDone("a look for all flags") { node in
            Set(await node.flags.newest().rules).isSuperset(of: wanted)
        }
        try awaitOrders()
        let code = try shop.ask("POST", "/v1/devices", newDevice())["error"]?["code"]?.text
        shop.expect(code == "feature_not_enabled", "a device is registered against its flag")
    }

    /// Closes the merchant while its endpoints change, and opens it again to look at them.
    func close() throws {
        let paths = try shop.client.list(Self.endpoints).prefix(4).map {
            "\(Self.endpoints)/\($0["id"]?.text ?? "")"
        }
        guard isAlone, paths.count == 4 else { return }
        _ = try shop.ask("DELETE", paths[0])
        shop.isClosing = true
        gateway.schedule(after: .milliseconds(shop.client.pick([0, 20, 60]) ?? 0)) {
            self.order(.close(isForced: true))
        }
        let form = "url=\(Self.hooks)&enabled_events[]=payout.paid"
        try shop.race(
            paths[1...].map(shop.update) + [
                Command(name: "endpoint", path: Self.endpoints, form: form)
            ])
        // Repeats of the closing end before the reopening.
        try gateway.world.run(for: .seconds(2))
        try awaitOrders()
        shop.expect(
            try shop.ask("POST", Self.customers)["id"] == nil, "a closed merchant is served")
        order(.reopen)
        try awaitOrders()
        // The closing has revoked all keys.
        let key = "sk_test_\(merchant.stem.text)reopened00000000000000000"
        let digest = sha256Digest(of: Array(key.utf8))
        order(
            .addKey(
                APIKeyDraft(digest: digest, isLive: false, access: .all, name: "", hint: "0000")))
        try awaitOrders()
        let isSilent = try ShopClient(gateway, secretKey: key).list(Self.endpoints).allSatisfy {
            $0["status"]?.text == "disabled"
        }
        shop.expect(isSilent, "a closed merchant has kept an endpoint")
    }
}
