import Environment
import Primitives
import Vault

/// Stands for OpenPGP. Like librnp it hands out a file's text before it finds the damage.
///
///     a file = the key's fingerprint ‖ the text, inverted ‖ SHA-256 of the text
struct ToyCipher: FileCipher {
    private static let digestByteCount = 32

    static func encrypt(_ text: [UInt8], to publicKey: [UInt8]) -> [UInt8] {
        publicKey + text.map { ~$0 } + sha256Digest(of: text)
    }

    static func decrypt(_ file: [UInt8], by publicKey: [UInt8]) -> [UInt8]? {
        let text = file.dropFirst(publicKey.count).dropLast(digestByteCount).map { ~$0 }
        return encrypt(text, to: publicKey) == file ? text : nil
    }

    func makeKey(name: String, passphrase: SensitiveBytes, expires: Timestamp) -> MadeKey {
        let key = sha256Digest(of: Array(name.utf8) + expires.encoded).map { 65 + $0 % 6 }
        return MadeKey(
            fingerprint: fingerprint(ofReceiver: key), publicKey: key,
            lockedSecret: key + Self.lock(passphrase))
    }

    func fingerprint(ofReceiver publicKey: [UInt8]) -> String {
        String(decoding: publicKey, as: UTF8.self)
    }

    func decrypting(
        lockedSecret: [UInt8], passphrase: SensitiveBytes
    ) throws(CipherFault) -> any CipherStream {
        let key = Array(lockedSecret.dropLast(Self.digestByteCount))
        guard key + Self.lock(passphrase) == lockedSecret else { throw .badKey(.locked) }
        return Stream { input, isWhole throws(CipherFault) in
            if isWhole, Self.decrypt(input, by: key) == nil { throw .damaged }
            return input.dropFirst(key.count).dropLast(Self.digestByteCount).map { ~$0 }
        }
    }

    func encrypting(to publicKey: [UInt8]) -> any CipherStream {
        Stream { input, isWhole in
            Self.encrypt(input, to: publicKey).dropLast(isWhole ? 0 : Self.digestByteCount)
        }
    }

    private static func lock(_ passphrase: SensitiveBytes) -> [UInt8] {
        sha256Digest(of: passphrase.read { Array($0) })
    }

    // Proof: a world and all its loops run on one thread.
    private final class Stream: CipherStream, @unchecked Sendable {
        /// All output so far, for all input so far and whether that has ended.
        private let transform: ([UInt8], Bool) throws(CipherFault) -> [UInt8]
        private var input: [UInt8] = []
        private var isWhole = false
        private var outputCount = 0

        init(_ transform: @escaping ([UInt8], Bool) throws(CipherFault) -> [UInt8]) {
            self.transform = transform
        }

        func next(_ more: [UInt8]?) throws(CipherFault) -> CipherStep {
            input += more ?? []
            isWhole = isWhole || more == []
            let output = Array(
                try transform(input, isWhole).dropFirst(outputCount).prefix(32 << 10))
            outputCount += output.count
            return !output.isEmpty ? .output(output) : isWhole ? .ended : .wantsInput
        }
    }
}
