public import Primitives

/// The values that a processor has given to an operator.
public struct CredentialFields: Hashable, Sendable {
    public private(set) var apiKey: SecretText?
    public private(set) var noticeSecret: SecretText?
    public private(set) var account: String?
    public private(set) var reportKey: SecretText?
    /// Of OAuth, whose secret is `apiKey`.
    public private(set) var clientID: String?
    /// A client certificate with its chain and key: PEM, as one word of Base64.
    public var certificate: SecretText?

    /// Whether it has a field that needs `ClusterFeature.regionalMethods`.
    public var namesClient: Bool { clientID != nil || certificate != nil }

    public init(
        apiKey: String? = nil, noticeSecret: String? = nil, account: String? = nil,
        reportKey: String? = nil, clientID: String? = nil
    ) {
        self.clientID = clientID
        self.apiKey = apiKey.map { SecretText($0) }
        self.noticeSecret = noticeSecret.map { SecretText($0) }
        self.account = account
        self.reportKey = reportKey.map { SecretText($0) }
    }

    /// Only the fields that select the account.
    public var key: CredentialFields {
        var key = CredentialFields(account: account)
        key.apiKey = apiKey
        return key
    }

    package func filled(from other: CredentialFields) -> CredentialFields {
        var all = self
        all.apiKey = apiKey ?? other.apiKey
        all.noticeSecret = noticeSecret ?? other.noticeSecret
        all.account = account ?? other.account
        all.reportKey = reportKey ?? other.reportKey
        all.clientID = clientID ?? other.clientID
        all.certificate = certificate ?? other.certificate
        return all
    }
}

/// A secret that can be compared and stored.
public struct SecretText: Hashable, Sendable {
    public let secret: Secret<String>

    public init(_ text: String) { secret = Secret(text) }

    public static func == (left: SecretText, right: SecretText) -> Bool {
        left.secret.reveal { text in right.secret.reveal { $0 == text } }
    }

    public func hash(into hasher: inout Hasher) { secret.reveal { hasher.combine($0) } }
}

extension SecretText: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { secret.reveal { writer.fields($0) } }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(String.self))
    }
}

extension CredentialFields: BinaryCodable {
    /// Precedes the client's fields. Without them the first byte is 0 or 1, as of any optional.
    private static let clientTag: UInt8 = 2

    public func encode(to writer: inout ByteWriter) {
        if namesClient { writer.fields(Self.clientTag, clientID, certificate) }
        writer.fields(apiKey, noticeSecret, account, reportKey)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        var ahead = reader
        if try ahead.readByte() == Self.clientTag {
            reader = ahead
            clientID = try reader.field()
            certificate = try reader.field()
        }
        apiKey = try reader.field()
        noticeSecret = try reader.field()
        account = try reader.field()
        reportKey = try reader.field()
    }
}
