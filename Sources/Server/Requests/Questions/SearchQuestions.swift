package import Payments
package import Records

extension ShardQuery {
    package static func payments(matching page: SearchPage) -> Self
    where Reply == Listed<Payment>? {
        Self(.search(page)) { reply, owner in
            if case .noSuchObject = reply { return .some(nil) }
            guard case .payments(let found, let hasMore) = reply, found.count <= page.limit,
                found.allSatisfy(owner.has)
            else { return nil }
            return (found, hasMore)
        }
    }

    package static func charges(matching page: SearchPage) -> Self
    where Reply == Listed<PaymentPart>? {
        parts(.search(page), of: .charges, limit: page.limit)
    }

    package static func records(matching page: SearchPage) -> Self
    where Reply == Listed<MerchantRecord>? {
        list(.search(page), limit: page.limit) { $0.has($1) }
    }
}

extension ShardQuery<Listed<SearchPage.Cursor>?> {
    /// The matches of any kind, as cursors.
    package static func positions(matching page: SearchPage) -> Self {
        switch page.kind {
        case .payments: positions(in: .payments(matching: page)) { .init(stem: $0.id.stem) }
        case .charges:
            positions(in: .charges(matching: page)) {
                .init(stem: $0.payment.id.stem, number: $0.number)
            }
        case .customers, .products, .prices, .subscriptions, .invoices:
            positions(in: .records(matching: page)) { $0.stem.map { .init(stem: $0) } }
        }
    }

    private static func positions<Item: Sendable>(
        in query: ShardQuery<Listed<Item>?>,
        _ position: @escaping @Sendable (Item) -> SearchPage.Cursor?
    ) -> Self {
        query.map { page in page.map { ($0.items.compactMap(position), $0.hasMore) } }
    }
}
