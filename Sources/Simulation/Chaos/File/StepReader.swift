import ConfigText
import Primitives

/// Reads the `steps` of a scenario file.
enum StepReader {
    /// Each step is compared with all earlier ones, and looked at twenty times a second.
    private static let stepCountMax = 500
    /// Payments a second with a spike. The simulator and one machine's processes take no more.
    private static let peakMax = 500

    static func read(
        _ root: ConfigurationSection, _ cluster: ChaosCluster, _ load: ChaosLoad
    ) throws(CommandFailure) -> [ChaosStep] {
        guard root.has("steps") else { return [] }
        let sections = try root.sections(
            "steps",
            keys: [
                "name", "fault", "target", "from", "direction", "by", "at", "after", "wait",
                "payments", "when", "for", "link", "messages", "count", "code",
            ])
        guard sections.count <= stepCountMax else {
            throw root.failure(
                "steps", "a scenario has up to \(stepCountMax) steps", remedy: "split it in two")
        }
        var steps: [ChaosStep] = []
        for section in sections {
            let step = try readStep(section, cluster, load, earlier: steps)
            // Workloads run only in virtual time, where a machine can have any faults at once.
            if load.workloads.isEmpty,
                let other = steps.first(where: { $0.excludes(step, in: cluster) })
            {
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
        guard fault.subject == .connections || !section.has("direction") else {
            throw section.failure(
                "direction", "\(fault.rawValue) has none", remedy: "leave it out")
        }
        var step = ChaosStep(
            fault, name: try readName(section) ?? "step \(earlier.count + 1)", target: target,
            from: from, direction: try section.choice("direction", else: .both),
            start: try readStart(section, load, earlier), for: try readDuration(section, fault))
        step.line = section.line ?? 0
        try readCounterpart(section, of: &step, cluster)
        if let refusal = step.refusal(cluster, load) {
            throw section.failure("fault", refusal.what, remedy: refusal.remedy)
        }
        if case .at(let time) = step.start, !step.isPermanent,
            time + step.duration > load.duration + .seconds(60)
        {
            throw section.failure(
                "for", "this lasts longer than the scenario",
                remedy: "the load ends after \(ChaosText.time(load.duration)); or write for: ever")
        }
        step.amount = try readAmount(section, fault, load)
        return step
    }

    private static func readName(_ section: ConfigurationSection) throws(CommandFailure) -> String?
    {
        guard section.has("name") else { return nil }
        // A step's chance follows from its name, so a shrunk file keeps names such as `step 3`.
        let text: String = try section.value("name", expecting: "a name") { $0 }
        if text.hasPrefix("step "), UInt16(text.dropFirst(5)) != nil { return text }
        return try section.name("name")
    }

    private static func readDuration(
        _ section: ConfigurationSection, _ fault: ChaosFault
    ) throws(CommandFailure) -> Duration {
        guard section.has("for") else {
            if fault.isMomentary || section.has("count") { return .zero }
            throw section.failure(
                "fault", "it is not said for how long", remedy: "add such as for: 5s")
        }
        guard !fault.isMomentary else {
            throw section.failure(
                "for", "\(fault.rawValue) is over at once", remedy: "leave it out")
        }
        return try section.value("for", expecting: "a time of 1ms to 60min, or ever") {
            $0 == "ever" ? ChaosStep.forever : ConfigurationSection.time($0)
        }
    }

    /// Reads the link and the messages that a step meets.
    private static func readCounterpart(
        _ section: ConfigurationSection, of step: inout ChaosStep, _ cluster: ChaosCluster
    ) throws(CommandFailure) {
        let fault = step.fault
        let keys = [
            ("link", step.meetsLink), ("count", fault.isCountable),
            ("messages", fault.isCountable && fault != .acquirerDeclining),
            ("code", fault == .acquirerDeclining || fault == .acquirerRefusing),
        ]
        for (key, isAllowed) in keys where section.has(key) && !isAllowed {
            throw section.failure(key, "this step has none", remedy: "leave it out")
        }
        if section.has("link") {
            let names = cluster.links.map(\.name)
            let name: String = try section.value(
                "link", expecting: "one of cluster.acquirers: \(names.joined(separator: ", "))"
            ) { names.contains($0) ? $0 : nil }
            step.link = name
        }
        if section.has("count") { step.count = try section.integer("count", in: 1...1_000_000) }
        if section.has("messages") {
            step.messages = try section.choice("messages") as ChaosStep.Messages
        }
        guard section.has("code") else { return }
        let code: String = try section.value("code", expecting: "a decline's code, such as 51") {
            let isPlain = $0.allSatisfy { $0.isASCII && ($0.isNumber || $0.isUppercase) }
            return isPlain && $0.count == 2 && $0 != "00" ? $0 : nil
        }
        step.code = code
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
            return fault.subject == .acquirer && key == "target" ? .acquirer : .rest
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
            guard load.paymentsInTenSeconds > 0 else {
                throw section.failure(
                    "payments", "no customers come", remedy: "raise load.rate, or name at: 5s")
            }
            return .payments(try section.integer("payments", in: 1...max(1, most)))
        default:
            let time = try section.value(
                "at", expecting: "a time in whole units, such as 5s or 1500ms", PlanTime.read)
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
        case .duration where fault.subject == .operators && !section.has("by"): return nil
        case .duration where fault == .dayEnd:
            return try section.value("by", expecting: "whole days, 1d to 400d") { text in
                guard let time = PlanTime.read(text), time > .zero,
                    time.wholeMilliseconds % 86_400_000 == 0
                else { return nil }
                return .time(time)
            }
        case .text(let example):
            return try section.value("by", expecting: "a line, such as \(example)") { text in
                text.isEmpty || text.contains(where: \.isNewline) ? nil : .text(text)
            }
        case .duration(let example):
            return try section.value("by", expecting: "a time, such as \(example)") { text in
                ConfigurationSection.time(text).map { .time($0) }
            }
        case .offset(let example):
            return try section.value("by", expecting: "a time, such as \(example)") { text in
                let isBack = text.hasPrefix("-")
                return PlanTime.read(isBack ? String(text.dropFirst()) : text)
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
}
