public import Primitives

// A node's copy of its jurisdiction's key-encryption key, encrypted and authenticated by a key that
// never leaves the node's HSM. That key is replaced in steps, each of which is stored before the
// next, so that a crash loses no key and leaves none behind:
//
//   list the new label as discarded ─▶ make the key ─▶ protect the copies again, and read them back
//   ─▶ list the old label instead ─▶ destroy the old key ─▶ list none
//
// A node destroys only keys of its own list, whose labels are random: nodes may share a token.

/// The ways to encrypt and authenticate with keys of an HSM, the preferred one first. The names are
/// stored.
public enum HSMMechanism: String, CaseIterable, Sendable, BinaryField {
    case gcm = "AES-256-GCM"
    /// The module writes its IV over the caller's zeros.
    case gcmFilledIV = "AES-256-GCM/filled-IV"
    /// The module appends its IV to the tag.
    case gcmAppendedIV = "AES-256-GCM/appended-IV"
    case cbcHMAC = "AES-256-CBC/HMAC-SHA-256"
    case cbcCMAC = "AES-256-CBC/CMAC"
}

/// A sensitive and unextractable key in an HSM; with a MAC, a pair of them.
public struct HSMKey: Hashable, Sendable {
    public let label: String
    public let mechanism: HSMMechanism
    /// The node that made it; nil for an operator's key, which is never destroyed.
    public let maker: String?
    /// For an operator's key, its first use.
    public let created: Timestamp

    public init(label: String, mechanism: HSMMechanism, maker: String?, created: Timestamp) {
        self.label = label
        self.mechanism = mechanism
        self.maker = maker
        self.created = created
    }
}

/// The key-encryption keys of one node, under its HSM key.
public struct ProtectedKeys: Hashable, Sendable {
    public struct Copy: Hashable, Sendable {
        /// See `Keyring.wrappingVersion`.
        public let version: Int
        /// See `Keyring.check`.
        public let check: [UInt8]
        public let bytes: [UInt8]

        public init(version: Int, check: [UInt8], bytes: [UInt8]) {
            self.version = version
            self.check = check
            self.bytes = bytes
        }
    }

    public enum Step: Hashable, Sendable {
        case destroyDiscarded
        case replaceHSMKey
        case destroyTokenKey
    }

    /// The cluster and the jurisdiction.
    public let owner: String
    /// Nil while the key-encryption key is itself an object of the token, or there is none.
    public var hsmKey: HSMKey?
    /// Counts the orders to replace the HSM keys of the jurisdiction that this node has followed.
    public var round = 0
    /// The keyring's key; during a rotation also the one before or after it.
    public var copies: [Copy] = []
    /// Protected zeros, which probes decrypt.
    public var probe: [UInt8] = []
    /// The labels of keys that this node has to destroy, if they exist.
    public var discarded: [String] = []
    /// Whether the token still has the key-encryption key as an object, after a migration.
    public var hasTokenKey = false

    public init(owner: String) { self.owner = owner }

    /// The key whose shares the custodians have, and which the keyring is not wrapped by yet.
    public func next(after keyring: Keyring) -> Copy? {
        copies.first { $0.version > keyring.wrappingVersion && $0.check != keyring.check }
    }

    public func needed(for keyring: Keyring) -> [Copy] {
        copies.filter { $0.check == keyring.check || $0.version > keyring.wrappingVersion }
    }

    /// Nil when there is nothing to do.
    ///
    /// - Parameter label: of the operator's key, if the configuration names one.
    public func step(toward goal: CustodyGoal, node: String, label: String?) -> Step? {
        if !discarded.isEmpty { return .destroyDiscarded }
        if goal.round > round { return .replaceHSMKey }
        guard let hsmKey else { return nil }
        let isRight = label.map { $0 == hsmKey.label } ?? (hsmKey.maker == node)
        // Under a new HSM key, old copies of the file no longer hold a replaced key.
        if !isRight || needed(for: goal.keyring) != copies { return .replaceHSMKey }
        return hasTokenKey && goal.isTokenKeyUnused ? .destroyTokenKey : nil
    }
}

// MARK: - As bytes

extension HSMKey: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(label, mechanism, maker, created)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        label = try reader.field()
        mechanism = try reader.field()
        maker = try reader.field()
        created = try reader.readDate()
    }
}

extension ProtectedKeys.Copy: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(version, check, bytes) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        version = try reader.field()
        check = try reader.field()
        bytes = try reader.field()
    }
}

extension ProtectedKeys: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, hsmKey, round, copies)
        writer.fields(probe, discarded, hasTokenKey)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        hsmKey = try reader.field()
        round = try reader.readCounter()
        copies = try reader.field()
        probe = try reader.field()
        discarded = try reader.field()
        hasTokenKey = try reader.field()
    }
}
