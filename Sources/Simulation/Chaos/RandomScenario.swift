import Primitives

/// Draws a scenario from a seed: a topology, a load and faults. The result is a file, so that a
/// failure is read, reduced and kept like any other scenario.
///
/// Faults of nodes, connections, the acquirer, clients, edges and devices follow one another; these
/// series and an operator's order overlap. The file has no hypothesis: only the promises about
/// money have to hold.
public struct RandomScenario {
    private var random: SeededRandom
    private var nodeCount = 3
    private var hasWebhooks = true
    /// Faults beyond which a cluster promises nothing happen once: lost data and wrong clocks.
    private var spent: [ChaosFault] = []

    /// The largest seed that a file can name.
    public static let seedMax = UInt64(Int32.max)

    public static func text(seed: UInt64) -> String {
        var drawing = RandomScenario(random: SeededRandom(seed: seed ^ 0xC4A0_5EED))
        var lines = [
            "about: A cluster, a load and faults, drawn from seed \(seed).",
            "expect: Every promise about money holds, and everything settles.", "seed: \(seed)",
        ]
        var (cluster, load) = (drawing.cluster(), drawing.load())
        var steps = drawing.series("node", of: .nodes, count: 1...3)
        steps += drawing.series("network", of: .connections, count: 0...3)
        steps += drawing.series("acquirer", of: .acquirer, count: 0...2)
        steps += drawing.series("clients", of: .clients, count: 0...1)
        steps += drawing.series("operator", of: .operators, count: 0...1)
        let isCurrent = !drawing.spent.contains(.upgrade)
        // An edge that knows no member's address needs a new file.
        let isFindable = drawing.nodeCount > 1 && !drawing.spent.contains(.newAddresses)
        if isCurrent, isFindable, drawing.draw(1...4) == 1 {
            cluster.append("  edges: \(drawing.draw(1...2))")
            steps += drawing.series("edge", of: .edges, count: 0...2)
        }
        if isCurrent, drawing.draw(1...4) == 1 {
            load.append("  devices: \(drawing.draw(1...2))")
            steps += drawing.series("devices", of: .devices, count: 0...2)
        }
        lines += cluster + load + ["steps:"] + steps
        return (lines + ["hypothesis: []", "recovery: 10min", ""]).joined(separator: "\n")
    }

    private init(random: SeededRandom) { self.random = random }

    private mutating func draw(_ range: ClosedRange<Int>) -> Int {
        Int.random(in: range, using: &random)
    }

    private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
        choices[draw(0...choices.count - 1)]
    }

    private mutating func cluster() -> [String] {
        nodeCount = pick([1, 1] + Array(repeating: 3, count: 14) + [5, 5, 5, 7])
        let regions = Array(["eu", "us", "ap", "sa", "af"].prefix(draw(1...min(5, nodeCount))))
        let places = (0..<nodeCount).map { "\(regions[$0 % regions.count])/\(pick(["a", "b"]))" }
        var trips: [String] = []
        for (place, first) in regions.enumerated() {
            for second in regions[..<place] {
                trips.append("\(first) \(second) \(draw(2...200))ms")
            }
        }
        return [
            "cluster:", "  nodes: [\(places.joined(separator: ", "))]",
            "  round_trips: [\(trips.joined(separator: ", "))]",
        ]
    }

    private mutating func load() -> [String] {
        hasWebhooks = draw(1...4) > 1
        return [
            "load:", "  rate: \(draw(1...3))/s", "  duration: \(draw(8...16))s",
            "  merchants: \(pick([1, 1, 2, 4]))", "  webhooks: \(hasWebhooks)",
            "  mix: {holds: \(pick([0, 0, 30, 90]))%, refunds: \(draw(0...100))%, "
                + "declines: \(draw(0...40))%, replays: \(draw(0...30))%}",
        ] + (draw(1...4) == 1 ? ["  retries: \(draw(0...2))"] : [])
    }

    private mutating func series(
        _ name: String, of subject: ChaosFault.Subject, count: ClosedRange<Int>
    ) -> [String] {
        (0..<draw(count)).map { number in
            let fault = pick(ChaosFault.allCases.filter { $0.subject == subject && allows($0) })
            spent.append(fault)
            let start =
                number == 0
                ? "at: \(draw(500...6000))ms"
                : "after: \(name)\(number), wait: \(draw(1...3000))ms"
            let parts: [String?] = [
                "name: \(name)\(number + 1)", "fault: \(fault.rawValue)", target(of: fault),
                amount(of: fault).map { "by: \($0)" }, start,
                fault.isMomentary ? nil : "for: \(draw(100...pick([1000, 4000, 12_000])))ms",
            ]
            return "  - {\(parts.compactMap { $0 }.joined(separator: ", "))}"
        }
    }

    private func allows(_ fault: ChaosFault) -> Bool {
        let clocks: [ChaosFault] = [.clockJump, .clockDrift]
        if fault.destroysData { return nodeCount > 1 && !spent.contains(where: \.destroysData) }
        if clocks.contains(fault) {
            return nodeCount > 1 && !spent.contains(where: clocks.contains)
        }
        return switch fault {
        case .newAddresses: nodeCount > 1
        case .upgrade: spent.isEmpty
        case .restore: false
        case .webhooksFailing, .webhooksHanging: hasWebhooks
        default: !fault.needsProcessor && fault.obstacle(on: .simulated) == nil
        }
    }

    private mutating func target(of fault: ChaosFault) -> String? {
        let single = ["leader", "leader", "any node", "link owner", "topology leader", "follower"]
        switch fault.subject {
        case .acquirer, .clients, .operators, .edges, .devices: return nil
        case .nodes where nodeCount == 1 || fault == .upgrade || fault == .newAddresses:
            return "target: every node"
        case .nodes where fault.destroysData || fault == .clockJump || fault == .clockDrift:
            return "target: \(pick(single))"
        case .nodes: return "target: \(pick(single + ["majority", "region eu", "every node"]))"
        case .connections:
            let direction = "direction: \(pick(["both", "both", "in", "out"]))"
            if nodeCount == 1 || draw(1...5) == 1 { return "target: acquirer, \(direction)" }
            if draw(1...5) == 1 {
                return "target: \(pick(nodeCount < 5 ? ["bridge"] : ["bridge", "ring"]))"
            }
            return "target: \(pick(single + ["minority"])), \(direction)"
        }
    }

    private mutating func amount(of fault: ChaosFault) -> String? {
        switch fault.measure {
        case .nothing: nil
        case .duration where fault.subject == .acquirer: "\(draw(500...15_000))ms"
        case .duration: "\(draw(50...1500))ms"
        case .offset: "\(pick(["", "-"]))\(draw(1...pick([5, 3600])))s"
        case .percent: "\(draw(1...40))%"
        case .drift: "\(pick(["", "-"]))\(draw(1...90))%"
        case .factor: "\(draw(2...4))x"
        case .rate: "\(draw(2...64))KB/s"
        }
    }
}
