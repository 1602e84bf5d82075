import Links
import ProcessorHost
import Processors

/// Compares the cards and the intents that the shops are shown with the processors' own records.
struct CardChecks {
    private let book: CardBook
    private let processors: [WorldProcessor]
    private var losesNotices: Bool { processors.contains(where: \.hasLostNotices) }
    private var intents: [JSONText] = []
    /// The customers' payment methods that have a card at a processor.
    private(set) var attached: [JSONText] = []

    init(_ shops: [CardShop], _ processors: [WorldProcessor], _ book: CardBook) throws {
        (self.book, self.processors) = (book, processors)
        for shop in shops {
            intents += try shop.client.list("/v1/payment_intents")
            intents += try shop.client.list("/v1/setup_intents")
            let living = try shop.client.list("/v1/customers").compactMap { $0["id"]?.text }
            for customer in living {
                let methods = try shop.client.list("/v1/payment_methods", "customer=\(customer)")
                for method in methods where method["card"]?["processor"]?["link"] != nil {
                    attached.append(method)
                    shop.learn(method)
                }
            }
        }
        for processor in processors { processor.peek() }
    }

    var violations: [String] { waiting + methods + storedCards + successes }

    private var saved: [SimulatedSavedCard] { processors.flatMap(\.savedCards) }

    private func isAttached(_ card: PayerCard) -> Bool {
        attached.contains { PayerCard(method: $0) == card }
    }

    /// The repetition of a lost charge has no deadline: it waits for its processor's records.
    private func awaitsRecords(_ intent: JSONText) -> Bool {
        intent["status"]?.text == "processing"
            && book.orders.contains { $0.isLost && $0.amount == intent["amount"]?.integer }
    }

    /// Whether such a payment holds up the card's removal, as it does for a day.
    private func isInUse(_ card: PayerCard) -> Bool {
        let amounts = intents.filter(awaitsRecords).map { $0["amount"]?.integer }
        return book.orders.contains { $0.card == card && amounts.contains($0.amount) }
    }

    private var waiting: [String] {
        intents.compactMap { intent in
            guard let status = intent["status"]?.text, let id = intent["id"]?.text,
                ["processing", "requires_action"].contains(status), !awaitsRecords(intent)
            else { return nil }
            return "P3 \(id) is \(status) past its deadline"
        }
    }

    /// Each order is charged once at most, and with the card that its customer's payer entered.
    static func chargeFaults(_ book: CardBook, _ processors: [WorldProcessor]) -> [String] {
        let (lines, saved) = (processors.flatMap(\.lines), processors.flatMap(\.savedCards))
        var found: [String] = []
        for order in book.orders where order.amount > 0 {
            let own = lines.filter { $0.amount == order.amount }
            let name = "the \(order.kind) of \(order.amount), \(order.path ?? "refused"),"
            var count = own.count { $0.kind == .capture }
            // An operator refunds a double that a break names.
            if order.isLost, book.wasSurprised { count -= own.count { $0.kind == .refund } }
            if count > 1 { found.append("P2 \(name) was charged \(count) times") }
            for hold in own where hold.kind == .hold {
                let used = saved.first { $0.payments.contains(hold.payment) }.map(PayerCard.init)
                guard used != order.card || book[order.card]?.customer != order.customer else {
                    continue
                }
                found.append("P5 \(name) was paid with card \(used?.mark ?? -1), not its own")
            }
        }
        return found
    }

    /// Each attached card is its customer's, and as its processor has it.
    private var methods: [String] {
        attached.compactMap { method in
            let (id, shown) = (method["id"]?.text ?? "", method["card"])
            guard let card = PayerCard(method: method),
                book[card]?.customer == method["customer"]?.text,
                let theirs = saved.first(where: { PayerCard($0) == card })
            else { return "P5 \(id) is not a card that its customer has entered" }
            if book.doubted.contains(card) { return nil }
            if theirs.isRemoved {
                return losesNotices && book.removed.contains(card)
                    ? nil : "P1 \(id) is attached, and \(theirs.id) is removed; \(story(of: card))"
            }
            let isCurrent =
                shown?["exp_year"]?.integer == theirs.year && shown?["last4"]?.text == theirs.last4
            return isCurrent || losesNotices ? nil : "P3 \(id) lacks the update of \(theirs.id)"
        }
    }

    /// The processors keep no card that the gateway has saved and given up, and all others.
    private var storedCards: [String] {
        saved.compactMap { theirs in
            let card = PayerCard(theirs)
            if book[card]?.isOutside == true {
                return theirs.isRemoved && !book.removed.contains(card)
                    ? "P1 \(theirs.id) was brought in, and is removed" : nil
            }
            let order = book.orders.first { $0.card == card }
            guard !theirs.isRemoved, !isAttached(card), order?.isLost != true, !isInUse(card) else {
                return nil
            }
            return "P3 \(theirs.id) stays at its processor; \(story(of: card))"
        }
    }

    /// A restore loses the cards of its lost orders.
    private var successes: [String] {
        book.orders.filter {
            $0.savesCard && $0.status == "succeeded" && !$0.isLost && !book.isGivenUp($0.card)
                && !isAttached($0.card)
        }.map { "P1 a customer lacks its card; \(story(of: $0.card))" }
    }

    private func story(of card: PayerCard) -> String {
        let orders = book.orders.filter { $0.card == card }.map { order in
            "\(order.kind) \(order.path ?? "") \(order.status ?? "") \(order.steps.sorted())"
        }
        let facts = [
            ("detached", book.detached.contains(card)), ("removed", book.removed.contains(card)),
            ("of an ended customer", book.ended.contains(book[card]?.customer ?? "")),
        ]
        let words = ["card \(card.mark) \(book[card]?.number.suffix(4) ?? "")"]
        return (words + facts.filter(\.1).map(\.0) + orders).joined(separator: ", ")
    }

    /// The ends that the cards have come to.
    var cases: [String] {
        processors.flatMap { processor in
            processor.savedCards.compactMap { theirs -> String? in
                let card = PayerCard(theirs)
                guard book[card]?.isOutside == false, !book.removed.contains(card) else {
                    return nil
                }
                if !theirs.isRemoved {
                    let place = "\(processor.kind)_\(processor.link.payee)"
                    return isAttached(card) ? "kept_at_\(place)" : "card_lost_by_restore"
                }
                return book.isGivenUp(card) ? "removed_at_\(processor.kind)" : "unwanted_removed"
            }
        }
    }
}
