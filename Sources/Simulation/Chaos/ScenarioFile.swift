public import ConfigText
import Primitives

/// Reads a scenario file. Each mistake is a `CommandFailure` with its line and a remedy, found
/// before anything is started.
public enum ScenarioFile {
    /// More is no scenario but a soak test.
    private static let durationMax = Duration.seconds(3600)

    /// - Parameters:
    ///   - running: a cluster that runs already, in place of the file's.
    ///   - faults: the commands for a deployed cluster, which cannot play every scenario.
    ///   - resolve: completes a cluster from its `files`.
    public static func read(
        _ bytes: [UInt8], name: String, file: String, for running: ChaosCluster? = nil,
        faults: FaultFile? = nil,
        resolve: (ChaosCluster) throws(CommandFailure) -> ChaosCluster = { $0 }
    ) throws(CommandFailure) -> ChaosScenario {
        let text: String
        do { text = try TextDecoder.text(bytes) } catch {
            throw .codePage(in: file, line: error.line)
        }
        let root = try ConfigurationSection(
            file: file, text: text,
            keys: [
                "about", "expect", "cluster", "load", "steps", "hypothesis", "abort", "recovery",
                "seed", "cases", "require_effects",
            ], guide: "Chaos/README.md")
        let described = try ClusterReader.read(root, file: file, resolve)
        let (load, workloads) = try readLoad(root)
        var scenario = ChaosScenario(
            name: name,
            seed: try root.value("seed", expecting: "a number from 0 on", else: 1) { UInt64($0) },
            cluster: running ?? described, load: load)
        if running == nil, let refusal = scenario.customerRefusal {
            throw root.failure("cluster", refusal.what, remedy: refusal.remedy)
        }
        scenario.steps = try StepReader.read(root, scenario.cluster, load)
        if let refusal = scenario.versionRefusal {
            throw try root.section("cluster", keys: nil)
                .failure("version", refusal.what, remedy: refusal.remedy)
        }
        for (workload, section) in zip(load.workloads, workloads) {
            guard let refusal = scenario.refusal(of: workload) else { continue }
            throw section.failure("kind", refusal.what, remedy: refusal.remedy)
        }
        (scenario.about, scenario.expect) = try (root.sentence("about"), root.sentence("expect"))
        scenario.hypothesis = try readHypothesis(root, load)
        scenario.aborts = try readAborts(root)
        scenario.recovery = try root.duration("recovery", else: .seconds(10))
        scenario.requiresEffects = try root.flag("require_effects", else: true)
        if root.has("cases") {
            scenario.cases = try root.list("cases", expecting: "names of a verdict's counts") { $0 }
        }
        try faults?.check(scenario, file: file, root)
        return scenario
    }

    // MARK: Load

    /// Also returns the section of each workload.
    private static func readLoad(_ root: ConfigurationSection) throws(CommandFailure) -> (
        ChaosLoad, [ConfigurationSection]
    ) {
        guard root.has("load") else { return (ChaosLoad(), []) }
        let section = try root.section(
            "load",
            keys: [
                "rate", "duration", "mix", "merchants", "retries", "webhooks", "stored", "devices",
                "subscriptions", "workloads",
            ])
        let rate = try section.value(
            "rate", expecting: "payments a second, 0.1/s to 200/s, or 0/s", else: 50
        ) { text in
            if text == "0" || text == "0/s" { return 0 }
            guard text.hasSuffix("/s"), let number = Double(text.dropLast(2)),
                number >= 0.1, number <= 200
            else { return nil }
            return Int((number * 10).rounded())
        }
        let duration = try section.duration("duration", else: .seconds(30))
        guard duration >= .seconds(5), duration <= durationMax else {
            throw section.failure(
                "duration", "customers come for 5 s to 60 min",
                remedy: "such as 30s; time to recover and to settle is added")
        }
        let stored = try section.value("stored", expecting: "1MB to 20GB", else: 0) { text in
            guard let unit = ["MB": 1, "GB": 1000][String(text.suffix(2))],
                let number = Int(text.dropLast(2)), (1...20_000 / unit).contains(number)
            else { return nil }
            return number * unit
        }
        var load = ChaosLoad()
        (load.paymentsInTenSeconds, load.duration, load.storedMegabytes) = (rate, duration, stored)
        load.mix = try readMix(section)
        load.retryCount = try section.has("retries") ? section.integer("retries", in: 0...100) : nil
        load.hasWebhooks = try section.flag("webhooks", else: true)
        load.deviceCount = try section.integer("devices", in: 0...10, else: 0)
        load.subscriptionCount = try section.integer("subscriptions", in: 0...1000, else: 0)
        let keys = Set(WorkloadKind.allCases.flatMap(\.spec.options).map(\.name)).sorted()
        let workloads =
            try section.has("workloads")
            ? section.entries("workloads", named: "kind", keys: workloadKeys + keys) : []
        load.workloads = try workloads.map(readWorkload)
        load.merchantCount = try section.integer(
            "merchants", in: 1...50, else: load.workloads.map(\.merchant).max() ?? 1)
        return (load, workloads)
    }

    private static let workloadKeys = ["kind", "merchant", "size"]

    private static func readWorkload(
        _ section: ConfigurationSection
    ) throws(CommandFailure) -> WorkloadPlan {
        let kind: WorkloadKind = try section.choice("kind")
        let keys = workloadKeys + kind.spec.options.map(\.name)
        if let other = section.keys.first(where: { !keys.contains($0) }) {
            throw section.failure(
                other, "\(kind.rawValue) has no such option",
                remedy: "its keys are \(keys.joined(separator: ", "))")
        }
        return WorkloadPlan(
            kind, merchant: try section.integer("merchant", in: 1...50, else: 1),
            size: try section.integer("size", in: 1...kind.spec.sizeMax, else: 1),
            options: try PlanOptions(kind.spec.options, in: section))
    }

    private static func readMix(_ load: ConfigurationSection) throws(CommandFailure) -> ChaosMix {
        var mix = ChaosMix()
        guard load.has("mix") else { return mix }
        let section = try load.section("mix", keys: ["holds", "refunds", "declines", "replays"])
        func share(_ key: String, upTo most: Int = 100) throws(CommandFailure) -> Int? {
            guard section.has(key) else { return nil }
            return try section.value(key, expecting: "a share of 0% to \(most)%") {
                ChaosText.percent($0, in: 0...most)
            }
        }
        mix.holds = try share("holds")
        mix.refunds = try share("refunds")
        mix.declines = try share("declines")
        // A replay may be replayed in turn.
        mix.replays = try share("replays", upTo: 50)
        return mix
    }

    // MARK: What has to hold

    private static func readHypothesis(
        _ root: ConfigurationSection, _ load: ChaosLoad
    ) throws(CommandFailure) -> [ChaosExpectation] {
        let allAnswered = ChaosExpectation(
            probe: .answered, phase: .always, bound: ChaosBound(side: .atLeast, value: 100))
        guard root.has("hypothesis") else {
            return load.paymentsInTenSeconds > 0 ? [allAnswered] : []
        }
        let sections = try root.sections(
            "hypothesis", keys: ["probe", "when", "at_least", "at_most"])
        var expectations: [ChaosExpectation] = []
        for section in sections {
            let probe: ChaosProbe = try section.choice("probe")
            expectations.append(
                ChaosExpectation(
                    probe: probe, phase: try section.choice("when", else: .always),
                    bound: try readBound(section, probe)))
        }
        // Only a file that says so does without it: by another such bound, or by an empty list.
        let isReplaced =
            expectations.isEmpty
            || expectations.contains {
                $0.probe == .answered && $0.phase == .always && $0.bound.side == .atLeast
            }
        return isReplaced ? expectations : [allAnswered] + expectations
    }

    private static func readAborts(
        _ root: ConfigurationSection
    ) throws(CommandFailure) -> [ChaosAbort] {
        guard root.has("abort") else { return [] }
        var aborts: [ChaosAbort] = []
        for section in try root.sections("abort", keys: ["probe", "at_least", "at_most", "for"]) {
            let probe: ChaosProbe = try section.choice("probe")
            guard probe != .answered else {
                throw section.failure(
                    "probe", "whether a request is answered is known only at the end",
                    remedy: "use prompt")
            }
            aborts.append(
                ChaosAbort(
                    probe: probe, bound: try readBound(section, probe),
                    patience: try section.duration("for", else: .seconds(10))))
        }
        return aborts
    }

    private static func readBound(
        _ section: ConfigurationSection, _ probe: ChaosProbe
    ) throws(CommandFailure) -> ChaosBound {
        guard section.has("at_least") != section.has("at_most") else {
            throw section.failure(
                "probe", "it needs one bound", remedy: "add at_least: 99% or at_most: 500ms")
        }
        let key = section.has("at_least") ? "at_least" : "at_most"
        let isShare = probe.isShare
        let value = try section.value(
            key, expecting: isShare ? "a share, such as 99%" : "a time, such as 500ms"
        ) { text -> Int? in
            if !isShare {
                return ConfigurationSection.time(text).map { Int($0.wholeMilliseconds) }
            }
            return ChaosText.percent(text, in: 0...100)
        }
        return ChaosBound(side: key == "at_least" ? .atLeast : .atMost, value: value)
    }
}

extension ConfigurationSection {
    fileprivate func sentence(_ key: String) throws(CommandFailure) -> String {
        try value(key, expecting: "a sentence of up to 300 characters") { text in
            let plain = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            return (1...300).contains(plain.count) ? plain : nil
        }
    }
}
