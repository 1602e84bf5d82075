public import Payments
public import Primitives

/// The address to which a merchant's events are sent.
public struct WebhookEndpoint: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        case enabled
        case disabledByMerchant
        /// It failed for days.
        case disabledForFailures(at: Timestamp)
    }

    /// The key of the signatures.
    public struct Secret: Hashable, Sendable {
        public let text: String
        /// When it stops signing; nil for the present one.
        public let ends: Timestamp?

        public init(text: String, ends: Timestamp?) {
            self.text = text
            self.ends = ends
        }
    }

    public let id: EndpointID
    public let merchant: MerchantID
    public let isLive: Bool
    public let created: Timestamp
    public private(set) var version: UInt64 = 1
    public private(set) var url: String
    /// Names of events, or `*`.
    public private(set) var events: [String]
    public private(set) var description: String?
    public private(set) var metadata: Metadata
    public private(set) var state = State.enabled
    /// The present one, and that before it until it ends.
    public private(set) var secrets: [Secret]
    /// The version of the API in which it gets events; nil for the newest.
    public let apiVersion: String?
    public private(set) var isDeleted = false
    public let maker: Maker?

    /// Endpoints of one merchant in one mode, as in the public API.
    public static let countMax = 16

    public init(
        id: EndpointID, merchant: MerchantID, isLive: Bool, created: Timestamp, url: String,
        events: [String], description: String?, metadata: Metadata, secret: String,
        apiVersion: String?, maker: Maker? = nil
    ) {
        self.maker = maker
        self.id = id
        self.merchant = merchant
        self.isLive = isLive
        self.created = created
        self.url = url
        self.events = events
        self.description = description
        self.metadata = metadata
        self.apiVersion = apiVersion
        secrets = [Secret(text: secret, ends: nil)]
    }

    public var isEnabled: Bool { state == .enabled && !isDeleted }

    public func wants(_ type: EventType) -> Bool {
        events.contains("*") || events.contains(type.name)
    }

    /// The secrets that sign at a moment, the newest first.
    public func signingSecrets(at now: Timestamp) -> [String] {
        secrets.filter { $0.ends.map { now < $0 } ?? true }.map { $0.text }
    }

    /// The next version, after a change by the merchant.
    public func applying(_ update: EndpointUpdate, at now: Timestamp) -> WebhookEndpoint {
        var next = self
        next.version += 1
        next.url = update.url ?? url
        next.events = update.events ?? events
        next.description = update.description.applied(to: description)
        next.metadata = update.metadata.applied(to: metadata)
        if let isEnabled = update.isEnabled {
            next.state = isEnabled ? .enabled : .disabledByMerchant
        }
        if let secret = update.secret {
            let end = now.advanced(byMilliseconds: max(0, update.oldSecretMilliseconds))
            let old = secrets.first.map { Secret(text: $0.text, ends: end) }
            next.secrets = [Secret(text: secret, ends: nil)] + (old.map { [$0] } ?? [])
        }
        return next
    }

    public func disabledForFailures(at now: Timestamp) -> WebhookEndpoint {
        var next = self
        next.version += 1
        next.state = .disabledForFailures(at: now)
        return next
    }

    public var deleted: WebhookEndpoint {
        var next = withoutSecrets
        next.version += 1
        next.isDeleted = true
        return next
    }

    /// Deleted with its app's grant. It drops its long parts, so that an app cannot make the entry
    /// of its own disconnection too large to commit.
    public var lapsed: WebhookEndpoint {
        var next = deleted
        (next.events, next.description, next.metadata) = ([], nil, [])
        return next
    }

    /// As events show it.
    public var withoutSecrets: WebhookEndpoint {
        var shown = self
        shown.secrets = []
        return shown
    }
}

/// A merchant's change of an endpoint.
public struct EndpointUpdate: Hashable, Sendable {
    public var url: String?
    public var events: [String]?
    public var description = FieldUpdate<String>.keep
    public var metadata = MetadataUpdate.none
    public var isEnabled: Bool?
    /// A new secret, and how long the old one signs beside it.
    public var secret: String?
    public var oldSecretMilliseconds: Int64 = 0

    public init() {}
}

extension WebhookEndpoint.State: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .enabled: writer.fields(0)
        case .disabledByMerchant: writer.fields(1)
        case .disabledForFailures(let at): writer.fields(2, at)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .enabled
        case 1: self = .disabledByMerchant
        case 2: self = .disabledForFailures(at: try reader.field())
        default: throw .invalid(what: "state of an endpoint", offset: start)
        }
    }
}

extension WebhookEndpoint: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeMakerPrefix(maker)
        writer.fields(id, merchant, isLive, created)
        writer.fields(version, url, events, description)
        writer.fields(metadata, state)
        writer.writeArray(secrets) { writer, secret in
            writer.fields(secret.text, secret.ends)
        }
        writer.fields(apiVersion, isDeleted)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        maker = try reader.readMakerPrefix()
        id = try reader.field()
        merchant = try reader.field()
        isLive = try reader.field()
        created = try reader.field()
        version = try reader.field()
        url = try reader.field()
        events = try reader.field()
        description = try reader.field()
        metadata = try reader.readMetadata()
        state = try reader.field()
        secrets = try reader.readArray { (reader) throws(DecodingError) in
            Secret(text: try reader.field(String.self), ends: try reader.field())
        }
        apiVersion = try reader.field()
        isDeleted = try reader.field()
    }
}

extension EndpointUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(url)
        writer.writeOptional(events) { writer, events in
            writer.fields(events)
        }
        writer.fields(description, metadata, isEnabled, secret)
        writer.fields(oldSecretMilliseconds)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        url = try reader.field()
        events = try reader.readOptional { (reader) throws(DecodingError) in
            try reader.field([String].self)
        }
        description = try reader.field()
        metadata = try reader.field()
        isEnabled = try reader.field()
        secret = try reader.field()
        oldSecretMilliseconds = try reader.field()
    }
}

extension WebhookEndpoint: StoredRecord {
    public static var kind: RecordKind { .endpoint }

    public init?(record: MerchantRecord) {
        guard case .endpoint(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: MerchantMode(merchant: merchant, isLive: isLive),
            created: created, version: version, metadata: metadata, isDeleted: isDeleted,
            isOpen: isEnabled, maker: maker)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "webhook endpoint \(id)" }
    public var texts: FreeTexts {
        (["url": url, "description": description] as FreeTexts).with(metadata)
    }
}
