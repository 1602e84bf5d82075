import Payments
import Primitives
import Routing
import Testing

@Suite("Retries")
struct RetryPolicyTests {
    private let now = Timestamp(milliseconds: 1_800_000_000_000)

    private func allows(
        _ brand: CardBrand = .visa, hoursAgo: [Int64], code: String = "51", amount: Int64 = 100
    ) -> Bool {
        let declines = hoursAgo.map {
            PastDecline(
                at: now.advanced(byMilliseconds: -$0 * 3_600_000), amount: 100,
                row: RefusalRow(responseCode: code))
        }
        return RetryPolicy.allowsAttempt(brand, amount: amount, after: declines, at: now)
    }

    @Test("are forbidden by the issuer, or until the data are corrected")
    func never() {
        for code in ["04", "07", "12", "14", "15", "41", "43", "46", "57", "R0", "R1", "R3"] {
            #expect(!RetryPolicy.allowsRetry(after: code))
            #expect(!allows(hoursAgo: [100], code: code))
        }
        #expect(!RetryPolicy.allowsRetry(after: "54") && allows(hoursAgo: [1], code: "54"))
        #expect(RetryPolicy.allowsRetry(after: "91") && RetryPolicy.allowsRetry(after: "05"))
    }

    @Test("wait as long as Mastercard advises")
    func pause() {
        let decline = Decline(reason: .insufficientFunds, responseCode: "51", advice: .afterDay)
        let past = [PastDecline(at: now, amount: 1, row: decline.row)]
        for (later, isAllowed) in [(86_399_999 as Int64, false), (86_400_000, true)] {
            let time = now.advanced(byMilliseconds: later)
            let allows = RetryPolicy.allowsAttempt(.mastercard, amount: 2, after: past, at: time)
            #expect(allows == isAllowed)
        }
    }

    @Test("end at the scheme's limits, within their windows")
    func limits() {
        let twenty = [Int64](repeating: 24, count: 20)
        #expect(!allows(hoursAgo: twenty))
        #expect(allows(hoursAgo: Array(twenty.dropLast())))
        #expect(allows(hoursAgo: twenty.map { $0 + 30 * 24 }))
        let ten = [Int64](repeating: 1, count: 10)
        #expect(!allows(.mastercard, hoursAgo: ten))
        #expect(allows(.mastercard, hoursAgo: ten, amount: 99))
        #expect(!allows(.mastercard, hoursAgo: [Int64](repeating: 48, count: 35)))
    }
}
