import Crypto
package import Environment
import Primitives

/// Seals the data of one jurisdiction's shards under one version of the data key.
///
///     data key ── HKDF ──▶ shard key ── HKDF: the use ──▶ key of the use
///     use    = "entries" ‖ group u32 ‖ term u64 ‖ key id u32, or "rows" ‖ group u32 ‖ life u64,
///              or "archive" ‖ salt u64, little-endian
///     sealed = AES-256-GCM(key of the use, nonce: 32 zero bits and the number, big-endian)
///              ‖ tag of 16 bytes
///
/// **Nonces.** GCM is broken when a key meets a nonce twice (NIST SP 800-38D, section 8). Entries:
/// the number is the index. A term has one leader, which fills each index once: it never removes
/// its own entries, and its disk has the term and its vote before it requests another vote, so that
/// after a restart it campaigns for a later term. A disk that was restored from an earlier day
/// leads the same term again with another key id, except for one time in 2³². Rows: a life counts
/// them, and draws the 64 bits that identify it. The simulator checks every node for this.
package struct ShardKey: Sendable {
    private let key: LockedKey

    package init(_ key: LockedKey) {
        self.key = key
    }

    /// Identifies the key; never 0, which stands for unsealed data.
    package var fingerprint: UInt64 {
        max(1, derive(Array("fingerprint".utf8), byteCount: 8).reduce(0) { $0 << 8 | UInt64($1) })
    }

    package func key(for use: SealingUse) -> any SealingKey {
        var bytes = derive(use.bytes, byteCount: LockedKey.byteCount)
        defer { wipe(&bytes) }
        return AESKey(bytes)
    }

    private func derive(_ use: [UInt8], byteCount: Int) -> [UInt8] {
        derivedKey(from: key.key, info: Array("sunny shard 1 ".utf8) + use, byteCount: byteCount)
            .array
    }
}

extension SealingUse {
    fileprivate var bytes: [UInt8] {
        var writer = ByteWriter()
        switch self {
        case .entries(let group, let term, let keyID):
            writer.writeRaw(Array("entries".utf8))
            writer.writeFixed(group.rawValue)
            writer.writeFixed(term)
            writer.writeFixed(keyID)
        case .rows(let group, let life):
            writer.writeRaw(Array("rows".utf8))
            writer.writeFixed(group.rawValue)
            writer.writeFixed(life)
        case .archive(let salt):
            writer.writeRaw(Array("archive".utf8))
            writer.writeFixed(salt)
        }
        return writer.bytes
    }
}
