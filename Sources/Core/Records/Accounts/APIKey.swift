import Payments
public import Primitives

/// What a key may do.
public enum KeyAccess: Hashable, Sendable {
    case all
    /// Only these resources: each for reading, some for writing as well.
    case only([Grant])
    /// Only the calls of a browser. From version 10 of the cluster on.
    case publishable

    public struct Grant: Hashable, Sendable {
        public let resource: APIResource
        public let allowsWriting: Bool

        public init(_ resource: APIResource, allowsWriting: Bool) {
            self.resource = resource
            self.allowsWriting = allowsWriting
        }
    }

    public func allows(_ resource: APIResource, writing: Bool) -> Bool {
        switch self {
        case .all: true
        case .publishable: false
        case .only(let grants):
            grants.contains { $0.resource == resource && ($0.allowsWriting || !writing) }
        }
    }
}

/// A key of a merchant, as its account knows it: of a secret one only a digest.
public struct APIKey: Hashable, Sendable {
    /// Its place among the account's keys, from 1 on: never used twice.
    public let number: Int
    /// SHA-256 of the whole key: 32 bytes.
    public let digest: [UInt8]
    public let isLive: Bool
    public let access: KeyAccess
    /// For people; may be empty.
    public let name: String
    /// The last four characters; empty for a key of a configuration file. A publishable key is no
    /// secret, and has all of its text here.
    public let hint: String
    public let created: Timestamp
    /// When it stops working; nil while nothing ends it.
    public private(set) var ends: Timestamp?
    /// Whether it has been ended at once. It works nowhere then, also where clocks are behind.
    private var isRevoked = false
    public let maker: Maker?
    /// Set on restricted keys from `ClusterFeature.guardedSecrets` on. One without it sees the
    /// client secrets of the intents that it may read, as its program may depend on them.
    public let guardsSecrets: Bool

    public init(
        number: Int, digest: [UInt8], isLive: Bool, access: KeyAccess, name: String, hint: String,
        created: Timestamp, ends: Timestamp?, maker: Maker? = nil, guardsSecrets: Bool = false
    ) {
        self.maker = maker
        self.guardsSecrets = guardsSecrets
        self.number = number
        self.digest = digest
        self.isLive = isLive
        self.access = access
        self.name = name
        self.hint = hint
        self.created = created
        self.ends = ends
    }

    public func isValid(at now: Timestamp) -> Bool {
        !isRevoked && ends.map { now < $0 } ?? true
    }

    package mutating func end(at time: Timestamp, now: Timestamp) {
        ends = min(time, ends ?? time)
        isRevoked = time <= now
    }

    /// Whether it came from the nodes' files: keys that are made here have a hint.
    public var isOfFile: Bool { hint.isEmpty }
}

/// A new key, before its account has it.
public struct APIKeyDraft: Hashable, Sendable {
    public let digest: [UInt8]
    public let isLive: Bool
    public let access: KeyAccess
    public let name: String
    public let hint: String

    public init(digest: [UInt8], isLive: Bool, access: KeyAccess, name: String, hint: String) {
        self.digest = digest
        self.isLive = isLive
        self.access = access
        self.name = name
        self.hint = hint
    }
}

extension KeyAccess: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .all: writer.fields(0)
        case .publishable: writer.fields(2)
        case .only(let grants):
            writer.fields(1)
            writer.writeArray(grants) { writer, grant in
                writer.fields(grant.resource.rawValue, grant.allowsWriting)
            }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .all
        case 2: self = .publishable
        case 1:
            self = .only(
                try reader.readArray { (reader) throws(DecodingError) in
                    Grant(try reader.readEnum(), allowsWriting: try reader.field())
                })
        default: throw .invalid(what: "access of a key", offset: start)
        }
    }
}

extension APIKey: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(number), digest, isLive, access)
        writer.fields(name, hint, created, ends)
        // Bit 1 says that the maker follows.
        let flags: UInt8 = (isRevoked ? 1 : 0) | (maker == nil ? 0 : 2) | (guardsSecrets ? 4 : 0)
        writer.fields(flags)
        if let maker { writer.fields(maker) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.field()
        digest = try reader.field()
        isLive = try reader.field()
        access = try reader.field()
        name = try reader.field()
        hint = try reader.field()
        created = try reader.field()
        ends = try reader.field()
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags < 8 else { throw .invalid(what: "flags of a key", offset: start) }
        isRevoked = flags & 1 != 0
        guardsSecrets = flags & 4 != 0
        maker = flags & 2 != 0 ? try reader.field(Maker.self) : nil
    }
}

extension APIKeyDraft: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(digest, isLive, access, name)
        writer.fields(hint)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        digest = try reader.field()
        isLive = try reader.field()
        access = try reader.field()
        name = try reader.field()
        hint = try reader.field()
    }
}
