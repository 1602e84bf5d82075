import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import StateStore

extension ListScan {
    func answer(_ page: SearchPage, of owner: MerchantMode) async -> QueryReply {
        let list = SearchList(page.kind.recordKind.map { AggregateKind($0) } ?? .payment, of: owner)
        var (start, known): (ListPosition?, [SearchMatch]) = (nil, [])
        let phrases = Dictionary(page.query.texts.map { ($0, SearchPhrase($0)) }) { one, _ in one }
        if let cursor = page.cursor {
            let key = AggregateKey(
                group: replica.group, kind: list.kind, name: AggregateName(cursor.stem))
            guard let last = await replica.fetch(key), let object = ListedObject(last),
                let place = SearchPlace(last), place.list == list
            else { return .noSuchObject }
            guard let whole = await ListedObject.relating([object], in: replica, { $0[0] }) else {
                return .failure(.unavailable)
            }
            start = place.position
            known = page.matches(in: whole, phrases, before: cursor.number)
        }
        let (from, through) = page.query.creationRange
        // A payment may be older than its charges.
        let walk = ListWalk(
            from: page.kind == .charges ? nil : from, through: through, cursor: start)
        let older = page.kind == .charges ? from.map(SearchFilter.ofCharges) : nil
        let related = await RelatedMatches(page.query, of: owner, self)
        let filter = SearchFilter(page.query, page.kind, related: related.terms)
        let isIndexed = filter != nil || related.isLate
        if isIndexed { await indexes?.keep(list) }
        let found = await self.page(
            of: list, walk, limit: page.limit, known: known, filter: filter, older: older,
            needsRelated: !phrases.isEmpty
        ) { page.matches(in: $0, phrases) }
        // Without an index, a retry would get no further.
        guard let found else { return .failure(isIndexed ? .unavailable : .searchTooWide) }
        return page.reply(found.matches, hasMore: found.hasMore)
    }
}

/// A payment, a charge or a record.
private struct SearchMatch: Sendable {
    let object: ListedObject
    /// A charge's attempt number within its payment.
    var number = 0
}

extension SearchPage {
    /// The object if it matches, or its matching charges below `number`, newest first.
    fileprivate func matches(
        in object: ListedObject, _ phrases: [String: SearchPhrase], before number: Int = .max
    ) -> [SearchMatch] {
        func hasText(_ text: String) -> Bool {
            phrases[text]?.isIn(object.searchTexts) == true
                || object.searchReferences.contains { $0.lowercased() == text }
        }
        return switch (kind, object) {
        case (.charges, .payment(let payment, _)):
            payment.attempts.reversed().compactMap {
                $0.number < number && $0.isCharge
                    && query.matches($0, of: payment, hasText: hasText)
                    ? SearchMatch(object: object, number: $0.number) : nil
            }
        case (.payments, .payment(let payment, _)) where number > 0:
            query.matches(payment, hasText: hasText) ? [SearchMatch(object: object)] : []
        case (.customers, .customer(let customer)) where number > 0:
            query.matches(customer) ? [SearchMatch(object: object)] : []
        case (_, .billing(.invoice(let invoice))) where invoice.tentative != nil: []
        case (_, .catalog(let record)) where number > 0,
            (_, .billing(let record)) where number > 0:
            query.matches(record) ? [SearchMatch(object: object)] : []
        default: []
        }
    }

    fileprivate func reply(_ found: [SearchMatch], hasMore: Bool) -> QueryReply {
        var (parts, records): ([PaymentPart], [MerchantRecord]) = ([], [])
        for match in found {
            if case .customer(let customer) = match.object { records.append(.customer(customer)) }
            if case .catalog(let record) = match.object { records.append(record) }
            if case .billing(let record) = match.object { records.append(record) }
            guard case .payment(let payment, _) = match.object else { continue }
            parts.append(PaymentPart(payment: payment, number: match.number))
        }
        return switch kind {
        case .payments: .payments(parts.map(\.payment), hasMore: hasMore)
        case .charges: .parts(parts, hasMore: hasMore)
        case .customers, .products, .prices, .subscriptions, .invoices:
            .objects(records, hasMore: hasMore)
        }
    }
}
