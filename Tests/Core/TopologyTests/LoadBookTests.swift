import Primitives
import Testing
import Topology

/// A cluster whose nodes report steady rates, and follow the advice.
private struct Loaded {
    var driven: Driven
    var loads: [ShardLoad]
    var leaders: [MemberID]
    var transferCount = 0
    var events: [TopologyEvent] = []
    private var book = LoadBook(GrowthPolicy())
    private var now = MonotonicInstant(nanoseconds: 0)

    init(nodeCount: Int, rates: [Int]) {
        driven = Driven(nodeCount: nodeCount, shardCount: rates.count)
        loads = rates.map { ShardLoad(requestsPerSecond: $0, byteCount: 0, middle: nil) }
        leaders = driven.topology.shards.map { $0.replicas[0] }
    }

    mutating func run(seconds: Int) throws {
        for _ in 0..<seconds / 10 {
            now = now + ShardLoad.interval
            for node in driven.all.sorted() {
                let own = loads.indices.filter { leaders[$0] == node }
                let report = LoadReport(
                    own.reduce(into: [:]) { $0[GroupID(UInt32($1))] = loads[$1] })
                let advice = book.hear(
                    try LoadReport(encoded: report.encoded), from: node, in: driven.topology,
                    at: now
                ) { _ in true }
                guard let transfer = try LoadAdvice(encoded: advice.encoded).transfer else {
                    continue
                }
                leaders[Int(transfer.group.rawValue)] = transfer.target
                transferCount += 1
            }
            guard let event = book.nextStep(in: driven.topology, present: driven.all, at: now)
            else { continue }
            events.append(event)
            driven.apply(event)
            driven.settle()
            leaders = zip(leaders, driven.topology.shards).map {
                $1.replicas.contains($0) ? $0 : $1.replicas[0]
            }
        }
    }
}

@Suite("Moves and splits by load")
struct LoadBookTests {
    @Test("busy leaders spread, but not for a burst, and then stay")
    func leaders() throws {
        var cluster = Loaded(nodeCount: 3, rates: [500, 450, 400])
        try cluster.run(seconds: 30)
        #expect(cluster.transferCount == 0)
        try cluster.run(seconds: 1800)
        #expect(Set(cluster.leaders).count == 3)
        #expect(cluster.transferCount == 2)
    }

    @Test("one hot shard, and light load, move nothing", arguments: [[5000, 0, 0], [60, 60, 60]])
    func pointless(rates: [Int]) throws {
        var cluster = Loaded(nodeCount: 3, rates: rates)
        try cluster.run(seconds: 900)
        #expect(cluster.transferCount == 0)
        #expect(cluster.events == [])
    }

    @Test("busy replicas trade places with idle ones")
    func replicas() throws {
        var cluster = Loaded(nodeCount: 6, rates: [500, 0, 500, 0])
        var shared: Set<MemberID> {
            let shards = cluster.driven.topology.shards
            return Set(shards[0].replicas).intersection(shards[2].replicas)
        }
        #expect(shared.count == 3)
        try cluster.run(seconds: 3600)
        #expect(shared == [])
        #expect(cluster.events.count == 3)
    }

    @Test("any steady load comes to rest", arguments: UInt64(1)...10)
    func rests(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let rates = (0..<14).map { _ in random.next() % 2 == 0 ? 0 : Int(random.next() % 900) }
        var cluster = Loaded(nodeCount: 4 + Int(seed % 5), rates: rates)
        try cluster.run(seconds: 3600)
        let before = cluster.transferCount + cluster.events.count
        try cluster.run(seconds: 900)
        #expect(cluster.transferCount + cluster.events.count == before)
    }

    @Test(
        "a hot and a large shard split after a minute, unless the flag is off",
        arguments: [true, false])
    func splits(isOn: Bool) throws {
        var cluster = Loaded(nodeCount: 3, rates: [1000, 0, 999, 5000])
        cluster.driven.perform(.set(.splitting, isOn))
        cluster.loads[1].byteCount = 8 << 30
        for shard in 0..<3 { cluster.loads[shard].middle = Slot(shard * 8192 + 100) }
        try cluster.run(seconds: 60)
        #expect(cluster.events == [])
        try cluster.run(seconds: 300)
        let ranges = cluster.driven.topology.splits.map(\.range.description)
        #expect(ranges == (isOn ? ["100-8191", "8292-16383"] : []))
    }
}
