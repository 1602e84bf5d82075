/// Reasons why an HSM cannot be used.
public enum HSMFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// With the loader's reason.
    case notAModule(String)
    case noToken(label: String)
    /// The token has no key-encryption key.
    case noKey
    /// The token has only the key of this other cluster or jurisdiction.
    case foreignToken(owner: String)
    /// A function of the module returned this `CK_RV`.
    case call(String, code: UInt)
    /// The module's process ended, or could not be started.
    case crashed
    case timedOut
    case noPIN(source: String, reason: String)
    case pinFileExposed(path: String)
    case wrongPIN(triesLeft: Int)
    case lockedOut

    /// Whether it may pass without a change of the node's files.
    public var isTemporary: Bool {
        switch self {
        case .noToken, .call, .crashed, .timedOut: true
        case .notAModule, .noKey, .foreignToken, .noPIN, .pinFileExposed, .wrongPIN, .lockedOut:
            false
        }
    }

    public var description: String { explanation.what }

    public var explanation: (what: String, remedy: String) {
        let device = "check the HSM, its connection, and the log of its module"
        return switch self {
        case .notAModule(let reason):
            (
                "the module is no PKCS#11 library: \(reason)",
                "name your HSM's library under vault.pkcs11.module, or install libsofthsm2"
            )
        case .noToken(let label):
            (
                "the HSM has no token \(label)",
                "connect the HSM and check vault.pkcs11.token; a new node needs sunny vault enroll"
            )
        case .noKey:
            (
                "this node's HSM has no key-encryption key",
                "run sunny vault init on a jurisdiction's first node, sunny vault enroll on others"
            )
        case .foreignToken(let owner):
            (
                "the token belongs to another cluster or jurisdiction: \(owner)",
                "name this cluster's token under vault.pkcs11.token, or enroll an empty one"
            )
        case .call(let function, let code):
            ("\(function) returned 0x\(String(code, radix: 16))", device)
        case .crashed: ("the PKCS#11 module crashed", device)
        case .timedOut: ("the HSM does not answer", device)
        case .noPIN(let source, let reason):
            ("no PIN in \(source): \(reason)", "put the token's user PIN there")
        case .pinFileExposed(let path):
            ("\(path): others can read or write the PIN file", "chmod 600 \(path)")
        case .wrongPIN(let count):
            (
                "the HSM rejected the PIN; tries left before the lock-out: \(count)",
                "correct the PIN"
            )
        case .lockedOut:
            (
                "the vault is locked after too many wrong PINs",
                "correct it, and run sunny vault unlock"
            )
        }
    }
}
