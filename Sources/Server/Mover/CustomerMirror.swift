import Cluster
import Gateway
import Moving
import Payments
import Primitives
import Records
import WebWire

/// The records that one of Stripe's customers becomes, before they are compared with the stored
/// ones. The maker holds the customer in its `Source`.
struct CustomerMirror: Sendable {
    let foreign: String
    let id: CustomerID
    /// Nil for a customer that stays as a whole, and for a mirror of subscriptions alone.
    private(set) var customer: Customer?
    /// Why the customer stays as a whole.
    private(set) var refusal: Stay?
    /// Stripe's balance without the gateway's own transactions; nil where it has not changed.
    private(set) var balance: Int64?
    private(set) var methods: [PaymentMethod] = []
    /// All methods that Stripe lists, also those that stay.
    private(set) var listedMethods: Set<PaymentMethodID> = []
    /// The result of `SavedCards.among`.
    private(set) var savedCards: [String: PaymentMethodID?] = [:]
    private(set) var subscriptions: [Subscription] = []
    /// Those that are new or have new parts, in their next versions.
    private(set) var aliases: [Alias] = []
    /// The objects of the run under way, which count as new.
    private(set) var newStems: Set<IdentifierStem> = []
    /// Those that carry the merchant's marker.
    private(set) var marked: [SubscriptionID] = []
    /// The methods and subscriptions that stay.
    private(set) var stays = Tally()
    /// Why the customer cannot be cut over, as far as its copy shows.
    private(set) var obstacle: Stay?

    private var filedSources: Set<PaymentMethodID> = []
    /// Stripe's ids of the SEPA methods whose mandates lack their IBANs.
    private var lackingNumbers: Set<String> = []
    private var indianCards: [String] = []
    /// They would be declined here, for lack of their mandates.
    var indianCopies: [PaymentMethodID] { indianCards.compactMap(copy) }
    /// The methods that only Stripe can renew with, other than Indian cards.
    private var stayingMethods: [String] = []
    var hasStayingMethod: Bool { !stayingMethods.isEmpty || !indianCards.isEmpty }
    /// The customer and the subscriptions whose default at Stripe is such a method or card.
    private(set) var withStayingDefault: [IdentifierStem] = []
    private let source: Source
    private let catalog: CatalogCopy
    private var reader: CustomerReader
    private var replica: Replica<GatewayMachine> { source.shard.replica }
    private var owner: MerchantMode { source.owner }

    var details: Customer.Details? { customer?.details }

    /// Items that a subscription has had at Stripe, as their ids never pass to another.
    private static let partCountMax = 200

    init(_ foreign: String, _ source: Source, _ catalog: CatalogCopy) {
        (self.foreign, self.source, self.catalog) = (foreign, source, catalog)
        id = CustomerID(stem: source.owner.stem(ofImported: foreign))
        reader = CustomerReader(source.stems, customer: foreign)
    }

    /// Stores only the objects of the catalog that are missing.
    mutating func add(_ read: SourceCustomer) async throws(SourceFault) {
        reader.exemptFields = await replica.account(owner.merchant)?.exemptFields ?? []
        let found: Customer
        do { found = try reader.customer(read.customer) } catch {
            return (refusal, obstacle) = (error, error)
        }
        guard var details = found.details else { return }
        let json = read.customer
        // Old accounts chose their customers' ids, such as e-mail addresses.
        await name(foreign, target: foreign.hasPrefix("cus_") ? nil : id.description, [])
        for part in [json["discount"]] + json["tax_ids"]["data"].elements {
            if let id = part.sourceID { await name(id) }
        }
        let isCopied = await replica.record(RecordID(.handover, id.stem)) != nil
        savedCards = try await SavedCards(source).among(
            read.methods, of: foreign, asksStripe: isCopied)
        for method in read.methods.reversed() where savedCards[method.sourceID ?? ""] == nil {
            await add(method: method, read.mandates)
        }
        indianCards = read.methods.filter { $0["card"]["country"] == "IN" }.compactMap(\.sourceID)
        let sources = read.methods.compactMap(\.sourceID).filter { $0.hasPrefix("card_") }
        details.billing.sources = sources.compactMap(copy).prefix(CustomerBilling.sourceCountMax)
            .reversed()
        let chosen = json["invoice_settings"]["default_payment_method"].sourceID
        let fallback = chosen ?? json["default_source"].sourceID
        // Stripe lists no legacy source among the methods, and a card file may have brought it.
        for name in ([json] + read.subscriptions).compactMap({ $0["default_source"].sourceID }) {
            if name.hasPrefix("src_"), let filed = await source.aliases.method(name),
                filed.customer == id
            {
                filedSources.insert(filed.id)
            }
        }
        if read.hasFurtherBalances { obstacle = Stay(.unsupported, "invoice_credit_balance") }
        if let fallback { requireAccountNumber(of: fallback) }
        details.defaultMethod = fallback.flatMap(copy)
        stayingMethods = read.methods.filter { $0["type"] != "card" }.compactMap(\.sourceID)
            .filter { copy(ofMethod: $0) == nil || lackingNumbers.contains($0) }
        for one in [json] + read.subscriptions {
            let own = one["default_payment_method"].sourceID ?? one["default_source"].sourceID
            guard let name = one.sourceID, let payer = name == foreign ? fallback : own,
                stayingMethods.contains(payer) || indianCards.contains(payer)
            else { continue }
            withStayingDefault.append(owner.stem(ofImported: name))
        }
        if chosen == nil { details.billing.chosenSource = details.defaultMethod }
        for subscription in read.subscriptions.reversed() {
            try await add(subscription: subscription, in: details.billing.currency, else: fallback)
            details.billing.currency = details.billing.currency ?? subscriptions.first?.currency
        }
        details.billing.hasPaid = subscriptions.contains { $0.status == .active }
        balance = read.ownSum.map { read.balance &- $0 }
        for judged in read.judgedNames { await name(judged) }
        customer = found.amending(details)
    }

    /// Nil for a method that stays.
    private func copy(ofMethod foreign: String) -> PaymentMethodID? {
        if let saved = savedCards[foreign] { return saved }
        let id = PaymentMethodID(stem: owner.stem(ofImported: foreign))
        return filedSources.contains(id) || methods.contains { $0.id == id } ? id : nil
    }

    private mutating func requireAccountNumber(of payer: String) {
        guard lackingNumbers.contains(payer) else { return }
        obstacle = obstacle ?? Stay(.needsAccountNumber, payer)
    }

    /// Keeps the customer at Stripe if this method would pay no renewal here.
    private mutating func check(payer: String, of subscription: String, hasMoved: Bool) {
        requireAccountNumber(of: payer)
        guard indianCards.contains(payer) else { return }
        let stay = Stay(.cardMandate, subscription).gated(isKnown: source.hasPreviewReasons)
        obstacle = obstacle ?? stay
        if !hasMoved { stays.stay(.mandate, payer, stay) }
    }

    private mutating func add(method json: JSONValue, _ mandates: [String: JSONValue]) async {
        let foreign = json.sourceID ?? ""
        let stem = owner.stem(ofImported: foreign)
        listedMethods.insert(PaymentMethodID(stem: stem))
        do throws(Stay) {
            let method = try reader.method(json, mandate: mandates[foreign] ?? .null) {
                $0.fingerprinted(for: owner.merchant)
                    .facts(at: source.link, payee: .merchant, origin: .broughtIn)
            }
            let stored = await source.aliases.method(foreign)
            if let stored {
                guard stored.customer != nil else { throw Stay(.deletedHere) }
                guard stored.customer == id, stored.instrument.kind == method.instrument.kind else {
                    throw Stay(.idTaken, "id")
                }
            } else if await source.aliases.alias(stem) != nil {
                throw Stay(.deletedHere)
            } else if method.instrument.kind == .sepaDebit, !method.hasActiveMandate {
                throw Stay(.unsupportedMethod, "mandate")
            }
            if let name = method.reference?.name, stored?.reference == nil,
                let other = await replica.storedCards(named: name).first(where: {
                    $0.owner == owner
                })
            {
                throw Stay(.idTaken, other.method.description)
            }
            var parts: [Alias.Part] = []
            if method.mandate != nil, let mandate = mandates[foreign]?.sourceID {
                parts = [.init(native: stem.text(prefix: "mandate_"), foreign: mandate)]
            }
            let isNamed = await source.aliases.alias(stem)?.parts.isEmpty == false
            await name(foreign, adding: isNamed ? [] : parts)
            methods.append(method)
            if (stored ?? method).lacksAccountNumber, method.hasActiveMandate {
                lackingNumbers.insert(foreign)
                stays.stay(.mandate, parts.first?.foreign ?? foreign, Stay(.needsAccountNumber))
            } else if stored?.mandate != nil {
                stays.count(.mandate, .unchanged)
            }
        } catch {
            stays.stay(.paymentMethod, foreign, error)
        }
    }

    /// - Parameter fallback: the customer's default method at Stripe.
    mutating func add(
        subscription sent: JSONValue, in currency: Currency? = nil, else fallback: String? = nil
    ) async throws(SourceFault) {
        let marker = Marker(owner)
        let (json, foreign) = (marker.hidden(in: sent), sent.sourceID ?? "")
        let items = json["items"]["data"].elements
        var (prices, missing) = ([String: Price](), Stay?.none)
        var unpriced: Stay?
        for item in items {
            guard let name = item["price"].sourceID else { continue }
            switch try await catalog.price(ofItem: item["price"], named: name) {
            case .success(let price): prices[name] = price
            // The reader names a price that stays in the catalog.
            case .failure(let stay): if stay.reason != .dependency { unpriced = stay }
            }
        }
        let rates = json["default_tax_rates"].elements + items.flatMap { $0["tax_rates"].elements }
        for name in rates.compactMap(\.sourceID) {
            if case .failure(let stay) = try await catalog.require(.taxRate, name) {
                missing = stay
            }
        }
        let id = SubscriptionID(stem: owner.stem(ofImported: foreign))
        let stored: Subscription? = await replica.stored(id.stem)
        // `MovedEdits` reports the methods of such a one.
        let hasMoved = stored?.custody ?? .source != .source && source.hasPreviewReasons
        let alias = await source.aliases.alias(id.stem)
        let origin = await source.move()?.run.order.origin ?? ""
        var (parts, next) = (alias?.parts ?? [], stored?.nextItemNumber ?? 0)
        for part in parts { next = max(next, (SubscriptionItemID(part.native)?.number ?? 0) + 1) }
        if marker.ends(sent), let ending = Marker.name(of: sent) {
            await name(ending)
            await name(Marker.namePrefix + foreign)
        } else if case .promised? = stored?.custody, sent["cancel_at_period_end"] == true {
            // This end must not pass for one of release 0.4.0 once its event has expired.
            await name(Marker.namePrefix + foreign)
        }
        do throws(Stay) {
            if alias != nil, stored?.isErased ?? true { throw Stay(.deletedHere) }
            if let unpriced { throw unpriced }
            var mirror = try reader.subscription(
                json, origin: stored?.origin ?? origin,
                prices: prices
            ) { item in
                if let known = parts.first(where: { $0.foreign == item }) {
                    return SubscriptionItemID(known.native)?.number ?? 0
                }
                let new = SubscriptionItemID(subscription: id, number: next)
                parts.append(.init(native: new.description, foreign: item))
                next += 1
                return new.number
            }
            if let missing { throw missing }
            guard parts.count <= Self.partCountMax else { throw Stay(.tooLarge, "items") }
            let method = json["default_payment_method"].sourceID ?? json["default_source"].sourceID
            if mirror.status.ended == nil {
                guard mirror.currency == currency ?? mirror.currency else {
                    throw Stay(.unsupported, "currency")
                }
                if let payer = method ?? fallback {
                    guard copy(ofMethod: payer) != nil else { throw Stay(.dependency, payer) }
                    check(payer: payer, of: foreign, hasMoved: hasMoved)
                }
                mirror.defaultMethod = method.flatMap(copy)
            } else if let method {
                mirror.defaultMethod = await source.aliases.method(method)?.id
            }
            mirror.nextItemNumber = next
            mirror.discounts = mirror.discounts.map {
                $0.keepingCoupon(of: stored?.discounts ?? [])
            }
            await name(foreign, adding: Array(parts.dropFirst(alias?.parts.count ?? 0)))
            for id in json["discounts"].elements.compactMap(\.sourceID) { await name(id) }
            subscriptions.append(mirror)
            if marker.isOn(sent) { marked.append(id) }
        } catch {
            if hasMoved, stayingMethods.contains(error.detail ?? "") {
                stays.count(.subscription, .unchanged)
            } else {
                stays.stay(.subscription, foreign, error)
            }
            if json["ended_at"] == .null { obstacle = obstacle ?? Stay(error.reason, foreign) }
        }
    }

    /// Gives an id its alias, and each part one that leads to its native id.
    private mutating func name(_ foreign: String, adding parts: [Alias.Part] = []) async {
        await name(foreign, target: nil, parts)
        for part in parts { await name(part.foreign, target: part.native, []) }
    }

    private mutating func name(_ foreign: String, target: String?, _ parts: [Alias.Part]) async {
        let stem = owner.stem(ofImported: foreign)
        let stored = await source.aliases.alias(stem)
        if stored?.created ?? catalog.since >= catalog.since { newStems.insert(stem) }
        // Release 0.4.0 gave no customer a target.
        let isChanged = stored == nil || !parts.isEmpty || stored?.target == nil && target != nil
        guard isChanged, !aliases.contains(where: { $0.stem == stem }) else { return }
        var alias = stored ?? Alias(stem: stem, owner: owner, created: source.now, foreign: foreign)
        (alias.target, alias.version) = (target, (stored?.version ?? 0) + 1)
        alias.parts += parts
        aliases.append(alias)
    }
}

extension Discount {
    /// Other customers' redemptions change the coupon that Stripe shows, and not the discount.
    func keepingCoupon(of stored: [Discount]) -> Discount {
        var same = self
        same.coupon = stored.first { $0.id == id }?.coupon ?? coupon
        return same
    }
}
