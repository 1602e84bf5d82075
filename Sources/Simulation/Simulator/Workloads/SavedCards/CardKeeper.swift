import Links
import Payments
import Primitives
import ProcessorHost
import Processors

/// Changes a shop's saved cards: it brings them in and gives them up, and so does the staff of the
/// processors.
struct CardKeeper {
    let gateway: GatewayWorld
    let processors: [WorldProcessor]
    let book: CardBook
    let shop: CardShop
    private var client: ShopClient { shop.client }

    /// Names any card that a processor has. Only one of the shop's own account may come in.
    func bringIn() {
        let processor = client.pick(processors)!
        processor.peek()
        let own = processor.account(of: shop.merchant)?.name
        // A card that a page has just saved would race with its own setup.
        let cards = processor.savedCards.filter { saved in
            saved.account != own || book[PayerCard(saved)]?.isOutside == true
                || shop.methods.contains { $0.card == PayerCard(saved) }
        }
        let outside = cards.filter { book[PayerCard($0)]?.isOutside == true }
        guard let saved = client.pick(shop.chance(3, in: 4) ? outside : cards) else { return }
        let isTest = shop.chance(1, in: 8)
        let obstacle: String? =
            if isTest || processor.others.last?.account.name == saved.account {
                "other_mode"
            } else if own == nil {
                "shared_account"
            } else { saved.account == own ? nil : "other_merchant" }
        let names = [
            ("link", processor.link.name), ("payment_method", saved.id),
            ("customer", String(saved.customer.map { $0 == " " ? "+" : $0 })),
        ]
        let form = "type=card" + names.map { "&card[processor][\($0)]=\($1)" }.joined()
        (isTest ? shop.tester : client).send("POST", "/v1/payment_methods", form) { answer in
            guard let id = answer["id"]?.text else {
                return book.count("bringing_in_refused_\(obstacle ?? "known_or_gone")")
            }
            if let obstacle { return gateway.fail("P5 \(id) was brought in despite \(obstacle)") }
            book.count("brought_in")
            let customer = book[PayerCard(saved)]?.customer ?? ""
            client.send("POST", "/v1/payment_methods/\(id)/attach", "customer=\(customer)") {
                shop.learn($0)
                // Chance seldom picks it among the saved cards.
                if shop.chance(1, in: 3) { detach(id) }
            }
        }
    }

    /// - Parameter id: nil for any card.
    func detach(_ id: String? = nil) {
        guard let method = client.pick(shop.methods.filter { $0.id == id ?? $0.id }) else { return }
        book.detached.insert(method.card)
        // Chance seldom meets the one call of a removal.
        if shop.chance(1, in: 3) { for one in processors { one.tell("503 all count 1") } }
        let end = book.beginChange(of: [method.card])
        client.send("POST", "/v1/payment_methods/\(method.id)/detach", "") {
            end(gateway.elapsed)
            if $0["error"] == nil { book.count("detached") }
        }
    }

    /// Deletes or erases a customer, but never one of the last two.
    func endCustomer() {
        guard let customer = client.pick(Array(shop.customers.dropFirst(2))),
            book.ended.insert(customer).inserted
        else { return }
        let marks = book.holders.indices.filter { book.holders[$0].customer == customer }
        let end = book.beginChange(of: marks.map { PayerCard(mark: $0) })
        guard shop.chance(1, in: 2) else {
            book.count("customer_deleted")
            return client.send("DELETE", "/v1/customers/\(customer)", "") { _ in
                end(gateway.elapsed)
            }
        }
        client.send("POST", Self.jobs, "objects[customers][]=\(customer)") { follow($0, end) }
    }

    private static let jobs = "/v1/privacy/redaction_jobs"

    /// A job fails if it meets a payment or a setup in flight.
    private func follow(_ job: JSONText, _ end: @escaping (Duration) -> Void) {
        let path = "\(Self.jobs)/\(job["id"]?.text ?? "")"
        switch job["status"]?.text {
        case "validating", "redacting":
            gateway.schedule(after: .milliseconds(700)) {
                client.send("GET", path, "") { follow($0, end) }
            }
        case "ready": client.send("POST", path + "/run", "") { follow($0, end) }
        case let status:
            end(gateway.elapsed)
            book.count("erasure_\(status ?? "refused")")
        }
    }

    /// The card updater or the dashboard changes a card. The shop may charge it unawares.
    func actAtProcessor() {
        guard let method = client.pick(shop.methods) else { return }
        let card = method.card
        let act = client.pick([ProcessorAct.updateCard, .replaceCard, .removeCard])!
        for processor in processors {
            processor.peek()
            guard let saved = processor.savedCards.first(where: { PayerCard($0) == card }),
                !saved.isRemoved, PayerCard(month: saved.month, year: saved.year + 2) == card
            else { continue }
            if act == .removeCard { book.removed.insert(card) }
            book.count("\(processor.kind)_\(act.verb)")
            let isCharged = shop.chance(1, in: 2)
            if isCharged { processor.tell("notices late all 2000 count 1") }
            processor.tell("\(act.verb) card \(saved.id)")
            awaitNotices(of: processor, book.beginChange(of: [card]))
            if isCharged { shop.charge(method, isOffSession: true) }
        }
    }

    private func awaitNotices(of processor: WorldProcessor, _ end: @escaping (Duration) -> Void) {
        gateway.schedule(after: .milliseconds(500)) {
            processor.peek()
            guard processor.waitingNoticeCount > 0 else { return end(gateway.elapsed) }
            awaitNotices(of: processor, end)
        }
    }
}
