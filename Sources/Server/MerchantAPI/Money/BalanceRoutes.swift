import Payments
import Primitives
import Records
import Requests

enum BalanceRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/balance", .balance, balance,
            key: .balance, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/balance_transactions", .list(.balanceTransaction), transactions,
            key: .balanceTransactions, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/balance_transactions/:id", .balanceTransaction, transaction,
            key: .balanceTransactions, team: .read, feature: .settlement),
    ]

    private static func balance(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let balance = try await call.reader.ask(.balance)
        return Answer(for: call.viewer) { $0.balance(balance) }
    }

    private static func transaction(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard let id = BalanceTransactionID(call.id),
            let transaction = try await call.reader.ask(.transaction(id))
        else {
            throw .noSuch("balance transaction", call.id, param: "id", status: 404)
        }
        let whole = try await call.reader.bringReferences(
            of: [transaction].payments, to: call.expansion)
        return Answer(for: call.viewer) { $0.transaction(transaction, whole) }
    }

    private static func transactions(_ call: inout APICall) async throws(APIError) -> Answer {
        let (found, hasMore) = try await call.reader.transactions(&call.parameters)
        let whole = try await call.reader.bringReferences(of: found.payments, to: call.expansion)
        return Answer(
            for: call.viewer, list: found, url: "/v1/balance_transactions", hasMore: hasMore
        ) {
            $0.transaction($1, whole["data"] ?? .none)
        }
    }
}

extension MerchantReader {

    fileprivate func transactions(_ parameters: inout Parameters) async throws(APIError)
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
        if let payoutText { payout = try await self.payout(payoutText) }
        guard let few = try await transactions(of: source, payout) else {
            let leaderFilters = clusterVersion.supports(.balanceFilters) && source == nil
            func next(_ last: BalanceTransaction?, _ count: Int) async throws(APIError)
                -> ([BalanceTransaction], Bool)
            {
                var page = TransactionPage(
                    payout: payout?.id, limit: count, cursor: last?.id ?? after ?? before,
                    isBefore: before != nil, createdFrom: from, createdThrough: through)
                if leaderFilters { (page.type, page.currency) = (type, currency) }
                guard let (found, hasMore) = try await ask(.transactions(page)) else {
                    throw missing
                }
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
    private func transactions(of source: String?, _ payout: Payout?)
        async throws(APIError) -> [BalanceTransaction]?
    {
        if let payout {
            return payout.terms.period == nil
                ? BalanceTransaction.Source.payout(payout).transactions.reversed() : nil
        }
        guard let source else { return nil }
        var found: BalanceTransaction.Source?
        if let id = PayoutID(source),
            let payout = try await ask(.payout(id))
        {
            found = .payout(payout)
        } else if let part = ["ch_", "re_", "dp_"].compactMap({ PartID(prefix: $0, source) }).first
        {
            found = try await payment(part.payment).map { .payment($0) }
        }
        return found?.transactions.reversed() ?? []
    }

    /// After so many pages, 25,000 objects, a page with any match is given short.
    private static let patience = 250

    /// A page of the wanted objects of a list.
    ///
    /// - Parameter next: so many objects beyond one; without one, beyond the caller's cursor.
    func filtered<Item: Sendable>(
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

extension ObjectSchema {
    static let balance: Self = Self(
        [.balance],
        leaves: """
            available connect_reserved instant_available issuing pending
            refund_and_dispute_prefunding
            """)

    static let balanceTransaction: Self = Self(
        [.balanceTransactions],
        members: ["source": .balanceSource],
        leaves: "fee_details")

    /// At Stripe a source may also be a transfer or an application's fee.
    private static let balanceSource: Self = Self(
        anyOf: [.charge, .refund, .dispute, .payout],
        leaves: "account destination_payment originating_transaction reversals source_transaction")
}
