import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Synchronization
import Testing

@Suite("Limits by address")
struct ClientAddressTests {
    @Test("never refuse a valid key for the wrong keys of its address")
    func validKey() async {
        let world = TestWorld()
        let authenticatedCount = Counter()
        func status(_ secret: String, from address: String) async -> Int {
            let key = "rk_test_0a0AAAAAAAAAAAAAA" + String(repeating: secret, count: 24)
            return await world.service.respond(
                to: APIRequest(
                    method: "GET", path: "/v1/nothing",
                    headers: [("authorization", "Bearer \(key)")],
                    receivedAt: MonotonicInstant(nanoseconds: 0), remoteAddress: address,
                    onAuthentication: { authenticatedCount.value.withLock { $0 += 1 } })
            ).status
        }
        world.gateway.reply(.key(nil))
        for number in 1...300 { #expect(await status("x", from: "2001:db8::\(number)") == 401) }
        #expect(await status("x", from: "2001:db8::ffff") == 429)
        #expect(await status("x", from: "2001:db8:0:1::1") == 401)
        #expect(authenticatedCount.value.withLock { $0 } == 0)
        world.gateway.reply(.key(AuthenticatedKey(isLive: false, access: .all, merchantName: "")))
        // Only a valid key learns that there is no such route.
        #expect(await status("y", from: "2001:db8::1") == 404)
        #expect(authenticatedCount.value.withLock { $0 } == 1)
    }

    private final class Counter: Sendable {
        let value = Mutex(0)
    }

    @Test("read ranges as operators write them")
    func ranges() throws {
        for (text, shown, inside, outside) in [
            ("10.0.0.0/23", "10.0.0.0/23", "10.0.1.255", "10.0.2.0"),
            ("10.0.0.1/32", "10.0.0.1", "::ffff:10.0.0.1", "10.0.0.2"),
            ("0.0.0.0/0", "0.0.0.0/0", "192.0.2.1", "::1"),
            ("::ffff:10.0.0.0/104", "10.0.0.0/8", "10.9.9.9", "11.0.0.0"),
            ("FD00:0:0:1:0:0:0:0/65", "fd00:0:0:1::/65", "fd00:0:0:1:7fff::", "fd00:0:0:1:8000::"),
            ("::1", "::1", "0:0:0:0:0:0:0:1", "0.0.0.1"),
        ] {
            let range = try #require(IPRange(text))
            #expect(range.description == shown)
            #expect(range.contains(try #require(IPAddress(inside))), "\(text)")
            #expect(!range.contains(try #require(IPAddress(outside))), "\(text)")
        }
        for text in [
            "", "/", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/+8", "10.0.0/8", "::/129",
            "10.0.0.1:80", "lb.example", "::ffff:10.0.0.0/8", "10.0.0.0/8/8",
        ] {
            #expect(IPRange(text) == nil, "\(text)")
        }
    }
}
