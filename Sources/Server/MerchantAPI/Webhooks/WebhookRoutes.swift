import Payments
import Primitives
import Requests

enum WebhookRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/webhook_endpoints", .plain, WebhookParameters.create,
            key: .webhookEndpoints, team: .develop, feature: nil),
        .query(
            "GET", "/v1/webhook_endpoints", .plain, list,
            key: .webhookEndpoints, team: .develop, feature: nil),
        .query(
            "GET", "/v1/webhook_endpoints/:id", .plain, retrieve,
            key: .webhookEndpoints, team: .develop, feature: nil),
        .command(
            "POST", "/v1/webhook_endpoints/:id", .plain, WebhookParameters.update,
            key: .webhookEndpoints, team: .develop, feature: nil),
        .command(
            "DELETE", "/v1/webhook_endpoints/:id", .plain, WebhookParameters.delete,
            key: .webhookEndpoints, team: .develop, feature: nil),
        .command(
            "POST", "/v1/webhook_endpoints/:id/roll_secret", .plain, WebhookParameters.rollSecret,
            key: .webhookEndpoints, team: .develop, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let id = try EndpointID.named(call.id)
        let reply = try await call.reader.ask(.endpoint(id), requiring: .records)
        guard case .object(let found?) = reply, !found.isDeleted
        else { throw .noSuch("webhook endpoint", call.id, param: "id", status: 404) }
        return Answer { $0.record(found) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let page = try call.parameters.objectPage(.all(.endpoint), "webhook endpoint", "we_")
        try call.parameters.finish()
        return try await call.reader.list(page, url: "/v1/webhook_endpoints", "webhook endpoint")
    }
}
