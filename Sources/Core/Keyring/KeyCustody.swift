public import Primitives

/// How a node keeps the key-encryption key, as it tells its peers.
public struct KeyCustody: Hashable, Sendable {
    public enum Place: Hashable, Sendable {
        /// Derived from the software vault's key file.
        case software
        /// An extractable object of the token, as releases before cluster version 11 made it.
        case token
        case protected(by: HSMKey)

        public var hsmKey: HSMKey? { if case .protected(let key) = self { key } else { nil } }

        /// The name of the mechanism for which the node needs its vault.
        public var mechanism: String {
            switch self {
            case .software: "software"
            case .token: "AES-256-KW/extractable"
            case .protected(let key): key.mechanism.rawValue
            }
        }
    }

    public let place: Place
    /// See `ProtectedKeys.round`.
    public let round: Int
    /// Whether a replaced key is not destroyed yet.
    public let hasOldKeys: Bool
    /// The reason why the node's last step failed.
    public let trouble: String?

    /// - Parameter keys: nil for the software vault.
    public init(_ keys: ProtectedKeys?, _ keyring: Keyring, trouble: String? = nil) {
        self.trouble = trouble
        guard let keys else {
            (place, round, hasOldKeys) = (.software, 0, false)
            return
        }
        place = keys.hsmKey.map(Place.protected) ?? .token
        round = keys.round
        hasOldKeys =
            keys.hasTokenKey || !keys.discarded.isEmpty || keys.needed(for: keyring) != keys.copies
    }
}

/// The state that a node's protected keys have to reach.
public struct CustodyGoal: Hashable, Sendable {
    public let keyring: Keyring
    public let round: Int
    /// Whether all other nodes have migrated: they may have shared the token's key.
    public let isTokenKeyUnused: Bool

    /// - Parameters:
    ///   - round: that an operator has ordered at this node.
    ///   - peers: one for each other node of the jurisdiction; nil without its answer.
    public init(_ keyring: Keyring, round: Int, peers: [KeyCustody?]) {
        self.keyring = keyring
        self.round = peers.reduce(round) { max($0, $1?.round ?? 0) }
        isTokenKeyUnused = peers.allSatisfy { $0 != nil && $0?.place != .token }
    }
}

extension KeyCustody: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch place {
        case .software: writer.fields(0)
        case .token: writer.fields(1)
        case .protected(let key): writer.fields(2, key)
        }
        writer.fields(round, hasOldKeys, trouble)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: place = .software
        case 1: place = .token
        case 2: place = .protected(by: try reader.field())
        default: throw .invalid(what: "place of a key", offset: start)
        }
        round = try reader.readCounter()
        hasOldKeys = try reader.field()
        trouble = try reader.field()
    }
}
