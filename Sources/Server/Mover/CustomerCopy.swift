import Billing
import Cluster
import Gateway
import Invoicing
import Moving
import Payments
import Primitives
import Records
import StateStore
import WebWire

// One customer is one entry without events, so no subscription is here without its cards.
//
//   read ─▶ SourceCustomer ─▶ CustomerMirror ─▶ compared with the stored rows, in their lanes

/// Copies a customer with its cards, mandates, subscriptions and balance. Loop only.
struct CustomerCopy: Sendable {
    private let source: Source
    private let catalog: CatalogCopy
    /// The subscriptions whose marks Stripe has just accepted, and the adjustments just made.
    var justWritten: [String] = []
    var trustsMarkers = false
    private var replica: Replica<GatewayMachine> { source.shard.replica }
    private var owner: MerchantMode { source.owner }
    /// Nodes of release 0.4.0 know neither held markers nor the base of `SourceEdits`.
    private var isUpgraded: Bool { source.shard.host.clusterVersion.supports(.adoptionFacts) }
    private var authorship: Authorship {
        Authorship(
            source: source, isDry: catalog.isDry, justWritten: justWritten,
            trustsMarkers: trustsMarkers || !isUpgraded)
    }

    /// The members that a list of customers has to expand.
    static let expansions = ["subscriptions", "tax_ids", "invoice_credit_balance"]
    /// Leaves room in an entry of 1 MiB for the facts that the shard adds.
    private static let entryByteCountMax = 960 << 10

    init(_ source: Source, catalog: CatalogCopy? = nil) {
        (self.source, self.catalog) = (source, catalog ?? CatalogCopy(source))
    }

    /// Brings the copy up to date.
    ///
    /// - Parameter listed: the customer on the present page of a list.
    func refresh(_ foreign: String, listed: JSONValue? = nil) async throws(SourceFault) -> Tally {
        let id = CustomerID(stem: owner.stem(ofImported: foreign))
        return try await source.holding(id) { () throws(SourceFault) in
            // A credit that the original has moved, and a restore has lost, shows in no balance.
            let handover: Handover? = await replica.stored(id.stem)
            let mayLackCredit = await replica.restoration() != nil && handover?.state == .done
            let read = try await read(
                foreign, listed: await source.wasHeld(id) ? nil : listed,
                withTransactions: mayLackCredit)
            if read.isDeleted { return try await delete(id) }
            return await isOwn(read) ? Tally() : try await store(mirror(of: read))
        }
    }

    /// Whether the gateway has made the customer at Stripe, to save a card or to check the link.
    private func isOwn(_ read: SourceCustomer) async -> Bool {
        guard read.subscriptions.isEmpty, read.balance == 0 else { return false }
        guard await source.aliases.customer(read.foreign) == nil else { return false }
        if RelayedEvent.isOwn(read.customer) { return true }
        for method in read.methods {
            guard let name = StoredCardName(customer: read.foreign, method: method.sourceID ?? ""),
                await replica.storedCards(named: name).contains(where: {
                    $0.owner == owner && $0.reference.origin == .saved
                })
            else { return false }
        }
        return !read.methods.isEmpty
    }

    /// Copies a subscription of the list of ended ones, whose customer is copied.
    func take(ended json: JSONValue, of foreign: String) async throws(SourceFault) -> Tally {
        let id = CustomerID(stem: owner.stem(ofImported: foreign))
        let stem = owner.stem(ofImported: json.sourceID ?? "")
        return try await source.holding(id) { () throws(SourceFault) in
            var tally = Tally()
            let stored: Subscription? = await replica.stored(stem)
            guard stored?.custody ?? .source == .source else {
                tally.count(.subscription, .unchanged)
                return tally
            }
            let whole = try await complete(json)
            guard !Marker(owner).ends(whole) else {
                // The cut-over has ended it, and a restore has lost that.
                var read = try await read(foreign)
                guard !read.isDeleted else { return try await delete(id) }
                read.subscriptions.removeAll { $0.sourceID == whole.sourceID }
                read.subscriptions.append(whole)
                _ = try await store(mirror(of: read))
                tally.count(.subscription, .changed)
                return tally
            }
            var mirror = CustomerMirror(foreign, source, catalog)
            try await mirror.add(subscription: whole)
            return try await store(mirror)
        }
    }

    // MARK: Reading

    /// The caller holds the customer, as for `mirror` and `store`.
    ///
    /// - Parameter withTransactions: whether to read them even if the balance seems unchanged.
    func read(_ foreign: String, listed: JSONValue? = nil, withTransactions: Bool = false)
        async throws(SourceFault) -> SourceCustomer
    {
        let (calls, path) = (source.calls, "/customers/\(FormText.escaped(foreign))")
        var json = listed
        if json == nil || json?["discount"] != .null {
            let names = Self.expansions + ["discount.source.coupon.applies_to"]
            json = try await calls.get(path, names.map { ("expand[]", $0) })
        }
        var read = SourceCustomer(foreign, json ?? .null)
        guard json != nil else { return read }
        if isUpgraded, !catalog.isDry { try await correctPrices(of: read) }
        guard !read.isDeleted else { return read }
        let list = read.customer["subscriptions"]
        let running =
            list["has_more"] == false
            ? list["data"].elements : try await calls.all("/subscriptions", [("customer", foreign)])
        for one in running { read.subscriptions.append(try await complete(one)) }
        let billing = await source.aliases.customer(foreign)?.details?.billing ?? CustomerBilling()
        for id in billing.subscriptions {
            guard let name = await source.aliases.foreign(of: id.stem),
                !running.contains(where: { $0.sourceID == name }),
                let mirror: Subscription = await replica.stored(id.stem), mirror.custody != .own,
                let ended = try await subscription(name)
            else { continue }
            read.subscriptions.append(try await complete(ended))
        }
        read.methods = try await calls.all(path + "/payment_methods")
        for method in read.methods where method["type"] == "sepa_debit" {
            guard let name = method.sourceID else { continue }
            read.mandates[name] = try await mandate(of: name, customer: foreign)
        }
        let handover: Handover? = await replica.stored(owner.stem(ofImported: foreign))
        if withTransactions || read.balance != billing.balance
            || read.balance != handover?.copiedBalance ?? 0
        {
            let transactions = try await calls.all(path + "/balance_transactions")
            try await authorship.judge(transactions, of: &read, handover)
        }
        return read
    }

    func subscription(_ foreign: String) async throws(SourceFault) -> JSONValue? {
        try await source.calls.get(
            "/subscriptions/\(FormText.escaped(foreign))",
            [("expand[]", "discounts.source.coupon.applies_to")])
    }

    /// The subscription with the coupons of its discounts, all its items, and its marker.
    func complete(_ listed: JSONValue) async throws(SourceFault) -> JSONValue {
        guard let foreign = listed.sourceID else { return listed }
        var json = listed
        if json["discounts"].elements.contains(where: { $0.text != nil }) {
            json = try await subscription(foreign) ?? json
        }
        json = try await authorship.judged(
            json, named: foreign)
        guard json["items"]["has_more"] == true else { return json }
        let items = try await source.calls.all("/subscription_items", [("subscription", foreign)])
        return .object(
            json.members.map { $0.name == "items" ? .init("items", ["data": .array(items)]) : $0 })
    }

    /// Stripe has no list of mandates. A method's setup names its mandate, as its debits do.
    private func mandate(of method: String, customer: String) async throws(SourceFault)
        -> JSONValue?
    {
        let calls = source.calls
        var name = await source.aliases.alias(owner.stem(ofImported: method))?.parts.first?.foreign
        if name == nil {
            name = try await calls.all("/setup_intents", [("payment_method", method)])
                .compactMap { $0["mandate"].sourceID }.first
        }
        if name == nil {
            let page = try await calls.get("/charges", [("customer", customer), ("limit", "100")])
            name =
                page?["data"].elements.filter { $0["payment_method"].sourceID == method }
                .compactMap { $0["payment_method_details"]["sepa_debit"]["mandate"].sourceID }.first
        }
        guard let name else { return nil }
        return try await calls.get("/mandates/\(FormText.escaped(name))")
    }

    func mirror(of read: SourceCustomer) async throws(SourceFault) -> CustomerMirror {
        var mirror = CustomerMirror(read.foreign, source, catalog)
        try await mirror.add(read)
        return mirror
    }

    // MARK: Storing

    /// Only the first read after release 0.4.0 lacks a base, so later changes of plan stand.
    private func correctPrices(of read: SourceCustomer) async throws(SourceFault) {
        guard let stored = await source.aliases.customer(read.foreign),
            let billing = stored.details?.billing, billing.seenAtSource.isEmpty
        else { return }
        for id in billing.subscriptions { try await correctPrices(of: id) }
        guard read.isDeleted, !billing.isAtSource, !billing.subscriptions.isEmpty else { return }
        // No mirror will give this one a base.
        let desk = BillingDesk(source.shard, of: owner)
        _ = try await source.commit(in: [.customer(stored.id)]) { () throws(Stay) in
            guard let customer = await replica.customer(stored.id), var details = customer.details
            else { return [] }
            var edits = SourceEdits()
            _ = edits.merged(details, details)
            details.billing.seenAtSource = edits.seen
            let move = BillingMove(customer.amending(details))
            guard let decision = try? await desk.decide(.move(move)) else { return [] }
            return await desk.facts(of: decision)
        }
    }

    /// `HandoverStep` corrects one that is still promised.
    private func correctPrices(of id: SubscriptionID) async throws(SourceFault) {
        guard let stored: Subscription = await replica.stored(id.stem), stored.custody == .own,
            let name = await source.aliases.foreign(of: id.stem),
            let json = try await subscription(name)
        else { return }
        var prices: [Price] = []
        let items = try await complete(json)["items"]["data"].elements
        for item in items {
            guard let plan = item["price"].sourceID,
                case .success(let own) = try await catalog.price(ofItem: item["price"], named: plan)
            else { continue }
            prices.append(own)
        }
        guard PriceCorrection(stored, prices: prices) != nil else { return }
        guard let lists = source.shard.services.first((any SearchRole).self),
            let swapped = await lists.swappedItems(of: stored, in: source.shard)
        else { throw .silent }
        let times = items.compactMap { $0["created"].integer }
        let added = stored.items.filter { !times.contains($0.created.seconds) }.map(\.number)
        let desk = BillingDesk(source.shard, of: owner)
        let result = try await source.commit(in: [.customer(stored.customer)]) { () throws(Stay) in
            guard let here: Subscription = await replica.stored(id.stem),
                let customer = await replica.customer(here.customer),
                let correction = PriceCorrection(here, prices: prices, chosen: swapped + added)
            else { return [] }
            var move = BillingMove(customer)
            move.handed = [correction.subscription]
            guard let decision = try? await desk.decide(.move(move)) else {
                throw Stay(.otherPrice, "Compare its items with Stripe's, and correct them.")
            }
            var facts = await desk.facts(of: decision)
            for finding in Tally(.subscription, name, correction.finding).findings {
                facts += await source.facts(noting: finding)
            }
            return facts
        }
        if case .failure(let stay) = result {
            try await source.note(Tally(.subscription, name, stay))
        }
    }

    /// A customer that has been cut over follows Stripe's cards, and what has changed only there.
    /// One that is changing sides is left alone.
    ///
    /// - Parameter isForced: whether to store one that is being marked.
    func store(_ mirror: CustomerMirror, isForced: Bool = false) async throws(SourceFault) -> Tally
    {
        var tally = mirror.stays
        // A dry run has not stored the customer of an ended subscription.
        let isUnstored = catalog.isDry && mirror.customer == nil && mirror.refusal == nil
        let result = try await source.commit(in: [.customer(mirror.id)], isDry: catalog.isDry) {
            () throws(Stay) in
            if isUnstored, await replica.customer(mirror.id) == nil { return [] }
            return try await facts(of: mirror, isForced: isForced)
        }
        let changed: [MerchantRecord]
        do { changed = try result.get() } catch {
            let isWhole = mirror.customer != nil || mirror.refusal != nil
            if isWhole { tally.stay(.customer, mirror.foreign, error) }
            let stay = Stay(.dependency, mirror.foreign)
            for _ in mirror.methods { tally.count(.paymentMethod, .stays(stay.reason)) }
            for _ in mirror.subscriptions { tally.count(.subscription, .stays(stay.reason)) }
            return tally
        }
        func count(_ kind: MovedKind, _ id: RecordID) {
            let isChanged = changed.contains { $0.id == id }
            tally.count(
                kind, mirror.newStems.contains(id.stem) ? .new : isChanged ? .changed : .unchanged)
        }
        if mirror.customer != nil { count(.customer, RecordID(.customer, mirror.id.stem)) }
        for method in mirror.methods { count(.paymentMethod, RecordID(.method, method.id.stem)) }
        // The list of ended subscriptions counts those.
        for one in mirror.subscriptions where one.status.ended == nil || mirror.customer == nil {
            count(.subscription, RecordID(.subscription, one.id.stem))
        }
        return tally
    }

    private func facts(of mirror: CustomerMirror, isForced: Bool) async throws(Stay) -> [ShardEvent]
    {
        if let refusal = mirror.refusal { throw refusal }
        let stored = await source.aliases.customer(mirror.foreign)
        let isNamed = await source.aliases.alias(mirror.id.stem) != nil
        guard stored?.details != nil || !isNamed, let customer = stored ?? mirror.customer,
            var details = customer.details
        else { throw Stay(.deletedHere) }
        let old: Handover? = await replica.stored(mirror.id.stem)
        var handover = old ?? Handover(customer: mirror.id, owner: owner, created: source.now)
        let isMirror: Bool
        switch handover.state {
        case .atSource: isMirror = true
        case .promised, .done: isMirror = false
        case .marking:
            guard isForced else { return [] }
            isMirror = details.billing.isAtSource
        // Its changes here are still to be carried back. No later copy may read the transaction
        // that has returned its balance.
        case .returning:
            let marks = mirror.aliases.filter { $0.foreign.hasPrefix(Marker.namePrefix) }
            return await unstored(marks).map { .recordChanged($0, told: nil) }
        }
        // A card file has made the customer, and the merchant has since begun to bill it here.
        if old == nil, let billing = stored?.details?.billing, !billing.isAtSource,
            billing.balance != 0 || !billing.subscriptions.isEmpty || !billing.invoices.isEmpty
                || !billing.pendingItems.isEmpty || mirror.customer == nil
        {
            throw Stay(.idTaken, "id")
        }
        var records = await methods(of: mirror, isMirror: isMirror)
        var move = BillingMove(customer)
        if isMirror, let read = mirror.details {
            let own = details.billing
            details = read
            details.billing.isAtSource = old == nil || own.isAtSource
            details.billing.discount = read.billing.discount?.keepingCoupon(
                of: own.discount.map { [$0] } ?? [])
            if isUpgraded { details.billing.seenAtSource = MovedEdits.base(of: mirror) }
            move.customer = customer.amending(details)
            if let balance = mirror.balance, balance != handover.copiedBalance {
                guard let currency = details.billing.currency,
                    balance.magnitude <= Money.chargeMaximum
                else { throw Stay(.unreadable, "balance") }
                move.adjustment = Money(
                    minorUnits: balance - handover.copiedBalance, currency: currency)
                handover.copiedBalance = balance
            }
        }
        var edits = MovedEdits(source: source, mirror: mirror)
        if !isMirror, isUpgraded { await edits.follow(in: &move, beside: records) }
        move.mirrors = mirror.subscriptions
        for id in mirror.marked where handover.due.map({ $0 > source.now }) ?? true {
            // A restore has lost the handover of this one.
            let known: Subscription? = await replica.stored(id.stem)
            if known?.custody ?? .source == .source { handover.due = source.now }
        }
        // An event was lost, and only the handover's steps book a moved customer's balance.
        if !isMirror, !isForced, let balance = mirror.balance, balance != handover.copiedBalance {
            handover.due = min(handover.due ?? source.now, source.now)
        }
        if handover != old {
            handover.version = (old?.version ?? 0) + 1
            records.append(.handover(handover))
        }
        records += await unstored(mirror.aliases)
        let desk = BillingDesk(source.shard, of: owner)
        let billed: [ShardEvent]
        do { billed = await desk.facts(of: try await desk.decide(.move(move))) } catch {
            throw Stay(.unsupported, error.param)
        }
        let sizes = billed.map(\.encoded.count) + records.map(\.encoded.count)
        guard sizes.reduce(0, +) <= Self.entryByteCountMax else { throw Stay(.tooLarge) }
        let facts = billed + records.map { .recordChanged($0, told: nil) }
        return isMirror ? facts : await edits.completing(facts)
    }

    /// A card file may have named the customer or a card since the mirror was made.
    private func unstored(_ aliases: [Alias]) async -> [MerchantRecord] {
        var records: [MerchantRecord] = []
        for alias in aliases {
            let present: Alias? = await replica.stored(alias.stem)
            if (present?.version ?? 0) + 1 == alias.version { records.append(.alias(alias)) }
        }
        return records
    }

    /// The next versions of the cards and SEPA methods that have changed.
    private func methods(of mirror: CustomerMirror, isMirror: Bool) async -> [MerchantRecord] {
        var changed: [PaymentMethod] = []
        for method in mirror.methods {
            guard let stored = await replica.method(method.id) else {
                changed.append(method)
                continue
            }
            if isMirror, stored.customer == mirror.id, let next = stored.mirroring(method) {
                changed.append(next)
            }
        }
        guard isMirror || isUpgraded, mirror.customer != nil,
            await replica.customer(mirror.id) != nil
        else {
            return changed.map { .method($0) }
        }
        for method in await replica.methods(of: mirror.id, owner)
        where !mirror.listedMethods.contains(method.id) {
            // Stripe lists its sources elsewhere, and a file may have cards that it never had.
            guard let name = await source.aliases.foreign(of: method.id.stem),
                method.reference != nil || method.mandate != nil && name.hasPrefix("pm_")
            else { continue }
            // One with its own number still pays here.
            guard isMirror || method.instrument.card?.custody.hasNumber == false else { continue }
            changed.append(method.owned(by: .detached))
        }
        return changed.map { .method($0) }
    }

    /// Deletes the copy of a customer that Stripe has deleted while it billed it.
    func delete(_ id: CustomerID) async throws(SourceFault) -> Tally {
        var tally = Tally()
        guard await replica.customer(id)?.details?.billing.isAtSource == true else { return tally }
        if !catalog.isDry {
            switch await CommandContext(source.shard, of: owner).commit(Untold(id: id)) {
            case .failure: throw .silent
            // A legal hold keeps it.
            case .outcome(.refused, _): return tally
            case .outcome: break
            }
        }
        tally.count(.customer, .changed)
        return tally
    }

    /// The deletion of a customer, of which Stripe has told the shop.
    private struct Untold: RecordCommand {
        let id: CustomerID

        func lanes(in context: CommandContext) async -> [Lane] {
            await DeleteCustomer(id: id).lanes(in: context)
        }

        func decide(in context: CommandContext) async throws(Refusal) -> Change {
            let change = try await DeleteCustomer(id: id, isMirrored: true).decide(in: context)
            guard case .commit(let facts, let shown) = change else { return change }
            let untold: [ShardEvent] = facts.compactMap {
                switch $0 {
                case .recordChanged(let record, _): .recordChanged(record, told: nil)
                case .recordTold: nil
                default: $0
                }
            }
            return .commit(untold, showing: shown)
        }
    }
}
