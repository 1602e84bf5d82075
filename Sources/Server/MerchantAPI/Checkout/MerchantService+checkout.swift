import Environment
import Gateway
import Payments
import Primitives

// Queries about checkout sessions and payment links.

/// The endpoints that sessions and links share.
enum CheckoutKind: Sendable {
    case sessions, links

    var retrieval: Endpoint.Query {
        { (service, text, parameters, expansion, asker) throws(APIError) in
            try parameters.finish()
            let record = try await service.record(self, text, asker)
            return try await service.answer(showing: .checkout(record), expansion, asker)
        }
    }

    var lines: Endpoint.Query {
        { (service, text, parameters, expansion, asker) throws(APIError) in
            let limit = try parameters.limit()
            let record = try await service.record(self, text, asker)
            let places = Array(record.terms.items.indices)
            let (after, before) = try parameters.cursor("line item") { id in
                places.first { record.lineID("li_", $0) == id }
            }
            try parameters.finish()
            let (page, hasMore) = places.page(limit, after: after, before: before) { _ in true }
            return Answer(list: Array(page), url: record.linesURL, hasMore: hasMore) {
                $0.lineItem($1, of: record, expansion["data"] ?? .none)
            }
        }
    }
}

extension MerchantService {
    fileprivate func record(
        _ kind: CheckoutKind, _ text: String, _ asker: Asker
    ) async throws(APIError) -> CheckoutRecord {
        let subject: CheckoutSubject =
            kind == .links
            ? .link(try .named(text)) : .session(try .named(text, isLive: asker.caller.isLive))
        if case .object(.checkout(let record)?) = try await ask(.checkout(.record(subject)), asker)
        {
            return record
        }
        throw kind == .links
            ? .noSuch("payment link", text, param: "payment_link", status: 404)
            : .noSuch("checkout.session", text, param: "session", status: 404)
    }

    static func sessions(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let (kind, isLive) = ("checkout.session", asker.caller.isLive)
        var page = try parameters.checkoutPage(kind, isOfLinks: false) {
            SessionID($0, isLive: isLive)?.stem
        }
        (page.createdFrom, page.createdThrough) = try parameters.creationRange()
        page.status = try parameters.choice(
            "status", of: CheckoutPage.Status.allCases.map { ($0.rawValue, $0) })
        page.customer = try parameters.filter("customer") { CustomerID($0) }
        page.link = try parameters.filter("payment_link") { PaymentLinkID($0) }
        page.payment = try parameters.filter("payment_intent") { PaymentID($0) }
        page.email = try parameters.text("customer_details[email]", characterCountMax: 512)
        try parameters.finish(unsupported: ["customer_account", "subscription"])
        return try await service.list(page, url: "/v1/checkout/sessions", kind, expansion, asker)
    }

    static func links(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let kind = "payment link"
        var page = try parameters.checkoutPage(kind, isOfLinks: true) { PaymentLinkID($0)?.stem }
        page.status = try parameters.boolean("active").map { $0 ? .open : .expired }
        try parameters.finish()
        return try await service.list(page, url: "/v1/payment_links", kind, expansion, asker)
    }

    private func list(
        _ page: CheckoutPage, url: String, _ kind: String, _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        guard case .objects(let found, let hasMore) = try await ask(.checkout(.list(page)), asker)
        else { throw .noSuchCursor(kind, isBefore: page.isBefore) }
        return try await answer(listing: found, url: url, hasMore: hasMore, expansion, asker)
    }
}

extension Parameters {
    fileprivate mutating func checkoutPage(
        _ kind: String, isOfLinks: Bool, _ stem: (String) -> IdentifierStem?
    ) throws(APIError) -> CheckoutPage {
        var page = CheckoutPage(isOfLinks: isOfLinks, limit: try limit())
        let (after, before) = try cursor(kind, stem)
        (page.cursor, page.isBefore) = (after ?? before, before != nil)
        return page
    }

    fileprivate mutating func filter<ID>(
        _ name: String, _ parse: (String) -> ID?
    ) throws(APIError) -> ID? {
        guard let text = try text(name) else { return nil }
        guard let id = parse(text) else { throw .noSuch(name, text, param: name, status: 400) }
        return id
    }
}
