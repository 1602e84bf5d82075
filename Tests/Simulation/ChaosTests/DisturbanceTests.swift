import Chaos
import Primitives
import Testing

private func scenario(_ text: String) throws -> ChaosScenario {
    try ScenarioFile.read(Array(text.utf8), name: "test", file: "test.yaml")
}

private func disturbance(_ step: String, nodeCount: Int = 3) throws -> Disturbance {
    let nodes = Array(repeating: "eu", count: nodeCount)
    let scenario = try scenario(
        "about: a\nexpect: b\ncluster: {nodes: \(nodes)}\nsteps: [{\(step), at: 1s, for: 1s}]")
    var conductor = ChaosConductor(scenario)
    let begun = conductor.advance(
        to: .seconds(1), ClusterView(places: scenario.cluster.places), TrafficLog()
    ).compactMap { if case .begin(_, let disturbance) = $0 { disturbance } else { nil } }
    return try #require(begun.first)
}

@Suite("A target")
struct ChaosTargetTests {
    /// The nodes that each node still reaches, itself included.
    private func reached(_ shape: String, _ count: Int) throws -> [[Int]] {
        let cut = try disturbance("fault: partition, target: \(shape)", nodeCount: count).ways
        return (0..<count).map { from in
            (0..<count).filter { !cut.contains(ChaosWay(from: .node(from), to: .node($0))) }
        }
    }

    @Test("ring leaves each node a majority of its own", arguments: [5, 7])
    func ring(count: Int) throws {
        let sides = try reached("ring", count)
        #expect(sides.allSatisfy { $0.count > count / 2 && $0.count < count })
        #expect(Set(sides).count == count)
    }

    @Test("bridge leaves one node both halves", arguments: [3, 5, 7])
    func bridge(count: Int) throws {
        let sizes = try reached("bridge", count).map(\.count).sorted()
        #expect(sizes == Array(repeating: count / 2 + 1, count: count - 1) + [count])
    }

    @Test("of a share is rounded up")
    func share() throws {
        #expect(try disturbance("fault: kill, target: 30% of nodes", nodeCount: 5).nodes.count == 2)
    }

    @Test("leader is the node of the newest term, and none while that one is silent")
    func leader() {
        var view = ClusterView(places: [.init(region: "eu"), .init(region: "us")])
        view.take(NodeSight(servingTerm: 3, leadsTopology: false, linkRegions: []), of: 1)
        view.take(NodeSight(servingTerm: 2, leadsTopology: false, linkRegions: []), of: 0)
        #expect(view.leader == 1)
        view.take(nil, of: 1)
        #expect(view.leader == nil)
        // The terms of a new shard begin anew.
        view.take(NodeSight(servingTerm: 1, leadsTopology: false, linkRegions: [], shard: 4), of: 0)
        view.take(NodeSight(servingTerm: 3, leadsTopology: false, linkRegions: []), of: 1)
        #expect(view.leader == 0)
    }
}

@Suite("A direction with faults")
struct TroubledWayTests {
    /// Of a thousand pieces of a kilobyte, sent at once; the last one closes.
    private func fates(_ fault: String, on carrier: TroubledWay.Carrier) throws -> [TroubledWay
        .Fate]
    {
        var way = TroubledWay()
        way.faults = [try disturbance("fault: \(fault), target: node 1")]
        var random = SeededRandom(seed: 1)
        return (1...1000).map {
            way.pass(byteCount: 1000, isClosing: $0 == 1000, on: carrier, at: .zero, &random)
        }
    }

    @Test("loses packets, and only delays a stream")
    func loss() throws {
        let lostCount = try fates("loss, by: 20%", on: .packets).count { $0.copyCount == 0 }
        #expect((150...250).contains(lostCount))
        let stream = try fates("loss, by: 20%", on: .stream)
        #expect(stream.allSatisfy { $0.copyCount == 1 })
        #expect((150...250).contains(stream.count { $0.delay >= .milliseconds(200) }))
    }

    @Test("queues a stream behind a narrow link, and drops packets beyond a buffer")
    func bandwidth() throws {
        #expect(try fates("bandwidth, by: 100KB/s", on: .stream).last?.delay == .seconds(10))
        #expect(try fates("bandwidth, by: 100KB/s", on: .packets).count { $0.copyCount > 0 } == 51)
    }

    @Test("delays nothing but the end for a slow close")
    func slowClose() throws {
        let delays = try fates("slow-close, by: 2s", on: .stream).map(\.delay)
        #expect(delays == Array(repeating: .zero, count: 999) + [.seconds(2)])
    }
}

@Test("A continuous hypothesis finds a bad stretch that the whole load hides")
func continuousHypothesis() throws {
    let scenario = try scenario(
        """
        about: a
        expect: b
        steps: [{fault: reset, target: leader, at: 1s}]
        hypothesis:
          - {probe: served, at_least: 90%}
          - {probe: served, at_least: 90%, when: continuous}
          - {probe: prompt, at_least: 90%, when: continuous}
        """)
    var seen = ChaosObservation()
    for second in 0..<30 {
        let request = seen.traffic.begin(at: .seconds(second))
        seen.traffic.end(request, at: .seconds(second), isFailed: second == 29)
    }
    let verdict = ChaosVerdict(scenario, on: .simulated, seen, replay: "")
    #expect(verdict.figures.map(\.isKept) == [true, true, false, true])
}

@Test("quick declines are an outage, however many polls are answered beside them")
func pollsAreNotServed() {
    var traffic = TrafficLog()
    for second in 0..<20 {
        let now = Duration.seconds(second)
        traffic.end(traffic.begin(at: now), at: now, isFailed: second < 15)
        for _ in 0..<50 { traffic.end(traffic.begin(at: now, isPayment: false), at: now) }
    }
    let whole = [Duration.zero ..< .seconds(20)]
    #expect(traffic.figure(.prompt, in: whole, at: .seconds(20)) == 100)
    #expect(traffic.figure(.served, in: whole, at: .seconds(20)) == 25)
    #expect(traffic.recovery(since: .zero, until: .seconds(20)) == .milliseconds(14_250))
}

@Suite("A verdict")
struct ChaosVerdictTests {
    /// Of 30 s with a request each second, and a leader that is killed from 10 s until `end`.
    private func figures(
        _ lines: String, end: Int = 15, latency: (Int) -> Duration? = { _ in .zero }
    ) throws -> [ChaosVerdict.Figure] {
        let step = "fault: kill, target: node 1"
        let scenario = try scenario(
            "about: a\nexpect: b\nsteps: [{\(step), at: 10s, for: 5s}]\n\(lines)")
        var seen = ChaosObservation()
        seen.duration = .seconds(60)
        seen.steps[0] = StepRecord(try disturbance(step), begun: .seconds(10))
        seen.steps[0]?.ended = .seconds(end)
        for second in 0..<30 {
            let request = seen.traffic.begin(at: .seconds(second))
            if let took = latency(second) { seen.traffic.end(request, at: .seconds(second) + took) }
        }
        return ChaosVerdict(scenario, on: .simulated, seen, replay: "").figures
    }

    @Test("keeps no bound over a time without requests")
    func emptyPhase() throws {
        let bound = "hypothesis: [{probe: p99, when: after, at_most: 1ms}]"
        #expect(try figures(bound).map(\.isKept) == [true, true, true])
        let found = try figures("recovery: 20s\n" + bound)
        #expect(found.map(\.isKept) == [true, false, true])
        #expect(found[1].finding.hasPrefix("not measured"))
    }

    @Test("takes no recovery for granted that no request shows")
    func unseenRecovery() throws {
        #expect(try figures("", end: 30).map(\.isKept) == [true, false])
        let never = try figures("recovery: 20s") { $0 < 10 ? .zero : .seconds(5) }
        #expect(never.map(\.isKept) == [true, false])
        #expect(try figures("recovery: 30s", end: 30).count == 1)
    }

    @Test("wants all requests answered beside other bounds, unless the file says otherwise")
    func answered() throws {
        func kept(_ hypothesis: String) throws -> [Bool] {
            try figures("hypothesis: [\(hypothesis)]") { $0 == 12 ? nil : .zero }.map(\.isKept)
        }
        #expect(try kept("{probe: prompt, at_least: 90%}") == [false, true, true])
        #expect(try kept("{probe: answered, when: after, at_least: 100%}") == [false, true, true])
        #expect(try kept("{probe: answered, at_least: 90%}") == [true, true])
        #expect(try kept("") == [true])
    }

    @Test("counts a request without an answer as slow, for bounds and for aborts")
    func unanswered() throws {
        let found = try figures("hypothesis: [{probe: median, when: during, at_most: 1s}]") {
            (10..<20).contains($0) ? nil : .zero
        }
        #expect(found[1].value == "43000 ms" && !found[1].isKept)
        var outage = TrafficLog()
        _ = outage.begin(at: .seconds(1))
        #expect(outage.recent(.p99, at: .seconds(4)) == 3000)
    }
}
