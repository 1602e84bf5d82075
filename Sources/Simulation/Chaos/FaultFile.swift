public import ConfigText

/// An operator's commands for the faults of a deployed cluster, each with its undo.
public struct FaultFile: Sendable {
    /// Two programs with their arguments.
    public struct Commands: Hashable, Sendable {
        public let begin: [String]
        public let undo: [String]
        /// The file and line of the two.
        public let place: String

        /// Replaces each argument that is a placeholder, such as `{node}`.
        public func filled(with values: [String: String]) -> Commands {
            Commands(
                begin: begin.map { values[$0] ?? $0 }, undo: undo.map { values[$0] ?? $0 },
                place: place)
        }
    }

    /// The time for one command. The default exceeds the 45 seconds of a graceful stop.
    public private(set) var timeout = Duration.seconds(60)
    private var entries: [ChaosFault: Commands] = [:]

    public static let guide = "docs/reference/cluster/chaos.md"

    /// Has no commands.
    public init() {}

    public init(file: String, text: String) throws(CommandFailure) {
        let root = try ConfigurationSection(
            file: file, text: text, keys: ["timeout", "faults"], guide: Self.guide)
        timeout = try root.duration("timeout", else: timeout)
        let faults = try root.section("faults", keys: ChaosFault.allCases.map(\.rawValue))
        for fault in faults.keys.compactMap(ChaosFault.init) {
            if let reason = fault.deployedObstacle {
                throw faults.failure(fault.rawValue, reason, remedy: "remove it")
            }
            guard fault.commandName == fault else {
                throw faults.failure(
                    fault.rawValue,
                    fault.commandName.map { "it uses the commands of \($0.rawValue)" }
                        ?? "the load does this itself", remedy: "remove it")
            }
            let section = try faults.section(fault.rawValue, keys: ["do", "undo"])
            entries[fault] = Commands(
                begin: try Self.read("do", of: fault, section),
                undo: try Self.read("undo", of: fault, section),
                place: faults.place(of: fault.rawValue))
        }
    }

    private static func read(
        _ key: String, of fault: ChaosFault, _ section: ConfigurationSection
    ) throws(CommandFailure) -> [String] {
        let expected = #"a program and its arguments, such as [ssh, "{node}", reboot]"#
        let words = try section.list(key, expecting: expected) { $0.utf8.contains(0) ? nil : $0 }
        guard let first = words.first?.first, first != "{", first != "-" else {
            throw section.failure(key, "it names no program", remedy: "write \(expected)")
        }
        let known = fault.placeholders
        for word in words where !known.contains(word) {
            // Within a longer argument, a name could become a part of a script.
            if let inner = known.first(where: { word.contains($0) }) {
                throw section.failure(
                    key, "\(inner) must be a whole argument",
                    remedy: #"pass it on: [sh, -c, 'echo "$1"', sh, "\#(inner)"]"#)
            }
            if word.first == "{", word.last == "}", isPlain(String(word.dropFirst().dropLast())) {
                throw section.failure(
                    key, "\(fault.rawValue) has no placeholder \(word)",
                    remedy: "it has \(known.joined(separator: ", "))")
            }
        }
        return words
    }

    /// Whether a name is one word and no option, also for the shell at the other end of `ssh`.
    public static func isPlain(_ name: String) -> Bool {
        !name.isEmpty && name.first != "-"
            && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._:-".contains($0)) }
    }

    public func commands(of fault: ChaosFault) -> Commands? {
        fault.commandName.flatMap { entries[$0] }
    }

    /// Throws unless a deployed cluster can play the scenario with these commands.
    func check(
        _ scenario: ChaosScenario, file: String, _ root: ConfigurationSection
    ) throws(CommandFailure) {
        let elsewhere = "remove it, or play it in virtual time: sunny chaos run"
        for step in scenario.steps {
            let place = "\(file):\(step.line)"
            if let reason = step.deployedObstacle {
                throw CommandFailure(.badConfiguration, reason, at: place, remedy: elsewhere)
            }
            if let name = step.fault.commandName, entries[name] == nil {
                throw CommandFailure(
                    .badConfiguration, "there are no commands for \(name.rawValue)", at: place,
                    remedy: "write them into the file of --faults; see \(Self.guide)")
            }
        }
        guard scenario.cases.isEmpty else {
            throw root.failure("cases", "a deployed cluster counts no cases", remedy: elsewhere)
        }
        let load = scenario.load
        let keys = [
            ("workloads", !load.workloads.isEmpty), ("devices", load.deviceCount > 0),
            ("subscriptions", load.subscriptionCount > 0), ("stored", load.storedMegabytes > 0),
            ("rate", load.paymentsInTenSeconds == 0),
        ]
        guard let (key, _) = keys.first(where: \.1) else { return }
        throw try root.section("load", keys: nil).failure(
            key, "a deployed cluster gets only card payments, at a rate above 0", remedy: elsewhere)
    }
}

extension ChaosStep {
    fileprivate var deployedObstacle: String? {
        if let reason = fault.deployedObstacle { return reason }
        if fault.subject == .connections, target == .acquirer || from == .acquirer {
            return "on a deployed cluster, \(fault.rawValue) is only possible between nodes"
        }
        if isPermanent { return "only virtual time checks the payments under `for: ever`" }
        guard count != nil || messages != nil || code != nil else { return nil }
        return "count, messages and code need a simulated acquirer"
    }
}

extension ChaosFault {
    /// The entry of a `FaultFile` that plays it; nil for a fault of the load.
    public var commandName: ChaosFault? {
        switch self {
        case .restart: .stop
        case .flapping: .partition
        default: subject == .clients ? nil : self
        }
    }

    fileprivate var deployedObstacle: String? {
        if subject == .operators || destroysData
            || [.upgrade, .remove, .transfer, .newAddresses].contains(self)
        {
            return "\(rawValue) has no undo, so a deployed cluster refuses it"
        }
        // Such a text is a line of the simulated acquirer's control port.
        let hasText = if case .text = measure { true } else { false }
        guard
            hasText || [.edges, .devices].contains(subject)
                || [.webhooksFailing, .webhooksHanging, .lull].contains(self)
        else { return nil }
        return "\(rawValue) needs a cluster that the harness has started"
    }

    fileprivate var placeholders: [String] {
        let places: [String] =
            switch subject {
            case .nodes: ["{node}", "{host}"]
            case .connections: ["{from}", "{from_host}", "{to}", "{to_host}"]
            case .acquirer: ["{link}"]
            default: []
            }
        return if case .nothing = measure { places + ["{id}"] } else { places + ["{id}", "{by}"] }
    }
}
