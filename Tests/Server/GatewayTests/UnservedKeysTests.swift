import Gateway
import Testing
import Topology

@Suite struct UnservedKeysTests {
    @Test("a payment and its retries count as one customer, and requests without a key each")
    func retries() {
        let tries: [RequestResult] = [.unserved(.zero), .unserved(.zero), .approved(.zero)]
        var keys = UnservedKeys()
        let keyed = tries.map { keys.countingOnce($0, of: WireSamples.callerClaim) }
        let keyless = tries.map { keys.countingOnce($0, of: WireSamples.mintedClaim) }
        #expect(keyed == [.unserved(.zero), .failed, .answered])
        #expect(keyless == tries)
    }
}
