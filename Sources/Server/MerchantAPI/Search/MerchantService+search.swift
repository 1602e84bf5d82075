import Gateway
import Payments
import Primitives

extension MerchantService {
    static func searchPayments(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.searchPage(.payments, "pi_")
        guard case .payments(let payments, let hasMore) = try await service.search(page, asker)
        else { throw .unavailable }
        let whole = try await service.bringMethods(of: payments, to: expansion, asker)
        let next = hasMore ? payments.last?.id.description : nil
        let total = try await service.totalCount(of: page, expansion, asker)
        return Answer { writer in
            writer.searchResult(url: "/v1/payment_intents/search", next: next, total) { writer in
                for payment in payments {
                    writer.object { $0.payment(payment, whole["data"] ?? .none) }
                }
            }
        }
    }

    static func searchCharges(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.searchPage(.charges, "ch_")
        guard case .parts(let parts, let hasMore) = try await service.search(page, asker) else {
            throw .unavailable
        }
        let whole = try await service.bringMethods(of: parts.map(\.payment), to: expansion, asker)
        let next = hasMore ? parts.last.map { $0.payment.chargeID($0.charge) } : nil
        let total = try await service.totalCount(of: page, expansion, asker)
        return Answer { writer in
            writer.searchResult(url: "/v1/charges/search", next: next, total) { writer in
                for part in parts {
                    writer.object {
                        $0.charge(part.charge, of: part.payment, whole["data"] ?? .none)
                    }
                }
            }
        }
    }

    static func searchCustomers(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.searchPage(.customers, "cus_")
        guard case .objects(let records, let hasMore) = try await service.search(page, asker)
        else { throw .unavailable }
        let whole = try await service.bringReferences(of: records, to: expansion, asker)
        let next: String? =
            if hasMore, case .customer(let last)? = records.last { last.id.description } else {
                nil
            }
        let total = try await service.totalCount(of: page, expansion, asker)
        return Answer { writer in
            writer.searchResult(url: "/v1/customers/search", next: next, total) { writer in
                for record in records {
                    writer.object { $0.record(record, whole["data"] ?? .none) }
                }
            }
        }
    }

    /// Stripe's count is accurate up to this number too.
    private static let totalCountMax = 10_000

    /// The matches on all pages; nil unless `total_count` is expanded.
    private func totalCount(
        of page: SearchPage, _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Int? {
        guard expansion["total_count"] != nil else { return nil }
        var count = 0
        var cursor: SearchPage.Cursor?
        repeat {
            let next = SearchPage(kind: page.kind, query: page.query, limit: 100, cursor: cursor)
            let found: [SearchPage.Cursor]
            let hasMore: Bool
            switch try await search(next, asker) {
            case .payments(let payments, let more):
                (found, hasMore) = (payments.map { .init(stem: $0.id.stem) }, more)
            case .parts(let parts, let more):
                found = parts.map { .init(stem: $0.payment.id.stem, number: $0.number) }
                hasMore = more
            case .objects(let records, let more):
                found = records.compactMap {
                    if case .customer(let one) = $0 { .init(stem: one.id.stem) } else { nil }
                }
                hasMore = more
            default: throw .unavailable
            }
            count += found.count
            cursor = hasMore ? found.last : nil
        } while cursor != nil && count < Self.totalCountMax
        return min(count, Self.totalCountMax)
    }

    private func search(
        _ page: SearchPage, _ asker: Asker
    ) async throws(APIError) -> QueryReply {
        guard gateway.clusterVersion.supports(.furtherSearchFields) || !page.query.usesFurtherFields
        else {
            throw .beingUpdated
        }
        let reply = try await query(.search(page), asker)
        if case .noSuchObject = reply {
            throw .invalid("Invalid page: it is no longer there.", param: "page")
        }
        return reply
    }
}

extension PaymentPart {
    var charge: Attempt { payment.attempts[number] }
}

extension Parameters {
    fileprivate mutating func searchPage(
        _ kind: SearchPage.Kind, _ prefix: String
    ) throws(APIError) -> SearchPage {
        let query = try SearchText.read(try required("query"), kind)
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
