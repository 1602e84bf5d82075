import Payments
import Primitives
import Records
import Requests

enum PaymentMethodRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/payment_methods", .paymentMethod, PaymentMethodParameters.createOrBringIn,
            key: .paymentMethods, team: .develop, feature: nil, mayCarryCard: true),
        .query(
            "GET", "/v1/payment_methods/:id", .paymentMethod, retrieve,
            key: .paymentMethods, team: .read, feature: nil
        ).makingTestObjects(by: testCard),
        .query(
            "GET", "/v1/payment_methods", .list(.paymentMethod), list,
            key: .paymentMethods, team: .read, feature: nil),
        .command(
            "POST", "/v1/payment_methods/:id", .paymentMethod, PaymentMethodParameters.update,
            key: .paymentMethods, team: .develop, feature: nil),
        .command(
            "POST", "/v1/payment_methods/:id/add_number", .paymentMethod,
            PaymentMethodParameters.addNumber,
            key: .paymentMethods, team: .develop, feature: .cardReferences, mayCarryCard: true),
        .command(
            "POST", "/v1/payment_methods/:id/attach", .paymentMethod,
            PaymentMethodParameters.attach,
            key: .paymentMethods, team: .develop, feature: nil),
        .command(
            "POST", "/v1/payment_methods/:id/detach", .paymentMethod,
            PaymentMethodParameters.detach,
            key: .paymentMethods, team: .customers, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let method = try await call.reader.method(call.id)
        return try await call.reader.answer(showing: .method(method), call.expansion)
    }

    static func retrieveOfCustomer(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard case .customer(let customer) = try await CustomerRoutes.resource.record(of: call),
            customer.details != nil
        else { throw CustomerRoutes.resource.missing(call.id) }
        let method = try await call.reader.method(call.part)
        guard method.customer == customer.id else { throw .noSuchMethod(call.part) }
        return try await call.reader.answer(showing: .method(method), call.expansion)
    }

    /// As at Stripe, each reading of a token such as `pm_card_visa` makes a card with an id of its
    /// own. Laravel Cashier reads a payment method before it attaches it.
    private static func testCard(
        _ token: String, in context: ReadingContext
    ) throws(APIError) -> CommandDraft? {
        try CardDraft(token: token, in: context).map { .createPaymentMethod(.card($0)) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let text = try call.parameters.required("customer")
        guard let id = CustomerID(text) else {
            throw .noSuch("customer", text, param: "customer", status: 400)
        }
        return try await call.reader.methods(
            of: id, &call.parameters, url: "/v1/payment_methods", param: "customer", call.expansion)
    }

    static func listOfCustomer(_ call: inout APICall) async throws(APIError) -> Answer {
        let id = try CustomerID.named(call.id)
        return try await call.reader.methods(
            of: id, &call.parameters, url: "/v1/customers/\(id)/payment_methods", param: "id",
            call.expansion)
    }
}

extension APIError {
    fileprivate static func noSuchMethod(_ text: String) -> APIError {
        .noSuch("PaymentMethod", text, param: "payment_method", status: 404)
    }
}

extension MerchantReader {
    /// Also by the id that a token shows for its card.
    fileprivate func method(_ text: String) async throws(APIError) -> PaymentMethod {
        let ofCard = IdentifierStem(prefix: "card_", text).map { PaymentMethodID(stem: $0) }
        guard let id = PaymentMethodID(text) ?? ofCard else { throw .noSuchMethod(text) }
        guard let method = try await ask(.paymentMethod(id)) else { throw .noSuchMethod(text) }
        return method
    }

    fileprivate func methods(
        of customer: CustomerID, _ parameters: inout Parameters, url: String, param: String,
        _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        let type = try parameters.text("type")
        let page = try parameters.objectPage(.methods(of: customer), "PaymentMethod", "pm_")
        try parameters.finish()
        guard try await ask(.customer(customer), requiring: .records)?.details != nil else {
            throw .noSuch(
                "customer", customer.description, param: param, status: param == "id" ? 404 : 400)
        }
        guard let type else { return try await list(page, url: url, "PaymentMethod", expansion) }
        let (methods, hasMore) = try await methods(ofType: type, page)
        return try await answer(listing: methods, url: url, hasMore: hasMore, expansion)
    }

    /// A customer's methods have one list, which is read until the page is full.
    private func methods(
        ofType type: String, _ page: ObjectPage
    ) async throws(APIError) -> ([MerchantRecord], hasMore: Bool) {
        var (found, cursor) = ([MerchantRecord](), page.cursor)
        while found.count <= page.limit {
            let part = ObjectPage(
                kind: page.kind, limit: cursor == page.cursor ? min(100, page.limit + 1) : 100,
                cursor: cursor, createdFrom: page.createdFrom,
                createdThrough: page.createdThrough)
            guard let (records, hasMore) = try await ask(.objects(part)) else {
                throw .noSuchCursor("PaymentMethod", isBefore: page.isBefore)
            }
            let outward = page.isBefore ? records.reversed() : records
            found += outward.filter { PaymentMethod(record: $0)?.instrument.kind.name == type }
            guard hasMore, let last = outward.last?.stem else { break }
            cursor = page.isBefore ? .before(last) : .after(last)
        }
        let shown = Array(found.prefix(page.limit))
        return (page.isBefore ? shown.reversed() : shown, found.count > page.limit)
    }
}

extension ObjectSchema {
    static let paymentMethod: Self = Self(
        [.paymentMethods],
        members: ["customer": .customer],
        leaves: """
            billing_details card card_present link radar_options sepa_debit us_bank_account
            alipay ideal mobile_money pix upi wechat_pay
            """,
        publicMembers: """
            id object allow_redisplay billing_details card created livemode processor_page type
            alipay ideal mobile_money pix sepa_debit upi wechat_pay
            """)

    static let card = Self(
        [],
        publicMembers: """
            brand country display_brand exp_month exp_year funding generated_from last4 networks
            regulated_status three_d_secure_usage wallet
            """)
}
