import ConfigText
import Keyring
package import Node
import Primitives
import Settings
import Vault

/// The page `/admin/vault`: the inventory of keys, and the state of a rotation.
package struct VaultPage: Codable, Sendable {
    package struct Key: Codable, Sendable {
        /// `key-encryption`, `fingerprint` or `data`.
        package let use: String
        package let algorithm: String
        package var version: UInt32 = 1
        /// `staged`, `active`, `resealing` or `retired`.
        package var state = "active"
        /// Identifies the key, and reveals nothing of it.
        package let id: String
        package let created: String
        package let ageDays: Int64
        /// Of a retired key.
        package var destruction: String?

        fileprivate init(
            _ use: String, _ algorithm: String, _ wrapped: [UInt8], _ created: Timestamp,
            now: Timestamp
        ) {
            self.use = use
            self.algorithm = algorithm
            id = VaultPage.id(of: wrapped)
            self.created = CivilText.text(created)
            ageDays = VaultPage.days(from: created, to: now)
        }
    }

    /// Names a key-encryption key.
    package struct KeyName: Codable, Hashable, Sendable {
        package let version: Int
        package let id: String

        package init(version: Int, check: [UInt8]) {
            self.version = version
            id = VaultPage.id(of: check)
        }
    }

    /// How a node keeps the key-encryption key.
    package struct Custody: Codable, Hashable, Sendable {
        package enum Place: String, Codable, Sendable { case software, token, protected }

        package struct HSMKey: Codable, Hashable, Sendable {
            package let label: String
            package let isOperators: Bool
            package let created: String
            package let ageDays: Int64
        }

        package let place: Place
        package let mechanism: String
        package let hsmKey: HSMKey?
        package let encryptionKey: KeyName
        package let round: Int
        package let hasOldKeys: Bool
        package let trouble: String?

        fileprivate init(_ custody: KeyCustody, _ keyring: Keyring, now: Timestamp) {
            place =
                switch custody.place {
                case .software: .software
                case .token: .token
                case .protected: .protected
                }
            mechanism = custody.place.mechanism
            hsmKey = custody.place.hsmKey.map {
                HSMKey(
                    label: $0.label, isOperators: $0.maker == nil,
                    created: CivilText.text($0.created),
                    ageDays: VaultPage.days(from: $0.created, to: now))
            }
            encryptionKey = KeyName(version: keyring.wrappingVersion, check: keyring.check)
            (round, hasOldKeys, trouble) = (custody.round, custody.hasOldKeys, custody.trouble)
        }
    }

    package struct Member: Codable, Hashable, Sendable {
        package let name: String
        /// Its newest key; nil without a recent answer.
        package let version: UInt32?
        /// Its data under older keys; nil while it does not count.
        package let cards: Int?
        package let rows: Int?
        package let entries: Int?
        /// Of other nodes, from cluster version 11.
        package let custody: Custody?
    }

    /// Nil at an older release.
    package let node: String?
    package let jurisdiction: String
    /// `pkcs11` or `software`.
    package let vault: String
    /// Nil while the vault is available.
    package let failure: String?
    package let sealingVersion: UInt32
    package let isRotating: Bool
    package let nextRotation: String
    /// Whether the staged key waits for a copy of the keyring; nil at an older release.
    package let awaitsKeyringCopy: Bool?
    /// Nil unless `backup.keyring.destination` fails.
    package let keyringCopyFailure: String?
    package let keys: [Key]
    package let nodes: [Member]

    package init(_ status: VaultStatus) {
        let (keyring, now) = (status.keyring, status.now)
        node = status.node
        jurisdiction = status.jurisdiction
        vault = status.isHardware ? "pkcs11" : "software"
        failure = status.failure?.description
        sealingVersion = keyring.sealing.number
        isRotating = keyring.isRotating
        (awaitsKeyringCopy, keyringCopyFailure) = (status.copy.isAwaited, status.copy.failure)
        nextRotation = CivilText.text(status.policy.rotationDate(of: keyring))
        var wrapping = Key(
            "key-encryption", "AES-256-KW", keyring.check, keyring.wrappingCreated, now: now)
        wrapping.version = UInt32(keyring.wrappingVersion)
        let lasting = [
            wrapping,
            Key(
                "fingerprint", "HMAC-SHA-256", keyring.wrappedFingerprintKey, keyring.created,
                now: now),
        ]
        keys = lasting + keyring.versions.map { Self.key($0, status) }
        nodes = status.nodes.map { name, report in
            let residue = report?.count?.residue
            return Member(
                name: name, version: report?.keyring.newest.number, cards: residue?.cards,
                rows: residue?.rows, entries: residue?.entries,
                custody: report.flatMap { report in
                    report.custody.map { Custody($0, report.keyring, now: now) }
                })
        }
    }

    /// Identifies a key by its wrapped form, or a key-encryption key by its check.
    package static func id(of wrapped: [UInt8]) -> String {
        Hexadecimal.text(Array(sha256Digest(of: wrapped).prefix(4)))
    }

    private static func days(from start: Timestamp, to now: Timestamp) -> Int64 {
        max(0, now.seconds - start.seconds) / 86_400
    }

    private static func key(_ version: Keyring.Version, _ status: VaultStatus) -> Key {
        var key = Key("data", "AES-256-GCM", version.wrappedKey, version.created, now: status.now)
        key.version = version.number
        key.destruction = status.policy.destructionDate(of: version).map(CivilText.text)
        key.state =
            switch version.stage {
            case .staged: "staged"
            case .active: version == status.keyring.sealing ? "active" : "resealing"
            case .retired: "retired"
            }
        return key
    }
}
