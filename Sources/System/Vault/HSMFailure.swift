/// Reasons why an HSM cannot be used.
public enum HSMFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// With the loader's reason.
    case notAModule(String)
    case noToken(label: String)
    /// The token has no key-encryption key.
    case noKey
    /// The token has only the key of this other cluster or jurisdiction.
    case foreignToken(owner: String)
    case missingKey(label: String)
    /// The module or a key does not meet a requirement.
    case unfit(String)
    /// A key of a trial may still be on the token.
    case undestroyed(label: String, reason: String)
    /// The token would lock itself at one more wrong PIN, or has.
    case finalTry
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
        case .notAModule, .noKey, .foreignToken, .missingKey, .unfit, .undestroyed, .finalTry,
            .noPIN, .pinFileExposed, .wrongPIN, .lockedOut:
            false
        }
    }

    /// The codes with which modules usually refuse.
    private static let codeNames: [UInt: String] = [
        0x5: "GENERAL_ERROR", 0x6: "FUNCTION_FAILED", 0x7: "ARGUMENTS_BAD",
        0x12: "ATTRIBUTE_TYPE_INVALID", 0x13: "ATTRIBUTE_VALUE_INVALID", 0x1B: "ACTION_PROHIBITED",
        0x30: "DEVICE_ERROR", 0x31: "DEVICE_MEMORY", 0x32: "DEVICE_REMOVED",
        0x40: "ENCRYPTED_DATA_INVALID", 0x54: "FUNCTION_NOT_SUPPORTED",
        0x63: "KEY_TYPE_INCONSISTENT", 0x68: "KEY_FUNCTION_NOT_PERMITTED",
        0x70: "MECHANISM_INVALID", 0x71: "MECHANISM_PARAM_INVALID", 0xA4: "PIN_LOCKED",
        0xB1: "SESSION_COUNT", 0xD0: "TEMPLATE_INCOMPLETE", 0xD1: "TEMPLATE_INCONSISTENT",
        0xE0: "TOKEN_NOT_PRESENT", 0x101: "USER_NOT_LOGGED_IN",
    ]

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
        case .missingKey(let label):
            (
                "the token has no key \(label)",
                "check vault.pkcs11.token and the label; an empty HSM needs sunny vault enroll"
            )
        case .unfit(let reason):
            (reason, "run sunny vault check, and see docs/reference/cluster/hsm.md")
        case .undestroyed(let label, let reason):
            (
                "the keys \(label) and \(label)-mac of a trial may be left on the token: \(reason)",
                "remove them with the maker's tool, and let this user destroy keys"
            )
        case .finalTry:
            (
                "the token is locked, or has one try of its PIN left, which is not used",
                "log in once with the maker's tool, or unlock the token with it"
            )
        case .call(let function, let code):
            (
                "\(function) returned 0x\(String(code, radix: 16))"
                    + (Self.codeNames[code].map { " (CKR_\($0))" } ?? ""), device
            )
        case .crashed: ("the PKCS#11 module crashed", device)
        case .timedOut: ("the HSM does not answer", device)
        case .noPIN(let source, let reason):
            ("no PIN in \(source): \(reason)", "put the token's user PIN there")
        case .pinFileExposed(let path):
            ("\(path): others can read or write the PIN file", "chmod 600 \(path)")
        case .wrongPIN(let count):
            (
                "the HSM rejected the PIN; tries left before the lock-out: \(count)",
                "correct the PIN; if it is right, run sunny vault unlock"
            )
        case .lockedOut:
            (
                "the vault is locked after too many wrong PINs",
                "correct it, and run sunny vault unlock"
            )
        }
    }
}
