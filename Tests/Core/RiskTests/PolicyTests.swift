import FraudLab
import Primitives
import Risk
import Testing

struct PolicyTests {
    @Test func aReportElsewhereIsNoFloorUnderAModel() {
        func decide(_ score: Int?, _ policy: FraudPolicy = .init()) -> FraudPolicy.Verdict {
            policy.decide(modelScore: score, report: .elsewhere, isCardTesting: false).verdict
        }
        #expect([nil, 64, 65, 75].map { decide($0) } == [.challenge, .allow, .review, .block])
        #expect(decide(0, FraudPolicy(blockScore: 100, takesReported: false)) == .block)
    }

    @Test func noThresholdAdmitsCardTestingOrAMerchantsOwnReport() {
        let policy = FraudPolicy(reviewScore: 100, blockScore: 100)
        #expect(policy.decide(modelScore: 99, report: nil, isCardTesting: false).verdict == .allow)
        #expect(policy.decide(modelScore: 0, report: nil, isCardTesting: true).verdict == .block)
        #expect(policy.decide(modelScore: 0, report: .here, isCardTesting: false).verdict == .block)
    }

    @Test func aRunOfApprovedCardsBlocksUnderNoThreshold() {
        let rated = FraudPolicy(reviewScore: 1, blockScore: 1).decide(
            modelScore: nil, report: nil, isCardTesting: false, isApprovedRun: true)
        #expect(rated.verdict == .challenge)
    }

    @Test func aShareOfCardsIsReplacedAtTheReport() {
        var issuers = CardReplacement(percent: 90, delayDays: 7)
        let counts = [Int64(0), 7, 8].map { day in
            (0..<UInt64(2000)).count { card in
                let one = Transaction(
                    at: Timestamp(milliseconds: day * CivilDay.milliseconds),
                    observation: Observation(amount: 1, card: card), isFraud: card < 1000)
                return issuers.next(one) != one
            }
        }
        #expect(counts[0] == 0 && counts[1] == 0 && (860...940).contains(counts[2]))
    }
}

struct KnownProfileTests {
    private var table = ProfileTable(countMax: 4)
    private var cards = CardTable()
    private let now = Timestamp(milliseconds: 1_800_000_000_000)
    private let regular = Observation(amount: 900, card: 1)

    private var paymentCount: Int64? {
        table.profiles(of: regular, at: now, cards).card?.paymentCount
    }

    /// The fifth card evicts the first.
    private mutating func pay(_ numbers: ClosedRange<UInt64>, keepsKnown: Bool = true) {
        table.keepsKnown = keepsKnown
        for card in numbers {
            var found = table.profiles(of: Observation(amount: 900, card: card), at: now, cards)
            found.observe()
            table.store(found, &cards)
        }
    }

    @Test(arguments: [false, true])
    mutating func aCardIsKnownBeforeItsRowIsCommitted(keepsKnown: Bool) {
        pay(1...5, keepsKnown: keepsKnown)
        let rows = table.takeKnownRows()
        #expect(rows.count == (keepsKnown ? 1 : 0) && paymentCount == Int64(rows.count))
    }

    @Test mutating func aReadInFlightDoesNotUndoAnErasure() throws {
        pay(1...5)
        let rows = table.takeKnownRows()
        let emptied = table.forgetKnown(ProfileTable.knownKeys(of: [regular, regular]), stored: [])
        #expect(emptied.map(\.key) == rows.map(\.key) && emptied.first?.bytes == [])
        table.recall(try #require(rows.first).bytes, at: now)
        #expect(paymentCount == 0)
    }

    @Test mutating func aMerchantThatHasMovedLeavesNoRow() {
        pay(1...4)
        table.drop(slot: 0)
        pay(5...5)
        let rows = table.takeKnownRows()
        #expect(rows.isEmpty)
    }
}
