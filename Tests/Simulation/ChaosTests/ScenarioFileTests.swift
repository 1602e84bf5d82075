import Chaos
import ConfigText
import Primitives
import Testing

private func read(_ text: String) throws(CommandFailure) -> ChaosScenario {
    try ScenarioFile.read(Array(text.utf8), name: "test", file: "test.yaml")
}

private let head = "about: Something breaks.\nexpect: It goes on.\n"

@Suite("A scenario file")
struct ScenarioFileTests {
    @Test("needs two sentences and a step; the rest is usual")
    func shortest() throws {
        let scenario = try read(
            head + "steps:\n  - {fault: kill, target: leader, at: 5s, for: 2s}\n")
        #expect(scenario.cluster.places.map(\.region) == ["eu", "us", "ap"])
        #expect(scenario.load.duration == .seconds(30))
        #expect(scenario.steps[0].name == "step 1")
        #expect(scenario.explanation.contains("the leader of the shop's shard"))
    }

    @Test("with a restore is refused where a back-end would ignore a part of it")
    func restores() throws {
        func obstacle(_ load: String, _ steps: String, on backend: ChaosBackend) throws -> String {
            let text = "load: {webhooks: false\(load)}\nsteps: [{fault: restore, at: 1s\(steps)}]\n"
            return try read(head + text).obstacle(on: backend)?.reason ?? ""
        }
        #expect(try obstacle("", "", on: .proxy) == "")
        #expect(try obstacle(", devices: 3", ", by: 5s", on: .simulated) == "")
        #expect(try obstacle("", ", by: 5s", on: .proxy).contains("only in virtual time"))
        #expect(try obstacle(", subscriptions: 4", "", on: .proxy).contains("load.subscriptions"))
        #expect(try obstacle(", workloads: [money]", "", on: .host).contains("load.workloads"))
        #expect(try obstacle(", retries: 1", "}, {fault: split, at: 2s", on: .simulated) == "")
    }

    /// Steps or other lines, and what the refusal says with its place.
    @Test(
        "names the line and the remedy of a mistake",
        arguments: [
            (
                "steps:\n  - {fault: kil, target: leader, at: 5s}",
                "test.yaml:4: steps[0].fault: there is no such fault", "did you mean kill?"
            ),
            (
                "steps:\n  - {fault: edge-killed, at: 5s, for: 1s}", "the cluster has no edges",
                "cluster.edges: 2"
            ),
            (
                "steps:\n  - {fault: devices-twice, at: 5s, for: 1s}", "the shop has no devices",
                "load.devices: 2"
            ),
            ("cluster: {nodes: [eu], edges: 1}", "edges need a cluster", "three nodes"),
            (
                "load:\n  workloads:\n    - money\n    - acts", "test.yaml:6: load.workloads[1]",
                "add stripe or adyen"
            ),
            ("load: {workloads: [money, money]}", "has money twice", "another merchant"),
            ("load: {workloads: [{kind: money, law: true}]}", "no such option", "sanctions"),
            ("steps: [{fault: day-end, by: 36h, at: 1s}]", "whole days", ""),
            ("steps: [{fault: split, count: 2, at: 1s}]", "this step has none", "leave it out"),
            ("steps: [{fault: acquirer-silent, link: pix, count: 1, at: 1s}]", ": iso8583", ""),
            (
                "steps:\n  - {fault: split, target: leader, at: 5s}", "split needs none",
                "leave it out"
            ),
            (
                "steps:\n  - {fault: kill, target: node 4, at: 5s, for: 1s}", "there is no node 4",
                "node 1 in eu"
            ),
            (
                "steps:\n  - {fault: kill, target: region mars, at: 5s, for: 1s}",
                "no node is in the region mars", "node 1 in eu"
            ),
            (
                "steps:\n  - {fault: kill, target: leader, at: 5s}", "it is not said for how long",
                "for: 5s"
            ),
            (
                "steps:\n  - {fault: reset, target: leader, at: 5s, for: 1s}", "is over at once",
                "leave it out"
            ),
            (
                "steps:\n  - {fault: latency, target: leader, at: 5s, for: 1s}", "by is missing",
                "Chaos/README.md"
            ),
            (
                "steps:\n  - {fault: loss, target: leader, at: 5s, for: 1s, by: 20}",
                "by must be a share, such as 20%", ""
            ),
            (
                "steps:\n  - {fault: kill, target: leader, at: 50s, for: 1s}",
                "the load has ended by then", "30 s"
            ),
            (
                "steps:\n  - {fault: kill, target: leader, for: 1s}", "a step begins in one way",
                "at: 5s"
            ),
            (
                "steps:\n  - {fault: kill, target: leader, after: x, for: 1s}",
                "no earlier step has this name", "the first"
            ),
            (
                "steps:\n  - {fault: kill, target: leader, at: 1s, wait: 1s, for: 1s}",
                "it counts from the end of another step", "after"
            ),
            (
                "steps:\n  - {name: a, fault: reset, target: leader, at: 1s}\n"
                    + "  - {name: a, fault: reset, target: leader, at: 2s}",
                "line 4 has a step of this name", ""
            ),
            (
                "steps:\n  - {fault: partition, target: every node, at: 1s, for: 1s}",
                "between every node and all others there are no connections", "fewer nodes"
            ),
            (
                "cluster: {nodes: [eu]}\nsteps:\n  - {fault: reset, target: leader, at: 1s}",
                "there are no connections", ""
            ),
            (
                "steps:\n  - {fault: acquirer-silent, at: 1s, for: 5s}\n"
                    + "  - {fault: acquirer-silent, at: 2s, for: 1s}",
                "acquirer-silent cannot happen while acquirer-silent does", "let one begin after"
            ),
            (
                "load: {rate: 100/s}\nsteps:\n  - {fault: spike, by: 20x, at: 1s, for: 5s}",
                "more than 500 payments a second", "load.rate"
            ),
            (
                "steps:\n  - {fault: partition, target: ring, at: 1s, for: 1s}",
                "a ring needs five nodes", ""
            ),
            (
                "steps:\n  - {fault: kill, target: bridge, at: 1s, for: 1s}",
                "ring and bridge name connections", "partition"
            ),
            (
                "steps:\n  - {fault: lost-disk, target: majority, at: 1s, for: 1s}",
                "one at a time", "follower"
            ),
            (
                "load: {webhooks: no}\nsteps:\n  - {fault: webhooks-failing, at: 1s, for: 1s}",
                "the shop takes no webhooks", "load.webhooks"
            ),
            (
                "steps:\n  - {fault: notices-never, at: 1s, for: 1s}",
                "an ISO 8583 host has no notices-never", "cluster.acquirers"
            ),
            (
                "cluster: {nodes: [eu], acquirers: [adyen]}\n"
                    + "steps:\n  - {fault: acquirer-twice, at: 1s, for: 1s}",
                "acquirer-twice needs an ISO 8583 host", "cluster.acquirers"
            ),
            (
                "cluster: {nodes: [eu], acquirers: [adyen, adyen]}",
                "a short name of its own", "name: second"
            ),
            ("cluster: {nodes: [eu], acquirers: [pix]}", "one acquirer for cards", "stripe"),
            ("steps:\n  - {fault: reset, target: leader, when: noon}", "no leader or", ""),
            ("load: {mix: {replays: 100%}}\nsteps: []", "0% to 50%", ""),
            ("load: {stored: 9999999999999999GB}\nsteps: []", "1MB to 20GB", ""),
            ("cluster: {nodes: [\"a: b\"]}\nsteps: []", "regions in lower case", ""),
            ("cluster: {nodes: []}", "1 to 9 nodes", ""),
            (
                "cluster: {nodes: [eu, us, ap], round_trips: [eu mars 5ms]}\nsteps: []",
                "two regions of the cluster and a time", ""
            ),
            (
                "steps:\n  - {fault: kill, target: node 1, at: 5s, for: 5s}\n"
                    + "  - {fault: pause, target: every node, at: 6s, for: 1s}",
                "pause cannot happen to every node while kill does, which line 4 begins",
                "let one begin after"
            ),
        ])
    func mistakes(text: String, what: String, remedy: String) {
        do {
            _ = try read(head + text + "\n")
            Issue.record("taken: \(text)")
        } catch {
            #expect("\(error)".contains(what), "\(error)")
            #expect(error.remedy.contains(remedy), "\(error)")
        }
    }
}

@Suite("The conductor of a scenario")
struct ChaosConductorTests {
    @Test("begins steps at their times, and after others, and ends them")
    func order() throws {
        let scenario = try read(
            head + """
                steps:
                  - {name: first, fault: pause, target: leader, at: 2s, for: 3s}
                  - {fault: reset, target: any node, after: first, wait: 1s}
                  - {fault: acquirer-silent, payments: 2, for: 1s}

                """)
        var conductor = ChaosConductor(scenario)
        var view = ClusterView(places: scenario.cluster.places)
        var traffic = TrafficLog()
        #expect(conductor.advance(to: .seconds(2), view, traffic).isEmpty, "there is no leader")
        view.leader = 1
        let begun = conductor.advance(to: .seconds(3), view, traffic)
        guard case .begin(0, let pause)? = begun.first else {
            Issue.record("\(begun)")
            return
        }
        #expect(pause.nodes == [1])
        traffic.paymentCount = 2
        let silent = conductor.advance(to: .seconds(4), view, traffic)
        #expect(silent.map(\.step) == [2])
        #expect(conductor.advance(to: .seconds(6), view, traffic).map(\.step) == [0, 2])
        #expect(conductor.advance(to: .milliseconds(6900), view, traffic).isEmpty)
        #expect(conductor.advance(to: .seconds(7), view, traffic).map(\.step) == [1])
        #expect(conductor.isOver)
    }

    @Test("meets the same nodes with the same seed, whatever other steps there are")
    func chance() throws {
        func nodes(_ steps: String, seed: UInt64) throws -> [Int] {
            var scenario = try read(head + "steps:\n" + steps)
            scenario.seed = seed
            var conductor = ChaosConductor(scenario)
            let view = ClusterView(places: scenario.cluster.places, leader: 0)
            return conductor.advance(to: .seconds(9), view, TrafficLog()).flatMap {
                directive -> [Int] in
                guard case .begin(_, let disturbance) = directive, disturbance.fault == .kill
                else { return [] }
                return disturbance.nodes
            }
        }
        let kill = "  - {name: k, fault: kill, target: any node, at: 1s, for: 1s}\n"
        let other = "  - {fault: latency, target: any node, by: 5ms, at: 1s, for: 1s}\n"
        for seed in UInt64(0)..<20 {
            #expect(try nodes(kill, seed: seed) == nodes(other + kill, seed: seed))
        }
        #expect(Set(try (0..<20).map { try nodes(kill, seed: $0) }).count == 3)
    }

    @Test("gives up when a figure stays out of its bound")
    func abort() throws {
        let scenario = try read(
            head + """
                steps: [{fault: kill, target: leader, at: 1s, for: 20s}]
                abort: [{probe: prompt, at_least: 50%, for: 3s}]

                """)
        var conductor = ChaosConductor(scenario)
        let view = ClusterView(places: scenario.cluster.places, leader: 0)
        var traffic = TrafficLog()
        var aborted: Int?
        for second in 0..<12 {
            _ = traffic.begin(at: .seconds(second))
            let directives = conductor.advance(to: .seconds(second), view, traffic)
            if directives.contains(where: { if case .abort = $0 { true } else { false } }) {
                aborted = aborted ?? second
            }
        }
        #expect(aborted == 5)
        #expect(conductor.isOver)
    }
}

@Suite("The log of requests")
struct TrafficLogTests {
    /// A second with ten requests begins at each of these times; the late ones of each are slow.
    private func log(slow: [Int]) -> TrafficLog {
        var log = TrafficLog()
        for (second, slowCount) in slow.enumerated() {
            for tenth in 0..<10 {
                let begun = Duration.milliseconds(second * 1000 + tenth * 100)
                let request = log.begin(at: begun)
                log.end(request, at: begun + .seconds(tenth >= 10 - slowCount ? 3 : 0))
            }
        }
        return log
    }

    @Test("has recovered when most requests are prompt again; a single slow one is no outage")
    func recovery() {
        let outage = log(slow: [0, 0, 10, 10, 5, 0, 1, 0])
        #expect(outage.recovery(since: .seconds(2), until: .seconds(8)) == .seconds(3))
        #expect(outage.recovery(since: .seconds(5), until: .seconds(8)) == .zero)
        #expect(log(slow: [1, 1, 1]).recovery(since: .zero, until: .seconds(3)) == .zero)
        #expect(TrafficLog().recovery(since: .zero, until: .seconds(3)) == .zero)
    }

    @Test("measures a phase by the requests that were begun in it")
    func figures() {
        let outage = log(slow: [0, 0, 10, 0])
        func figure(_ probe: ChaosProbe, _ seconds: Range<Int>...) -> Double? {
            let ranges = seconds.map { Duration.seconds($0.lowerBound)..<(.seconds($0.upperBound)) }
            return outage.figure(probe, in: ranges, at: .seconds(10))
        }
        #expect(figure(.prompt, 2..<4) == 50)
        #expect(figure(.prompt, 0..<2, 3..<4) == 100)
        #expect(figure(.p99, 2..<3) == 3000)
        #expect(figure(.prompt, 9..<10) == nil)
    }
}

extension ChaosConductor.Directive {
    fileprivate var step: Int? {
        switch self {
        case .begin(let step, _), .end(let step, _): step
        case .abort: nil
        }
    }
}

@Suite("The faults of other tools")
struct FaultMapTests {
    @Test("are all mapped, and those without a match say why")
    func complete() {
        let tools = Dictionary(grouping: FaultMap.all, by: \.tool).mapValues(\.count)
        #expect(tools == ["Jepsen": 24, "Toxiproxy": 8, "Chaos Mesh": 11, "VOPR": 12])
        for line in FaultMap.all {
            #expect(!line.ours.isEmpty || line.note != nil, "\(line.fault)")
        }
        let mapped = Set(FaultMap.all.flatMap(\.ours))
        for fault in ChaosFault.allCases where fault.subject == .connections {
            #expect(mapped.contains(fault.rawValue))
        }
        #expect(Set(FaultMap.all.map { $0.tool + $0.fault }).count == FaultMap.all.count)
    }
}

@Suite("A shop's books")
struct ShopAuditTests {
    private func payment(
        _ id: String, of order: String?, isPaid: Bool = true, isRefunded: Bool = false
    ) -> ShopPayment {
        ShopPayment(id: id, order: order, amount: 500, isPaid: isPaid, isRefunded: isRefunded)
    }

    private func order(
        _ name: String, _ payment: String?, _ state: String, _ deliveries: Int? = nil
    )
        -> ShopOrder
    {
        ShopOrder(order: name, payment: payment, state: state, deliveries: deliveries)
    }

    @Test("differ from the ledger in six ways")
    func findings() {
        let orders = [
            order("1", "a", "delivered"), order("2", "b", "delivered"),
            order("3", "d", "delivered"),
            order("4", nil, "open"), order("5", "f", "delivered", 2), order("6", "g", "delivered"),
            order("7", nil, "failed"),
        ]
        let payments = [
            payment("a", of: "1"), payment("b", of: "2"), payment("c", of: "2"),
            payment("d", of: nil, isPaid: false), payment("e", of: "4"), payment("f", of: nil),
            payment("g", of: nil, isRefunded: true), payment("h", of: nil),
        ]
        let found = ShopAudit.findings(orders: orders, payments: payments)
        #expect(
            found.map { "\($0.order ?? "-") \($0.kind.rawValue)" } == [
                "2 charged twice", "3 delivered and not paid", "4 paid and not delivered",
                "5 delivered twice", "6 refunded and not known", "- paid and not known",
            ])
    }
}
