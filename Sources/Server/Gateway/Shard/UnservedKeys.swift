package import Topology

/// The idempotency keys of payments that a node has counted as unserved. A shop's retries of one
/// are no further customers.
package struct UnservedKeys: Sendable {
    private var digests: Set<[UInt8]> = []

    /// Retries follow within seconds. Beyond this, earlier keys count once more.
    private static let countMax = 16_384

    package init() {}

    package mutating func countingOnce(_ result: RequestResult, of claim: IdempotencyClaim)
        -> RequestResult
    {
        switch result {
        case .unserved where !claim.isMinted:
            if digests.count >= Self.countMax { digests = [] }
            return digests.insert(claim.keyDigest).inserted ? result : .failed
        case .approved, .declined:
            return digests.isEmpty || digests.remove(claim.keyDigest) == nil ? result : .answered
        case .unserved, .answered, .failed: return result
        }
    }
}
