import Primitives
import Risk
import Testing

/// Profiles as a shard keeps them: through their bytes.
struct Shop {
    var stored: [String: [UInt8]] = [:]
    var seconds: Int64 = 1_700_000_000

    func profiles(_ seen: Observation) -> Profiles {
        Profiles(of: seen, at: Timestamp(milliseconds: seconds &* 1000)) {
            stored["\($0) \($1)"].flatMap { try? Profile(encoded: $0) }
        }
    }

    mutating func change(_ seen: Observation, _ body: (inout Profiles) -> Void) {
        var found = profiles(seen)
        body(&found)
        found.forEach { stored["\($0) \($1)"] = $2.encoded }
    }

    /// Returns the run that has blocked the payment.
    @discardableResult
    mutating func pay(_ seen: Observation, isDeclined: Bool = false, after gap: Int64 = 5)
        -> CardTesting?
    {
        seconds &+= gap
        let run = profiles(seen).cardTesting
        change(seen) { $0.observe(isBlocked: run != nil) }
        if isDeclined, run == nil { change(seen) { $0.decline() } }
        return run
    }
}

struct ProfileTests {
    let card = Observation(amount: 2000, card: 1, merchant: 9)

    @Test func aFallbacksApprovalMakesItsCardKnown() {
        var shop = Shop()
        shop.pay(card, isDeclined: true)
        for _ in 0..<2 { shop.change(card) { $0.restoreApproval() } }
        #expect(shop.profiles(card).card?.approvedCount == 1)
    }

    @Test func unknownSubjectsAreMissing() throws {
        let features = FeatureVector(Shop().profiles(card))
        #expect(features[.amount] == 2000 && features[.cardPaymentsDay] == 0)
        #expect(features[.deviceCardsDay] == nil && features[.cardAmountPercent] == nil)
        #expect(try FeatureVector(encoded: features.encoded) == features)
    }

    @Test func windowsSlide() {
        var shop = Shop()
        for _ in 0..<10 { shop.pay(card) }
        #expect(shop.profiles(card).card?.paymentsLastHour == 10)
        shop.seconds += 3601
        #expect(shop.profiles(card).card?.paymentsLastHour == 0)
        #expect(shop.profiles(card).card?.paymentsLastDay == 10)
    }

    @Test func aThiefDoesNotBecomeUsual() {
        var shop = Shop()
        for _ in 0..<30 { shop.pay(card) }
        var large = card
        large.amount = 20_000
        for _ in 0..<10 { shop.pay(large) }
        let features = FeatureVector(shop.profiles(large))
        #expect(features[.cardOutliers] == 10 && features[.cardAmountPercent]! > 900)
        large.currency = 392
        #expect(FeatureVector(shop.profiles(large))[.cardAmountPercent] == nil)
    }

    @Test(arguments: [-315_000_000, 315_000_000] as [Int64])
    func windowsSlideOnAfterTheClockJumpsAndReturns(jump: Int64) {
        var shop = Shop()
        shop.pay(card)
        shop.pay(card, after: jump)
        shop.pay(card, after: -jump)
        #expect((1...3).contains(shop.profiles(card).card!.paymentsLastHour))
        shop.pay(card, after: 7200)
        #expect(shop.profiles(card).card?.paymentsLastHour == 1)
    }

    @Test func extremesNeitherTrapNorGrow() throws {
        var (shop, chance) = (Shop(), SeededRandom(seed: 1))
        let extremes: [Int64] = [.min, -1, 0, 1, 1 << 40, .max / 1000, .max]
        for number in 0..<2000 {
            let seen = Observation(
                amount: extremes.randomElement(using: &chance)!, card: UInt64(number % 50),
                address: 1, merchant: 1, expiry: chance.next())
            shop.seconds = extremes.randomElement(using: &chance)!
            shop.pay(seen, isDeclined: number % 3 == 0)
            let paid = Timestamp(milliseconds: extremes.randomElement(using: &chance)!)
            shop.change(seen) { $0.reportFraud(paidAt: paid) }
            let features = FeatureVector(shop.profiles(seen))
            #expect(try FeatureVector(encoded: features.encoded) == features)
        }
        for bytes in shop.stored.values {
            #expect(try Profile(encoded: bytes).encoded == bytes && bytes.count <= 300)
        }
    }

    @Test func reportsOfFraudReachEverySubject() {
        var shop = Shop()
        shop.pay(card)
        let paid = Timestamp(milliseconds: shop.seconds * 1000)
        shop.seconds += 7 * 86_400
        shop.change(card) { $0.reportFraud(paidAt: paid) }
        let features = FeatureVector(shop.profiles(card))
        #expect(features[.cardFrauds] == 1 && features[.merchantLastFraudHours] == 168)
    }
}

struct CardTestingTests {
    func first(blockedOf count: UInt64, _ pay: (UInt64) -> CardTesting?) -> UInt64? {
        (1...count).first { pay($0) != nil }
    }

    @Test(arguments: [Subject.address, .device, .customer], [1, 600] as [Int64])
    func aRunDiesAtItsTwentiethCard(subject: Subject, gap: Int64) {
        var shop = Shop()
        func pay(_ card: UInt64) -> CardTesting? {
            let seen = Observation(
                amount: 5000, card: card, customer: subject == .customer ? 0 : card,
                address: subject == .address ? 0 : card, device: subject == .device ? 0 : card)
            return shop.pay(seen, isDeclined: card % 3 != 0, after: gap)
        }
        #expect(first(blockedOf: 30, pay) == 20)
        #expect((21...100).allSatisfy { pay($0)?.subject.rawValue == subject.rawValue })
    }

    @Test func tinyApprovedAmountsAreARunUnlessTheMerchantSellsForThem() {
        var shop = Shop()
        func pay(_ card: UInt64, from address: UInt64) -> CardTesting? {
            shop.pay(Observation(amount: 99, card: card, address: address, merchant: 1))
        }
        #expect(first(blockedOf: 30) { pay($0, from: 0) } == 20)
        for card in 100..<200 as Range<UInt64> { _ = pay(card, from: card) }
        #expect(first(blockedOf: 50) { pay(300 + $0, from: 1) } == nil)
    }

    @Test func aKiosksCustomerIsNotBlockedForItsGuestsRetries() {
        var shop = Shop()
        func seen(_ card: UInt64) -> Observation {
            Observation(amount: 99, card: card, customer: 1)
        }
        for card in 1...UInt64(19) { shop.pay(seen(card), isDeclined: card > 15) }
        #expect(shop.profiles(seen(20)).run(withApproved: true)?.subject == .customer)
        let blocked = first(blockedOf: 20) { _ in
            shop.change(seen(19)) { $0.decline(isRetry: true) }
            return shop.profiles(seen(20)).run(withApproved: false)
        }
        #expect(blocked == 9)
    }

    @Test func aServerOfManyGoodCustomersIsNoRun() {
        var (shop, chance) = (Shop(), SeededRandom(seed: 1))
        let blocked = first(blockedOf: 2000) {
            shop.pay(
                Observation(amount: 2500, card: $0, address: 1),
                isDeclined: chance.chance(15, in: 100))
        }
        #expect(blocked == nil)
    }

    @Test func oneCardIsNoRunButItsExpiryDatesAre() {
        var shop = Shop()
        var seen = Observation(amount: 100, card: 1, address: 1, expiry: 0)
        #expect(first(blockedOf: 200) { _ in shop.pay(seen, isDeclined: true) } == nil)
        seen.card = 2
        let blocked = first(blockedOf: 30) {
            seen.expiry = $0
            return shop.pay(seen, isDeclined: true)
        }
        #expect(blocked == 20)
    }

    @Test func aKnownCardPassesAndTheBlockEnds() {
        var shop = Shop()
        func seen(_ card: UInt64) -> Observation {
            Observation(amount: 900, card: card, address: 1)
        }
        shop.pay(seen(0))
        for card in 1...30 as ClosedRange<UInt64> { shop.pay(seen(card), isDeclined: true) }
        #expect(shop.pay(seen(0)) == nil && shop.pay(seen(31)) != nil)
        // New customers behind the same address do not keep it blocked for ever.
        let hours =
            (1...100 as ClosedRange<UInt64>).count { shop.pay(seen(100 + $0), after: 1800) != nil }
            / 2
        #expect((23...25).contains(hours))
    }
}

struct RhythmTests {
    @Test func scriptsDifferFromHands() {
        let hand = Rhythm("180,95,240,130,410,160,120,290,85,200;")
        #expect(hand?.robotLikeness == 0)
        #expect(Rhythm("100,100,100,101,100,99,100,100;")!.robotLikeness! >= 90)
        #expect(Rhythm("2,9,0,5,1,12,3,7;")!.robotLikeness! >= 90)
        #expect(
            Rhythm(";" + Array(repeating: "7,3", count: 12).joined(separator: ","))?.robotLikeness
                == 100)
    }

    @Test func littleOrNonsenseSaysNothing() {
        #expect(Rhythm("10,10;") != nil && Rhythm("10,10;")?.robotLikeness == nil)
        for text in ["", "a;b", "1;2", "1;;", String(repeating: "1,", count: 9999) + ";"] {
            #expect(Rhythm(text) == nil)
        }
        let steps = (0..<99).map { Rhythm.Step(x: $0 % 2 == 0 ? .min : .max, y: .min) }
        #expect(Rhythm(gaps: Array(repeating: .max, count: 99), steps: steps).robotLikeness != nil)
    }
}

struct RingTests {
    let noon = Timestamp(milliseconds: 1_700_000_040_000)

    @Test func devicesAndCardsChainAccounts() {
        var finder = RingFinder()
        for account in 0..<8 as Range<UInt64> {
            finder.observe(
                Observation(
                    amount: 1, card: (account + 1) / 2, customer: account, device: account / 2),
                at: noon)
        }
        #expect(finder.rings() == [Array(0..<8)])
        #expect(finder.size(of: Observation(amount: 1, customer: 3), countMax: 5) == 5)
    }

    @Test func aHubUndoesItsLinks() {
        var finder = RingFinder()
        for account in 0..<100 as Range<UInt64> {
            finder.observe(Observation(amount: 1, customer: account, device: 7), at: noon)
            if account == 9 { #expect(finder.rings().map(\.count) == [10]) }
        }
        #expect(finder.rings().isEmpty)
    }

    @Test func anAddressLinksOnlyWithTiming() {
        for (gap, count) in [(3_600_000, 0), (1000, 1)] {
            var finder = RingFinder()
            for account in 0..<8 {
                finder.observe(
                    Observation(amount: 1, customer: UInt64(account), address: 1, merchant: 1),
                    at: noon.advanced(byMilliseconds: Int64(account * gap)))
            }
            #expect(finder.rings().count == count)
        }
    }

    @Test func oldAccountsAreForgotten() {
        var finder = RingFinder(capacity: 60)
        for account in 0..<6000 as Range<UInt64> {
            finder.observe(Observation(amount: 1, customer: account, device: account / 6), at: noon)
        }
        #expect((10...20).contains(finder.rings().count))
    }
}
