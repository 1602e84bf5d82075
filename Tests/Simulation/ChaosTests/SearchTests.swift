import Chaos
import Primitives
import Testing

private func read(_ text: String, name: String = "test") throws -> ChaosScenario {
    var plan = try ScenarioFile.read(Array(text.utf8), name: name, file: name)
    for place in plan.steps.indices { plan.steps[place].line = 0 }
    return plan
}

private let crowded = """
    about: "It's all here: {steps}, # and more."
    expect: b
    cluster:
      nodes: [eu/a, us, ap, eu/b, us, ap]
      round_trips: [eu us 80ms]
      acquirers: [iso8583, {kind: stripe, timeout: 1s}, adyen]
      bounds: {entry: 600, cache: 1}
      edges: 1
    load: {rate: 0.5/s, mix: {holds: 0%}, workloads: [money, {kind: records, merchant: 2, size: 4}]}
    steps:
      - {name: first, fault: kill, target: 40% of nodes, payments: 3, for: 9s}
      - {fault: key-rotation, after: first, wait: 1s}
      - {fault: day-end, by: 31d, when: new leader}
      - {fault: acquirer-declining, link: adyen, code: 51, count: 2, at: 0s}
      - {fault: clock-jump, target: node 6, by: -24h, at: 3s}
      - {fault: partition, target: leader, from: acquirer, direction: in, at: 4s, for: ever}
    hypothesis: [{probe: p99, when: after, at_most: 2s}]
    abort: [{probe: prompt, at_least: 5%}]
    cases: [refund]
    """

@Suite("The search")
struct SearchTests {
    @Test("writes each plan as a file that reads as the same plan")
    func writing() throws {
        for plan in try (1...100).map(ChaosScenario.mixed) + [read(crowded)] {
            #expect(try read(ScenarioWriter.text(plan), name: plan.name) == plan)
        }
    }

    @Test("lets a step without an effect fail a person's file, and not a seed's")
    func effects() throws {
        let drawn = ScenarioWriter.text(.mixed(seed: 1533))
        let written = drawn.split(separator: "\n").filter { $0 != "require_effects: false" }
        for (text, passes) in [(drawn, true), (written.joined(separator: "\n"), false)] {
            let verdict = ChaosVerdict(
                try read(text), on: .simulated, ChaosObservation(), replay: "")
            #expect(verdict.isPassed == passes)
            #expect(ChaosVerdict.junit([verdict]).contains("<failure>") != passes)
        }
    }

    @Test("draws every workload, link, bound and fault, and at most one that never heals")
    func drawing() {
        let plans = (1...600).map(ChaosScenario.mixed)
        let faults = Set(plans.flatMap(\.steps).map(\.fault))
        #expect(Set(ChaosFault.allCases).subtracting(faults) == [.duplication, .acquirerCommand])
        #expect(Set(plans.flatMap(\.load.workloads).map(\.kind)) == Set(WorkloadKind.allCases))
        #expect(Set(plans.flatMap(\.cluster.acquirers)) == Set(ChaosCluster.AcquirerKind.allCases))
        #expect(Set(plans.flatMap(\.cluster.bounds.names)) == Set(PlanOption.ofBounds.map(\.name)))
        #expect(Set(plans.map(\.cluster.places.count)).isSuperset(of: 1...7))
        #expect(Set(plans.map { $0.steps.count(where: \.isPermanent) }) == [0, 1])
        // A search of ten minutes plays about 400 seeds, and has to meet several of these.
        let lostRouteCount = plans.filter { $0.cluster.links.count(where: \.takesTestCards) == 1 }
            .flatMap(\.steps)
            .count { $0.isPermanent && $0.target == .linkOwner && $0.from == .acquirer }
        #expect(lostRouteCount >= 10)
    }

    @Test("keeps one link, also where no load is left that needs it")
    func lastLink() throws {
        let small = try PlanShrinker.shrink(read(crowded)) { $0.has(.partition) }
        #expect(small.cluster.links.count == 1)
    }

    @Test("shrinks a plan to the parts that its failure needs, by way of valid files")
    func shrinking() throws {
        let small = try PlanShrinker.shrink(read(crowded)) { plan throws in
            #expect(try read(ScenarioWriter.text(plan)) == plan)
            return plan.has(.keyRotation) && plan.has(.acquirerDeclining)
                && plan.cluster.bounds.number("entry") == 600
                && plan.load.workloads.contains { $0.size > 1 }
        }
        #expect(small.steps.map(\.name) == ["step 2", "step 4"])
        #expect(small.steps[0].start == .payments(3))
        #expect(small.load.workloads == [WorkloadPlan(.records, merchant: 2, size: 2)])
        #expect(small.cluster.acquirers == [.adyen])
        #expect(small.cluster.bounds.names == ["entry"])
        #expect(small.cluster.places.count == 3)
    }

    @Test("tells failures apart by their words, and not by ids or amounts")
    func symptoms() {
        let texts = ["P2 pi_a has 700", "P2 pi_b has 5", "P3 pi_a has 700", "P2 pi_a lacks 700"]
        #expect(
            texts.flatMap { PlanOutcome(failure: $0).symptoms } == [
                "P2 has", "P2 has", "P3 has", "P2 lacks",
            ])
    }

    @Test("counts no pair with an idle workload, or with a step that had no effect")
    func pairs() throws {
        var seen = ChaosObservation()
        seen.idleWorkloads = ["records-2"]
        seen.steps[0] = StepRecord(Disturbance(fault: .kill), begun: .zero)
        seen.steps[1] = StepRecord(Disturbance(fault: .keyRotation), begun: .zero)
        seen.steps[1]?.evidence = "done"
        var table = PairTable()
        table.add(PlanOutcome(try read(crowded), seen).features)
        let met = ["key-rotation", "stripe", "kill", "records"].map { table.counts["money"]?[$0] }
        #expect(met == [1, 1, nil, nil])
    }
}
