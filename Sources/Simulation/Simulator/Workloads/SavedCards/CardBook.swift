import Processors

/// A payer's card. No two have one expiry, so the records of both sides tell whose it is.
struct PayerCard: Hashable {
    /// Counts the cards of a world.
    let mark: Int

    private static let firstYear: Int64 = 2035
    /// The card updater may move an expiry by all but one of these years.
    static let yearCount: Int64 = 4

    init(mark: Int) { self.mark = mark }

    init(month: Int64, year: Int64) {
        mark = Int((year - Self.firstYear) / Self.yearCount * 12 + month - 1)
    }

    init(_ saved: SimulatedSavedCard) { self.init(month: saved.month, year: saved.year) }

    /// Nil for a payment method without a card.
    init?(method: JSONText) {
        guard let month = method["card"]?["exp_month"]?.integer,
            let year = method["card"]?["exp_year"]?.integer
        else { return nil }
        self.init(month: month, year: year)
    }

    /// Its fields on a processor's page.
    func form(number: String) -> String {
        let year = Self.firstYear + Int64(mark / 12) * Self.yearCount
        return "number=\(number)&exp_month=\(mark % 12 + 1)&exp_year=\(year)&cvc=123"
    }
}

/// One payment, setup or Checkout Session of a shop.
final class CardOrder {
    enum Kind: String {
        case savingPayment = "saving_payment"
        case setup, checkout, charge
        /// A setup of a card that is saved already.
        case secondSetup = "second_setup"
        /// A charge that names another customer, merchant or mode than its card has.
        case misuse
    }

    let kind: Kind
    let customer: String
    let card: PayerCard
    /// Zero without money. No two payments have the same, so a processor's line tells its order.
    let amount: Int64
    /// Of its object in the API, once that is known.
    var path: String?
    /// The last that the shop was told.
    var status: String?
    var succeededAt: Duration?
    /// Whether a restore may have lost it, or its outcome.
    var isLost = false
    /// The steps that the shop has taken, each once.
    var steps: Set<String> = []

    init(_ kind: Kind, customer: String, card: PayerCard, amount: Int64) {
        (self.kind, self.customer, self.card, self.amount) = (kind, customer, card, amount)
    }

    var savesCard: Bool { [.savingPayment, .setup, .checkout].contains(kind) }
}

/// All that the shops, the payers and the processors' staff of a world have done.
final class CardBook {
    struct Holder {
        let customer: String
        let number: String
        /// Whether the card was saved at the processor without the gateway.
        let isOutside: Bool
    }

    private(set) var orders: [CardOrder] = []
    /// By mark.
    private(set) var holders: [Holder] = []
    /// The cards that a shop has asked to detach.
    var detached: Set<PayerCard> = []
    /// The customers that a shop has asked to delete or to erase.
    var ended: Set<String> = []
    /// The cards that were removed in a processor's dashboard.
    var removed: Set<PayerCard> = []
    /// Whether the archive has failed, so that a restore will lose new orders.
    var isBlind = false
    /// The number of restored copies so far.
    var copyCount = 0
    /// The changes of saved cards, each with the time at which the gateway had it.
    private var changes: [(cards: [PayerCard], doneAt: Duration?)] = []
    /// The cards with a change that a restore may have lost.
    private(set) var doubted: Set<PayerCard> = []
    /// Whether a restore has come at a moment that the shops have not chosen.
    private(set) var wasSurprised = false
    private(set) var counts: [String: Int] = [:]

    func count(_ name: String) { counts[name, default: 0] += 1 }

    func newCard(of customer: String, number: String, isOutside: Bool = false) -> PayerCard {
        holders.append(Holder(customer: customer, number: number, isOutside: isOutside))
        return PayerCard(mark: holders.count - 1)
    }

    subscript(card: PayerCard) -> Holder? {
        holders.indices.contains(card.mark) ? holders[card.mark] : nil
    }

    func add(_ kind: CardOrder.Kind, of customer: String, _ card: PayerCard) -> CardOrder {
        let hasMoney = [.savingPayment, .charge, .misuse].contains(kind)
        let order = CardOrder(
            kind, customer: customer, card: card, amount: hasMoney ? 7000 + Int64(orders.count) : 0)
        order.isLost = isBlind
        orders.append(order)
        return order
    }

    /// Notes a change of cards. The result takes the time of its end.
    func beginChange(of cards: [PayerCard]) -> (Duration) -> Void {
        let place = changes.count
        changes.append((cards, nil))
        return { self.changes[place].doneAt = $0 }
    }

    /// Marks the orders and changes that had not ended before the archive failed.
    func doubt(where isLost: (Duration) -> Bool) {
        wasSurprised = true
        for order in orders where order.succeededAt.map(isLost) ?? true { order.isLost = true }
        for change in changes where change.doneAt.map(isLost) ?? true {
            doubted.formUnion(change.cards)
        }
    }

    /// Whether a card may rightly be unable to pay.
    func isGivenUp(_ card: PayerCard) -> Bool {
        detached.contains(card) || removed.contains(card)
            || ended.contains(self[card]?.customer ?? "")
    }
}
