import Glibc
import Primitives
import Testing
import Topology

/// Forty merchants of unequal size, approval rate and latency, a quarter of them in the canary.
private struct Market {
    /// A change of a shard's payments.
    struct Harm {
        var declines = 0.0
        var errors = 0.0
        var delay = Duration.zero
        /// Five of these in test mode beside each live payment.
        var tests: RequestResult?
    }

    private static let before = Driven()
    private static let during = {
        var driven = Market.before
        driven.canary(0)
        driven.settle()
        return driven.topology
    }()

    private var random: SeededRandom
    private var merchants: [(approval: Double, milliseconds: Double, size: Double)] = []
    private var meter = CanaryMeter()
    private var judge: CanaryJudge?
    private var now = MonotonicInstant(nanoseconds: 0)
    private(set) var canaryCount = 0
    var greenLeads: Int? = 1

    init(seed: UInt64, baselineSeconds: Int = 120) {
        random = SeededRandom(seed: seed)
        for _ in 0..<40 {
            let size = draw(0...1)
            merchants.append((draw(0.6...0.99), draw(50...600), size * size * size))
        }
        meter.adopt(Self.before.topology)
        _ = run(seconds: baselineSeconds)
        meter.adopt(Self.during)
        judge = Self.during.release?.canary.map { [now] in CanaryJudge($0, at: now) }
    }

    private mutating func draw(_ range: ClosedRange<Double>) -> Double {
        Double.random(in: range, using: &random)
    }

    /// About ten payments a second. Each minute, each merchant has half to twice its usual traffic.
    mutating func run(seconds: Int, canary: Harm = Harm(), rest: Harm = Harm()) -> CanaryVerdict? {
        var rates: [Double] = []
        canaryCount = 0
        for second in 0..<seconds {
            if second % 60 == 0 { rates = merchants.map { $0.size * draw(0.5...2) * 0.8 } }
            for (number, rate) in rates.enumerated() where draw(0...1) < rate {
                pay(number, number % 4 == 0 ? canary : rest)
            }
            now = now + CanaryJudge.interval
            var reports = [MemberID(1): meter.report(ledCount: 3)]
            reports[MemberID(4)] = greenLeads.map {
                CanaryReport(canary: judge?.canary.id ?? 0, figures: ModeFigures(), ledCount: $0)
            }
            if let verdict = judge?.look(at: reports, in: Self.during, now: now) { return verdict }
        }
        return nil
    }

    private mutating func pay(_ number: Int, _ harm: Harm) {
        let merchant = merchants[number]
        let time = Duration.milliseconds(Int(merchant.milliseconds * draw(0.5...1.5))) + harm.delay
        let isApproved = draw(0...1) < merchant.approval - harm.declines
        let result: RequestResult =
            draw(0...1) < 0.001 + harm.errors
            ? .failed : isApproved ? .approved(time) : .declined(time)
        meter.note(result, of: GroupID(UInt32(number % 4)))
        if let tests = harm.tests {
            for _ in 0..<5 { meter.note(tests, of: GroupID(0), isLive: false) }
        }
        if number % 4 == 0 { canaryCount += 1 }
    }
}

@Suite struct CanaryTests {
    private let seeds = 1...(getenv("SUNNY_SEEDS").flatMap { UInt64(String(cString: $0)) } ?? 20)

    @Test("a good canary stays, with a past and without", .tags(.long), arguments: [120, 0])
    func falseAlarms(baselineSeconds: Int) {
        let count = seeds.count { seed in
            var market = Market(seed: seed, baselineSeconds: baselineSeconds)
            return market.run(seconds: 600) != nil
        }
        print("false alarms after \(baselineSeconds) s of baseline: \(count) of \(seeds.count)")
        #expect(count <= seeds.count / 100)
    }

    @Test("no number of reads hides payments that fail") func unservedPayments() {
        var present = RequestTally()
        for _ in 0..<10_000 { present.add(.answered) }
        for _ in 0..<30 { present.add(.unserved(.zero)) }
        let past = RequestTally(succeeded: 90, of: 100)
        #expect(present.failures(beyond: past, points: 10)?.count == 30)
        #expect(RequestTally(succeeded: 24, of: 30).failures(beyond: past, points: 10) == nil)
    }

    @Test("an outage that meets all shards is not blamed on the canary") func sharedOutage() {
        for harm in [Market.Harm(declines: 1), .init(errors: 0.3), .init(delay: .seconds(5))] {
            for seed in seeds.prefix(10) {
                var market = Market(seed: seed)
                #expect(market.run(seconds: 60) == nil)
                #expect(market.run(seconds: 120, canary: harm, rest: harm) == nil, "seed \(seed)")
            }
        }
    }

    @Test("a bad canary goes back, for its reason") func detection() throws {
        let cases: [(harm: Market.Harm, reason: String, countMax: Int)] = [
            (.init(declines: 1), "declines", 30), (.init(declines: 0.3), "declines", 1000),
            (.init(errors: 0.1), "errors", 1000), (.init(delay: .seconds(3)), "latency", 30),
        ]
        for (harm, reason, countMax) in cases {
            let counts = try seeds.map { seed in
                var market = Market(seed: seed)
                let found = market.run(seconds: 1800, canary: harm)
                let verdict = try #require(found, "seed \(seed)")
                let command = TopologyCommand.release(.reject(canary: 1, verdict))
                #expect(verdict.name == reason)
                #expect(try TopologyCommand(encoded: command.encoded) == command)
                return market.canaryCount
            }.sorted()
            let (median, most) = (counts[counts.count / 2], counts[counts.count - 1])
            print("\(harm): back after \(median) payments, at most \(most)")
            #expect(counts[0] >= CanaryJudge.sampleCountMin && most <= countMax)
        }
    }

    @Test("an uncertain past does not hide 30 points more declines") func uncertainPast() {
        var market = Market(seed: 130)
        #expect(market.run(seconds: 1800, canary: .init(declines: 0.3))?.name == "declines")
    }

    @Test("a canary that declines everything goes back without a past, and after a long one")
    func declinesEverything() {
        for (baseline, good) in [(0, 0), (120, 7200)] {
            var market = Market(seed: 1, baselineSeconds: baseline)
            #expect(market.run(seconds: good) == nil)
            #expect(market.run(seconds: 600, canary: .init(declines: 1))?.name == "declines")
            #expect(market.canaryCount <= 200)
        }
    }

    @Test("test mode neither accuses a canary with live payments nor covers for it") func modes() {
        var market = Market(seed: 1)
        #expect(market.run(seconds: 120, canary: .init(tests: .declined(.zero))) == nil)
        let covered = Market.Harm(declines: 1, tests: .approved(.zero))
        #expect(market.run(seconds: 120, canary: covered)?.name == "declines")
    }

    @Test("a canary that is silent, or leads nothing, goes back") func absence() {
        let cases: [(Int?, Int, CanaryVerdict)] = [
            (nil, 15, .silent(node: "g1")), (0, 60, .notLeading(node: "g1")),
        ]
        for (leads, seconds, verdict) in cases {
            var market = Market(seed: 1)
            market.greenLeads = leads
            #expect(market.run(seconds: seconds - 1) == nil)
            #expect(market.run(seconds: 1) == verdict)
        }
    }
}
