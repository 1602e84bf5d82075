import Payments
import Primitives
import Records
import Requests

/// Coupons, promotion codes, tax rates, test clocks and the billing settings.
enum TermsRoutes {
    /// A merchant may choose the id of a coupon, so only the names of this resource are used.
    static let coupons = RecordResource(
        kind: .coupon, url: "/v1/coupons", prefix: "", name: "coupon", param: "coupon")
    static let codes = RecordResource(
        kind: .promotionCode, url: "/v1/promotion_codes", prefix: PromotionCodeKind.prefix,
        name: "promotion code", param: "promotion_code")
    static let taxRates = RecordResource(
        kind: .taxRate, url: "/v1/tax_rates", prefix: TaxRateKind.prefix, name: "tax rate",
        param: "tax_rate")
    static let clocks = RecordResource(
        kind: .testClock, url: "/v1/test_helpers/test_clocks", prefix: TestClockKind.prefix,
        name: "billingclock", param: "test_clock")

    static let all: [APIRoute] = [
        command("POST", "/v1/coupons", .coupon, CouponParameters.create, .coupons),
        query("GET", "/v1/coupons", .list(.coupon), listCoupons, .coupons),
        query("GET", "/v1/coupons/:id", .coupon, retrieveCoupon, .coupons),
        command("POST", "/v1/coupons/:id", .coupon, CouponParameters.update, .coupons),
        command("DELETE", "/v1/coupons/:id", .plain, CouponParameters.delete, .coupons),
        command(
            "POST", "/v1/promotion_codes", .promotionCode, CouponParameters.createCode,
            .promotionCodes),
        query("GET", "/v1/promotion_codes", .list(.promotionCode), listCodes, .promotionCodes),
        query("GET", "/v1/promotion_codes/:id", .promotionCode, codes.retrieve, .promotionCodes),
        command(
            "POST", "/v1/promotion_codes/:id", .promotionCode, CouponParameters.updateCode,
            .promotionCodes),
        command("POST", "/v1/tax_rates", .taxRate, TermsParameters.createTaxRate, .taxRates),
        query("GET", "/v1/tax_rates", .list(.taxRate), listTaxRates, .taxRates),
        query("GET", "/v1/tax_rates/:id", .taxRate, taxRates.retrieve, .taxRates),
        command("POST", "/v1/tax_rates/:id", .taxRate, TermsParameters.updateTaxRate, .taxRates),
        command(
            "POST", "/v1/test_helpers/test_clocks", .testClock, TermsParameters.createClock,
            .testClocks),
        query("GET", "/v1/test_helpers/test_clocks", .list(.testClock), listClocks, .testClocks),
        query("GET", "/v1/test_helpers/test_clocks/:id", .testClock, clocks.retrieve, .testClocks),
        command(
            "POST", "/v1/test_helpers/test_clocks/:id/advance", .testClock,
            TermsParameters.advanceClock,
            .testClocks),
        command(
            "DELETE", "/v1/test_helpers/test_clocks/:id", .plain, TermsParameters.deleteClock,
            .testClocks),
        query("GET", "/v1/billing_settings", .plain, retrieveSettings, .account),
        command("POST", "/v1/billing_settings", .plain, TermsParameters.changeSettings, .account),
    ]

    private static func command(
        _ method: String, _ address: String, _ answer: ObjectSchema,
        _ read: @escaping APIRoute.Command, _ key: APIResource
    ) -> APIRoute {
        .command(method, address, answer, read, key: key, team: .develop, feature: .billing)
    }

    private static func query(
        _ method: String, _ address: String, _ answer: ObjectSchema,
        _ query: @escaping APIRoute.Query,
        _ key: APIResource
    ) -> APIRoute {
        .query(method, address, answer, query, key: key, team: .read, feature: .billing)
    }

    private static func retrieveCoupon(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard let coupon = try await call.reader.ask(.coupon(id: call.id)), !coupon.header.isDeleted
        else { throw coupons.missing(call.id) }
        return try await call.reader.answer(showing: .coupon(coupon), call.expansion)
    }

    private static func retrieveSettings(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let settings = try await call.reader.ask(.billingSettings)
        return try await call.reader.answer(showing: .billingSettings(settings), call.expansion)
    }

    private static func listCoupons(_ call: inout APICall) async throws(APIError) -> Answer {
        try await list(coupons, [], &call)
    }

    private static func listClocks(_ call: inout APICall) async throws(APIError) -> Answer {
        try await list(clocks, [], &call)
    }

    private static func listCodes(_ call: inout APICall) async throws(APIError) -> Answer {
        let filters: [(BillingFilter.Field, String?)] = [
            (.active, try call.parameters.boolean("active")?.description),
            (.code, try call.parameters.text("code")),
            (.coupon, try call.parameters.text("coupon")),
            (.customer, try call.parameters.text("customer")),
        ]
        return try await list(codes, filters, &call)
    }

    private static func listTaxRates(_ call: inout APICall) async throws(APIError) -> Answer {
        let filters: [(BillingFilter.Field, String?)] = [
            (.active, try call.parameters.boolean("active")?.description),
            (.inclusive, try call.parameters.boolean("inclusive")?.description),
        ]
        return try await list(taxRates, filters, &call)
    }

    private static func list(
        _ resource: RecordResource, _ filters: [(BillingFilter.Field, String?)],
        _ call: inout APICall
    ) async throws(APIError) -> Answer {
        let list = BillingList(
            resource.kind,
            filters.compactMap { field, text in text.map { BillingFilter(field, $0) } })
        let page = try call.parameters.page(of: list, resource.name) {
            $0.hasPrefix(resource.prefix) ? ProductID($0)?.description : nil
        }
        try call.parameters.finish()
        guard let (records, hasMore) = try await call.reader.ask(.billing(page)) else {
            throw .noSuchCursor(resource.name, isBefore: page.isBefore)
        }
        return try await call.reader.answer(
            listing: records, url: resource.url, hasMore: hasMore, call.expansion)
    }
}

extension ObjectSchema {
    static let coupon = Self([.coupons], leaves: "applies_to currency_options")
    static let taxRate = Self([.taxRates])
    static let testClock = Self([.testClocks])

    /// A part of the object that has it.
    static let discount: Self = Self(
        [],
        members: [
            "coupon": coupon.alwaysNested, "source": Self([], members: ["coupon": .coupon]),
            "customer": .customer, "promotion_code": .promotionCode,
        ])

    static let promotionCode: Self = Self(
        [.promotionCodes],
        members: [
            "coupon": coupon.alwaysNested, "promotion": Self([], members: ["coupon": .coupon]),
            "customer": .customer,
        ], leaves: "restrictions")
}

extension Reference {
    static func testClock(_ id: TestClockID) -> Self { .record(RecordID(.testClock, id.stem)) }

    static func promotionCode(_ id: PromotionCodeID) -> Self {
        .record(RecordID(.promotionCode, id.stem))
    }
}
