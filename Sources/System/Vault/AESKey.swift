import CCipher
import Environment
package import Primitives
import Synchronization

/// AES-256-GCM under one key, which is expanded once.
///
/// By OpenSSL: swift-crypto allocates several times for each use, which for an entry of 256 bytes
/// takes some five times as long as the cipher.
package final class AESKey: SealingKey {
    // The holder of a lock has exclusive use of its context. They are seldom contended: only the
    // loop has keys of entries, and rows are sealed by one thread and opened by another.
    private let sealing: Mutex<CipherContext>
    private let opening: Mutex<CipherContext>

    /// - Parameter key: 32 bytes.
    package init(_ key: [UInt8]) {
        sealing = Mutex(CipherContext(key, encrypts: true))
        opening = Mutex(CipherContext(key, encrypts: false))
    }

    package func seal(_ payload: [UInt8], number: UInt64, beside: [UInt8]) -> [UInt8] {
        seal(payload, number: number, beside: beside, behind: [])
    }

    /// The same behind `prefix`, in one array.
    package func seal(
        _ payload: [UInt8], number: UInt64, beside: [UInt8], behind prefix: [UInt8]
    ) -> [UInt8] {
        sealing.withLock { context in
            context.begin(number)
            return context.seal(payload, beside: beside, behind: prefix)
        }
    }

    package func open(_ sealed: ArraySlice<UInt8>, number: UInt64, beside: [UInt8]) -> [UInt8]? {
        opening.withLock { context in
            context.begin(number)
            return context.open(sealed, beside: beside)
        }
    }
}

/// AES-256-GCM for keys that are expanded for one use only.
package enum GCM {
    /// - Returns: nonce, ciphertext, tag.
    package static func encrypt(
        _ plaintext: [UInt8], using key: [UInt8], nonce: [UInt8], authenticating: [UInt8]
    ) -> [UInt8] {
        CipherContext(key, nonce: nonce, encrypts: true)
            .seal(plaintext, beside: authenticating, behind: nonce)
    }

    package static func decrypt(
        _ combined: ArraySlice<UInt8>, using key: [UInt8], authenticating: [UInt8]
    ) throws(VaultError) -> Secret<[UInt8]> {
        let nonce = Array(combined.prefix(SealedLayout.nonceByteCount))
        guard nonce.count == SealedLayout.nonceByteCount,
            let plaintext = CipherContext(key, nonce: nonce, encrypts: false)
                .open(combined.dropFirst(nonce.count), beside: authenticating)
        else { throw .authenticationFailed }
        return Secret(plaintext)
    }
}

/// The owner of a context of OpenSSL with its key, which is overwritten at the end.
/// Proof of `Sendable`: the pointer is never shared, and one thread uses it at a time, as the value
/// cannot be copied.
@safe private struct CipherContext: ~Copyable, @unchecked Sendable {
    private let context: OpaquePointer

    // Proof: it is never changed or freed, and OpenSSL lets threads share it.
    private nonisolated(unsafe) static let cipher = unsafe ccipher_make_gcm()

    /// Without a nonce, `begin` precedes each use.
    init(_ key: [UInt8], nonce: [UInt8]? = nil, encrypts: Bool) {
        precondition(key.count == LockedKey.byteCount, "a key of \(key.count) bytes")
        precondition(
            nonce == nil || nonce?.count == SealedLayout.nonceByteCount, "a nonce of another size")
        guard let context = unsafe EVP_CIPHER_CTX_new(),
            unsafe EVP_CipherInit_ex(
                context, Self.cipher, nil, key, nonce, encrypts ? 1 : 0) == 1
        else { preconditionFailure("OpenSSL has no AES-256-GCM") }
        unsafe self.context = context
    }

    deinit { unsafe EVP_CIPHER_CTX_free(context) }

    /// Sets the nonce: 32 zero bits and the number, big-endian.
    func begin(_ number: UInt64) {
        let nonce = (
            UInt32(0), UInt32(number >> 32).bigEndian, UInt32(number & 0xFFFF_FFFF).bigEndian
        )
        let isSet = unsafe withUnsafeBytes(of: nonce) { bytes in
            let start = unsafe bytes.baseAddress?.assumingMemoryBound(to: UInt8.self)
            return unsafe EVP_CipherInit_ex(context, nil, nil, nil, start, -1) == 1
        }
        precondition(isSet, "OpenSSL refused a nonce")
    }

    /// Returns prefix, ciphertext and tag.
    func seal(_ payload: [UInt8], beside: [UInt8], behind prefix: [UInt8]) -> [UInt8] {
        var sealed = [UInt8](zeroCount: prefix.count + payload.count + Seal.byteCount)
        let isSealed = unsafe sealed.withUnsafeMutableBufferPointer { buffer in
            let output = unsafe buffer.baseAddress?.advanced(by: prefix.count)
            _ = unsafe buffer.update(fromContentsOf: prefix)
            return unsafe update(beside, beside.count, into: nil)
                && update(payload, payload.count, into: output) && finish()
                && readTag(into: output?.advanced(by: payload.count))
        }
        // Independent of input: payloads are far below 2³¹ bytes.
        precondition(isSealed, "OpenSSL refused to encrypt \(payload.count) bytes")
        return sealed
    }

    func open(_ sealed: ArraySlice<UInt8>, beside: [UInt8]) -> [UInt8]? {
        let count = sealed.count - Seal.byteCount
        guard count >= 0 else { return nil }
        var payload = [UInt8](zeroCount: count)
        let isOpen = unsafe sealed.withUnsafeBufferPointer { input in
            unsafe update(beside, beside.count, into: nil)
                && update(input.baseAddress, count, into: &payload)
                && setTag(input.baseAddress?.advanced(by: count)) && finish()
        }
        // Unauthenticated plaintext must not be returned.
        guard isOpen else {
            wipe(&payload)
            return nil
        }
        return payload
    }

    /// - Parameter output: nil for additional data; else it has room for `count` bytes.
    func update(
        _ input: UnsafePointer<UInt8>?, _ count: Int, into output: UnsafeMutablePointer<UInt8>?
    ) -> Bool {
        var written: Int32 = 0
        return unsafe count == 0
            || EVP_CipherUpdate(context, output, &written, input, Int32(count)) == 1
    }

    /// False when the data does not authenticate.
    func finish() -> Bool {
        var rest: UInt8 = 0
        var count: Int32 = 0
        return unsafe EVP_CipherFinal_ex(context, &rest, &count) == 1
    }

    func readTag(into output: UnsafeMutablePointer<UInt8>?) -> Bool {
        unsafe EVP_CIPHER_CTX_ctrl(
            context, EVP_CTRL_AEAD_GET_TAG, Int32(Seal.byteCount), output) == 1
    }

    func setTag(_ tag: UnsafePointer<UInt8>?) -> Bool {
        // OpenSSL only reads it.
        unsafe EVP_CIPHER_CTX_ctrl(
            context, EVP_CTRL_AEAD_SET_TAG, Int32(Seal.byteCount),
            UnsafeMutableRawPointer(mutating: tag)) == 1
    }
}
