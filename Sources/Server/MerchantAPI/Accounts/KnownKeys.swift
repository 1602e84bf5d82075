import Payments
import Primitives

/// The keys that accounts have vouched for lately, so that most requests need no question first.
/// The account's shard checks the key again with each request.
struct KnownKeys: Sendable {
    private var callers: [[UInt8]: (caller: Caller, ends: MonotonicInstant)] = [:]

    /// After this a changed name or permission is seen.
    private static let lifetime = Duration.seconds(30)
    /// About 4 MiB.
    private static let countMax = 10_000

    func caller(_ digest: [UInt8], at now: MonotonicInstant) -> Caller? {
        guard let (caller, ends) = callers[digest], now < ends else { return nil }
        return caller
    }

    mutating func add(_ caller: Caller, at now: MonotonicInstant) {
        if callers.count >= Self.countMax { callers = callers.filter { now < $0.value.ends } }
        // More than there are merchants at one node: the others ask each time.
        guard callers.count < Self.countMax else { return }
        if let digest = caller.keyDigest { callers[digest] = (caller, now + Self.lifetime) }
    }

    mutating func forget(_ digest: [UInt8]) { callers[digest] = nil }
}
