import Chaos
import Payments
import Primitives

/// The orders of all shops and devices. Each has an amount of its own, by which the books of a
/// counterpart tell it whatever the gateway has lost.
final class OrderBook {
    struct Order {
        let merchant: MerchantID
        let amount: Int64
        /// The ids that its shop was told.
        var payments: [String] = []

        /// The amount of its capture, if that is partial.
        var part: Int64 { amount - 200 }

        func has(amount found: Int64) -> Bool { found == amount || found == part }
    }

    var orders: [Order] = []
    /// The amounts of payouts by hand.
    var payouts: [Int64] = []
    /// The ids of all payments, each with the time of its answer.
    private(set) var told: [(id: String, at: Duration)] = []
    /// Its place among the books of a world, which take the amounts in turn.
    let number: Int
    private let bookCount: Int

    init(number: Int, of count: Int) { (self.number, bookCount) = (number, count) }

    /// Returns its place. Amounts are whole shillings, apart from those of other workloads.
    func add(for merchant: MerchantID) -> Int {
        var amount = 100_400 + 400 * Int64(orders.count * bookCount + number)
        if amount >= ActShop.amountMin { amount += 40_000 }
        orders.append(Order(merchant: merchant, amount: amount))
        return orders.count - 1
    }

    /// Returns its amount.
    func addPayout() -> Int64 {
        payouts.append(101 + 10 * Int64(payouts.count * bookCount + number))
        return payouts[payouts.count - 1]
    }

    func note(_ id: String, of place: Int, at time: Duration) {
        orders[place].payments.append(id)
        told.append((id, time))
    }
}

/// A shop that sells, captures, refunds and asks for payouts, each under the key of its order. It
/// repeats a request until that is answered, and some that were.
final class RetryingShop {
    typealias Method = (kind: Instrument.Kind, currency: String)

    let client: ShopClient
    let merchant: MerchantID
    private unowned let run: SimulationRun
    private let book: OrderBook
    /// The methods beside cards.
    private let regional: [Method]
    private var holds: [(id: String, place: Int)] = []
    private var sales: [(id: String, place: Int)] = []
    private var refundCounts: [Int: Int64] = [:]
    private var answered: [() -> Void] = []
    /// The paths of orders whose cancel has no answer yet.
    private(set) var unwanted: [String] = []

    /// They leave a part of the smallest order.
    private static let refundCountMax: Int64 = 3
    private static let methods: [ChaosCluster.AcquirerKind: Method] = [
        .pix: (.pix, "brl"), .paystack: (.mobileMoney, "kes"), .sepa: (.sepaDebit, "eur"),
    ]

    init(
        _ run: SimulationRun, _ client: ShopClient, _ merchant: MerchantID, _ book: OrderBook,
        links: [ChaosCluster.AcquirerKind]
    ) {
        (self.run, self.client, self.merchant, self.book) = (run, client, merchant, book)
        regional = links.compactMap { Self.methods[$0] }
        client.refusals += [404, 409]
    }

    /// Begins one thing, whatever is still in flight.
    func act() {
        switch Int.random(in: 0..<12, using: &client.random) {
        case 0...2 where !holds.isEmpty: capture()
        case 3...5 where !sales.isEmpty: refund()
        case 6:
            let amount = book.addPayout()
            send("/v1/payouts", "amount=\(amount)&currency=usd", key: "payout-\(amount)")
        default: pay(by: client.random.chance(1, in: 3) ? client.pick(regional) : nil)
        }
    }

    /// Each repeats one of the last requests, which a restore is most likely to have lost.
    var lastAnswered: [() -> Void] { Array(answered.suffix(8)) }

    func repeatAnswered() { client.pick(lastAnswered)?() }

    /// - Parameter regional: nil for a card.
    func pay(by regional: Method?) {
        let (place, kind) = (book.add(for: merchant), regional?.kind)
        let currency = regional?.currency ?? "usd"
        let capture = client.random.chance(1, in: 3) ? "manual" : "automatic"
        let method =
            kind.map { "payment_method_types[]=\($0.name)&" + MethodShop.method($0) }
            ?? "payment_method=pm_card_visa&capture_method=\(capture)"
        let body = "amount=\(book.orders[place].amount)&currency=\(currency)&confirm=true&" + method
        send("/v1/payment_intents", body, key: "order-\(place)") { [unowned self] payment in
            guard let id = payment["id"]?.text else { return }
            book.note(id, of: place, at: run.world.elapsed)
            if payment["status"]?.text == "requires_capture" {
                holds.append((id, place))
            } else {
                sales.append((id, place))
            }
        }
    }

    /// Asks for a payment and a payout in dollars, which it never repeats.
    func orderUnwanted() {
        let (place, amount) = (book.add(for: merchant), book.addPayout())
        let sale = "amount=\(book.orders[place].amount)&confirm=true&payment_method=pm_card_visa"
        client.send("POST", "/v1/payment_intents", sale + "&currency=usd") { [self] payment in
            guard let id = payment["id"]?.text else { return }
            book.note(id, of: place, at: run.world.elapsed)
            unwanted.append("/v1/payment_intents/\(id)")
        }
        client.send("POST", "/v1/payouts", "amount=\(amount)&currency=usd") { [self] payout in
            if let id = payout["id"]?.text { unwanted.append("/v1/payouts/\(id)") }
        }
    }

    /// Returns the paths of those that were answered so far, which leave `unwanted` in turn.
    func cancelUnwanted() -> [String] {
        let paths = unwanted
        for path in paths {
            client.send("POST", path + "/cancel", "") { [self] answer in
                unwanted.removeAll { $0 == path }
                guard answer["status"]?.text == "canceled", let id = answer["id"]?.text else {
                    return
                }
                run.operations.staff.canceled.insert(id)
            }
        }
        return paths
    }

    /// Asks for a Pix, and cancels it at once. Returns its amount.
    func cancelPix() -> Int64 {
        let amount = book.orders[book.add(for: merchant)].amount
        let sale = "amount=\(amount)&currency=brl&confirm=true&payment_method_types[]=pix&"
        client.send("POST", "/v1/payment_intents", sale + MethodShop.method(.pix)) { [client] in
            client.send("POST", "/v1/payment_intents/\($0["id"]?.text ?? "")/cancel", "")
        }
        return amount
    }

    private func capture() {
        let (id, place) = holds.removeFirst()
        let part = place % 3 == 0 ? "amount_to_capture=\(book.orders[place].part)" : ""
        send("/v1/payment_intents/\(id)/capture", part, key: "capture-\(place)") {
            [unowned self] _ in sales.append((id, place))
        }
    }

    /// The refunds of an order differ in their amounts.
    private func refund() {
        guard let (id, place) = client.pick(sales),
            case let number = refundCounts[place, default: 0] + 1, number <= Self.refundCountMax
        else { return }
        refundCounts[place] = number
        let body = "payment_intent=\(id)&amount=\(100 * number)"
        send("/v1/refunds", body, key: "refund-\(place)-\(number)")
    }

    private func send(
        _ path: String, _ body: String, key: String, _ then: @escaping (JSONText) -> Void = { _ in }
    ) {
        let key = "book\(book.number)-\(key)"
        // After days of downtime the same key would rightly make a new order.
        let keyEnd = run.calendar.wallNow.advanced(byMilliseconds: CivilDay.milliseconds)
        client.send("POST", path, body, key: key) { [self] answer in
            answered.append { [unowned self] in
                if run.calendar.wallNow < keyEnd { client.send("POST", path, body, key: key, then) }
            }
            then(answer)
        }
    }
}

/// A merchant's program that asks each second for the events behind the newest that it knows.
final class EventPoller {
    private unowned let gateway: GatewayWorld
    private let client: ShopClient
    private var cursor: String?
    private var seen: Set<[String?]> = []
    private var pollCount = 0

    init(_ gateway: GatewayWorld, _ client: ShopClient) {
        (self.gateway, self.client) = (gateway, client)
        client.refusals = []
    }

    func start() throws {
        let events = try client.list("/v1/events")
        (seen, cursor) = (Set(events.map(Self.identity)), events.first?["id"]?.text)
        poll()
    }

    private func poll() {
        let query = "limit=100" + (cursor.map { "&ending_before=\($0)" } ?? "")
        client.send("GET", "/v1/events", query) { [self] page in
            let events = page["data"]?.elements ?? []
            seen.formUnion(events.map(Self.identity))
            cursor = events.first?["id"]?.text ?? cursor
            if page["has_more"] != .bool(true) { pollCount += 1 }
            gateway.schedule(after: .seconds(page["has_more"] == .bool(true) ? 0 : 1), poll)
        }
    }

    func violations() throws -> [String] {
        let all = try client.list("/v1/events").map(Self.identity)
        // The poll that is under way may be older than the list.
        let count = pollCount + 2
        _ = try gateway.world.run(limit: gateway.elapsed + .seconds(30)) {
            pollCount >= count
        }
        let missed = all.filter { !seen.contains($0) }
        return missed.isEmpty ? [] : ["P8 the poller missed \(missed.count), as \(missed[0])"]
    }

    /// An id that a copy gives to another event counts as missed.
    private static func identity(_ event: JSONText) -> [String?] {
        [event["id"]?.text, event["type"]?.text, event["data"]?["object"]?["id"]?.text]
    }
}
