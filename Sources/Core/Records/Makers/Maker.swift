public import Payments
public import Primitives

// Everything lasting that has a credential or an address of its own records its maker:
//
//   object                   ends with its maker's rights
//   -----------------------  ------------------------------------------------------------
//   invitation               once its author may not give its role (`lapsedInvitations`)
//   endpoint, device         an app's, once its grant may not write them (`OAuthGrant.keeps`)
//   identity provider        suspended while its maker is no owner (`isBacked`)
//   key, client, grant,      no: they serve the merchant, whose business must not stop when
//   payment link             a person leaves
//
// Objects from before version 18 of the cluster have no maker, and go on.

/// The person or program that has made an object. A person is named by id alone, so that events and
/// backups of the object have no personal data.
public enum Maker: Hashable, Sendable {
    case member(TeamMemberID)
    case `operator`(name: String)
    /// The kind and the last characters of an API key.
    case key(shown: String)
    /// The merchant's own OAuth client, which counts as a restricted key.
    case client(OAuthClientID)
    /// A client that acts by the merchant's consent.
    case app(OAuthClientID)

    public var app: OAuthClientID? { if case .app(let id) = self { id } else { nil } }

    /// The record in the merchant's shard that has its name and its rights.
    public func record(at merchant: MerchantID) -> RecordID? {
        switch self {
        case .member(let id): RecordID(.teamMember, id.stem)
        case .client(let id): id.record
        case .app(let id): id.grant(of: merchant)
        case .operator, .key: nil
        }
    }

    public var kindName: String {
        switch self {
        case .member: "member"
        case .operator: "operator"
        case .key: "key"
        case .client: "client"
        case .app: "app"
        }
    }

    public var id: String {
        switch self {
        case .member(let id): id.description
        case .operator(let text), .key(let text): text
        case .client(let id), .app(let id): id.description
        }
    }
}

extension Maker: BinaryCodable {
    /// No character of an id, and no tag of a command.
    fileprivate static let tag: UInt8 = 91

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .member(let id): writer.fields(0, id)
        case .operator(let name): writer.fields(1, name)
        case .key(let shown): writer.fields(2, shown)
        case .client(let id): writer.fields(3, id)
        case .app(let id): writer.fields(4, id)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .member(try reader.field())
        case 1: self = .operator(name: try reader.field())
        case 2: self = .key(shown: try reader.field())
        case 3: self = .client(try reader.field())
        case 4: self = .app(try reader.field())
        default: throw .invalid(what: "maker", offset: start)
        }
    }
}

extension ByteWriter {
    /// Precedes an id or a command. Writes nothing for nil, so that older forms keep their bytes.
    package mutating func writeMakerPrefix(_ maker: Maker?) {
        if let maker { fields(Maker.tag, maker) }
    }
}

extension ByteReader {
    package mutating func readMakerPrefix() throws(DecodingError) -> Maker? {
        var ahead = self
        guard (try? ahead.readByte()) == Maker.tag else { return nil }
        self = ahead
        return try field(Maker.self)
    }
}
