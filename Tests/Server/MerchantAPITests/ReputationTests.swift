import Environment
import MerchantAPI
import Records
import Testing

extension Reputation {
    /// Whether an address is banned after a hundred attempts beyond the limit of declines.
    fileprivate func bansCardTesting(by caller: Caller) -> Bool {
        for _ in 0..<100 { noteCardTesting(by: caller, from: "203.0.113.9") }
        return report(of: "203.0.113.9")?.bannedUntil != nil
    }
}

@Suite struct ReputationTests {
    @Test("card testing bans a payer's address in live mode alone", arguments: [false, true])
    func cardTesting(isLive: Bool) async {
        let callers: [(digest: [UInt8], access: KeyAccess, isPayer: Bool)] = [
            ([1], .publishable, true), ([], .only([]), true), ([1], .all, false),
        ]
        for (digest, access, isPayer) in callers {
            let loop = TestLoop()
            let reputation = Reputation(
                loop: loop, trustedProxies: [], time: { loop.wallTime }, sha256: { $0 },
                cardDigest: { _ in [] }, onNotice: { _ in })
            let caller = Caller(
                merchant: Samples.merchant, isLive: isLive, jurisdiction: "", name: "",
                keyDigest: digest, access: access, shownKey: "", limits: TrafficLimits())
            #expect(await reputation.bansCardTesting(by: caller) == (isLive && isPayer))
        }
    }
}
