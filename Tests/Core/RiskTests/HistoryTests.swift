import Primitives
import Risk
import Testing

private let day: Int64 = 86_400

/// A node that leads one shard. Times are seconds.
private struct Leader {
    var profiles = ProfileTable()
    var cards = CardTable()
    var isTest = false

    static func time(_ seconds: Int64) -> Timestamp {
        Timestamp(milliseconds: (1_800_000_000 + seconds) * 1000)
    }

    func read(_ card: UInt64 = 1, at merchant: UInt64, _ seconds: Int64) -> Profiles {
        var seen = Observation(amount: 1000, card: card, merchant: merchant)
        (seen.historyKey, seen.isTest) = (card, isTest)
        return profiles.profiles(of: seen, at: Self.time(seconds), cards)
    }

    mutating func pay(_ card: UInt64 = 1, at merchant: UInt64, _ seconds: Int64) {
        var found = read(card, at: merchant, seconds)
        found.observe()
        profiles.store(found, &cards)
    }

    mutating func report(
        _ card: UInt64 = 1, at merchant: UInt64, by source: FraudReport.Source, paid: Int64,
        _ seconds: Int64
    ) {
        var found = read(card, at: merchant, seconds)
        if source == .merchant || source == .issuer { found.reportFraud(paidAt: Self.time(paid)) }
        found.shareReport(by: source, paidAt: Self.time(paid))
        profiles.store(found, &cards)
    }

    func stops(_ card: UInt64 = 1, at merchant: UInt64 = 99, _ seconds: Int64) -> Bool {
        read(card, at: merchant, seconds).report == .elsewhere
    }

    func blocks(_ card: UInt64 = 1, at merchant: UInt64, _ seconds: Int64) -> Bool {
        let report = read(card, at: merchant, seconds).report
        return FraudPolicy().decide(modelScore: nil, report: report, isCardTesting: false).verdict
            == .block
    }

    var all: [KeyedHistory] { cards.news(after: CardTable.Cursor(), countMax: .max).0 }
}

@Suite struct HistoryTests {
    private var leader = Leader()

    @Test mutating func aMerchantsWordStopsACardForADayAndOnce() {
        for second in 0...1 as ClosedRange<Int64> { leader.pay(at: 1, second) }
        leader.report(at: 1, by: .merchant, paid: 0, 10)
        #expect(leader.stops(1, day) && !leader.stops(at: 1, day) && !leader.stops(1, day + 10))
        leader.report(at: 1, by: .merchant, paid: 1, 2 * day)
        #expect(!leader.stops(1, 2 * day))
        leader.report(at: 1, by: .issuer, paid: 0, 3 * day)
        #expect(leader.stops(1, 32 * day) && !leader.stops(1, 33 * day))
    }

    @Test mutating func aMerchantWithdrawsOnlyItsOwnWord() {
        for (card, source) in [(1, .merchant), (2, .issuer)] as [(UInt64, FraudReport.Source)] {
            leader.pay(card, at: 1, 0)
            leader.report(card, at: 1, by: source, paid: 0, 1)
            leader.report(card, at: 1, by: .withdrawn, paid: 0, 2)
        }
        #expect(!leader.stops(1, 3) && leader.stops(2, 3))
    }

    @Test mutating func aFloodOfFalseReportsStopsFewCards() {
        let cards = 1...500 as ClosedRange<UInt64>
        for card in cards { leader.pay(card, at: 1, 0) }
        for card in cards { leader.report(card, at: 1, by: .merchant, paid: 0, 1) }
        #expect(cards.count { leader.stops($0, 2) } == 15)
        #expect(cards.allSatisfy { leader.blocks($0, at: 1, 2) })
    }

    @Test mutating func theReportingMerchantBlocksTheCardUntilItWithdraws() {
        leader.pay(at: 1, 0)
        leader.report(at: 1, by: .merchant, paid: 0, 1)
        #expect(leader.blocks(at: 1, 89 * day) && !leader.blocks(at: 1, 91 * day))
        leader.report(at: 1, by: .withdrawn, paid: 0, 2)
        #expect(!leader.blocks(at: 1, 3))
        leader.report(at: 1, by: .merchant, paid: 0, 4)
        #expect(leader.blocks(at: 1, 5) && !leader.stops(1, 5))
    }

    @Test mutating func aWonDisputeEndsItsReportUntilTheNextDispute() {
        leader.pay(at: 1, 0)
        leader.report(at: 1, by: .issuer, paid: 0, 1)
        leader.report(at: 1, by: .dismissed, paid: 0, 2)
        #expect(!leader.blocks(at: 1, 3) && !leader.stops(1, 3))
        #expect(leader.read(at: 2, 3).modelFeatures(FeatureVector())[.cardFrauds] == 0)
        leader.report(at: 1, by: .issuer, paid: 0, 4)
        #expect(leader.blocks(at: 1, 5) && leader.stops(1, 5))
        leader.report(at: 1, by: .localAfterDispute, paid: 0, 6)
        #expect(leader.blocks(at: 1, 7) && !leader.stops(1, 7))
    }

    @Test mutating func oneMerchantDisplacesNoReportOfAnother() {
        leader.pay(at: 1, 0)
        leader.report(at: 1, by: .merchant, paid: 0, 1)
        for second in 2..<40 as Range<Int64> {
            leader.report(at: 2, by: .merchant, paid: second, second)
        }
        #expect(leader.blocks(at: 1, 40) && leader.blocks(at: 2, 40))
    }

    @Test mutating func furtherReportsKeepTheSharedOne() {
        leader.pay(at: 1, 0)
        for second in 1..<9 as Range<Int64> {
            leader.report(at: 1, by: .merchant, paid: second, second)
        }
        #expect(leader.blocks(at: 1, 10) && leader.stops(1, 10))
    }

    @Test mutating func aSubscriptionGoesOn() {
        leader.pay(at: 2, 0)
        for merchant in [1, 3] as [UInt64] { leader.pay(at: merchant, 5 * day) }
        leader.report(at: 1, by: .issuer, paid: 5 * day, 8 * day)
        #expect(!leader.stops(at: 2, 9 * day) && leader.stops(at: 3, 9 * day))
    }

    @Test(arguments: [FraudReport.Source.issuer, .merchant])
    mutating func onlyAnIssuersReportAges(source: FraudReport.Source) {
        leader.pay(at: 1, 0)
        leader.report(at: 1, by: source, paid: 0, 0)
        #expect(leader.read(at: 1, 7 * day).report == .here)
        #expect(leader.read(at: 1, 8 * day).report == (source == .issuer ? .agedHere : .here))
    }

    @Test mutating func aTestCardRecoversAfterTenMinutes() {
        leader.isTest = true
        leader.pay(at: 1, 0)
        leader.report(at: 1, by: .issuer, paid: 0, 0)
        #expect(leader.stops(1, 599) && !leader.stops(1, 600))
        #expect(leader.read(at: 2, 600).modelFeatures(FeatureVector())[.cardFrauds] == 0)
    }

    @Test mutating func aFloodOfCardsEvictsNoReportAndNoMerchant() {
        leader = Leader(profiles: ProfileTable(countMax: 16), cards: CardTable(countMax: 16))
        leader.pay(at: 1, 0)
        leader.report(at: 1, by: .issuer, paid: 0, 1)
        for card in 2...500 as ClosedRange<UInt64> { leader.pay(card, at: 2, 2) }
        #expect(leader.stops(1, 3) && leader.read(at: 1, 3).merchant?.fraudCount == 1)
        for card in 2...500 as ClosedRange<UInt64> {
            leader.report(card, at: card, by: .issuer, paid: 2, 3)
        }
        #expect(leader.cards.count == 16 && leader.profiles.count == 16 && leader.all.count == 16)
    }

    @Test(arguments: [CardTable.Origin.peer, .neighbour])
    func copiesBecomeEqualAndFallSilent(origin: CardTable.Origin) throws {
        for seed in 1...10 as ClosedRange<UInt64> {
            var chance = SeededRandom(seed: seed)
            var nodes = [Leader(), Leader(), Leader()]
            var cursors = [CardTable.Cursor](repeating: CardTable.Cursor(), count: 6)
            func send(_ way: Int) throws -> Bool {
                // Neighbours form a ring.
                guard origin == .peer || way < 3 else { return false }
                let (news, next) = nodes[way % 3].cards.news(after: cursors[way], countMax: 2)
                for one in news {
                    nodes[(way + 1 + way / 3) % 3].cards.merge(
                        try KeyedHistory(encoded: one.encoded), from: origin, at: Leader.time(0))
                }
                if chance.next() % 4 != 0 { cursors[way] = next }
                return !news.isEmpty
            }
            for second in 0..<300 as Range<Int64> {
                let (node, card) = (Int(chance.next() % 3), chance.next() % 5)
                switch chance.next() % 40 {
                case 0:
                    nodes[node].cards.erase(card, by: chance.next() % 2, at: Leader.time(second))
                case 1..<8: nodes[node].report(card, at: 1, by: .issuer, paid: second, second)
                case 8..<15:
                    let source = FraudReport.Source(rawValue: UInt8(chance.next() % 6))!
                    nodes[node].report(card, at: 2, by: source, paid: second / 30 * 30, second)
                case 15..<30: nodes[node].pay(card, at: UInt64(node), second)
                default: _ = try send(Int(chance.next() % 6))
                }
            }
            #expect(try (0..<50).contains { _ in try (0..<6).count(where: send) == 0 })
            #expect(Set(nodes.map { Set($0.all) }).count == 1, "seed \(seed)")
        }
    }

    @Test mutating func anErasureReachesTheRowsOfOtherShards() throws {
        leader.pay(at: 1, 0)
        leader.report(at: 1, by: .issuer, paid: 0, 1)
        let old = try #require(leader.all.first)
        var slots = CardSlots()
        slots.admit(old, at: 7)
        // Another merchant's erasure spares the report.
        leader.cards.erase(1, by: 2, at: Leader.time(2))
        leader.cards.merge(old, from: .row, at: Leader.time(2))
        #expect(leader.stops(1, 2))
        leader.cards.erase(1, by: 1, at: Leader.time(2))
        leader.cards.merge(old, from: .row, at: Leader.time(3))
        #expect(!leader.stops(1, 3) && slots.missesErasure(of: 1, in: leader.cards))
        #expect(leader.read(at: 2, 3).modelFeatures(FeatureVector())[.cardPaymentsDay] == 0)
        slots.noteChange(of: 1, in: leader.cards)
        let rows = slots.takeRows(of: leader.cards, countMax: 9)
        #expect(rows.map(\.slot) == [7] && rows.map(\.bytes) == leader.all.map(\.encoded))
        #expect(!slots.missesErasure(of: 1, in: leader.cards))
    }

    @Test func ringsAndHubsAreRebuiltFromRows() throws {
        var (finder, rows) = (RingFinder(), [Int: [UInt8]]())
        func seen(_ account: UInt64) -> Observation {
            // A ring of seven, another merchant's customer with the same digest, and a hub.
            Observation(
                amount: 1, card: 100 + account, customer: account, device: account < 8 ? 1 : 2,
                merchant: account == 7 ? 2 : 1)
        }
        func rebuilt() -> RingFinder {
            for row in finder.takeRows(countMax: .max) { rows[row.slot] = row.bytes }
            var next = RingFinder()
            for stored in rows.compactMap(RingFinder.Stored.init) { next.admit(stored) }
            return next
        }
        for account in 0..<45 as Range<UInt64> {
            let now = Leader.time(Int64(account) * 1000)
            let size = finder.link(seen(account), at: now, countMax: 10) { "cus_\(account)" }
            if account == 7 { #expect(size == 1) }
        }
        finder.reportFraud(seen(3))
        let graph = try #require(finder.graphs(of: 1).first)
        #expect(graph.nodes.map(\.label) == (0..<7).map { "cus_\($0)" } + [""])
        #expect(graph.edges.count == 7 && graph.nodes.filter(\.isFraud) == [graph.nodes[3]])
        #expect(try RingGraph(encoded: graph.encoded) == graph)
        #expect(rebuilt().graphs(of: 1) == [graph] && finder.graphs(of: 2).isEmpty)

        for row in finder.forget(seen(3)) { rows[row.slot] = row.bytes }
        #expect(rebuilt().rings() == [[0, 1, 2, 4, 5, 6]] && finder.rings() == rebuilt().rings())
    }
}
