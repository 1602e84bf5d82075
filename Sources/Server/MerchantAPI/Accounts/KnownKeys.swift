import Payments
import Primitives

/// The keys that accounts have vouched for lately, so that most requests need no question first.
/// The account's shard checks the key again with each request.
struct KnownKeys: Sendable {
    /// An array would be hashed byte by byte.
    private struct Digest: Hashable {
        let bytes: [UInt8]

        func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
    }

    private var callers: [Digest: (caller: Caller, ends: MonotonicInstant)] = [:]

    /// After this a changed name or permission is seen.
    private static let lifetime = Duration.seconds(30)
    /// About 4 MiB.
    private static let countMax = 10_000

    func caller(_ digest: [UInt8], at now: MonotonicInstant) -> Caller? {
        guard let (caller, ends) = callers[Digest(bytes: digest)], now < ends else { return nil }
        return caller
    }

    mutating func add(_ caller: Caller, at now: MonotonicInstant) {
        if callers.count >= Self.countMax { callers = callers.filter { now < $0.value.ends } }
        // More than there are merchants at one node: the others ask each time.
        guard callers.count < Self.countMax else { return }
        guard let digest = caller.keyDigest else { return }
        callers[Digest(bytes: digest)] = (caller, now + Self.lifetime)
    }

    mutating func forget(_ digest: [UInt8]) { callers[Digest(bytes: digest)] = nil }
}
