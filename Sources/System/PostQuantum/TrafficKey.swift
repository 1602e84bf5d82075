import Primitives
import Vault

/// The key of one direction. Its successor follows from it by HKDF, and not the other way round.
final class TrafficKey {
    private var secret: Secret<[UInt8]>
    let cipher: AESKey
    let madeAt: MonotonicInstant
    /// The records under it so far, and so the nonce of the next.
    var recordCount: UInt64 = 0
    var byteCount = 0

    init(from parent: Secret<[UInt8]>, salt: [UInt8] = [], use: String, at now: MonotonicInstant) {
        secret = derivedKey(from: parent, salt: salt, info: Array("sunny xwing 1 \(use)".utf8))
        var key = derivedKey(from: secret, info: Array("sunny xwing 1 key".utf8))
        defer { key.wipe() }
        cipher = key.reveal { AESKey($0) }
        madeAt = now
    }

    deinit { secret.wipe() }

    func next(at now: MonotonicInstant) -> TrafficKey {
        TrafficKey(from: secret, use: "next", at: now)
    }
}
