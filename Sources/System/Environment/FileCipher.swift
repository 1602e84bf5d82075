public import Primitives

/// OpenPGP for card files. Every call blocks: only on a `BlockingWorker`.
public protocol FileCipher: Sendable {
    /// A key that others encrypt to. It takes seconds.
    ///
    /// - Parameter passphrase: random bytes, as it is not stretched.
    func makeKey(
        name: String, passphrase: SensitiveBytes, expires: Timestamp
    ) throws(CipherFault) -> MadeKey

    /// The fingerprint of a public key that is valid, strong enough and able to encrypt.
    func fingerprint(ofReceiver publicKey: [UInt8]) throws(CipherFault) -> String

    /// Its output may be damaged or forged until the stream has `ended`.
    func decrypting(
        lockedSecret: [UInt8], passphrase: SensitiveBytes
    ) throws(CipherFault) -> any CipherStream

    func encrypting(to publicKey: [UInt8]) throws(CipherFault) -> any CipherStream
}

/// One file on its way through a cipher. It is abandoned with its last reference.
public protocol CipherStream: AnyObject, Sendable {
    /// - Parameter input: the next bytes, of any count; `[]` ends them, and nil adds none.
    func next(_ input: [UInt8]?) throws(CipherFault) -> CipherStep
}

public enum CipherStep: Hashable, Sendable {
    /// All input so far has been taken. Some of its output may still be held back.
    case wantsInput
    /// 1 byte to 32 KiB.
    case output([UInt8])
    case ended
}

public struct MadeKey: Sendable {
    /// 40 hexadecimal digits, in capitals.
    public let fingerprint: String
    /// Armored text.
    public let publicKey: [UInt8]
    public let lockedSecret: [UInt8]

    public init(fingerprint: String, publicKey: [UInt8], lockedSecret: [UInt8]) {
        self.fingerprint = fingerprint
        self.publicKey = publicKey
        self.lockedSecret = lockedSecret
    }
}

public enum KeyFault: Hashable, Sendable, CaseIterable {
    case unreadable, notOne, secret, invalid, cannotEncrypt, weak
    /// The passphrase does not unlock it.
    case locked
}

public enum CipherFault: Error, Hashable, Sendable {
    case noLibrary, crashed, notEncrypted, otherKey, unprotected, damaged
    case badKey(KeyFault)

    public var what: String { words.what }
    public var remedy: String { words.remedy }

    private var words: (what: String, remedy: String) {
        let another = "ask the receiver for another key"
        let export = "export the one public key: gpg --armor --export FINGERPRINT"
        let encrypt = "have it encrypted to the key of `sunny cards key show`"
        return switch self {
        case .noLibrary: ("card files need librnp on the node", "there: apt install librnp0")
        case .crashed: ("the node's OpenPGP process ended or hung", "try again")
        case .notEncrypted: ("the file is not encrypted by OpenPGP", encrypt)
        case .otherKey: ("the file is encrypted to another key", encrypt)
        case .unprotected:
            ("the file has no integrity protection", "have it encrypted with an MDC")
        case .damaged:
            ("the file is damaged, cut short, or goes on after its end", "have it sent again")
        case .badKey(.unreadable): ("the key is not an OpenPGP key of at most 100 KiB", export)
        case .badKey(.notOne): ("the key's file does not have exactly one key", export)
        case .badKey(.secret): ("the key's file has a secret key", export)
        case .badKey(.invalid): ("the key is expired, revoked or wrongly signed", another)
        case .badKey(.cannotEncrypt): ("the key has no valid part that can encrypt", another)
        case .badKey(.weak): ("the key has fewer than 2048 bits", another)
        case .badKey(.locked):
            ("the vault does not unlock the import key", "revoke it, and create another")
        }
    }
}

public enum CipherText {
    /// Whether a file's first bytes are those of an encrypted message (RFC 9580), or of its armor.
    public static func beginsAsMessage(_ head: some Collection<UInt8>) -> Bool {
        // The tags of session keys and of the marker. Some are also letters, but no text has the
        // small version number or length that follows them.
        let tags: [UInt8] = [0x84, 0x85, 0x86, 0xC1, 0x8C, 0x8D, 0xC3, 0xA8, 0xCA]
        if let first = head.first, tags.contains(first) {
            return head.prefix(6).contains { (3...6).contains($0) }
        }
        return isArmored(head)
    }

    /// Blanks and a byte order mark may come first.
    public static func isArmored(_ head: some Collection<UInt8>) -> Bool {
        head.drop { $0 <= 32 || $0 >= 128 }.starts(with: "-----BEGIN PGP MESSAGE-----".utf8)
    }
}
