import Payments
import Primitives
import Records

extension WebhookEndpoint: APIObject {
    var resource: APIResource { .webhookEndpoints }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.endpoint(self, showsSecret: false)
    }
}

extension JSONWriter {
    /// The members of a `webhook_endpoint`.
    ///
    /// - Parameter showsSecret: only for the answer that follows its making.
    mutating func endpoint(_ endpoint: WebhookEndpoint, showsSecret: Bool) {
        guard !endpoint.isDeleted else {
            return deleted(endpoint.id.description, "webhook_endpoint")
        }
        member("id", endpoint.id.description)
        member("object", "webhook_endpoint")
        member("api_version", endpoint.apiVersion)
        member("application", endpoint.maker?.app?.description)
        member("created", endpoint.created.seconds)
        member("description", endpoint.description)
        array("enabled_events") { writer in
            for name in endpoint.events { writer.element(name) }
        }
        member("livemode", endpoint.isLive)
        metadata(endpoint.metadata)
        if showsSecret { member("secret", endpoint.secrets.first?.text) }
        member("status", endpoint.isEnabled ? "enabled" : "disabled")
        member("url", endpoint.url)
    }
}
