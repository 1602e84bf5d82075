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
        return Answer { writer in
            writer.searchResult(url: "/v1/payment_intents/search", next: next) { writer in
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
        return Answer { writer in
            writer.searchResult(url: "/v1/charges/search", next: next) { writer in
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
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.searchPage(.customers, "cus_")
        guard case .objects(let records, let hasMore) = try await service.search(page, asker)
        else { throw .unavailable }
        let next: String? =
            if hasMore, case .customer(let last)? = records.last { last.id.description } else {
                nil
            }
        return Answer { writer in
            writer.searchResult(url: "/v1/customers/search", next: next) { writer in
                for record in records { writer.object { $0.record(record) } }
            }
        }
    }

    private func search(
        _ page: SearchPage, _ asker: Asker
    ) async throws(APIError) -> QueryReply {
        guard gateway.clusterVersion >= .seventh || !page.query.isOfSeventhVersion else {
            throw .beingUpdated
        }
        let reply = try await askNew(.search(page), asker)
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
        url: String, next: String?, _ data: (inout JSONWriter) -> Void
    ) {
        member("object", "search_result")
        array("data", data)
        member("has_more", next != nil)
        member("next_page", next)
        member("url", url)
    }
}
