import CCipher
import Crypto

// The primitives of the console's sign-in.

/// scrypt (RFC 7914) with N = 2^14, r = 8 and p = 5, one of OWASP's settings: 16 MiB, and a fifth
/// of a second, so not on the loop. 32 bytes; nil without the memory.
public func scrypt(password: String, salt: [UInt8]) -> [UInt8]? {
    var key = [UInt8](repeating: 0, count: 32)
    let done = unsafe EVP_PBE_scrypt(
        password, password.utf8.count, salt, salt.count, 1 << 14, 8, 5, 32 << 20, &key, 32)
    return done == 1 ? key : nil
}

/// HMAC-SHA-1 (RFC 2104), the only function that every authenticator app has for TOTP.
public func sha1AuthenticationCode(of message: [UInt8], key: [UInt8]) -> [UInt8] {
    Array(HMAC<Insecure.SHA1>.authenticationCode(for: message, using: SymmetricKey(data: key)))
}

/// The public key of a passkey, for one of COSE's algorithms ES256, EdDSA and RS256.
@safe public struct PasskeyVerifier: ~Copyable {
    private let key: OpaquePointer

    /// Nil for bytes that are no SubjectPublicKeyInfo, and for a key of another kind or size.
    public init?(publicKey: [UInt8]) {
        let read = unsafe publicKey.withUnsafeBufferPointer { bytes in
            var next = bytes.baseAddress
            return unsafe d2i_PUBKEY(nil, &next, bytes.count)
        }
        ERR_clear_error()
        guard let read = unsafe read else { return nil }
        switch unsafe (EVP_PKEY_get_base_id(read), EVP_PKEY_get_bits(read)) {
        case (NID_X9_62_id_ecPublicKey, 256), (NID_ED25519, _), (NID_rsaEncryption, 2048...4096):
            unsafe key = unsafe read
        default:
            unsafe EVP_PKEY_free(read)
            return nil
        }
    }

    deinit { unsafe EVP_PKEY_free(key) }

    public static func knows(_ publicKey: [UInt8]) -> Bool {
        if case .some = PasskeyVerifier(publicKey: publicKey) { true } else { false }
    }

    public func accepts(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        guard let context = unsafe EVP_MD_CTX_new() else { return false }
        defer {
            unsafe EVP_MD_CTX_free(context)
            ERR_clear_error()
        }
        let digest = unsafe EVP_PKEY_get_base_id(key) == NID_ED25519 ? nil : EVP_sha256()
        return unsafe EVP_DigestVerifyInit(context, nil, digest, nil, key) == 1
            && EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
    }
}
