public import Payments
public import Primitives

/// The id of a client. Like a key it names its account, and its secret names the id:
///
///     ca_test_  <stem of the account> <stem of the client>
///     oas_test_ <stem of the account> <stem of the client> <24 random characters>
public struct OAuthClientID: Hashable, Sendable, CustomStringConvertible {
    public let owner: MerchantMode
    public let stem: IdentifierStem

    private static let secretCharacterCount = 24

    public init(owner: MerchantMode, stem: IdentifierStem) {
        (self.owner, self.stem) = (owner, stem)
    }

    public init(owner: MerchantMode, random: some RandomSource) {
        let stem = IdentifierStem(slot: owner.merchant.stem.slot, random: random)
        self.init(owner: owner, stem: stem)
    }

    public init?(_ text: String) { self.init(Array(text.utf8), kind: "ca") }

    public init?(secret: String) {
        self.init(Array(secret.utf8.dropLast(Self.secretCharacterCount)), kind: "oas")
    }

    private init?(_ bytes: [UInt8], kind: String) {
        let isLive = bytes.starts(with: (kind + "_live_").utf8)
        let stems = bytes.dropFirst((kind + "_live_").utf8.count)
        guard isLive || bytes.starts(with: (kind + "_test_").utf8),
            let account = IdentifierStem(utf8: stems.prefix(IdentifierStem.characterCount)),
            let stem = IdentifierStem(utf8: stems.dropFirst(IdentifierStem.characterCount)),
            stem.slot == account.slot
        else { return nil }
        self.init(
            owner: MerchantMode(merchant: MerchantID(stem: account), isLive: isLive), stem: stem)
    }

    public var description: String { text(kind: "ca") }
    public var record: RecordID { RecordID(.oauthClient, stem) }

    public func secret(endingIn chance: String) -> String { text(kind: "oas") + chance }

    public func newSecret(random: some RandomSource) -> String {
        secret(endingIn: Base62.random(Self.secretCharacterCount, from: random))
    }

    /// The one grant of a merchant to this client: in the merchant's slot, and with the sum of both
    /// ids' random digits.
    public func grant(of merchant: MerchantID) -> RecordID {
        var digits = Array(merchant.stem.text.utf8)
        for (place, digit) in stem.text.utf8.enumerated().dropFirst(3) {
            let sum = Base62.value(of: digit)! + Base62.value(of: digits[place])!
            digits[place] = Base62.alphabet[sum % 62]
        }
        return RecordID(.oauthGrant, IdentifierStem(utf8: digits)!)
    }

    private func text(kind: String) -> String {
        kind + (owner.isLive ? "_live_" : "_test_") + owner.merchant.stem.text + stem.text
    }
}

/// The means by which a client authenticates.
public enum ClientCredential: Hashable, Sendable {
    /// SHA-256 of the secret, and its last four characters.
    case secret(digest: [UInt8], hint: String)
    /// Public JWKs.
    case keys([String])
    /// A public client, which only has the code flow.
    case absent

    /// The name in RFC 7591.
    public var method: String {
        switch self {
        case .secret: "client_secret_basic"
        case .keys: "private_key_jwt"
        case .absent: "none"
        }
    }
}

/// The registration of a client. It never changes, so grants keep a copy.
public struct ClientTerms: Hashable, Sendable {
    public var name: String
    public var scope: OAuthScope
    public var credential: ClientCredential
    public var redirectURIs: [String]
    /// Whether all its tokens are bound by DPoP.
    public var needsProof: Bool

    public init(
        name: String, scope: OAuthScope, credential: ClientCredential, redirectURIs: [String],
        needsProof: Bool
    ) {
        (self.name, self.scope, self.credential) = (name, scope, credential)
        (self.redirectURIs, self.needsProof) = (redirectURIs, needsProof)
    }

    public func allows(redirectURI: String) -> Bool {
        redirectURIs.contains { $0.utf8.elementsEqual(redirectURI.utf8) }
    }
}

/// A program that gets tokens: for the merchant that owns it, and for those that consent.
public struct OAuthClient: Hashable, Sendable {
    public enum State: UInt8, Sendable {
        case active = 0
        /// Its own tokens have ended, and grants in other shards may be left.
        case revoking
        case revoked
    }

    public let id: OAuthClientID
    public let created: Timestamp
    public let terms: ClientTerms
    public let maker: Maker?
    var version: UInt64 = 1
    public internal(set) var state = State.active
    /// All that have ever consented.
    public internal(set) var merchants: [MerchantID] = []
    public internal(set) var tokens = IssuedTokens()

    /// Of one merchant and mode: one page of a list.
    public static let countMax = 100
    /// 34 KB, which each new merchant writes again.
    public static let merchantCountMax = 2000
}

extension OAuthClient: StoredRecord {
    public static var kind: RecordKind { .oauthClient }

    public init?(record: MerchantRecord) {
        guard case .oauthClient(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: id.owner, created: created, version: version,
            isDeleted: state == .revoked, maker: maker)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "OAuth client \(id)" }
    public var texts: FreeTexts {
        (["client_name": terms.name] as FreeTexts).with("redirect_uris", terms.redirectURIs)
    }

    public func encode(to writer: inout ByteWriter) {
        writer.writeMakerPrefix(maker)
        writer.fields(id, created, terms, version)
        writer.fields(state.rawValue, merchants, tokens)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let maker = try reader.readMakerPrefix()
        self.init(
            id: try reader.field(), created: try reader.field(), terms: try reader.field(),
            maker: maker, version: try reader.field(), state: try reader.readEnum(),
            merchants: try reader.field(), tokens: try reader.field())
    }
}

extension OAuthClientID: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner.merchant, owner.isLive, stem)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = MerchantMode(merchant: try reader.field(), isLive: try reader.field())
        stem = try reader.field()
    }
}

extension ClientTerms: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, scope, redirectURIs, needsProof)
        switch credential {
        case .absent: writer.fields(0)
        case .secret(let digest, let hint): writer.fields(1, digest, hint)
        case .keys(let keys): writer.fields(2, keys)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        (name, scope) = (try reader.field(), try reader.field())
        (redirectURIs, needsProof) = (try reader.field(), try reader.field())
        switch try reader.readByte() {
        case 0: credential = .absent
        case 1: credential = .secret(digest: try reader.field(), hint: try reader.field())
        case 2: credential = .keys(try reader.field())
        default: throw .invalid(what: "credential of a client", offset: reader.offset - 1)
        }
    }
}
