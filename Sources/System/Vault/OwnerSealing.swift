import Crypto
import Environment
public import Primitives
import Synchronization

// A card verification code on its way to the owner of a link, on another node: encrypted to a key
// that lives in the owner's memory for one term, so that no buffer of a frame holds it in clear.
//
//   alone        the sender's public key (32 bytes), ciphertext, tag (16 bytes)
//   in a series  the same with a number (8 bytes) behind the key; from version 7 of the cluster on
//
// X25519 of a key pair that the sender draws, HKDF-SHA256, AES-256-GCM. A code alone has a key of
// its own, and the nonce zero. The codes of a series share one agreement, and their numbers are
// their nonces. Chance is passed in, which the HPKE of swift-crypto does not allow and a run that
// is to be replayed needs. Who has the owner's key pair is said by the channel between the nodes.

/// Opens data that was sealed to it. Its key ends with it, and is never printed.
public struct OwnerSealing: Sendable, CustomStringConvertible, CustomReflectable {
    private let key: Curve25519.KeyAgreement.PrivateKey
    /// The key that others seal with: 32 bytes.
    public let publicKey: [UInt8]
    private let series = OpenedSeries()

    /// As many as a code and its envelope take; no more is opened.
    public static let sealedByteCountMax = 32 + 16 + 16
    /// A code has three or four digits.
    fileprivate static let codeByteCounts = 3...4
    private static let keyByteCount = 32
    private static let tagByteCount = 16
    private static let numberByteCount = 8

    /// With a key of its own from `random`, the operating system's generator.
    public init(random: any RandomSource) {
        key = Self.drawKey(random)
        publicKey = Array(key.publicKey.rawRepresentation)
    }

    fileprivate static func drawKey(_ random: any RandomSource)
        -> Curve25519.KeyAgreement.PrivateKey
    {
        var bytes = random.bytes(keyByteCount)
        defer { wipe(&bytes) }
        do {
            return try Curve25519.KeyAgreement.PrivateKey(rawRepresentation: bytes)
        } catch {
            // Every 32 bytes are a key.
            preconditionFailure("X25519 refused a key of 32 bytes")
        }
    }

    /// Encrypts a code to the owner of `publicKey`; nil when either is invalid.
    ///
    /// - Parameter context: the message that the code belongs to. It is authenticated and not sent.
    public static func seal(
        _ code: Secret<[UInt8]>, to publicKey: [UInt8], for context: [UInt8],
        random: any RandomSource
    ) -> [UInt8]? {
        guard code.reveal({ codeByteCounts.contains($0.count) }),
            let receiver = try? Curve25519.KeyAgreement.PublicKey(rawRepresentation: publicKey)
        else { return nil }
        let own = drawKey(random)
        let sender = Array(own.publicKey.rawRepresentation)
        guard let shared = agree(own, receiver) else { return nil }
        let key = derivedKey(shared, sender: sender, receiver: publicKey)
        let box = code.reveal { digits in
            try? AES.GCM.seal(digits, using: key, nonce: nonce, authenticating: context)
        }
        return box.map { sender + Array($0.ciphertext) + Array($0.tag) }
    }

    /// The code; nil for data that was not sealed to this key and context. The caller wipes it.
    public func open(_ sealed: [UInt8], for context: [UInt8]) -> Secret<[UInt8]>? {
        let codeByteCount = sealed.count - Self.keyByteCount - Self.tagByteCount
        if Self.codeByteCounts.contains(codeByteCount - Self.numberByteCount) {
            return openInSeries(sealed, for: context)
        }
        guard Self.codeByteCounts.contains(codeByteCount) else { return nil }
        let sender = Array(sealed.prefix(Self.keyByteCount))
        let rest = sealed.dropFirst(Self.keyByteCount)
        guard let peer = try? Curve25519.KeyAgreement.PublicKey(rawRepresentation: sender),
            let shared = Self.agree(key, peer),
            let box = try? AES.GCM.SealedBox(
                nonce: Self.nonce, ciphertext: rest.prefix(codeByteCount),
                tag: rest.suffix(Self.tagByteCount)),
            var code = try? AES.GCM.open(
                box, using: Self.derivedKey(shared, sender: sender, receiver: publicKey),
                authenticating: context)
        else { return nil }
        defer { wipe(&code) }
        return Secret(Array(code))
    }

    private func openInSeries(_ sealed: [UInt8], for context: [UInt8]) -> Secret<[UInt8]>? {
        let sender = Array(sealed.prefix(Self.keyByteCount))
        var reader = ByteReader(sealed.dropFirst(Self.keyByteCount))
        guard let number = try? reader.readFixed(UInt64.self),
            let key = series[sender] ?? seriesKey(of: sender),
            let code = key.open(
                sealed.suffix(reader.remainingCount), number: number, beside: context)
        else { return nil }
        series[sender] = key
        return Secret(code)
    }

    private func seriesKey(of sender: [UInt8]) -> AESKey? {
        guard let peer = try? Curve25519.KeyAgreement.PublicKey(rawRepresentation: sender)
        else { return nil }
        return Self.agree(key, peer).map {
            AESKey(ofSeries: $0, sender: sender, receiver: publicKey)
        }
    }

    /// Nil for a point of low order, whose shared secret is always the same (RFC 7748,
    /// section 6.1): swift-crypto lets it pass.
    fileprivate static func agree(
        _ own: Curve25519.KeyAgreement.PrivateKey, _ peer: Curve25519.KeyAgreement.PublicKey
    ) -> SharedSecret? {
        guard let shared = try? own.sharedSecretFromKeyAgreement(with: peer) else { return nil }
        let isZero = unsafe shared.withUnsafeBytes { bytes in
            unsafe bytes.allSatisfy { $0 == 0 }
        }
        return isZero ? nil : shared
    }

    public var description: String { "***" }
    public var customMirror: Mirror { Mirror(self, children: [:]) }

    private static var nonce: AES.GCM.Nonce {
        do {
            return try AES.GCM.Nonce(data: [UInt8](repeating: 0, count: 12))
        } catch {
            preconditionFailure("AES-GCM refused a nonce of 12 bytes")
        }
    }

    private static func derivedKey(
        _ shared: SharedSecret, sender: [UInt8], receiver: [UInt8]
    ) -> SymmetricKey {
        shared.hkdfDerivedSymmetricKey(
            using: SHA256.self, salt: Array("sunny code to a link's owner 1".utf8),
            sharedInfo: sender + receiver, outputByteCount: 32)
    }
}

/// Seals codes to one owner under one agreement. Not a value: a copy would repeat its numbers.
public final class CodeSeries: CustomStringConvertible, CustomReflectable {
    /// The owner's public key.
    public let receiver: [UInt8]
    private let sender: [UInt8]
    private let key: AESKey
    private var nextNumber: UInt64 = 0

    /// Nil for an invalid key.
    public init?(to publicKey: [UInt8], random: any RandomSource) {
        let own = OwnerSealing.drawKey(random)
        guard let peer = try? Curve25519.KeyAgreement.PublicKey(rawRepresentation: publicKey),
            let shared = OwnerSealing.agree(own, peer)
        else { return nil }
        receiver = publicKey
        sender = Array(own.publicKey.rawRepresentation)
        key = AESKey(ofSeries: shared, sender: sender, receiver: publicKey)
    }

    /// As `OwnerSealing.seal`.
    public func seal(_ code: Secret<[UInt8]>, for context: [UInt8]) -> [UInt8]? {
        guard code.reveal({ OwnerSealing.codeByteCounts.contains($0.count) }) else { return nil }
        defer { nextNumber += 1 }
        var writer = ByteWriter(capacity: OwnerSealing.sealedByteCountMax)
        writer.writeRaw(sender)
        writer.writeFixed(nextNumber)
        writer.writeRaw(code.reveal { key.seal($0, number: nextNumber, beside: context) })
        return writer.takeBytes()
    }

    public var description: String { "***" }
    public var customMirror: Mirror { Mirror(self, children: [:]) }
}

/// The keys of the series that an owner has opened, by the senders' public keys.
private final class OpenedSeries: Sendable {
    private let keys = Mutex<[[UInt8]: AESKey]>([:])

    /// Several for each node of a region. A series that is forgotten costs one more agreement.
    private static let countMax = 256

    subscript(sender: [UInt8]) -> AESKey? {
        get { keys.withLock { $0[sender] } }
        set {
            keys.withLock { keys in
                if keys.count >= Self.countMax { keys.removeAll() }
                keys[sender] = newValue
            }
        }
    }
}

extension AESKey {
    fileprivate convenience init(ofSeries shared: SharedSecret, sender: [UInt8], receiver: [UInt8])
    {
        var bytes = shared.hkdfDerivedSymmetricKey(
            using: SHA256.self, salt: Array("sunny codes to a link's owner 1".utf8),
            sharedInfo: sender + receiver, outputByteCount: 32
        ).array
        defer { wipe(&bytes) }
        self.init(bytes)
    }
}
