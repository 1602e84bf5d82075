import Firewall
import Primitives
import Testing

@Suite struct TrafficTests {
    private func instant(_ milliseconds: Int) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: 1_000_000 * Int64(milliseconds))
    }

    /// Requests by chance at these rates for a minute, at nodes that are 100 ms apart.
    private func play(limit: Int, rates: [UInt64]) throws -> (admitted: [Int], refusedCount: Int) {
        var random = SeededRandom(seed: 1)
        var nodes = rates.map { _ in SharedBuckets() }
        var (admitted, refusedCount) = (rates.map { _ in 0 }, 0)
        var arriving: [Int: [(Int, [UInt8])]] = [:]
        for step in stride(from: 0, to: 60_000, by: 4) {
            let (now, time) = (instant(step), Timestamp(milliseconds: Int64(step)))
            for node in nodes.indices {
                for (sender, bytes) in arriving[step] ?? [] where sender != node {
                    _ = nodes[node].hear(try Demand(encoded: bytes), at: now)
                }
                if random.chance(rates[node], in: 250) {
                    let isWithin = nodes[node].take("a", limit: limit, isStranger: false, at: now)
                    if isWithin { admitted[node] += 1 } else { refusedCount += 1 }
                }
                let own = MemberID(UInt64(node + 1))
                if let demand = nodes[node].endRound(of: own, nodeCount: 3, at: now, time: time) {
                    arriving[step + 100, default: []].append((node, demand.encoded))
                }
            }
        }
        return (admitted, refusedCount)
    }

    @Test(
        "a limit holds within 5 %, and no node starves",
        arguments: [
            (100, [200, 200, 200]), (100, [240, 40, 10]), (100, [40, 40, 40]), (10, [20, 9, 9]),
        ]
            as [(Int, [UInt64])])
    func limit(limit: Int, rates: [UInt64]) throws {
        let admitted = try play(limit: limit, rates: rates).admitted
        #expect(abs(admitted.reduce(0, +) - 60 * limit) <= 3 * limit)
        let share = 60 * limit * Int(rates[2]) / Int(rates.reduce(0, +))
        #expect(admitted[2] > share * 3 / 4)
    }

    @Test("traffic below a limit passes, however it is spread")
    func below() throws {
        #expect(try play(limit: 100, rates: [65, 4, 1]).refusedCount == 0)
    }

    @Test("limits have known names and sane values")
    func names() throws {
        var limits = ClusterLimits()
        for (name, value) in [("shop", 5), ("acct_1", 5), ("address", 0), ("surge", 2)] {
            let mistake = limits.set(name, to: value)
            #expect(mistake != nil && limits.isEmpty)
        }
        let own = "acct_000aaaaaaaaaaaaaa"
        let mistakes = [limits.set("merchant", to: 5), limits.set(own, to: 9)]
        #expect(mistakes == [nil, nil])
        #expect([own, "acct_other"].map(limits.of) == [9, 5])
        #expect(try ClusterLimits(encoded: limits.encoded) == limits)
    }

    @Test("a surge is reported once, and refused only by a limit, two minutes later")
    func surge() throws {
        let merchant = try #require(IdentifierStem("000aaaaaaaaaaaaaa"))
        let key = Baselines.Key(merchant: merchant, isLive: true, isPublishable: false, route: "r")
        var baselines = Baselines()
        func play(_ minute: Int, _ count: Int, multiple: Int? = 5) -> [Baselines.Verdict] {
            (0..<count).map { _ in
                baselines.add(key, multipleMax: multiple, at: instant(60_000 * minute))
            }.filter { $0 != .passes }
        }
        for minute in 0..<10 { #expect(play(minute, 400) == []) }
        #expect(play(10, 4000) == [.beginsSurge(count: 2001, baseline: 400)])
        #expect(play(11, 4000) == [])
        #expect((1500..<2000).contains(play(12, 4000).count { $0 == .refused }))
        #expect(play(13, 4000, multiple: nil) == [])
        #expect(baselines.surges(at: instant(60_000 * 14)).map(\.count) == [4000])
        #expect(play(14, 400) == [])
        #expect(baselines.surges(at: instant(60_000 * 15)).isEmpty)
    }

    @Test("the heaviest address stands out among many, and is forgotten")
    func heaviest() {
        var heavy = HeavyAddresses()
        let loud = Subscriber([203, 0, 113, 9])
        for number in 0..<20_000 {
            let other = Subscriber([11, 0, UInt8(number >> 8), UInt8(number & 255)])
            heavy.add(number % 20 == 0 ? loud : other, at: instant(number))
        }
        let (found, later) = (heavy.all(at: instant(70_000)), heavy.all(at: instant(130_000)))
        #expect(found.count <= 256 && found[0].subscriber == loud)
        #expect((920...1000).contains(found[0].count))
        #expect(later.isEmpty)
    }
}
