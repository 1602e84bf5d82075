import Payments
import Primitives
import Records
import Requests

/// Answers the search routes of payments, charges and records.
enum SearchResults {
    static func payments(_ call: inout APICall) async throws(APIError) -> Answer {
        let page = try await call.parameters.searchPage(.payments, "pi_", by: call.reader)
        let (payments, hasMore) = try await call.reader.search(page) { .payments(matching: $0) }
        let whole = try await call.reader.bringReferences(of: payments, to: call.expansion)
        let next = hasMore ? payments.last?.id.description : nil
        let total = try await call.reader.totalCount(of: page, call.expansion)
        return Answer(for: call.viewer) { writer in
            writer.searchResult(url: "/v1/payment_intents/search", next: next, total) { writer in
                for payment in payments {
                    writer.object { $0.payment(payment, whole["data"] ?? .none) }
                }
            }
        }
    }

    static func charges(_ call: inout APICall) async throws(APIError) -> Answer {
        let page = try await call.parameters.searchPage(.charges, "ch_", by: call.reader)
        let (parts, hasMore) = try await call.reader.search(page) { .charges(matching: $0) }
        let whole = try await call.reader.bringReferences(
            of: parts.map(\.payment), to: call.expansion)
        let next = hasMore ? parts.last.map { $0.payment.chargeID($0.charge) } : nil
        let total = try await call.reader.totalCount(of: page, call.expansion)
        return Answer(for: call.viewer) { writer in
            writer.searchResult(url: "/v1/charges/search", next: next, total) { writer in
                for part in parts {
                    writer.object {
                        $0.charge(part.charge, of: part.payment, whole["data"] ?? .none)
                    }
                }
            }
        }
    }

    static func customers(_ call: inout APICall) async throws(APIError) -> Answer {
        try await records(.customers, CustomerRoutes.resource, &call)
    }

    static func products(_ call: inout APICall) async throws(APIError) -> Answer {
        try await records(.products, CatalogRoutes.products, &call)
    }

    static func prices(_ call: inout APICall) async throws(APIError) -> Answer {
        try await records(.prices, CatalogRoutes.prices, &call)
    }

    static func subscriptions(_ call: inout APICall) async throws(APIError) -> Answer {
        try await records(.subscriptions, SubscriptionRoutes.resource, &call)
    }

    static func invoices(_ call: inout APICall) async throws(APIError) -> Answer {
        try await records(.invoices, InvoiceRoutes.resource, &call)
    }

    private static func records(
        _ kind: SearchPage.Kind, _ resource: RecordResource, _ call: inout APICall
    ) async throws(APIError) -> Answer {
        let page = try await call.parameters.searchPage(kind, resource.prefix, by: call.reader)
        let (records, hasMore) = try await call.reader.search(page) { .records(matching: $0) }
        let whole = try await call.reader.bringReferences(
            of: records, to: call.expansion["data"] ?? .none)
        let next = hasMore ? records.last?.stem?.text(prefix: resource.prefix) : nil
        let total = try await call.reader.totalCount(of: page, call.expansion)
        return Answer(for: call.viewer) { writer in
            writer.searchResult(url: "\(resource.url)/search", next: next, total) { writer in
                for record in records {
                    writer.object { $0.record(record, whole) }
                }
            }
        }
    }
}

extension MerchantReader {
    /// Stripe's count is accurate up to this number too.
    private static let totalCountMax = 10_000

    /// The matches on all pages; nil unless `total_count` is expanded.
    fileprivate func totalCount(
        of page: SearchPage, _ expansion: Expansion
    ) async throws(APIError) -> Int? {
        guard expansion["total_count"] != nil else { return nil }
        var count = 0
        var cursor: SearchPage.Cursor?
        repeat {
            let next = SearchPage(kind: page.kind, query: page.query, limit: 100, cursor: cursor)
            let (found, hasMore) = try await search(next) { .positions(matching: $0) }
            count += found.count
            cursor = hasMore ? found.last : nil
        } while cursor != nil && count < Self.totalCountMax
        return min(count, Self.totalCountMax)
    }

    fileprivate func search<Item: Sendable>(
        _ page: SearchPage, for query: (SearchPage) -> ShardQuery<Listed<Item>?>
    ) async throws(APIError) -> Listed<Item> {
        guard clusterVersion.supports(.furtherSearchFields) || !page.query.usesFurtherFields
        else {
            throw .beingUpdated
        }
        if !page.query.texts.isEmpty {
            guard clusterVersion.supports(.supportSearch) else { throw .beingUpdated }
            // Matches would tell a viewer what it may not read.
            try viewer.require([.customers, .checkoutSessions], for: "A search by text")
        }
        guard let reply = try await ask(query(page), requiring: .records) else {
            throw .invalid("Invalid page: it is no longer there.", param: "page")
        }
        return reply
    }
}

extension Parameters {
    fileprivate mutating func searchPage(
        _ kind: SearchPage.Kind, _ prefix: String, by reader: MerchantReader
    ) async throws(APIError) -> SearchPage {
        let query = try await SearchText.read(try required("query"), kind, by: reader)
        let limit = try limit()
        let cursor = try text("page").map { (text) throws(APIError) -> SearchPage.Cursor in
            if kind == .charges, let part = PartID(prefix: prefix, text) {
                return SearchPage.Cursor(stem: part.payment.stem, number: part.number)
            }
            guard kind != .charges, let stem = IdentifierStem(prefix: prefix, text) else {
                throw .invalid(
                    "Invalid page: pass the next_page of the page before.", param: "page")
            }
            return SearchPage.Cursor(stem: stem)
        }
        try finish()
        return SearchPage(kind: kind, query: query, limit: limit, cursor: cursor)
    }
}

extension JSONWriter {
    /// - Parameter next: the last object's id if there are more.
    fileprivate mutating func searchResult(
        url: String, next: String?, _ totalCount: Int?, _ data: (inout JSONWriter) -> Void
    ) {
        member("object", "search_result")
        array("data", data)
        member("has_more", next != nil)
        member("next_page", next)
        if let totalCount { member("total_count", Int64(totalCount)) }
        member("url", url)
    }
}
