import Environment
import Payments
import Primitives
import Records
import Requests

/// Reads commands about webhook endpoints.
enum WebhookParameters {
    /// More than any program lists: there are about 275 types.
    private static let eventNameCountMax = 400

    /// The longest time for which an old secret signs beside the new one, in seconds: a day.
    private static let oldSecretSecondsMax: Int64 = 86_400

    static func create(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let url = try readURL(&parameters, in: context)
        guard let url else { throw .missing("url") }
        guard let events = try readEventNames(&parameters) else {
            throw .missing("enabled_events")
        }
        // SDKs reject events of another version than the one that their requests name.
        let requested = context.version == .newest ? nil : context.version?.name
        let endpoint = NewEndpoint(
            url: url, events: events, description: try parameters.clearableText("description"),
            metadata: try parameters.metadata(), secret: context.newSecret(),
            apiVersion: try parameters.text("api_version", characterCountMax: 200) ?? requested)
        try parameters.finish()
        return .object(.command(.edit(.createEndpoint(endpoint))))
    }

    static func update(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try EndpointID.named(text)
        var update = EndpointUpdate()
        update.url = try readURL(&parameters, in: context)
        update.events = try readEventNames(&parameters)
        update.description = try parameters.textUpdate("description")
        update.metadata = try parameters.metadataUpdate()
        update.isEnabled = try parameters.boolean("disabled").map { !$0 }
        try parameters.finish()
        return .object(.command(.edit(.updateEndpoint(id, update))))
    }

    static func rollSecret(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try EndpointID.named(text)
        let seconds = try parameters.integer("expires_in") ?? oldSecretSecondsMax
        guard (0...oldSecretSecondsMax).contains(seconds) else {
            throw .invalid(
                "Invalid expires_in: the old secret can sign for 0 to \(oldSecretSecondsMax) more "
                    + "seconds.", code: "parameter_invalid_integer", param: "expires_in")
        }
        try parameters.finish()
        var update = EndpointUpdate()
        update.secret = context.newSecret()
        update.oldSecretMilliseconds = seconds * 1000
        return .object(.command(.edit(.updateEndpoint(id, update))))
    }

    static func delete(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .object(.command(.edit(.deleteEndpoint(try EndpointID.named(text)))))
    }

    private static func readURL(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> String? {
        guard let url = try parameters.text("url", characterCountMax: 2048) else { return nil }
        let isSecure = url.lowercased().hasPrefix("https://")
        guard isSecure || url.lowercased().hasPrefix("http://"),
            url.utf8.allSatisfy({ (0x21..<0x7F).contains($0) })
        else { throw .invalid("Invalid URL: it must begin with https://", param: "url") }
        guard isSecure || !context.isLive else {
            throw .invalid("Invalid URL: URL must be HTTPS in live mode.", param: "url")
        }
        return url
    }

    private static func readEventNames(
        _ parameters: inout Parameters
    ) throws(APIError) -> [String]? {
        let names = try parameters.takeArray("enabled_events")
        guard !names.isEmpty else { return nil }
        guard names.count <= eventNameCountMax else {
            throw .invalid(
                "You can list up to \(eventNameCountMax) event types.", param: "enabled_events")
        }
        // Types that this gateway never sends are allowed: programs list them.
        for (place, name) in names.enumerated() {
            let isName =
                name == "*"
                || name.contains(".") && name.utf8.count <= 100
                    && name.utf8.allSatisfy { byte in
                        byte == UInt8(ascii: ".") || byte == UInt8(ascii: "_")
                            || (0x61...0x7A).contains(byte) || (0x30...0x39).contains(byte)
                    }
            guard isName else {
                throw .invalid(
                    "Invalid event type: \(APIError.shown(name))",
                    param: "enabled_events[\(place)]")
            }
        }
        return names
    }
}

extension CommandDraft {
    /// Whether its answer shows a new secret, this once.
    var makesSecret: Bool {
        switch self {
        case .object(.command(.edit(.createEndpoint))): true
        case .object(.command(.edit(.updateEndpoint(_, let update)))): update.secret != nil
        default: false
        }
    }

    /// Refuses an endpoint at an address that messages may not be sent to.
    func checkEndpointAddress(by webhooks: (any WebhookSender)?) async throws(APIError) {
        let url: String? =
            switch self {
            case .object(.command(.edit(.createEndpoint(let endpoint)))): endpoint.url
            case .object(.command(.edit(.updateEndpoint(_, let update)))): update.url
            default: nil
            }
        guard let url, let obstacle = await webhooks?.obstacle(to: url) else { return }
        throw .invalid("Invalid URL: \(obstacle)", code: "url_invalid", param: "url")
    }
}

extension EndpointID {
    fileprivate static func named(_ text: String) throws(APIError) -> Self {
        Self(stem: try WebhookRoutes.resource.stem(text))
    }
}
