import Payments
import Primitives
import Records
import Requests

/// Plans are the recurring prices in an older shape.
enum PlanRoutes {
    static let resource = RecordResource(
        kind: .price, url: "/v1/plans", prefix: PriceKind.prefix, name: "plan", param: "plan")

    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/plans", .plan, CatalogParameters.createPlan,
            key: .prices, team: .develop, feature: .billing),
        .query(
            "GET", "/v1/plans", .list(.plan), list, key: .prices, team: .read, feature: .billing),
        .query(
            "GET", "/v1/plans/:id", .plan, retrieve, key: .prices, team: .read, feature: .billing),
        .command(
            "POST", "/v1/plans/:id", .plan, CatalogParameters.updatePlan,
            key: .prices, team: .develop, feature: .billing
        ).findingID(by: planID),
    ]

    static func has(_ route: APIRoute?) -> Bool { route?.address.hasPrefix(resource.url) == true }

    private static func plan(of call: APICall) async throws(APIError) -> Price {
        guard case .price(let price) = try await resource.record(of: call), price.recurring != nil
        else { throw resource.missing(call.id) }
        return price
    }

    /// A price for a single purchase is no plan.
    private static func planID(_ call: APICall) async throws(APIError) -> String {
        try await plan(of: call).id.description
    }

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let price = try await plan(of: call)
        let whole = try await call.reader.bringReferences(of: [.price(price)], to: call.expansion)
        return Answer(for: call.viewer) { price.writePlan(to: &$0, whole) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        var list = CatalogList(isOfPrices: true)
        (list.type, list.isActive) = ("recurring", try call.parameters.boolean("active"))
        list.product = try await CatalogRoutes.product(filtering: &call)
        let (records, hasMore) = try await CatalogRoutes.page(of: list, resource, &call)
        let whole = try await call.reader.bringReferences(
            of: records, to: call.expansion["data"] ?? .none)
        let prices = records.compactMap { Price(record: $0) }
        return Answer(for: call.viewer, list: prices, url: resource.url, hasMore: hasMore) {
            $1.writePlan(to: &$0, whole)
        }
    }
}

extension ObjectSchema {
    static let plan: Self = Self(
        [.prices], members: ["product": .storedProduct], leaves: "tiers transform_usage")
}
