import ConfigText
import Primitives

/// Writes a plan as a file that gives the same run. The paths of `files` should be absolute.
public enum ScenarioWriter {
    /// A nil value leaves its key out.
    private typealias Pairs = [(key: String, value: String?)]

    public static func text(_ plan: ChaosScenario) -> String {
        let head: Pairs = [
            ("about", scalar(plan.about)), ("expect", scalar(plan.expect)),
            ("seed", "\(plan.seed)"),
        ]
        let hypothesis = plan.hypothesis.map {
            mapping(pairs($0.probe, $0.bound) + [("when", $0.phase.rawValue)])
        }
        let aborts = plan.aborts.map {
            mapping(pairs($0.probe, $0.bound) + [("for", PlanTime.text($0.patience))])
        }
        let tail: Pairs = [
            ("cases", list(plan.cases.map(scalar))), ("hypothesis", list(hypothesis) ?? "[]"),
            ("abort", list(aborts)), ("recovery", PlanTime.text(plan.recovery)),
            ("require_effects", plan.requiresEffects ? nil : "false"),
        ]
        let load = lines(pairs(plan.load)) + block("workloads", plan.load.workloads.map(entry))
        let parts: [[String]] = [
            lines(head), ["cluster:"], lines(pairs(plan.cluster)).map { "  " + $0 },
            ["load:"], load.map { "  " + $0 },
            block("steps", plan.steps.indices.map { entry(ofStep: $0, in: plan) }), lines(tail),
        ]
        return parts.joined().joined(separator: "\n")
    }

    /// Whether the reader takes its file.
    static func isReadable(_ plan: ChaosScenario) -> Bool {
        let read = try? ScenarioFile.read(
            Array(text(plan).utf8), name: plan.name, file: plan.name,
            resolve: { _ in plan.cluster })
        return read != nil
    }

    private static func pairs(_ cluster: ChaosCluster) -> Pairs {
        let trips = cluster.roundTrips.map {
            "\($0.first) \($0.second) \(PlanTime.text($0.duration))"
        }
        let links = cluster.links.map { entry($0.kind.rawValue, pairs($0.options)) }
        let own: Pairs = [
            (
                "nodes",
                list(cluster.places.map { $0.zone.isEmpty ? $0.region : "\($0.region)/\($0.zone)" })
            ),
            ("round_trips", list(trips)), ("acquirers", list(links)),
            ("shards", number(cluster.shardCount)), ("founders", number(cluster.founderCount)),
            ("replicas", number(cluster.replicaCount)),
            ("replace_after", cluster.replaceAfter.map(PlanTime.text)),
            ("edges", number(cluster.edgeCount, unless: 0)),
            ("bounds", cluster.bounds == [:] ? nil : mapping(pairs(cluster.bounds))),
        ]
        guard let files = cluster.files else { return own + pairs(cluster.options) }
        let paths: Pairs = [
            ("nodes", list(files.nodes.map(scalar))), ("routing", files.routing.map(scalar)),
        ]
        var rest = own.filter { files.nodes.isEmpty || !ClusterReader.keysOfFiles.contains($0.key) }
        rest.append(("files", mapping(paths)))
        return rest + pairs(cluster.options)
    }

    private static func pairs(_ load: ChaosLoad) -> Pairs {
        let (whole, tenths) = load.paymentsInTenSeconds.quotientAndRemainder(dividingBy: 10)
        let shares = [
            ("holds", load.mix.holds), ("refunds", load.mix.refunds),
            ("declines", load.mix.declines), ("replays", load.mix.replays),
        ]
        let mix = mapping(shares.map { key, share in (key, share.map { "\($0)%" }) })
        return [
            ("rate", tenths == 0 ? "\(whole)/s" : "\(whole).\(tenths)/s"),
            ("duration", PlanTime.text(load.duration)), ("mix", load.mix == ChaosMix() ? nil : mix),
            ("merchants", number(load.merchantCount, unless: 1)),
            ("retries", number(load.retryCount)), ("webhooks", "\(load.hasWebhooks)"),
            ("stored", number(load.storedMegabytes, unless: 0).map { $0 + "MB" }),
            ("devices", number(load.deviceCount, unless: 0)),
            ("subscriptions", number(load.subscriptionCount, unless: 0)),
        ]
    }

    private static func entry(_ workload: WorkloadPlan) -> String {
        let own: Pairs = [
            ("merchant", number(workload.merchant, unless: 1)),
            ("size", number(workload.size, unless: 1)),
        ]
        return entry(workload.kind.rawValue, own + pairs(workload.options))
    }

    private static func entry(ofStep place: Int, in plan: ChaosScenario) -> String {
        let step = plan.steps[place]
        let hasTarget = [.nodes, .connections].contains(step.fault.subject)
        var pairs: Pairs = [
            ("name", step.name == "step \(place + 1)" ? nil : step.name),
            ("fault", step.fault.rawValue), ("target", hasTarget ? step.target.text : nil),
            ("from", step.from == .rest ? nil : step.from.text),
            ("direction", step.direction == .both ? nil : step.direction.rawValue),
            ("link", step.link), ("messages", step.messages?.rawValue), ("code", step.code),
            ("by", step.amount.map(text)), ("count", number(step.count)),
        ]
        switch step.start {
        case .at(let time): pairs.append(("at", PlanTime.text(time)))
        case .after(let earlier, let pause):
            pairs.append(("after", plan.steps[earlier].name))
            pairs.append(("wait", pause == .zero ? nil : PlanTime.text(pause)))
        case .payments(let count): pairs.append(("payments", "\(count)"))
        case .when(let condition): pairs.append(("when", condition.rawValue))
        }
        if step.duration > .zero {
            pairs.append(("for", step.isPermanent ? "ever" : PlanTime.text(step.duration)))
        }
        return mapping(pairs)
    }

    private static func text(_ amount: ChaosAmount) -> String {
        switch amount {
        case .time(let time): PlanTime.text(time)
        case .percent(let percent): "\(percent)%"
        case .factor(let factor): "\(factor)x"
        case .kilobytesPerSecond(let rate): "\(rate)KB/s"
        case .text(let text): scalar(text)
        }
    }

    private static func pairs(_ probe: ChaosProbe, _ bound: ChaosBound) -> Pairs {
        let side = bound.side == .atLeast ? "at_least" : "at_most"
        return [("probe", probe.rawValue), (side, "\(bound.value)\(probe.isShare ? "%" : "ms")")]
    }

    private static func pairs(_ options: PlanOptions) -> Pairs {
        options.names.map { ($0, options[$0].map(scalar)) }
    }

    // MARK: YAML

    private static func number(_ value: Int?, unless usual: Int? = nil) -> String? {
        value == usual ? nil : value.map(String.init)
    }

    private static func scalar(_ text: String) -> String {
        let isPlain = text.allSatisfy { $0.isLetter || $0.isNumber || " ._-/".contains($0) }
        guard !isPlain || text.isEmpty || text.first == "-" else { return text }
        return "'" + text.map { $0 == "'" ? "''" : String($0) }.joined() + "'"
    }

    private static func lines(_ pairs: Pairs) -> [String] {
        pairs.compactMap { key, value in value.map { "\(key): \($0)" } }
    }

    private static func mapping(_ pairs: Pairs) -> String {
        "{\(lines(pairs).joined(separator: ", "))}"
    }

    private static func entry(_ kind: String, _ pairs: Pairs) -> String {
        lines(pairs).isEmpty ? kind : mapping([("kind", kind)] + pairs)
    }

    private static func list(_ items: [String]) -> String? {
        items.isEmpty ? nil : "[\(items.joined(separator: ", "))]"
    }

    private static func block(_ key: String, _ items: [String]) -> [String] {
        items.isEmpty ? [] : ["\(key):"] + items.map { "  - " + $0 }
    }
}
