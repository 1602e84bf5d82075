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
            id = Hexadecimal.text(Array(sha256Digest(of: wrapped).prefix(4)))
            self.created = CivilText.text(created)
            ageDays = max(0, now.seconds - created.seconds) / 86_400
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
    }

    package let jurisdiction: String
    /// `pkcs11` or `software`.
    package let vault: String
    /// Nil while the vault is available.
    package let failure: String?
    package let sealingVersion: UInt32
    package let isRotating: Bool
    package let nextRotation: String
    package let keys: [Key]
    package let nodes: [Member]

    package init(_ status: VaultStatus) {
        let (keyring, now) = (status.keyring, status.now)
        jurisdiction = status.jurisdiction
        vault = status.isHardware ? "pkcs11" : "software"
        failure = status.failure?.description
        sealingVersion = keyring.sealing.number
        isRotating = keyring.isRotating
        nextRotation = CivilText.text(status.policy.rotationDate(of: keyring))
        let lasting = [
            Key("key-encryption", "AES-256-KW", keyring.check, keyring.created, now: now),
            Key(
                "fingerprint", "HMAC-SHA-256", keyring.wrappedFingerprintKey, keyring.created,
                now: now),
        ]
        keys = lasting + keyring.versions.map { Self.key($0, status) }
        nodes = status.nodes.map { name, report in
            let residue = report?.count?.residue
            return Member(
                name: name, version: report?.keyring.newest.number, cards: residue?.cards,
                rows: residue?.rows, entries: residue?.entries)
        }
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
