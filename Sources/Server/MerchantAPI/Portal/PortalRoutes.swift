import Payments
import Primitives
import Records
import Requests

enum PortalRoutes {
    static let configurations = RecordResource(
        kind: .portalConfiguration, url: "/v1/billing_portal/configurations",
        prefix: PortalConfigurationKind.prefix, name: "configuration")
    /// No route retrieves or lists them.
    static let sessions = RecordResource(
        kind: .portalSession, url: "/v1/billing_portal/sessions", prefix: PortalSessionKind.prefix,
        name: "portal session")

    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/billing_portal/configurations", .portalConfiguration,
            PortalParameters.createConfiguration,
            key: .customerPortal, team: .develop, feature: .billing),
        .query(
            "GET", "/v1/billing_portal/configurations", .list(.portalConfiguration), list,
            key: .customerPortal, team: .read, feature: .billing),
        .query(
            "GET", "/v1/billing_portal/configurations/:id", .portalConfiguration,
            configurations.retrieve,
            key: .customerPortal, team: .read, feature: .billing),
        .command(
            "POST", "/v1/billing_portal/configurations/:id", .portalConfiguration,
            PortalParameters.updateConfiguration,
            key: .customerPortal, team: .develop, feature: .billing),
        .command(
            "POST", "/v1/billing_portal/sessions", .portalSession, PortalParameters.createSession,
            key: .customerPortal, team: .develop, feature: .billing),
    ]

    /// A merchant has few configurations, so the filters need no index. The deadline bounds the
    /// walk.
    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let isActive = try call.parameters.boolean("active")
        let isDefault = try call.parameters.boolean("is_default")
        let asked = try configurations.page(&call.parameters)
        var (found, cursor, hasMore) = ([MerchantRecord](), asked.cursor, true)
        while hasMore, found.count <= asked.limit {
            let page = ObjectPage(
                kind: asked.kind, limit: 100, cursor: cursor, createdFrom: asked.createdFrom,
                createdThrough: asked.createdThrough)
            guard let (records, more) = try await call.reader.ask(.objects(page))
            else { throw .noSuchCursor(configurations.name, isBefore: asked.isBefore) }
            let wanted = records.filter { record in
                guard let one = PortalConfiguration(record: record) else { return false }
                return one.isActive == isActive ?? one.isActive
                    && one.isDefault == isDefault ?? one.isDefault
            }
            found = asked.isBefore ? wanted + found : found + wanted
            guard let far = (asked.isBefore ? records.first : records.last)?.stem else { break }
            (cursor, hasMore) = (asked.isBefore ? .before(far) : .after(far), more)
        }
        let shown = asked.isBefore ? found.suffix(asked.limit) : found.prefix(asked.limit)
        return try await call.reader.answer(
            listing: Array(shown), url: configurations.url, hasMore: found.count > asked.limit,
            call.expansion)
    }
}

extension ObjectSchema {
    static let portalConfiguration = Self(
        [.customerPortal], leaves: "application business_profile features login_page")

    static let portalSession = Self(
        [.customerPortal], members: ["configuration": .portalConfiguration], leaves: "flow")
}
