import Cluster
import Connectors
import Environment
import Gateway
import Moving
import Payments
import Primitives
import Records
import WebWire

/// The result of one step of a run, which the service commits.
struct RunStep: Sendable {
    var tally = Tally()
    /// Nil when the run is done.
    var phase: Move.Phase?
    var cursor: String?
}

/// Walks through Stripe's lists, one page in each step. Only the phase and the cursor are stored,
/// and a page may be repeated.
actor CopyRun: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    nonisolated let number: Int
    private let source: Source
    private let catalog: CatalogCopy
    private let customers: CustomerCopy
    /// The aliases of the customers, products and coupons that this leader has seen listed, and
    /// whether each was copied. The others are checked one by one.
    private var listed: [IdentifierStem: Bool] = [:]
    private var pageLimit = 100

    static let accountCall = WebCall("move_read", "GET", "/account")
    /// About 100 MB.
    private static let listedCountMax = 3_000_000
    private static let phases: [Move.Phase] = [
        .products, .prices, .archivedPrices, .taxRates, .coupons, .customers, .newCustomers,
        .promotionCodes, .endedSubscriptions, .deletions,
    ]

    init(_ source: Source, _ run: Move.Run) {
        (self.source, loop, number) = (source, source.loop, run.number)
        catalog = CatalogCopy(source, isDry: run.order.isDry, since: run.started)
        customers = CustomerCopy(source, catalog: catalog)
    }

    func step(_ run: Move.Run) async throws(SourceFault) -> RunStep {
        if run.phase == .products, run.cursor == nil, !run.order.isDry { try await nameAccount() }
        let (tally, cursor): (Tally, String?) =
            switch run.phase {
            case .products: try await page(of: .product, run)
            case .prices: try await page(of: .price, run, [("active", "true")])
            case .archivedPrices: try await page(of: .price, run, [("active", "false")])
            case .taxRates: try await page(of: .taxRate, run)
            case .coupons: try await page(of: .coupon, run)
            case .promotionCodes: try await page(of: .promotionCode, run)
            case .customers, .newCustomers: try await pageOfCustomers(run)
            case .endedSubscriptions: try await pageOfEndedSubscriptions(run)
            case .deletions: try await pageOfAliases(run)
            case .starting, .checking, .relay, .handover: (Tally(), nil)
            }
        if let cursor {
            return RunStep(tally: tally, phase: run.phase, cursor: cursor.isEmpty ? nil : cursor)
        }
        return RunStep(tally: tally, phase: Self.phases.drop { $0 != run.phase }.dropFirst().first)
    }

    /// Gives the account's id an alias, for the `Stripe-Account` header of the shop's requests. A
    /// restricted key that may not read the account goes without.
    private func nameAccount() async throws(SourceFault) {
        let answer = try await source.calls.send(Self.accountCall)
        guard answer.status < 500 else { throw .silent }
        guard answer.status == 200, let id = JSONValue(parsing: answer.body)?.sourceID else {
            return
        }
        _ = try await source.commit {
            (try? await source.aliases.fact(naming: id, at: source.now)).map { [$0] } ?? []
        }
    }

    /// - Returns: a cursor that is nil at the list's end, and empty where the list begins again.
    private func list(_ path: String, _ query: SourceCalls.Form, _ run: Move.Run)
        async throws(SourceFault) -> (objects: [JSONValue], cursor: String?)
    {
        // An answer that is too large looks like a lost one.
        let limit = pageLimit
        pageLimit = max(1, limit / 2)
        let place: SourceCalls.Form = [("limit", "\(limit)"), ("starting_after", run.cursor)]
        let page = try await source.calls.get(path, query + place)
        pageLimit = min(100, limit + limit / 4 + 1)
        guard let page else {
            // The cursor's object has been deleted.
            guard run.cursor != nil else { throw .stop(.callRefused) }
            return ([], "")
        }
        let objects = page["data"].elements
        guard page["has_more"] == true else { return (objects, nil) }
        guard let last = objects.last?.sourceID else { throw .stop(.callRefused) }
        return (objects, last)
    }

    private func note(_ alias: String, isCopied: Bool = true) {
        guard listed.count < Self.listedCountMax else { return }
        listed[source.owner.stem(ofImported: alias)] = isCopied
    }

    /// A dry run that has changed its leader assumes so.
    private func isCopied(customer foreign: String) async -> Bool {
        if await source.aliases.customer(foreign)?.details != nil { return true }
        return catalog.isDry && listed[source.owner.stem(ofImported: foreign)] ?? listed.isEmpty
    }

    private func page(of kind: CatalogKind, _ run: Move.Run, _ filter: SourceCalls.Form = [])
        async throws(SourceFault) -> (Tally, String?)
    {
        let query = filter + kind.row.expansions.map { ("expand[]", "data.\($0)") }
        let (objects, cursor) = try await list(kind.row.path, query, run)
        let tally = try await take(kind, objects)
        for id in objects.compactMap(\.sourceID) where !kind.aliasPrefix.isEmpty {
            note(kind.aliasPrefix + id)
        }
        return (tally, cursor)
    }

    private func pageOfCustomers(_ run: Move.Run) async throws(SourceFault) -> (Tally, String?) {
        await source.watchHolders(true)
        defer { source.onLoop { $0.watchHolders(false) } }
        let query: SourceCalls.Form = CustomerCopy.expansions.map { ("expand[]", "data.\($0)") }
        var (objects, cursor) = try await list("/customers", query, run)
        if run.phase == .newCustomers {
            // The list begins with the newest.
            let new = objects.prefix {
                $0["created"].integer ?? 0 >= run.started.seconds
                    && listed[source.owner.stem(ofImported: $0.sourceID ?? "")] == nil
            }
            if new.count < objects.count { (objects, cursor) = (Array(new), nil) }
        }
        let tally = try await take(customers: objects)
        for id in objects.compactMap(\.sourceID) {
            note(id, isCopied: !tally.findings.contains { $0.foreign == id })
        }
        return (tally, cursor)
    }

    private func pageOfEndedSubscriptions(_ run: Move.Run) async throws(SourceFault)
        -> (Tally, String?)
    {
        let (objects, cursor) = try await list("/subscriptions", [("status", "ended")], run)
        return (try await take(ended: objects), cursor)
    }

    /// Asks Stripe for the copies that no list has had.
    private func pageOfAliases(_ run: Move.Run) async throws(SourceFault) -> (Tally, String?) {
        guard run.number > 1 else { return (Tally(), nil) }
        let (records, cursor) = try await source.page(.alias, after: run.cursor)
        let unlisted = records.compactMap(Alias.init(record:)).filter { alias in
            alias.created < run.started && listed[alias.stem] == nil
                && (alias.native.hasPrefix("cus_")
                    || ["product:", "coupon:"].contains { alias.foreign.hasPrefix($0) })
        }
        return (try await deleteIfGone(unlisted), cursor)
    }

    // MARK: The items of a page

    private nonisolated func take(_ kind: CatalogKind, _ objects: [JSONValue])
        async throws(SourceFault) -> Tally
    {
        try await source.each(objects) { json throws(SourceFault) in
            if let customer = json["customer"].sourceID, await !self.isCopied(customer: customer) {
                return Tally(kind.row.moved, json.sourceID ?? "", Stay(.dependency, customer))
            }
            return try await self.catalog.take(kind, json)
        }
    }

    private nonisolated func take(customers objects: [JSONValue]) async throws(SourceFault) -> Tally
    {
        try await source.each(objects) { json throws(SourceFault) in
            guard let foreign = json.sourceID else {
                return Tally(.customer, "", Stay(.unreadable))
            }
            return try await self.customers.refresh(foreign, listed: json)
        }
    }

    private nonisolated func take(ended objects: [JSONValue]) async throws(SourceFault) -> Tally {
        try await source.each(objects) { json throws(SourceFault) in
            let customer = json["customer"].sourceID ?? ""
            guard await self.isCopied(customer: customer) else {
                return Tally(.subscription, json.sourceID ?? "", Stay(.dependency, customer))
            }
            return try await self.customers.take(ended: json, of: customer)
        }
    }

    private nonisolated func deleteIfGone(_ unlisted: [Alias]) async throws(SourceFault) -> Tally {
        try await source.each(unlisted) { alias throws(SourceFault) in
            let source = self.source
            if let id = alias.target, id != CustomerID(stem: alias.stem).description {
                let kind: CatalogKind = alias.foreign.hasPrefix("product:") ? .product : .coupon
                return try await self.catalog.deleteIfGone(kind, id)
            }
            let id = CustomerID(stem: alias.stem)
            guard await source.shard.replica.customer(id)?.details?.billing.isAtSource == true,
                try await source.calls.get("/customers/\(FormText.escaped(alias.foreign))")?[
                    "deleted"] == true
            else { return Tally() }
            return try await source.holding(id) { () throws(SourceFault) in
                try await self.customers.delete(id)
            }
        }
    }
}
