public import ConfigText
import Primitives

/// Reads a scenario file. Each mistake is a `CommandFailure` with its line and a remedy, found
/// before anything is started.
public enum ScenarioFile {
    /// More is no scenario but a soak test.
    private static let durationMax = Duration.seconds(3600)
    private static let stepCountMax = 50
    /// Payments a second with a spike. The simulator and one machine's processes take no more.
    private static let peakMax = 500

    /// - Parameter running: a cluster that runs already, in place of the file's.
    public static func read(
        _ bytes: [UInt8], name: String, file: String, for running: ChaosCluster? = nil
    ) throws(CommandFailure) -> ChaosScenario {
        let text: String
        do { text = try TextDecoder.text(bytes) } catch {
            throw .codePage(in: file, line: error.line)
        }
        let root = try ConfigurationSection(
            file: file, text: text,
            keys: [
                "about", "expect", "cluster", "load", "steps", "hypothesis", "abort", "recovery",
                "seed",
            ], guide: "Chaos/README.md")
        let described = try readCluster(root)
        let cluster = running ?? described
        let load = try readLoad(root)
        let steps = try readSteps(root, cluster, load)
        if running == nil, let other = cluster.acquirers.first(where: { !$0.takesCards }),
            !steps.contains(where: { $0.fault == .restore })
        {
            throw root.failure(
                "cluster", "only the shops of a restore pay by \(other.rawValue)",
                remedy: "remove it from acquirers, or add a step with fault: restore")
        }
        return ChaosScenario(
            name: name, about: try root.sentence("about"), expect: try root.sentence("expect"),
            cluster: cluster, load: load, steps: steps, hypothesis: try readHypothesis(root),
            aborts: try readAborts(root),
            recovery: try root.duration("recovery", else: .seconds(10)),
            seed: UInt64(try root.integer("seed", in: 0...Int(Int32.max), else: 1)))
    }

    // MARK: Cluster and load

    private static func readCluster(
        _ root: ConfigurationSection
    ) throws(CommandFailure) -> ChaosCluster {
        guard root.has("cluster") else {
            let places = ["eu", "us", "ap"].map { ChaosCluster.Place(region: $0) }
            return ChaosCluster(places: places, roundTrips: [])
        }
        let section = try root.section(
            "cluster",
            keys: ["nodes", "round_trips", "acquirers", "replicas", "replace_after", "edges"])
        let places = try section.list(
            "nodes", expecting: "regions in lower case, such as eu, or with a zone eu/a"
        ) { text -> ChaosCluster.Place? in
            let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(
                String.init)
            guard parts.count < 3, parts.allSatisfy(isName) else {
                return nil
            }
            return ChaosCluster.Place(region: parts[0], zone: parts.count > 1 ? parts[1] : "")
        }
        guard [1, 3, 5, 7].contains(places.count) else {
            throw section.failure(
                "nodes", "a cluster has 1, 3, 5 or 7 nodes, and these are \(places.count)",
                remedy: "name the region of each node: nodes: [eu, us, ap]")
        }
        let regions = Set(places.map(\.region))
        let roundTrips =
            section.has("round_trips")
            ? try section.list(
                "round_trips",
                expecting: "two regions of the cluster and a time, such as eu us 80ms"
            ) { text -> ChaosCluster.RoundTrip? in
                let words = text.split(separator: " ").map(String.init)
                guard words.count == 3, words[0] != words[1], regions.contains(words[0]),
                    regions.contains(words[1]), let time = ConfigurationSection.time(words[2]),
                    time <= .seconds(2)
                else { return nil }
                return ChaosCluster.RoundTrip(first: words[0], second: words[1], duration: time)
            } : []
        var cluster = ChaosCluster(
            places: places, roundTrips: roundTrips, acquirers: try readAcquirers(section))
        cluster.edgeCount = try section.integer("edges", in: 0...4, else: 0)
        guard cluster.edgeCount == 0 || places.count > 1 else {
            throw section.failure(
                "edges", "edges need a cluster", remedy: "name three nodes or more")
        }
        if section.has("replicas") {
            let count: Int = try section.value("replicas", expecting: "3, 5 or 7") { text in
                ["3", "5", "7"].contains(text) ? Int(text) : nil
            }
            cluster.replicaCount = count
        }
        if section.has("replace_after") {
            let time: Duration = try section.value(
                "replace_after", expecting: "a time of 5s or more"
            ) {
                ConfigurationSection.time($0).flatMap { $0 >= .seconds(5) ? $0 : nil }
            }
            cluster.replaceAfter = time
        }
        return cluster
    }

    private static func readAcquirers(
        _ cluster: ConfigurationSection
    ) throws(CommandFailure) -> [ChaosCluster.AcquirerKind] {
        guard cluster.has("acquirers") else { return [.iso8583] }
        let kinds = try cluster.list(
            "acquirers", expecting: "iso8583, stripe, adyen, pix, paystack or sepa"
        ) { ChaosCluster.AcquirerKind(rawValue: $0) }
        let isPair = kinds.count == 2 && kinds[0] != kinds[1] && !kinds.contains(.iso8583)
        guard kinds.count == 1 || isPair, kinds[0].takesCards else {
            throw cluster.failure(
                "acquirers",
                "a scenario has one acquirer for cards, or stripe or adyen and then another link",
                remedy: "such as acquirers: [stripe, adyen]")
        }
        return kinds
    }

    /// Regions and zones go into the nodes' files and certificates.
    private static func isName(_ text: String) -> Bool {
        (1..<20).contains(text.utf8.count) && text.first != "-"
            && text.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-") }
    }

    private static func readLoad(_ root: ConfigurationSection) throws(CommandFailure) -> ChaosLoad {
        guard root.has("load") else { return ChaosLoad() }
        let section = try root.section(
            "load",
            keys: [
                "rate", "duration", "mix", "merchants", "retries", "webhooks", "stored", "devices",
                "subscriptions",
            ])
        let rate = try section.value(
            "rate", expecting: "payments a second, such as 5/s or 0.5/s", else: 50
        ) { text in
            guard text.hasSuffix("/s"), let number = Double(text.dropLast(2)),
                number >= 0.1, number <= 200
            else { return nil }
            return Int((number * 10).rounded())
        }
        let duration = try section.duration("duration", else: .seconds(30))
        guard duration >= .seconds(5), duration <= durationMax else {
            throw section.failure(
                "duration", "customers come for 5 s to 10 min",
                remedy: "such as 30s; time to recover and to settle is added")
        }
        let stored = try section.value("stored", expecting: "1MB to 20GB", else: 0) { text in
            guard let unit = ["MB": 1, "GB": 1000][String(text.suffix(2))],
                let number = Int(text.dropLast(2)), (1...20_000 / unit).contains(number)
            else { return nil }
            return number * unit
        }
        return ChaosLoad(
            paymentsInTenSeconds: rate, duration: duration, mix: try readMix(section),
            merchantCount: try section.integer("merchants", in: 1...50, else: 1),
            retryCount: try section.has("retries") ? section.integer("retries", in: 0...100) : nil,
            hasWebhooks: try section.flag("webhooks", else: true), storedMegabytes: stored,
            deviceCount: try section.integer("devices", in: 0...10, else: 0),
            subscriptionCount: try section.integer("subscriptions", in: 0...1000, else: 0))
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

    // MARK: Steps

    private static func readSteps(
        _ root: ConfigurationSection, _ cluster: ChaosCluster, _ load: ChaosLoad
    ) throws(CommandFailure) -> [ChaosStep] {
        let sections = try root.sections(
            "steps",
            keys: [
                "name", "fault", "target", "from", "direction", "by", "at", "after", "wait",
                "payments", "when", "for",
            ])
        guard (1...stepCountMax).contains(sections.count) else {
            throw root.failure(
                "steps", "a scenario has 1 to \(stepCountMax) steps",
                remedy: sections.isEmpty
                    ? "such as - {fault: kill, target: leader, at: 5s, for: 5s}" : "split it in two"
            )
        }
        var steps: [ChaosStep] = []
        for section in sections {
            let step = try readStep(section, cluster, load, earlier: steps)
            if let other = steps.first(where: { $0.excludes(step, in: cluster) }) {
                let isOfMachines = [.nodes, .connections].contains(step.fault.subject)
                throw section.failure(
                    "fault",
                    "\(step.fault.rawValue) cannot happen"
                        + (isOfMachines ? " to \(step.target)" : "")
                        + " while \(other.fault.rawValue) does, which line \(other.line) begins",
                    remedy: "let one begin after the other has ended"
                        + (isOfMachines ? ", or name another target" : ""))
            }
            if let other = steps.first(where: { $0.name == step.name }) {
                throw section.failure(
                    "name", "line \(other.line) has a step of this name",
                    remedy: "name each step once")
            }
            steps.append(step)
        }
        return steps
    }

    private static func readStep(
        _ section: ConfigurationSection, _ cluster: ChaosCluster, _ load: ChaosLoad,
        earlier: [ChaosStep]
    ) throws(CommandFailure) -> ChaosStep {
        let fault = try readFault(section)
        let target = try readTarget("target", section, fault, cluster)
        let from = try readTarget("from", section, fault, cluster)
        if fault.subject == .connections, target.leavesNothing(to: from, in: cluster) {
            throw section.failure(
                "target", "between \(target) and \(from) there are no connections",
                remedy: "name fewer nodes, or others as from")
        }
        if let (what, remedy) = fault.contradiction(target, cluster, load) {
            throw section.failure("fault", what, remedy: remedy)
        }
        guard fault.subject == .connections || !section.has("direction") else {
            throw section.failure(
                "direction", "\(fault.rawValue) has none", remedy: "leave it out")
        }
        let duration = try section.duration("for", else: .zero)
        guard fault.isMomentary == (duration == .zero) else {
            throw fault.isMomentary
                ? section.failure(
                    "for", "\(fault.rawValue) is over at once", remedy: "leave it out")
                : section.failure(
                    "fault", "it is not said for how long", remedy: "add such as for: 5s")
        }
        let start = try readStart(section, load, earlier)
        if case .at(let time) = start, time + duration > load.duration + .seconds(60) {
            throw section.failure(
                "for", "this lasts longer than the scenario",
                remedy: "the load ends after \(ChaosText.time(load.duration))")
        }
        return ChaosStep(
            name: try section.has("name") ? section.name("name") : "step \(earlier.count + 1)",
            fault: fault, target: target, from: from,
            direction: try section.choice("direction", else: .both),
            amount: try readAmount(section, fault, load), start: start, duration: duration,
            line: section.line ?? 0)
    }

    private static func readFault(
        _ section: ConfigurationSection
    ) throws(CommandFailure) -> ChaosFault {
        let word = try section.value("fault", expecting: "the name of a fault") { $0 }
        if let fault = ChaosFault(rawValue: word) { return fault }
        let nearest = Spelling.nearest(to: word, among: ChaosFault.allCases.map(\.rawValue))
        throw section.failure(
            "fault", "there is no such fault",
            remedy: nearest.map { "did you mean \($0)?" }
                ?? "sunny chaos list --faults names them all")
    }

    private static func readTarget(
        _ key: String, _ section: ConfigurationSection, _ fault: ChaosFault,
        _ cluster: ChaosCluster
    ) throws(CommandFailure) -> ChaosTarget {
        let isOfNodes = fault.subject == .nodes || fault.subject == .connections
        guard isOfNodes, key == "target" || fault.subject == .connections else {
            guard !section.has(key) else {
                throw section.failure(
                    key, "\(fault.rawValue) needs none", remedy: "leave it out")
            }
            return fault.subject == .acquirer ? .acquirer : .rest
        }
        if key == "from", !section.has(key) { return .rest }
        let target = try section.value(
            key, expecting: "one of \(ChaosTarget.words.joined(separator: ", "))"
        ) { ChaosTarget($0) }
        if let reason = target.emptiness(in: cluster) {
            throw section.failure(key, reason, remedy: "the nodes are \(cluster.words)")
        }
        guard fault.subject == .connections || target != .acquirer else {
            throw section.failure(
                key, "this happens to nodes", remedy: "for the acquirer see acquirer-killed")
        }
        if target.isShape,
            fault.subject != .connections || section.has("from") || section.has("direction")
        {
            throw section.failure(
                key, "ring and bridge name connections in both directions",
                remedy: "use them as the target of a fault such as partition, without from")
        }
        guard key == "from" || target != .rest else {
            throw section.failure(key, "the rest of what?", remedy: "name the others as from")
        }
        return target
    }

    private static func readStart(
        _ section: ConfigurationSection, _ load: ChaosLoad, _ earlier: [ChaosStep]
    ) throws(CommandFailure) -> ChaosStep.Start {
        let given = ["at", "after", "payments", "when"].filter { section.has($0) }
        guard given.count == 1, let key = given.first else {
            throw section.failure(
                given.last ?? "fault", "a step begins in one way",
                remedy: "name at: 5s, after: NAME of a step, payments: 50, or when: no leader")
        }
        guard key == "after" || !section.has("wait") else {
            throw section.failure(
                "wait", "it counts from the end of another step", remedy: "name that step as after")
        }
        switch key {
        case "after":
            let name = try section.value("after", expecting: "the name of an earlier step") { $0 }
            guard let place = earlier.firstIndex(where: { $0.name == name }) else {
                throw section.failure(
                    "after", "no earlier step has this name",
                    remedy: earlier.isEmpty
                        ? "this is the first: name at: 5s"
                        : "earlier ones are \(earlier.map(\.name).joined(separator: ", "))")
            }
            return .after(place, try section.duration("wait", else: .zero))
        case "when": return .when(try section.choice("when"))
        case "payments":
            let most = Int(load.duration.wholeMilliseconds / 1000) * load.paymentsInTenSeconds / 10
            return .payments(try section.integer("payments", in: 1...max(1, most)))
        default:
            let time = try section.duration("at", else: .zero)
            guard time < load.duration else {
                throw section.failure(
                    "at", "the load has ended by then",
                    remedy: "it lasts \(ChaosText.time(load.duration))")
            }
            return .at(time)
        }
    }

    private static func readAmount(
        _ section: ConfigurationSection, _ fault: ChaosFault, _ load: ChaosLoad
    ) throws(CommandFailure) -> ChaosAmount? {
        switch fault.measure {
        case .nothing:
            guard !section.has("by") else {
                throw section.failure(
                    "by", "\(fault.rawValue) has no measure", remedy: "leave it out")
            }
            return nil
        case .duration where fault == .restore && !section.has("by"): return nil
        case .duration(let example):
            return try section.value("by", expecting: "a time, such as \(example)") { text in
                ConfigurationSection.time(text).map { .time($0) }
            }
        case .offset(let example):
            return try section.value("by", expecting: "a time, such as \(example)") { text in
                let isBack = text.hasPrefix("-")
                return ConfigurationSection.time(isBack ? String(text.dropFirst()) : text)
                    .map { .time(isBack ? .zero - $0 : $0) }
            }
        case .percent(let example):
            return try section.value("by", expecting: "a share, such as \(example)") { text in
                ChaosText.percent(text, in: 1...90).map { .percent($0) }
            }
        case .drift(let example):
            return try section.value("by", expecting: "a share, such as \(example)") { text in
                ChaosText.percent(text, in: -90...90).flatMap { $0 == 0 ? nil : .percent($0) }
            }
        case .factor(let example):
            let factor = try section.value("by", expecting: "2x to 20x, such as \(example)") {
                text -> Int? in
                guard text.hasSuffix("x"), let number = Int(text.dropLast()),
                    (2...20).contains(number)
                else { return nil }
                return number
            }
            guard factor * load.paymentsInTenSeconds <= peakMax * 10 else {
                throw section.failure(
                    "by", "more than \(peakMax) payments a second would come",
                    remedy: "lower it, or load.rate")
            }
            return .factor(factor)
        case .rate(let example):
            return try section.value("by", expecting: "1KB/s and more, such as \(example)") {
                text in
                guard text.hasSuffix("KB/s"), let number = Int(text.dropLast(4)),
                    (1...100_000).contains(number)
                else { return nil }
                return .kilobytesPerSecond(number)
            }
        }
    }

    // MARK: What has to hold

    private static func readHypothesis(
        _ root: ConfigurationSection
    ) throws(CommandFailure) -> [ChaosExpectation] {
        let allAnswered = ChaosExpectation(
            probe: .answered, phase: .always, bound: ChaosBound(side: .atLeast, value: 100))
        guard root.has("hypothesis") else { return [allAnswered] }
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
