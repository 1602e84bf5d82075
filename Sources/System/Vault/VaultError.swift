public import Primitives

/// Reasons for a failure of the vault. It never carries a key or plaintext.
public enum VaultError: Error, Hashable, Sendable, CustomStringConvertible {
    /// Keys in the process's memory and in a plain file are for development only.
    case softwareVaultRefusedOutsideDevelopment
    /// The system refused an operation on the key file.
    case keyFile(path: String, operation: StaticName, reason: String)
    /// The key file can be read or written by others than its owner.
    case keyFileExposed(path: String)
    /// The key file is not one, or has been damaged. A new one would open nothing that was sealed.
    case keyFileDamaged(path: String)
    /// A key of the wrong length.
    case invalidKey(byteCount: Int)
    /// More than a vault seals in one piece.
    case tooLarge(byteCount: Int)
    /// Not the shape of sealed bytes.
    case malformed
    /// Sealed by a later version.
    case unsupportedVersion(UInt8)
    /// Sealed under a key that this vault does not have.
    case unknownKey
    /// Changed bytes or another context: the caller cannot distinguish them.
    case authenticationFailed
    /// The store of verification codes is full.
    case tooManyCodes
    /// Not the length of an id or a card verification code.
    case invalidCode
    /// The keys of cards were dropped, as the HSM does not answer.
    case closed
    case noKeyring(path: String)
    case keyringDamaged(path: String)
    case protectedKeysDamaged(path: String)
    /// Another process is changing the protected keys.
    case busy(folder: String)
    /// The protected keys are full.
    case tooManyKeys
    /// Another key-encryption key has wrapped the keyring.
    case foreignKeyring
    /// The software vault was asked to enroll an HSM.
    case noHSM
    case hsm(HSMFailure)

    public var description: String {
        switch self {
        case .softwareVaultRefusedOutsideDevelopment:
            "the software key vault is for development; production needs a hardware module"
        case .keyFile(let path, let operation, let reason):
            "\(operation) \(path): \(reason)"
        case .keyFileExposed(let path):
            "\(path): the key file must be accessible to its owner only (mode 0600)"
        case .keyFileDamaged(let path):
            "\(path): not a key file, or damaged"
        case .invalidKey(let byteCount):
            "a master key has 32 bytes, not \(byteCount)"
        case .tooLarge(let byteCount):
            "\(byteCount) bytes are too many to seal"
        case .malformed: "not sealed bytes"
        case .unsupportedVersion(let version): "sealed in format \(version), which is unknown here"
        case .unknownKey: "sealed under a key that is not here"
        case .authenticationFailed: "the sealed bytes do not belong here or were changed"
        case .tooManyCodes: "too many card verification codes are held"
        case .invalidCode: "not a card verification code"
        case .closed: "the vault is unavailable"
        case .noKeyring(let path): "\(path): the keyring is missing"
        case .keyringDamaged(let path): "\(path): not a keyring, or damaged"
        case .protectedKeysDamaged(let path): "\(path): not a file of protected keys, or damaged"
        case .busy(let folder): "\(folder): another process is changing the keys"
        case .tooManyKeys: "too many key-encryption keys wait for a rotation"
        case .foreignKeyring:
            "the token and the keyring are of different clusters, or of different versions of the "
                + "key-encryption key"
        case .noHSM: "this node has the software vault"
        case .hsm(let failure): failure.description
        }
    }
}
