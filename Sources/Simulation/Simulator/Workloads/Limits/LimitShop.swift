import Chaos
import Gateway
import Payments
import Primitives
import Records

/// The requests that reach one limit, and the check of their outcome.
final class LimitShop {
    /// Returns a violation, if there is one.
    typealias Check = (Books) throws -> String?

    /// A card was declined, or a restore has lost an earlier step.
    private struct CutShort: Error {}

    private let client: ShopClient
    private unowned let run: SimulationRun
    private var answerTimes: [Duration] = []
    private var playCount = 0
    private(set) var hasReachedLimit = false

    /// So many records with the largest metadata exceed an entry of the log.
    private static let recordCount = 44

    init(_ client: ShopClient, _ run: SimulationRun) {
        (self.client, self.run) = (client, run)
        client.refusals += [404, 409]
    }

    var mayHaveLostAnswers: Bool {
        answerTimes.contains(where: run.operations.mayHaveLost(answeredAt:))
    }

    /// Nil if it was cut short.
    func play(_ kind: LimitCase) throws -> Check? {
        (answerTimes, hasReachedLimit, playCount) = ([], false, playCount + 1)
        do {
            return switch kind {
            case .invoices, .cancellation: try endSubscription(byTimer: kind == .invoices)
            case .refunds: try exhaustRefunds()
            case .updates: try exhaustUpdates()
            case .holds: try forgetHolds()
            case .payouts: try orderPayouts()
            case .events: try holdBackEvents()
            }
        } catch is CutShort { return nil }
    }

    // MARK: Requests

    private static func largestMetadata(_ letter: Character = "x") -> String {
        (0..<50).map { "&metadata[key\($0)]=" + String(repeating: letter, count: 500) }.joined()
    }

    /// Sends the requests a few at a time, and returns the answers as they came.
    private func send(_ path: String, _ bodies: [String], method: String = "POST") throws
        -> [JSONText]
    {
        var answers: [JSONText] = []
        for part in bodies.chunks(of: 8) {
            for body in part {
                client.send(method, "/v1/" + path, body) { [self] in
                    answers.append($0)
                    answerTimes.append(run.world.elapsed)
                }
            }
            let isDone = try run.gateway.run(forCalm: .seconds(180)) { client.openCount == 0 }
            if !isDone { throw failure("P7 \(path) has no answer") }
            if run.operations.restoreCount > 0, mayHaveLostAnswers { throw CutShort() }
        }
        return answers
    }

    /// The ids of objects that the API has no reason to refuse.
    @discardableResult
    private func make(_ path: String, _ bodies: [String], method: String = "POST") throws
        -> [String]
    {
        try send(path, bodies, method: method).map {
            guard let id = $0["id"]?.text else {
                throw failure("P7 \(path) is refused: \($0.refusal)")
            }
            return id
        }
    }

    private func failure(_ text: String) -> WorldFailure {
        .violated("\(text), in \(client.name)", elapsed: run.world.elapsed)
    }

    private func sale(_ number: Int = 0, card: String = "visa") -> String {
        "amount=\(93_000 + 100 * playCount + number)&currency=usd&confirm=true"
            + "&payment_method=pm_card_\(card)"
    }

    private func pay(card: String = "visa") throws -> String {
        let answer = try send("payment_intents", [sale(card: card)])[0]
        guard answer["status"]?.text == "succeeded", let id = answer["id"]?.text else {
            throw CutShort()
        }
        return id
    }

    // MARK: Cases

    private func endSubscription(byTimer: Bool) throws -> Check {
        let terms = "currency=usd&unit_amount=900&recurring[interval]=month&product_data[name]=Seat"
        let price = try make("prices", [terms])[0]
        let customer = "customer=" + (try make("customers", [""])[0])
        let id = try make(
            "subscriptions", ["\(customer)&items[0][price]=\(price)&trial_period_days=700"])[0]
        let draft = "\(customer)&subscription=\(id)&auto_advance=true" + Self.largestMetadata()
        let drafts = try make("invoices", Array(repeating: draft, count: Self.recordCount))
        let path = "subscriptions/\(id)"
        if byTimer {
            // A fault may hold the request until its time is past.
            try run.desk.wait("the planning of an end") {
                let end = run.calendar.now.milliseconds / 1000 + 3
                return try send(path, ["cancel_at=\(end)"])[0]["id"] != nil
            }
        } else {
            try make(path, [""], method: "DELETE")
        }
        // The drafts would be finalized first if a day passed.
        try run.desk.wait("the subscription's end") {
            try send(path, [""], method: "GET")[0]["status"]?.text == "canceled"
        }
        return { [self] _ in
            let kept = try client.list("/v1/invoices", customer).filter {
                drafts.contains($0["id"]?.text ?? "") && $0["metadata"]?["key49"] != nil
            }
            let unpaid = kept.filter { $0["status"]?.text != "paid" }
            hasReachedLimit = unpaid.count == drafts.count
            if kept.count != drafts.count { return "P1 \(id) has only \(kept.count) invoices" }
            return unpaid.allSatisfy { $0["auto_advance"] == .bool(false) }
                ? nil : "P3 invoices of \(id) advance after its end"
        }
    }

    private func exhaustRefunds() throws -> Check {
        let id = try pay()
        let bodies = (0...PartID.countMax).map {
            "payment_intent=\(id)&amount=\(100 + $0)" + Self.largestMetadata()
        }
        let count = try send("refunds", bodies).count { $0["id"] != nil }
        hasReachedLimit = count == PartID.countMax
        return { books in
            let kept = books.payments.first { "\($0.id)" == id }?.refunds.count ?? 0
            return kept == count && count <= PartID.countMax
                ? nil : "P1 \(id) has \(kept) refunds, and \(count) were confirmed"
        }
    }

    private func exhaustUpdates() throws -> Check {
        let id = try pay()
        // Each update stores the metadata anew.
        let fitCount = RecordedPayment.editedByteCountMax / 26_000
        try make("payment_intents/\(id)", ["description=first" + Self.largestMetadata()])
        try make("payment_intents/\(id)", (1..<fitCount - 8).map { "description=update+\($0)" })
        let rest = try send("payment_intents/\(id)", (0..<32).map { "description=last+\($0)" })
        hasReachedLimit = rest.contains { $0.refusal.contains("8 MiB of updates") }
        try make("refunds", ["payment_intent=\(id)"])
        return { books in
            books.payments.contains { "\($0.id)" == id && $0.refunds.count == 1 }
                ? nil : "P1 \(id) has lost its refund"
        }
    }

    private func forgetHolds() throws -> Check {
        let bodies = (0..<Self.recordCount).map {
            sale($0) + "&capture_method=manual" + Self.largestMetadata()
        }
        let ids = try send("payment_intents", bodies)
            .filter { $0["status"]?.text == "requires_capture" }.compactMap { $0["id"]?.text }
        hasReachedLimit = ids.count == bodies.count
        return { books in
            let ended = books.payments.filter { $0.statusName == .canceled }.map { "\($0.id)" }
            return ids.first { !ended.contains($0) }.map { "P3 the hold of \($0) has not ended" }
        }
    }

    private func orderPayouts() throws -> Check {
        _ = try pay(card: "bypassPending")
        // The host's next file makes the money available.
        for _ in 0..<20 {
            let funds = try client.get("/v1/balance")["available"]?.elements ?? []
            if funds.sum("amount") > 50_000 { break }
            try run.world.run(for: .milliseconds(500))
        }
        let bodies = (0..<Self.recordCount).map {
            "amount=\(100 * playCount + $0)&currency=usd" + Self.largestMetadata()
        }
        let ids = try send("payouts", bodies).compactMap { $0["id"]?.text }
        hasReachedLimit = ids.count == bodies.count
        return { books in
            let kept = books.payouts.map { "\($0.id)" }
            return ids.first { !kept.contains($0) }.map { "P1 the payout \($0) is gone" }
        }
    }

    private func holdBackEvents() throws -> Check {
        let url = "https://shop/\(client.name)-\(playCount)"
        let hooks = SimulatedHooks(run.world, name: url, failureCountMax: 0)
        var told: Set<String> = []
        hooks.didReceive = { told.insert(JSONText($0)?["data"]?["object"]?["id"]?.text ?? "") }
        run.gateway.hooks.others[url] = hooks
        // The merchant's other programs may have taken all places for endpoints.
        let endpoint = try send(
            "webhook_endpoints", ["url=\(url)&enabled_events[]=product.created"])
        guard endpoint[0]["id"] != nil else { throw CutShort() }
        // After a longer outage the retries would be hours apart.
        hooks.trouble = .failing
        run.world.schedule(after: .seconds(3)) { hooks.trouble = nil }
        let ids = try make("products", (0...DeliveryProgress.waitingCountMax).map { "name=P\($0)" })
        hasReachedLimit = hooks.troubledCount > 0
        return { [run] _ in
            try run.desk.wait("the backlog of events", why: { "\(told.count) have come" }) {
                told.isSuperset(of: ids)
            }
            return hooks.book.faults.first.map { "P8 \($0)" }
        }
    }
}

extension JSONText {
    fileprivate var refusal: String { self["error"]?["message"]?.text ?? "" }
}
