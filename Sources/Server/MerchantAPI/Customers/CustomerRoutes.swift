import Payments
import Primitives
import Records
import Requests

enum CustomerRoutes {
    static let resource = RecordResource(
        kind: .customer, url: "/v1/customers", prefix: "cus_", name: "customer", showsDeleted: true)

    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/customers", .customer, CustomerParameters.create,
            key: .customers, team: .customers, feature: nil),
        .query(
            "GET", "/v1/customers", .list(.customer), list,
            key: .customers, team: .read, feature: nil),
        .query(
            "GET", "/v1/customers/search", .searchResult(.customer), SearchResults.customers,
            key: .customers, team: .read, feature: nil),
        .query(
            "GET", "/v1/customers/:id", .customer, resource.retrieve,
            key: .customers, team: .read, feature: nil),
        .command(
            "POST", "/v1/customers/:id", .customer, CustomerParameters.update,
            key: .customers, team: .customers, feature: nil),
        .command(
            "DELETE", "/v1/customers/:id", .plain, CustomerParameters.delete,
            key: .customers, team: .customers, feature: nil),
        .query(
            "GET", "/v1/customers/:id/payment_methods", .list(.paymentMethod),
            PaymentMethodRoutes.listOfCustomer,
            key: .customers, team: .read, feature: nil),
        .query(
            "GET", "/v1/customers/:id/payment_methods/:part", .paymentMethod,
            PaymentMethodRoutes.retrieveOfCustomer,
            key: .customers, team: .read, feature: nil),
        .query(
            "GET", "/v1/customers/:id/subscriptions", .list(.subscription.alwaysNested),
            SubscriptionRoutes.listOfCustomer,
            key: .customers, team: .read, feature: nil),
        .query(
            "GET", "/v1/customers/:id/discount", .discount.alwaysNested, retrieveDiscount,
            key: .customers, team: .read, feature: .billing),
        .command(
            "DELETE", "/v1/customers/:id/discount", .plain, CustomerParameters.deleteDiscount,
            key: .customers, team: .customers, feature: .billing),
    ]

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let email = try call.parameters.text("email", characterCountMax: 512)
        let clock = try call.parameters.id("test_clock", of: "test clock") { TestClockID($0) }
        let page = try resource.page(&call.parameters)
        if let clock {
            return try await call.reader.customers(on: clock, email: email, page, call.expansion)
        }
        if let email {
            return try await call.reader.customers(withEmail: email, page, call.expansion)
        }
        return try await call.reader.list(page, url: resource.url, resource.name, call.expansion)
    }

    private static func retrieveDiscount(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let discount = try await call.reader.discount(of: try .named(call.id))
        let wanted = discount.references.compactMap { call.expansion.reaches($0.0) ? $0.1 : nil }
        let whole = try await call.reader.bring(wanted, to: call.expansion)
        return Answer(for: call.viewer) { discount.write(to: &$0, whole) }
    }

    /// The customer in the address of one of its parts, which may be deleted. It ends the reading
    /// of the parameters.
    static func customer(of call: inout APICall) async throws(APIError) -> Customer {
        try call.parameters.finish()
        guard case .customer(let customer) = try await resource.record(of: call) else {
            throw resource.missing(call.id)
        }
        return customer
    }
}

extension MerchantReader {
    /// A test clock names all its customers.
    fileprivate func customers(
        on id: TestClockID, email: String?, _ page: ObjectPage, _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        let clock = try await ask(.record(TestClock.self, id.stem), requiring: .billing)
        guard let clock, !clock.header.isDeleted else {
            throw .noSuch("test clock", id.description, param: "test_clock", status: 400)
        }
        let whole = try await bring(clock.customers.map { .customer($0) }, to: .none)
        let all = clock.customers.reversed().compactMap { whole.objects.records[$0.stem] }
        let place = all.firstIndex { $0.stem == page.cursor?.position }
        guard place != nil || page.cursor == nil else {
            throw .noSuchCursor("customer", isBefore: page.isBefore)
        }
        let (shown, hasMore) = all.page(
            page.limit, after: page.isBefore ? nil : place, before: page.isBefore ? place : nil
        ) { record in
            guard let details = Customer(record: record)?.details else { return false }
            return record.created.isWithin(page.createdFrom, page.createdThrough)
                && (email == nil || details.contact.email == email)
        }
        return try await answer(
            listing: Array(shown), url: "/v1/customers", hasMore: hasMore, expansion)
    }

    /// Searches: as with the public API, the address has to be written as the customer has it.
    fileprivate func customers(
        withEmail email: String, _ page: ObjectPage, _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        guard page.createdFrom == nil, page.createdThrough == nil else {
            throw .invalid("email cannot be combined with created.", param: "created")
        }
        var cursor: SearchPage.Cursor?
        switch page.cursor {
        case .after(let stem): cursor = SearchPage.Cursor(stem: stem)
        case .before:
            throw .invalid(
                "email cannot be combined with ending_before.", param: "ending_before")
        case nil: break
        }
        let condition = SearchQuery.Condition(.email, .same, email, isNegated: false)
        let search = SearchPage(
            kind: .customers, query: SearchQuery([condition], needsAll: true), limit: page.limit,
            cursor: cursor)
        guard
            let (records, hasMore) = try await ask(.records(matching: search), requiring: .records)
        else { throw .noSuchCursor("customer", isBefore: false) }
        return try await answer(
            listing: records, url: "/v1/customers", hasMore: hasMore, expansion)
    }
}

extension ObjectSchema {
    static let customer: Self = Self(
        [.customers],
        members: [
            "discount": .discount.ifReadable, "invoice_settings": .invoiceSettings,
            // Older keys lack the permissions of these two, so the writer asks for them.
            "subscriptions": .list(.subscription.alwaysNested.ifReadable),
            "test_clock": .testClock.alwaysNested.ifReadable,
        ],
        leaves: """
            address cash_balance default_source invoice_credit_balance shipping sources tax tax_ids
            """)

    private static let invoiceSettings: Self = Self(
        [],
        members: ["default_payment_method": .paymentMethod])
}
