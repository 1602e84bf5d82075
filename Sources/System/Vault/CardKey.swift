import Crypto
import Primitives

/// Seals cards under one version of the data key. Each card has a key of its own.
///
/// The form of sealed bytes, version 1:
///
///     offset   bytes
///     0        1      1, the version of the form
///     1        8      id of the data key, derived from it
///     9        12     nonce of the wrapping
///     21       48     the card's own key, AES-256-GCM under the wrapping key, with its tag
///     69       12     nonce of the content: zeros, or random up to release 0.4.0
///     81       n+16   content, AES-256-GCM under the own key, with its tag
///
/// The context and the first 9 bytes are authenticated with both, so that a change anywhere, or
/// another context, opens nothing.
///
/// **Nonces.** GCM is lost when a key and a nonce meet two messages (NIST SP 800-38D, section 8).
/// The own key is a keyed digest of random bytes, the context and the plaintext, so it seals only
/// one message, and its nonce can be zeros, which a packed row hardly stores. Even a random source
/// that repeats itself, as in a simulated restart, gives the same key only for the same plaintext
/// in the same place, where it shows that these are equal and no more. The wrapping key is
/// long-lived; its nonce is a keyed digest of the own key and context, so it repeats for another
/// own key only by a collision of 96 bits, which 2³² sealings under one data key leave below 2⁻³².
///
/// **Limits of wiping.** Our buffers are overwritten, and a node wipes every block that it frees,
/// such as the state of a hash. Out of reach are values that the optimizer leaves in registers and
/// on the stack, swap, and core dumps (the process turns these off).
struct CardKey: Sendable {
    private let wrappingKey: LockedKey
    private let derivationKey: LockedKey
    let keyID: [UInt8]
    /// The version of the form, and the key's id.
    private let header: [UInt8]
    private let random: any RandomSource

    init(_ dataKey: LockedKey, random: any RandomSource) {
        wrappingKey = LockedKey(dataKey.derive("wrap"))
        derivationKey = LockedKey(dataKey.derive("data key"))
        keyID = Array(dataKey.derive("key id").array.prefix(SealedLayout.keyIDByteCount))
        header = [SealedLayout.version] + keyID
        self.random = random
    }

    func seal(
        _ plaintext: Secret<[UInt8]>, for context: SealingContext
    ) throws(VaultError) -> SealedBytes {
        let byteCount = plaintext.reveal { $0.count }
        guard byteCount <= SealedBytes.plaintextByteCountMax else {
            throw .tooLarge(byteCount: byteCount)
        }
        var ownKey = ownKey(for: plaintext, context)
        defer { wipe(&ownKey) }
        var outer = wrappingKey.copy()
        defer { wipe(&outer) }
        let wrapped = GCM.encrypt(
            ownKey, using: outer, nonce: wrappingNonce(for: ownKey, context),
            authenticating: Self.authenticated(.ownKey, header, context))
        let content = plaintext.reveal {
            GCM.encrypt(
                $0, using: ownKey,
                nonce: [UInt8](repeating: 0, count: SealedLayout.nonceByteCount),
                authenticating: Self.authenticated(.content, header, context))
        }
        var sealed = ByteWriter(capacity: header.count + wrapped.count + content.count)
        sealed.writeRaw(header)
        sealed.writeRaw(wrapped)
        sealed.writeRaw(content)
        return SealedBytes(bytes: sealed.bytes)
    }

    func open(
        _ parts: SealedLayout, for context: SealingContext
    ) throws(VaultError) -> Secret<[UInt8]> {
        let header = Array(parts.header)
        var outer = wrappingKey.copy()
        defer { wipe(&outer) }
        var ownKey = try GCM.decrypt(
            parts.wrappedKey, using: outer,
            authenticating: Self.authenticated(.ownKey, header, context))
        defer { ownKey.wipe() }
        return try ownKey.reveal { key throws(VaultError) in
            try GCM.decrypt(
                parts.content, using: key,
                authenticating: Self.authenticated(.content, header, context))
        }
    }

    private func ownKey(for plaintext: Secret<[UInt8]>, _ context: SealingContext) -> [UInt8] {
        var prefix = ByteWriter(capacity: 128)
        // The content's nonce is fixed, so the key takes its random bytes too.
        prefix.fields("data key", random.bytes(LockedKey.byteCount + SealedLayout.nonceByteCount))
        context.write(to: &prefix)
        return plaintext.reveal { derivationKey.authenticationCode(of: prefix.bytes, $0) }
    }

    private func wrappingNonce(for ownKey: [UInt8], _ context: SealingContext) -> [UInt8] {
        var prefix = ByteWriter(capacity: 128)
        prefix.fields("wrapping nonce")
        context.write(to: &prefix)
        let code = derivationKey.authenticationCode(of: prefix.bytes, ownKey)
        return Array(code.prefix(SealedLayout.nonceByteCount))
    }

    private enum Part: UInt8 {
        case ownKey = 1
        case content = 2
    }

    private static func authenticated(
        _ part: Part, _ header: [UInt8], _ context: SealingContext
    ) -> [UInt8] {
        var writer = ByteWriter(capacity: 128)
        writer.fields("sunny sealed", part.rawValue, header)
        context.write(to: &writer)
        return writer.bytes
    }
}

/// Overwrites bytes in place. An array with another reference is copied first, and only the copy
/// overwritten: wipe arrays with one owner.
func wipe(_ bytes: inout some MutableCollection<UInt8>) {
    for index in bytes.indices { bytes[index] = 0 }
}
