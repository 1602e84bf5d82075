import Gateway
import Payments
import Primitives

// Queries about the balance, its transactions, and payouts.
extension MerchantService {
    func record(_ query: MoneyQuery, _ asker: Asker) async throws(APIError) -> MoneyRecord? {
        if case .object(.money(let record)?) = try await ask(.money(query), asker) {
            record
        } else {
            nil
        }
    }

    static func balance(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        guard case .balance(let balance)? = try await service.record(.balance, asker) else {
            throw .unavailable
        }
        return Answer { $0.balance(balance) }
    }

    static func transaction(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        guard let id = BalanceTransactionID(text),
            case .transactions(let found, _) = try await service.ask(
                .money(.transaction(id)), asker), let transaction = found.first
        else {
            throw .noSuch("balance transaction", text, param: "id", status: 404)
        }
        let whole = try await service.bringMethods(of: found.payments, to: expansion, asker)
        return Answer { $0.transaction(transaction, whole) }
    }

    static func transactions(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let (found, hasMore) = try await service.transactions(&parameters, asker)
        let whole = try await service.bringMethods(of: found.payments, to: expansion, asker)
        return Answer(list: found, url: "/v1/balance_transactions", hasMore: hasMore) {
            $0.transaction($1, whole["data"] ?? .none)
        }
    }

    private func transactions(_ parameters: inout Parameters, _ asker: Asker) async throws(APIError)
        -> ([BalanceTransaction], hasMore: Bool)
    {
        let limit = try parameters.limit()
        let (after, before) = try parameters.cursor("balance transaction") {
            BalanceTransactionID($0)
        }
        let (from, through) = try parameters.creationRange()
        let (currency, type) = (try parameters.currency(), try parameters.text("type"))
        let (source, payoutText) = (try parameters.text("source"), try parameters.text("payout"))
        try parameters.finish()
        func isWanted(_ one: BalanceTransaction) -> Bool {
            (currency == nil || one.source.currency == currency)
                && (type == nil || one.words.type == type)
                && (source == nil || one.sourceID == source) && one.entry.at.isWithin(from, through)
        }
        let missing = APIError.noSuchCursor("balance transaction", isBefore: before != nil)
        var payout: Payout?
        if let payoutText { payout = try await self.payout(payoutText, asker) }
        guard let few = try await transactions(of: source, payout, asker) else {
            let leaderFilters = gateway.clusterVersion.supports(.balanceFilters) && source == nil
            func next(_ last: BalanceTransaction?, _ count: Int) async throws(APIError)
                -> ([BalanceTransaction], Bool)
            {
                var page = TransactionPage(
                    payout: payout?.id, limit: count, cursor: last?.id ?? after ?? before,
                    isBefore: before != nil, createdFrom: from, createdThrough: through)
                if leaderFilters { (page.type, page.currency) = (type, currency) }
                guard
                    case .transactions(let found, let hasMore) = try await ask(
                        .money(.transactions(page)), asker)
                else { throw missing }
                return (found, hasMore)
            }
            if leaderFilters { return try await next(nil, limit) }
            return try await filtered(limit, isBefore: before != nil, isWanted, next: next)
        }
        let place = few.firstIndex { $0.id == after ?? before }
        guard place != nil || after ?? before == nil else { throw missing }
        let (page, hasMore) = few.page(
            limit, after: after == nil ? nil : place, before: before == nil ? nil : place,
            where: isWanted)
        return (Array(page), hasMore)
    }

    /// The transactions of one object, newest first; nil where a list of the shard has them.
    private func transactions(of source: String?, _ payout: Payout?, _ asker: Asker)
        async throws(APIError) -> [BalanceTransaction]?
    {
        if let payout {
            return payout.terms.period == nil
                ? BalanceTransaction.Source.payout(payout).transactions.reversed() : nil
        }
        guard let source else { return nil }
        var found: BalanceTransaction.Source?
        if let id = PayoutID(source),
            case .payout(let payout)? = try await record(.payout(id), asker)
        {
            found = .payout(payout)
        } else if let part = ["ch_", "re_", "dp_"].compactMap({ PartID(prefix: $0, source) }).first
        {
            found = try await payment(part.payment, asker).map { .payment($0) }
        }
        return found?.transactions.reversed() ?? []
    }

    private func payout(_ text: String, _ asker: Asker) async throws(APIError) -> Payout {
        guard case .payout(let payout)? = try await record(.payout(PayoutID.named(text)), asker)
        else { throw .noSuch("payout", text, param: "payout", status: 404) }
        return payout
    }

    static func payout(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        let payout = try await service.payout(text, asker)
        return Answer { $0.payout(payout, expansion) }
    }

    static func payouts(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let first = try parameters.objectPage(.payouts, "payout", "po_")
        let status = try parameters.choice(
            "status", of: Payout.Status.allCases.map { ($0.name, $0) })
        let destination = try parameters.text("destination")
        let (from, through) = try parameters.creationRange("arrival_date")
        try parameters.finish()
        func isWanted(_ payout: Payout) -> Bool {
            (status == nil || payout.status == status)
                && (destination == nil || payout.terms.destination.id == destination)
                && payout.terms.arrival.start.isWithin(from, through)
        }
        let isBefore = if case .before = first.cursor { true } else { false }
        let (found, hasMore) = try await service.filtered(first.limit, isBefore: isBefore, isWanted)
        { (last, count) async throws(APIError) in
            let page = ObjectPage(
                kind: .payouts, limit: count,
                cursor: last.map { isBefore ? .before($0.id.stem) : .after($0.id.stem) }
                    ?? first.cursor, createdFrom: first.createdFrom,
                createdThrough: first.createdThrough)
            guard
                case .objects(let records, let hasMore) = try await service.ask(
                    .objects(page), asker)
            else { throw .noSuchCursor("payout", isBefore: isBefore) }
            return (
                records.compactMap {
                    if case .money(.payout(let payout)) = $0 { payout } else { nil }
                }, hasMore
            )
        }
        return Answer(list: found, url: "/v1/payouts", hasMore: hasMore) {
            $0.payout($1, expansion["data"] ?? .none)
        }
    }

    /// After so many pages, 25,000 objects, a page with any match is given short.
    private static let patience = 250

    /// A page of the wanted objects of a list.
    ///
    /// - Parameter next: so many objects beyond one; without one, beyond the caller's cursor.
    private func filtered<Item: Sendable>(
        _ limit: Int, isBefore: Bool, _ isWanted: (Item) -> Bool,
        next: (Item?, Int) async throws(APIError) -> ([Item], Bool)
    ) async throws(APIError) -> ([Item], hasMore: Bool) {
        var found: [Item] = []
        var last: Item?
        var hasMore = true
        var pageCount = 0
        // The request's deadline ends a search that finds nothing.
        while hasMore, found.count <= limit, found.isEmpty || pageCount < Self.patience {
            let (page, continues) = try await next(last, last == nil ? min(100, limit + 1) : 100)
            let nearestFirst = isBefore ? page.reversed() : page
            found += nearestFirst.filter(isWanted)
            (last, hasMore) = (nearestFirst.last, continues)
            pageCount += 1
        }
        let shown = Array(found.prefix(limit))
        return (isBefore ? shown.reversed() : shown, hasMore || found.count > limit)
    }
}

extension [BalanceTransaction] {
    fileprivate var payments: [Payment] {
        compactMap { if case .payment(let payment) = $0.source { payment } else { nil } }
    }
}

extension Timestamp {
    /// Between two inclusive bounds in seconds; nil is an open end.
    func isWithin(_ from: Int64?, _ through: Int64?) -> Bool {
        seconds >= from ?? .min && seconds <= through ?? .max
    }
}
