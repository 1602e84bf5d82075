import Payments
import Primitives
import Records
import Requests

enum CheckoutRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/checkout/sessions", .session, CheckoutParameters.createSession,
            key: .checkoutSessions, team: .develop, feature: .checkout),
        .command(
            "POST", "/v1/checkout/sessions/:id", .session, CheckoutParameters.updateSession,
            key: .checkoutSessions, team: .develop, feature: .checkoutDetails),
        .command(
            "POST", "/v1/checkout/sessions/:id/expire", .session, CheckoutParameters.expireSession,
            key: .checkoutSessions, team: .develop, feature: .checkout),
        .query(
            "GET", "/v1/checkout/sessions", .list(.session), listSessions,
            key: .checkoutSessions, team: .read, feature: .checkout),
        .query(
            "GET", "/v1/checkout/sessions/:id", .session, CheckoutKind.sessions.retrieve,
            key: .checkoutSessions, team: .read, feature: .checkout),
        .query(
            "GET", "/v1/checkout/sessions/:id/line_items", .list(.lineItem),
            CheckoutKind.sessions.listLines,
            key: .checkoutSessions, team: .read, feature: .checkout),
        .command(
            "POST", "/v1/payment_links", .paymentLink, CheckoutParameters.createLink,
            key: .paymentLinks, team: .develop, feature: .checkout),
        .command(
            "POST", "/v1/payment_links/:id", .paymentLink, CheckoutParameters.updateLink,
            key: .paymentLinks, team: .develop, feature: .checkout),
        .query(
            "GET", "/v1/payment_links", .list(.paymentLink), listLinks,
            key: .paymentLinks, team: .read, feature: .checkout),
        .query(
            "GET", "/v1/payment_links/:id", .paymentLink, CheckoutKind.links.retrieve,
            key: .paymentLinks, team: .read, feature: .checkout),
        .query(
            "GET", "/v1/payment_links/:id/line_items", .list(.lineItem),
            CheckoutKind.links.listLines,
            key: .paymentLinks, team: .read, feature: .checkout),
    ]

    private static func listSessions(_ call: inout APICall) async throws(APIError) -> Answer {
        let (kind, isLive) = ("checkout.session", call.caller.isLive)
        var page = try call.parameters.checkoutPage(kind, isOfLinks: false) {
            SessionID($0, isLive: isLive)?.stem
        }
        (page.createdFrom, page.createdThrough) = try call.parameters.creationRange()
        page.status = try call.parameters.choice(
            "status", of: CheckoutPage.Status.allCases.map { ($0.rawValue, $0) })
        page.customer = try call.parameters.filter("customer") { CustomerID($0) }
        page.link = try call.parameters.filter("payment_link") { PaymentLinkID($0) }
        page.payment = try call.parameters.filter("payment_intent") { PaymentID($0) }
        page.subscription = try call.parameters.filter("subscription") { SubscriptionID($0) }
        if page.subscription != nil, !call.reader.clusterVersion.supports(.billing) {
            throw .beingUpdated
        }
        page.email = try call.parameters.text("customer_details[email]", characterCountMax: 512)
        try call.parameters.finish()
        return try await call.reader.list(page, url: "/v1/checkout/sessions", kind, call.expansion)
    }

    private static func listLinks(_ call: inout APICall) async throws(APIError) -> Answer {
        let kind = "payment link"
        var page = try call.parameters.checkoutPage(kind, isOfLinks: true) {
            PaymentLinkID($0)?.stem
        }
        page.status = try call.parameters.boolean("active").map { $0 ? .open : .expired }
        try call.parameters.finish()
        return try await call.reader.list(page, url: "/v1/payment_links", kind, call.expansion)
    }
}

/// The routes that sessions and payment links share.
private enum CheckoutKind: Sendable {
    case sessions, links

    func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let record = try await call.reader.record(self, call.id)
        return try await call.reader.answer(showing: .checkout(record), call.expansion)
    }

    func listLines(_ call: inout APICall) async throws(APIError) -> Answer {
        let limit = try call.parameters.limit()
        let record = try await call.reader.record(self, call.id)
        let places = Array(record.terms.items.indices)
        let (after, before) = try call.parameters.cursor("line item") { id in
            places.first { record.lineID("li_", $0) == id }
        }
        try call.parameters.finish()
        let (page, hasMore) = places.page(limit, after: after, before: before) { _ in true }
        let whole = try await call.reader.bring(
            page.compactMap { record.reference(ofLine: $0) }, to: call.expansion.below("data"))
        return Answer(for: call.viewer, list: Array(page), url: record.linesURL, hasMore: hasMore) {
            $0.lineItem($1, of: record, whole)
        }
    }
}

extension MerchantReader {
    fileprivate func record(
        _ kind: CheckoutKind, _ text: String
    ) async throws(APIError) -> CheckoutRecord {
        let subject: CheckoutSubject =
            kind == .links
            ? .link(try .named(text)) : .session(try .named(text, isLive: caller.isLive))
        if let record = try await ask(.checkout(subject)) { return record }
        throw kind == .links
            ? .noSuch("payment link", text, param: "payment_link", status: 404)
            : .noSuch("checkout.session", text, param: "session", status: 404)
    }

    fileprivate func list(
        _ page: CheckoutPage, url: String, _ kind: String, _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        guard let (found, hasMore) = try await ask(.checkouts(page))
        else { throw .noSuchCursor(kind, isBefore: page.isBefore) }
        return try await answer(listing: found, url: url, hasMore: hasMore, expansion)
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

extension ObjectSchema {
    static let session: Self = Self(
        [.checkoutSessions],
        members: [
            "payment_intent": .paymentIntent, "customer": .customer, "setup_intent": .setupIntent,
            "payment_link": .paymentLink, "line_items": .list(.lineItem),
            "subscription": .subscription.ifReadable, "invoice": .invoice.ifReadable,
        ],
        leaves: """
            adaptive_pricing after_expiration branding_settings collected_information consent
            currency_conversion customer_details discounts
            payment_method_configuration_details permissions presentment_details
            saved_payment_method_options shipping_cost shipping_details total_details
            wallet_options
            \(leavesOfCheckout)
            """)

    static let paymentLink: Self = Self(
        [.paymentLinks],
        members: ["line_items": .list(.lineItem)],
        leaves: """
            after_completion application on_behalf_of payment_intent_data restrictions
            subscription_data transfer_data
            \(leavesOfCheckout)
            """)

    static let lineItem: Self = Self(
        [],
        members: ["price": .storedPrice.alwaysNested],
        leaves: "adjustable_quantity discounts taxes")

    private static let leavesOfCheckout = """
        automatic_tax consent_collection custom_fields custom_text invoice_creation managed_payments
        name_collection optional_items payment_method_options phone_number_collection
        shipping_address_collection shipping_options tax_id_collection
        """
}
