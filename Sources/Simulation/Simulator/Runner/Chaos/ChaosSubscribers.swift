import Chaos
import MerchantAPI
import Primitives

/// The shop's daily subscriptions in a scenario, on any back-end. Each `day-end` renews all of them
/// at once. With real processes, the API then has to show that every period was billed once, and
/// charged at most once. Virtual time has `BillingChecks` instead.
package final class ChaosSubscribers {
    private let front: any GatewayFront
    private let total: Int
    private let nightCount: Int
    private var random: SeededRandom
    private var begunCount = 0
    private(set) var customers: [String] = []
    private var auditEnd: Duration?
    /// Nil until the audit has ended.
    private var findings: [String]?

    static let amount: Int64 = 700
    private static let inFlightMax = 16
    /// Two ticks of the scheduler, and the renewals that they find.
    private static let patience = Duration.seconds(90)

    init(_ scenario: ChaosScenario, _ front: any GatewayFront) {
        self.front = front
        total = scenario.load.subscriptionCount
        nightCount = scenario.steps.count { $0.fault == .dayEnd }
        random = SeededRandom(seed: derivedSeed(scenario.seed, "subscribers"))
        if total == 0 { findings = [] }
    }

    package var areEnrolled: Bool { customers.count == total }
    package var areAudited: Bool { findings != nil }
    package var violations: [String] { findings ?? ["P7 the subscriptions could not be read"] }

    // MARK: Before the load

    /// Their trials end after two hours, so that each day's end finds one more invoice due.
    package func enroll() {
        guard total > 0 else { return }
        let form =
            "currency=usd&unit_amount=\(Self.amount)&recurring[interval]=day"
            + "&product_data[name]=News"
        send("POST", "/v1/prices", form, key: "price") { [self] price in
            guard let id = price["id"]?.text, let now = price["created"]?.integer else { return }
            for _ in 0..<Self.inFlightMax { enrollNext("items[0][price]=\(id)", from: now + 7200) }
        }
    }

    private func enrollNext(_ item: String, from start: Int64) {
        guard begunCount < total else { return }
        begunCount += 1
        let number = begunCount
        let card =
            "payment_method=pm_card_visa&invoice_settings[default_payment_method]=pm_card_visa"
        send("POST", "/v1/customers", card, key: "customer-\(number)") { [self] customer in
            subscribe(customer["id"]?.text ?? "", to: item, from: start)
        }
    }

    private func subscribe(_ customer: String, to item: String, from start: Int64) {
        let form = "customer=\(customer)&\(item)&trial_end=\(start)"
        send("POST", "/v1/subscriptions", form, key: "\(customer)-\(start)") { [self] answer in
            // Another workload has moved the test clock past that time.
            guard answer["error"] == nil else {
                return subscribe(customer, to: item, from: start + 86_400)
            }
            customers.append(customer)
            enrollNext(item, from: start)
        }
    }

    // MARK: After the load

    /// Reads the shop's objects until they agree, or the patience ends.
    package func audit() {
        guard findings == nil else { return }
        let end = auditEnd ?? front.elapsed + Self.patience
        auditEnd = end
        list("/v1/subscriptions", "status=all") { [self] subscriptions in
            list("/v1/invoices", "") { [self] invoices in
                list("/v1/charges", "") { [self] charges in
                    let found = faults(subscriptions, invoices, charges)
                    guard !found.isEmpty, front.elapsed < end else {
                        return findings = Array(found.prefix(10))
                    }
                    front.schedule(after: .seconds(5), audit)
                }
            }
        }
    }

    private func faults(_ subscriptions: [JSONText], _ invoices: [JSONText], _ charges: [JSONText])
        -> [String]
    {
        var found: [String] = []
        if subscriptions.count != total {
            found.append("P1 \(subscriptions.count) of \(total) subscriptions exist")
        }
        let numbers = invoices.compactMap { $0["number"]?.text?.split(separator: "-").last }
        if numbers.compactMap({ Int($0) }).sorted() != numbers.indices.map({ $0 + 1 }) {
            found.append("P2 the invoices' numbers have a gap or a double")
        }
        let billed = Dictionary(grouping: invoices) { $0["customer"]?.text }
        let charged = Dictionary(grouping: charges) { $0["customer"]?.text }
        for one in subscriptions {
            let customer = one["customer"]?.text
            let taken = (charged[customer] ?? []).compactMap { $0["amount_captured"]?.integer }
            let fault = fault(of: one, billed[customer] ?? [], charged: taken.reduce(0, +))
            if let fault { found.append("P2 \(one["id"]?.text ?? ""): \(fault)") }
        }
        return found
    }

    private func fault(of subscription: JSONText, _ invoices: [JSONText], charged: Int64) -> String?
    {
        let periods = invoices.map { invoice in
            let period = invoice["lines"]?["data"]?.elements.first?["period"]
            return (start: period?["start"]?.integer ?? 0, end: period?["end"]?.integer ?? 0)
        }.sorted { $0.start < $1.start }
        let starts = [subscription["start_date"]?.integer] + periods.map(\.end)
        guard starts == periods.map(\.start) + [subscription["current_period_end"]?.integer] else {
            return "its periods are not billed once each: \(periods)"
        }
        // An attempt that a fault has interrupted is repeated some minutes later.
        let unpaid = invoices.filter { $0["status"]?.text != "paid" }
        if unpaid.contains(where: { $0["status"]?.text != "open" })
            || unpaid.contains(where: { $0["next_payment_attempt"]?.integer == nil })
        {
            return "an invoice is neither paid, nor to be tried again"
        }
        // The trial has an invoice too.
        let paidCount = invoices.count - unpaid.count - 1
        guard charged == Self.amount * Int64(paidCount) else {
            return "\(charged) is charged for \(paidCount) paid periods of \(Self.amount)"
        }
        guard paidCount >= nightCount || !unpaid.isEmpty else {
            return "\(paidCount) periods are paid after \(nightCount) days"
        }
        return nil
    }

    // MARK: Requests

    private func list(
        _ path: String, _ query: String, behind earlier: [JSONText] = [],
        _ done: @escaping ([JSONText]) -> Void
    ) {
        let cursor = earlier.last?["id"]?.text.map { "&starting_after=\($0)" } ?? ""
        send("GET", path, "limit=100\(cursor)&\(query)", key: nil) { [self] page in
            let all = earlier + (page["data"]?.elements ?? [])
            guard case .bool(true)? = page["has_more"] else { return done(all) }
            list(path, query, behind: all, done)
        }
    }

    /// To any node, until it succeeds. A refusal ends the run, except that of a trial's end.
    private func send(
        _ method: String, _ path: String, _ form: String, key: String?,
        _ answered: @escaping (JSONText) -> Void
    ) {
        var headers = [
            (name: "authorization", value: "Bearer \(front.secretKey)"),
            (name: "stripe-version", value: "2024-06-20"),
        ]
        if let key { headers.append((name: "idempotency-key", value: "subscriber-\(key)")) }
        let message = ClientMessage(
            method: method, path: path, query: key == nil ? form : "", headers: headers,
            body: key == nil ? "" : form, origin: "https://pay.example")
        front.ask(front.pickNode(&random), message) { [self] response, _ in
            guard let response, ![409, 429, 503].contains(response.status) else {
                return front.schedule(after: .milliseconds(500)) { [self] in
                    send(method, path, form, key: key, answered)
                }
            }
            guard let body = JSONText(response.body),
                response.status == 200 || body["error"]?["param"]?.text == "trial_end"
            else {
                let text = String(decoding: response.body.prefix(400), as: UTF8.self)
                return front.fail("P1 \(path) was answered \(response.status): \(text)")
            }
            front.schedule(after: .zero) { answered(body) }
        }
    }
}
