import Payments
import Records

enum WebhookRoutes {
    static let resource = RecordResource(
        kind: .endpoint, url: "/v1/webhook_endpoints", prefix: "we_", name: "webhook endpoint")

    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/webhook_endpoints", .plain, WebhookParameters.create,
            key: .webhookEndpoints, team: .develop, feature: nil),
        .query(
            "GET", "/v1/webhook_endpoints", .plain, resource.list,
            key: .webhookEndpoints, team: .develop, feature: nil),
        .query(
            "GET", "/v1/webhook_endpoints/:id", .plain, resource.retrieve,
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
}
