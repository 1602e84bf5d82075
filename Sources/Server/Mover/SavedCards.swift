import Cluster
import Environment
import Gateway
import Moving
import Payments
import Primitives
import Records
import WebWire

/// The cards that the gateway's pages have saved at Stripe. Each has a native id, and is never
/// imported under Stripe's. Loop only.
struct SavedCards {
    private let source: Source
    private var replica: Replica<GatewayMachine> { source.shard.replica }

    init(_ source: Source) { self.source = source }

    /// Finds them among a customer's methods at Stripe, by Stripe's ids. The value is nil for a
    /// card that the customer does not have here: its page is just ending, or it is being removed.
    ///
    /// - Parameter asksStripe: false for a customer that no page can have named yet.
    func among(_ methods: [JSONValue], of foreign: String, asksStripe: Bool)
        async throws(SourceFault) -> [String: PaymentMethodID?]
    {
        var (found, unknown) = ([String: PaymentMethodID?](), [String]())
        let stem = source.aliases.stem(for: foreign)
        for id in methods.filter({ $0["type"] == "card" }).compactMap(\.sourceID) {
            guard await !isImported(id), let name = StoredCardName(customer: foreign, method: id)
            else { continue }
            let entries = await replica.storedCards(named: name).filter { $0.owner == source.owner }
            if entries.isEmpty, await source.aliases.alias(source.aliases.stem(for: id)) == nil {
                unknown.append(id)
            }
            for entry in entries where entry.reference.origin == .saved {
                let isAttached = await replica.method(entry.method)?.customer?.stem == stem
                found.updateValue(isAttached ? entry.method : nil, forKey: id)
                if isAttached { break }
            }
        }
        guard asksStripe, !unknown.isEmpty else { return found }
        // A restore may have lost a page, which lasts a day at most. Its card is then imported.
        let restored = await replica.restoration()?.openedAt?.seconds ?? .min
        let lostBefore = min(restored, source.loop.wallTime.seconds - 2 * 86_400)
        // Stripe may tell of the card before it tells of the page's end.
        for path in ["/setup_intents", "/payment_intents"] {
            let page = try await source.calls.get(
                path, [("customer", foreign), ("limit", "20")], isOptional: true)
            for intent in page?["data"].elements ?? [] {
                guard let id = RelayedEvent.card(savedBy: intent, for: source.owner.merchant),
                    unknown.contains(id), intent["created"].integer ?? .max >= lostBefore
                else { continue }
                found.updateValue(nil, forKey: id)
            }
        }
        return found
    }

    /// An answer or an event of Stripe's, with the ids that the shop has for these cards.
    func renamed(in body: [UInt8]) async -> [UInt8] {
        guard let json = JSONValue(parsing: body) else { return body }
        let listed = json["data"].elements.first
        let object = json["object"] == "event" ? json["data"]["object"] : listed ?? json
        // The ids in a list of methods are its cursors.
        guard listed?["object"] != "payment_method",
            let foreign = (object["object"] == "customer" ? object : object["customer"]).sourceID
        else { return body }
        let (customer, quote) = (
            CustomerID(stem: source.aliases.stem(for: foreign)), UInt8(ascii: "\"")
        )
        var names: [ArraySlice<UInt8>: ArraySlice<UInt8>] = [:]
        for method in await replica.methods(of: customer, source.owner) {
            guard let kept = method.reference, kept.origin == .saved, kept.name.customer == foreign,
                await !isImported(kept.name.method)
            else { continue }
            names[ArraySlice(kept.name.method.utf8)] = ArraySlice("\(method.id)".utf8)
        }
        guard !names.isEmpty else { return body }
        let parts = body.split(separator: quote, omittingEmptySubsequences: false)
        return Array(parts.map { names[$0] ?? $0 }.joined(separator: [quote]))
    }

    /// A payer may choose an imported card on a page. It keeps that id while its copy is attached.
    private func isImported(_ method: String) async -> Bool {
        await source.aliases.method(method)?.customer != nil
    }
}
