import Billing
package import Connectors
package import Environment
import Gateway
import Moving
import Payments
import Primitives
import Records
import StripeConnector
import Vault
import WebWire

/// A small move at a sandbox of Stripe, with its way back, and without a cluster. It makes its own
/// catalog, customer and endpoint. The readers and the decisions are those of a real move.
package enum MoveTrial {
    package typealias Send = @Sendable (WebCall) async -> WebAnswer?

    static let owner = MerchantMode(merchant: .operators, isLive: false)
    static let text = "Sunny check"
    /// The name is reserved, and has no server, so no event and no mail reaches anyone.
    static let origin = "https://sunny-check.example.com"
    static let email = "move@sunny-check.example.com"
    static let endpointURL = "\(origin)/moves/\(owner.merchant)/test"

    /// The texts that it expects to read back, which a recording therefore keeps.
    package static let texts: Set = [
        text, endpointURL, "\(owner.merchant)", "Moved to Sunny", "Moved back from Sunny",
    ]

    /// - Parameter tag: letters and digits that no other run has.
    package static func run(tag: String, loop: any NodeLoop, send: @escaping Send) async
        -> (isPassed: Bool, detail: String)
    {
        let calls = SandboxCalls(send: send)
        var result: (isPassed: Bool, detail: String)
        do { result = (true, try await TrialRun(calls, tag: tag, loop: loop).run()) } catch {
            result = (false, error.reason)
        }
        do { _ = try await calls.cleanUp() } catch {
            result = (false, "\(result.detail); not cleaned up, as \(error.reason)")
        }
        return result
    }

    /// Removes what interrupted runs have left, and returns the number of objects.
    package static func cleanUp(loop: any NodeLoop, send: @escaping Send) async -> Int? {
        try? await SandboxCalls(send: send).cleanUp()
    }
}

/// One customer with two subscriptions. One goes back changed, and the other canceled.
private final class TrialRun {
    typealias Failure = SandboxCalls.Failure
    typealias Form = SandboxCalls.Form

    private let calls: SandboxCalls
    private let tag: String
    private let loop: any NodeLoop
    private let owner = MoveTrial.owner
    private let stems = SourceStems(MoveTrial.owner)
    private var (customer, subscriptions) = ("", [String]())
    private var prices: [String: Price] = [:]
    /// The copies that the billing engine may ask for.
    private var rows: [BillingNeed: MerchantRecord?] = [:]
    private var written: [SourceWrite.Action] = []

    /// A way back has six steps.
    private static let stepCountMax = 12
    /// Stripe lists an event some seconds after its request.
    private static let eventSecondsMax = 20

    init(_ calls: SandboxCalls, tag: String, loop: any NodeLoop) {
        (self.calls, self.tag, self.loop) = (calls, tag, loop)
    }

    func run() async throws(Failure) -> String {
        let endpoint = try await register()
        try await subscribe(to: makeCatalog())
        try await calls.readLists()
        try await readHistory()
        var sides = try await copy()
        try await cutOver(&sides)
        try await findMark(sides.source.subscriptions[0])
        try await goBack(&sides)
        try await write(SourceEndpoints.deleting(endpoint))
        if let lacking = SourceWrite.Action.allCases.first(where: { !written.contains($0) }) {
            throw Failure("\(lacking.rawValue) was not sent")
        }
        return "copied, previewed, cut over and handed back" + (try await readMandate())
    }

    @discardableResult
    private func write(_ write: SourceWrite) async throws(Failure) -> JSONValue {
        written.append(write.action)
        return try await calls.object(
            write.call(key: "\(Marker.requestPrefix)\(tag)_\(written.count)"))
    }

    private func require(_ holds: Bool, _ otherwise: String) throws(Failure) {
        guard holds else { throw Failure(otherwise) }
    }

    private func copied<Value>(_ kind: String, _ read: () throws(Stay) -> Value) throws(Failure)
        -> Value
    {
        do { return try read() } catch { throw failure(kind, error) }
    }

    private func failure(_ kind: String, _ stay: Stay) -> Failure {
        Failure("the \(kind) would stay: \(stay.reason.rawValue) (\(stay.detail ?? "no detail"))")
    }

    // MARK: Its own objects

    /// The endpoint also plays the shop's, and is disabled before the check causes any event.
    private func register() async throws(Failure) -> String {
        let names = Move.Relay.Names(old: nil, here: .init(stem: owner.merchant.stem), events: [])
        let made = try await write(
            SourceEndpoints([], of: owner, stored: nil)
                .registering(names, origin: MoveTrial.origin, version: StripeConnector.version))
        let id = try SandboxCalls.id(made)
        for isEnabled in [false, true, false] {
            try await write(SourceEndpoints.setting(id, isEnabled: isEnabled))
            let all = SourceEndpoints(
                try await calls.list("/webhook_endpoints"), of: owner, stored: nil)
            try require(
                all.own.contains(id) && all.isEnabled(id) == isEnabled,
                "the list of webhook endpoints does not show a change")
        }
        try require(made["secret"].text != nil, "a new webhook endpoint has no secret")
        return id
    }

    private func make(_ kind: CatalogKind, _ form: Form) async throws(Failure) -> JSONValue {
        let id = try await calls.make(kind.row.path, form)
        return try await calls.get(
            "\(kind.row.path)/\(id)", kind.row.expansions.map { ("expand[]", $0) })
    }

    /// Returns the terms of a subscription.
    private func makeCatalog() async throws(Failure) -> Form {
        let product = try await make(.product, [("name", MoveTrial.text)])
        let price = try await make(
            .price,
            [
                ("product", product.sourceID), ("currency", "usd"), ("unit_amount", "1999"),
                ("recurring[interval]", "month"),
            ])
        let rate = try await make(
            .taxRate,
            [("display_name", MoveTrial.text), ("percentage", "19"), ("inclusive", "false")])
        let coupon = try await make(
            .coupon, [("id", "Check\(tag)"), ("percent_off", "15"), ("duration", "forever")])
        let code = try await make(
            .promotionCode, [("promotion[type]", "coupon"), ("promotion[coupon]", coupon.sourceID)])
        let reader = CatalogReader(stems)
        prices[try SandboxCalls.id(price)] = try copied("catalog") { () throws(Stay) in
            keep(.taxRate(try reader.taxRate(rate)))
            _ = try reader.promotionCode(code, of: reader.coupon(coupon), after: nil)
            let sold = try reader.product(product, defaultPrice: nil, after: nil)
            rows[.product(sold.id)] = .product(sold)
            return try reader.price(price, of: sold, after: nil)
        }
        return [
            ("items[0][price]", price.sourceID), ("default_tax_rates[]", rate.sourceID),
            ("discounts[0][coupon]", coupon.sourceID),
        ]
    }

    private func subscribe(to terms: Form) async throws(Failure) {
        customer = try await calls.make("/customers", [("email", MoveTrial.email)])
        let own: Form = [("customer", customer)]
        let card = try await calls.post("/payment_methods/pm_card_visa/attach", own)
        try await calls.post(
            "/customers/\(customer)", [("invoice_settings[default_payment_method]", card.sourceID)])
        for form in [terms, Array(terms.prefix(1))] {
            subscriptions.append(try await calls.make("/subscriptions", own + form))
        }
        // Requests that the gateway passes on for a shop.
        try await calls.post(
            "/customers/\(customer)/balance_transactions",
            [("amount", "-300"), ("currency", "usd")], as: "move_pass")
        for path in ["/invoices", "/checkout/sessions", "/payment_methods"] {
            try await calls.object(WebCall("move_pass", "GET", "\(path)?customer=\(customer)"))
        }
    }

    // MARK: Reads

    /// The reads that a real move needs only for some customers.
    private func readHistory() async throws(Failure) {
        let (own, first): (Form, Form) = (
            [("customer", customer)], [("subscription", subscriptions[0])]
        )
        let newest = try await calls.list("/subscriptions", own, limit: 1).first?.sourceID
        let rest = try await calls.list("/subscriptions", own + [("starting_after", newest)])
        try require(rest.count == 1, "the list of subscriptions does not go on behind its cursor")
        try await calls.list("/subscription_items", first)
        let invoice = try await calls.list("/invoices", first, limit: 5).first ?? .null
        let lines = try await calls.list("/invoices/\(SandboxCalls.id(invoice))/lines")
        try require(lines.first?["period"]["end"].integer != nil, "an invoice's line has no period")
        var debts = try await calls.list("/invoiceitems", own + [("pending", "true")], limit: 1)
        for status in ["draft", "open"] {
            debts += try await calls.list("/invoices", own + [("status", status)], limit: 1)
        }
        try require(debts.isEmpty, "the first invoices are not paid")
        for path in ["/payment_intents", "/setup_intents"] { try await calls.list(path, own) }
        let charge = try await calls.list("/charges", own).first ?? .null
        try await calls.get("/payment_intents/\(SandboxCalls.id(charge["payment_intent"]))")
    }

    private func read() async throws(Failure) -> (Customer, SourceSide) {
        let (path, marker) = ("/customers/\(customer)", Marker(owner))
        let reader = CustomerReader(stems, customer: customer)
        let names = CustomerCopy.expansions + ["discount.source.coupon.applies_to"]
        let json = try await calls.get(path, names.map { ("expand[]", $0) })
        let copy = try copied("customer") { () throws(Stay) in try reader.customer(json) }
        var side = SourceSide(foreign: customer)
        (side.details, side.currency) = (copy.details, copy.details?.billing.currency)
        side.balance = json["balance"].integer ?? 0
        for one in try await calls.list(path + "/payment_methods") {
            let method = try copied("card") { () throws(Stay) in
                try reader.method(one, mandate: .null) {
                    $0.facts(at: "check", payee: .merchant, origin: .broughtIn)
                }
            }
            keep(.method(method))
            side.cards[method.id] = one.sourceID
        }
        try require(side.cards.count == 1, "the customer's card is not listed")
        for one in try await calls.list(path + "/balance_transactions")
        where marker.hasMade(one) == true {
            side.ownSum &+= one["amount"].integer ?? 0
        }
        for id in subscriptions {
            let json = try await calls.get(
                "/subscriptions/\(id)", [("expand[]", "discounts.source.coupon.applies_to")])
            try require(json.sourceID == id, "Stripe shows another subscription")
            let copy = try copied("subscription") { () throws(Stay) in
                try reader.subscription(
                    marker.hidden(in: json), origin: MoveTrial.origin, prices: prices
                ) { _ in 1 }
            }
            side.subscriptions.append(.init(id: copy.id, json: json, copy: copy))
        }
        return (copy, side)
    }

    /// A real move tells its own marks from a user's by their events.
    private func findMark(_ marked: SourceSide.Subscription) async throws(Failure) {
        guard let time = marked.json["canceled_at"].integer else {
            throw Failure("a marked subscription has no canceled_at")
        }
        let query: Form = [
            ("type", "customer.subscription.updated"), ("created[gte]", "\(time)"),
            ("created[lte]", "\(time &+ 60)"),
        ]
        for _ in 0..<Self.eventSecondsMax {
            let events = try await calls.list("/events", query)
                .compactMap { RelayedEvent($0, of: owner) }
                .filter { $0.ending == Marker.name(of: marked.json) }
            if events.contains(where: { $0.causeOfEnd == .request(.gateway) }) { return }
            await loop.sleep(for: .seconds(1))
        }
        throw Failure("no event shows the request that has marked a subscription")
    }

    /// Returns a remark for an account that takes no SEPA debits.
    private func readMandate() async throws(Failure) -> String {
        let data = "payment_method_data"
        let form: Form = [
            ("customer", customer), ("confirm", "true"),
            ("allowed_payment_method_types[]", "sepa_debit"), ("\(data)[type]", "sepa_debit"),
            // Stripe's test account.
            ("\(data)[sepa_debit][iban]", "DE89370400440532013000"),
            ("\(data)[billing_details][name]", MoveTrial.text),
            ("\(data)[billing_details][email]", MoveTrial.email),
            ("mandate_data[customer_acceptance][type]", "offline"),
        ]
        let setup: JSONValue
        do { setup = try await calls.post("/setup_intents", form) } catch {
            guard error.status == 400, error.code?.hasPrefix("parameter_") != true else {
                throw error
            }
            return "; mandates were skipped, as the account refuses a SEPA debit"
        }
        let listed = try await calls.list(
            "/setup_intents", [("payment_method", SandboxCalls.id(setup["payment_method"]))])
        let mandate = try await calls.get(
            "/mandates/\(SandboxCalls.id(listed.first?["mandate"] ?? .null))")
        try require(
            mandate["payment_method_details"]["sepa_debit"]["reference"].text != nil,
            "a mandate has no reference")
        return ""
    }

    // MARK: The handover

    private func copy() async throws(Failure) -> BothSides {
        let (copy, side) = try await read()
        var details = copy.details ?? Customer.Details()
        (details.billing.isAtSource, details.billing.balance) = (true, side.balance)
        details.defaultMethod = side.cards.keys.first
        var handover = Handover(customer: copy.id, owner: owner, created: copy.created)
        handover.copiedBalance = side.balance
        // Stripe's clock, so that a replay decides alike.
        let now = side.subscriptions.last?.copy?.created ?? copy.created
        var sides = BothSides(handover, copy.amending(details), side, now: now)
        for one in side.subscriptions { sides.here[one.id] = one.copy }
        return sides
    }

    private func cutOver(_ sides: inout BothSides) async throws(Failure) {
        for one in sides.source.subscriptions {
            let answer = await calls.send(
                NextInvoice.call(customer: customer, subscription: one.foreign))
            let here = one.copy.flatMap { nextInvoice(of: $0, sides) }
            sides.source.invoices[one.id] = NextInvoices(
                here: here, there: answer.flatMap { NextInvoice.shown(by: $0) })
        }
        try await advance(&sides, from: Marking(sides).beginning)
        try require(
            sides.handover.promises.count == subscriptions.count && sides.source.balance == 0,
            "Stripe does not show the cut-over")
    }

    private func nextInvoice(of copy: Subscription, _ sides: BothSides) -> NextInvoice? {
        var context = BillingContext(
            owner: owner, now: sides.now, seed: [], entropy: [], digest: { sha256Digest(of: $0) })
        context.rows = rows
        // Each round adds a row.
        while true {
            do {
                return NextInvoice(
                    try BillingEngine.preview(
                        moved: copy, of: sides.customer, balance: sides.source.balance, in: context)
                )
            } catch {
                guard case .needs(let all) = error,
                    let need = all.first(where: { context.rows[$0] == nil })
                else { return nil }
                context.rows.updateValue(nil, forKey: need)
            }
        }
    }

    private func keep(_ record: MerchantRecord) {
        if let id = record.id { rows[.record(id)] = record }
    }

    private func goBack(_ sides: inout BothSides) async throws(Failure) {
        var details = sides.customer.details ?? Customer.Details()
        let (text, ids) = (MoveTrial.text, sides.source.subscriptions.map(\.id))
        var address = BillingDetails()
        (address.name, address.line1, address.country) = (text, text, "US")
        (details.shipping, details.description, details.billing.footer) = (address, text, text)
        address.email = details.contact.email
        details.contact = address
        sides.customer = sides.customer.amending(details)
        sides.here[ids[0]]?.description = text
        sides.here[ids[0]]?.defaultMethod = details.defaultMethod
        let now = sides.now
        sides.here[ids[1]]?.status = .canceled(at: now)
        if let stay = Returning(sides).obstacle { throw failure("returning customer", stay) }
        try await advance(&sides, from: Returning(sides).beginning)
        let there = sides.source.subscriptions
        try require(
            there[0].json["cancel_at_period_end"] == false && !there[0].hasEnded
                && there[1].hasEnded && sides.source.balance == details.billing.balance,
            "Stripe does not show the way back")
    }

    /// Follows the steps of a handover, with `sides` in the place of the shard.
    private func advance(_ sides: inout BothSides, from first: HandoverChange) async throws(Failure)
    {
        var step = HandoverStep.commit(first)
        for _ in 0..<Self.stepCountMax {
            switch step {
            case .rest: return
            case .wait: throw Failure("the handover would wait for Stripe")
            case .commit(let change):
                if let found = change.findings.first { throw failure("customer", found.stay) }
                (sides.handover, sides.customer) = (change.handover, change.move.customer)
                for one in change.move.handed { sides.here[one.id] = one }
            case .write(let writes):
                for one in writes {
                    try require(sides.sent[one] == nil, "\(one.action.rawValue) shows no effect")
                    try await write(one)
                    sides.sent[one] = .accepted
                }
                sides.source = try await read().1
            }
            step = HandoverStep(sides)
        }
        throw Failure("the handover does not end")
    }
}
