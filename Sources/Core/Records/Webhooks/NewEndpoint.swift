public import Payments
public import Primitives

/// The facts of a new webhook endpoint.
public struct NewEndpoint: Hashable, Sendable {
    public let url: String
    public let events: [String]
    public let description: String?
    public let metadata: Metadata
    public let secret: String
    public let apiVersion: String?

    public init(
        url: String, events: [String], description: String?, metadata: Metadata, secret: String,
        apiVersion: String?
    ) {
        self.url = url
        self.events = events
        self.description = description
        self.metadata = metadata
        self.secret = secret
        self.apiVersion = apiVersion
    }

    func endpoint(in context: EditContext) -> WebhookEndpoint {
        WebhookEndpoint(
            id: EndpointID(stem: context.id.stem), merchant: context.owner.merchant,
            isLive: context.owner.isLive, created: context.now, url: url, events: events,
            description: description, metadata: metadata, secret: secret, apiVersion: apiVersion,
            maker: context.maker)
    }
}

extension NewEndpoint: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(url, events, description, metadata)
        writer.fields(secret, apiVersion)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        url = try reader.field()
        events = try reader.field()
        description = try reader.field()
        metadata = try reader.field()
        secret = try reader.field()
        apiVersion = try reader.field()
    }
}
