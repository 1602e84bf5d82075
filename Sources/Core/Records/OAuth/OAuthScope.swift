public import Primitives

/// The permissions of a restricted key, as OAuth writes them: `refunds:write charges:read`.
public struct OAuthScope: Hashable, Sendable, CustomStringConvertible {
    /// Each resource at most once, in the order of `APIResource`.
    public let grants: [KeyAccess.Grant]

    /// Twice the text of all permissions.
    private static let byteCountMax = 2048

    /// Also reads Stripe's `read_only` and `read_write`, for all resources. Nil for an empty text,
    /// and for an unknown word.
    public init?(_ text: String) {
        guard text.utf8.count <= Self.byteCountMax else { return nil }
        var named: [KeyAccess.Grant] = []
        for word in Array(text.utf8).split(whereSeparator: { $0 == 0x20 || $0 == 0x2C }) {
            let name = word.prefix { $0 != UInt8(ascii: ":") }
            let isWriting = word.dropFirst(name.count).elementsEqual(":write".utf8)
            if word.elementsEqual("read_only".utf8) {
                named += APIResource.allCases.map { KeyAccess.Grant($0, allowsWriting: false) }
            } else if word.elementsEqual("read_write".utf8) {
                named += APIResource.allCases.map { KeyAccess.Grant($0, allowsWriting: true) }
            } else if isWriting || word.dropFirst(name.count).elementsEqual(":read".utf8),
                let found = APIResource.allCases.first(where: { name.elementsEqual($0.name.utf8) })
            {
                named.append(KeyAccess.Grant(found, allowsWriting: isWriting))
            } else {
                return nil
            }
        }
        guard !named.isEmpty else { return nil }
        self.init(.only(named))
    }

    private init(_ access: KeyAccess) {
        grants = APIResource.allCases.filter { access.allows($0, writing: false) }.map {
            KeyAccess.Grant($0, allowsWriting: access.allows($0, writing: true))
        }
    }

    public var access: KeyAccess { .only(grants) }

    public var description: String {
        grants.map { $0.resource.name + ($0.allowsWriting ? ":write" : ":read") }
            .joined(separator: " ")
    }

    /// The part that all nodes of a cluster can read.
    public func known(in version: ClusterVersion) -> OAuthScope {
        OAuthScope(.only(grants.filter { $0.resource.version <= version }))
    }

    /// Its text in a token's answer: the request's own words if they mean this very scope. Clients
    /// take other words for another grant (RFC 6749, section 3.3), and some drop the token.
    public func spelled(as requested: String?, in version: ClusterVersion) -> String {
        guard let requested else { return description }
        // The words for all resources keep their meaning when a later release adds some.
        let isForAll = ["read_only", "read_write"].contains {
            $0.utf8.elementsEqual(requested.utf8)
        }
        let own = grants.map { $0.resource.version }.max() ?? version
        let meant = OAuthScope(requested)?.known(in: isForAll ? min(own, version) : version)
        return meant == known(in: version) ? requested : description
    }

    public func isWithin(_ other: KeyAccess) -> Bool {
        grants.allSatisfy { other.allows($0.resource, writing: $0.allowsWriting) }
    }

    /// The part that a request names, or all where it names none; nil where it asks for more.
    public func narrowed(to requested: String?) -> OAuthScope? {
        guard let requested, !requested.isEmpty, !requested.utf8.elementsEqual("read_write".utf8)
        else { return self }
        if requested.utf8.elementsEqual("read_only".utf8) {
            return OAuthScope(
                .only(grants.map { KeyAccess.Grant($0.resource, allowsWriting: false) }))
        }
        return OAuthScope(requested).flatMap { $0.isWithin(access) ? $0 : nil }
    }
}

extension OAuthScope: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(access) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        guard case .only(let read) = try reader.field(KeyAccess.self) else {
            throw .invalid(what: "scope", offset: reader.offset)
        }
        grants = read
    }
}
