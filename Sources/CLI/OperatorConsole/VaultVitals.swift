import CommandKit
import Foundation

/// How a node keeps its keys, from its metrics.
struct VaultVitals: Encodable, Sendable {
    let mechanism: String
    /// Nil without an HSM key.
    let hsmKeyDays: Int?
    let encryptionKeyDays: Int
    /// Nil unless a rotation waits.
    let awaitsKeyringCopy: Bool?

    private static let info = "sunny_vault_info"
    private static let hsmKey = "sunny_vault_hsm_key_created_seconds"
    private static let encryptionKey = "sunny_vault_encryption_key_created_seconds"
    private static let copy = "sunny_keyring_copy_awaited"
    static let metrics = [info, hsmKey, encryptionKey, copy]

    /// Nil for a node of an older release.
    init?(_ vitals: Vitals) {
        guard let mechanism = vitals.label("mechanism", of: Self.info) else { return nil }
        func days(_ metric: String) -> Int {
            Int(max(0, Date.now.timeIntervalSince1970 - vitals.sum(metric)) / 86_400)
        }
        self.mechanism = mechanism
        hsmKeyDays = vitals.sum(Self.hsmKey) > 0 ? days(Self.hsmKey) : nil
        encryptionKeyDays = days(Self.encryptionKey)
        awaitsKeyringCopy = vitals.sum(Self.copy) > 0 ? true : nil
    }
}
