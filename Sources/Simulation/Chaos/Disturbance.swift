import Primitives

/// A machine of a scenario. Nodes count from 0.
public enum ChaosMachine: Hashable, Sendable, Comparable {
    case node(Int)
    /// The counterpart of the first link.
    case acquirer
    /// That of a later link, by its place in `cluster.acquirers`.
    case counterpart(Int)

    public init(link: Int) { self = link == 0 ? .acquirer : .counterpart(link) }

    /// As logs name it.
    public var name: String {
        switch self {
        case .node(let number): "node\(number + 1)"
        case .acquirer: "acquirer"
        case .counterpart(let place): "acquirer\(place + 1)"
        }
    }
}

/// One direction of a connection.
public struct ChaosWay: Hashable, Sendable {
    public let from: ChaosMachine
    public let to: ChaosMachine

    public init(from: ChaosMachine, to: ChaosMachine) {
        self.from = from
        self.to = to
    }

    public var back: ChaosWay { ChaosWay(from: to, to: from) }
}

/// A fault with the machines that it meets: all that a back-end has to know of it.
public struct Disturbance: Hashable, Sendable {
    public let fault: ChaosFault
    /// Sorted; empty for a fault of connections, the acquirer or the load.
    public let nodes: [Int]
    /// Empty for other faults than those of connections.
    public let ways: [ChaosWay]
    public let amount: ChaosAmount?
    public let duration: Duration
    /// The place of "the acquirer" in `cluster.acquirers`.
    public let link: Int
    public let messages: ChaosStep.Messages?
    public let count: Int?
    public let code: String?

    public init(
        fault: ChaosFault, nodes: [Int] = [], ways: [ChaosWay] = [], amount: ChaosAmount? = nil,
        duration: Duration = .zero, link: Int = 0, messages: ChaosStep.Messages? = nil,
        count: Int? = nil, code: String? = nil
    ) {
        (self.fault, self.nodes, self.ways, self.amount) = (fault, nodes, ways, amount)
        (self.duration, self.link, self.messages) = (duration, link, messages)
        (self.count, self.code) = (count, code)
    }

    /// Whether it never heals.
    public var isPermanent: Bool { duration == ChaosStep.forever }

    /// The days of a `day-end`.
    public var dayCount: Int { max(1, Int(time.wholeMilliseconds / 86_400_000)) }

    /// The amount of a fault that is measured in time.
    public var time: Duration { if case .time(let time)? = amount { time } else { .zero } }

    /// In words, for logs and reports.
    public var subject: String {
        if !nodes.isEmpty { return nodes.map { "node\($0 + 1)" }.joined(separator: ", ") }
        if fault.subject == .operators { return "cluster" }
        if fault.subject == .edges { return "edge1" }
        if fault.subject == .devices { return "devices" }
        if fault.subject == .backOffice { return "back office" }
        if fault.subject == .acquirer { return ChaosMachine(link: link).name }
        guard !ways.isEmpty else { return "customers" }
        var pairs: [String] = []
        for way in ways {
            let isBoth = ways.contains(way.back)
            if isBoth, way.from > way.to { continue }
            pairs.append("\(way.from.name)\(isBoth ? "–" : "→")\(way.to.name)")
        }
        return pairs.joined(separator: ", ")
    }
}

extension SeededRandom {
    /// Numbers of its own for each name, so that a new step does not shift those of others.
    init(seed: UInt64, of name: String) {
        var random = SeededRandom(seed: seed)
        for byte in name.utf8 { random = SeededRandom(seed: random.next() ^ UInt64(byte)) }
        self = random
    }
}

extension ChaosStep {
    /// The fault at this moment; nil while no machine fits its target.
    public func disturbance(in view: ClusterView, seed: UInt64, link: Int = 0) -> Disturbance? {
        var random = SeededRandom(seed: seed, of: name)
        var nodes: [Int] = []
        var ways: [ChaosWay] = []
        switch fault.subject {
        case .nodes:
            nodes = target.nodes(in: view, &random)
            guard !nodes.isEmpty else { return nil }
        case .connections:
            ways = self.ways(in: view, link: link, &random)
            guard !ways.isEmpty else { return nil }
        case .acquirer, .clients, .operators, .edges, .devices, .backOffice: break
        }
        return Disturbance(
            fault: fault, nodes: nodes, ways: ways, amount: amount, duration: duration, link: link,
            messages: messages, count: count, code: code)
    }

    private func ways(in view: ClusterView, link: Int, _ random: inout SeededRandom) -> [ChaosWay] {
        if target.isShape { return target.ways(among: view.places.count, &random) }
        func machines(_ target: ChaosTarget) -> [ChaosMachine] {
            target == .acquirer
                ? [ChaosMachine(link: link)] : target.nodes(in: view, &random).map { .node($0) }
        }
        let near = machines(target)
        let far =
            from == .rest
            ? view.places.indices.map { .node($0) }.filter { !near.contains($0) } : machines(from)
        var ways: [ChaosWay] = []
        for one in near {
            for other in far where one != other {
                if direction != .in { ways.append(ChaosWay(from: one, to: other)) }
                if direction != .out { ways.append(ChaosWay(from: other, to: one)) }
            }
        }
        return Array(Set(ways)).sorted { ($0.from, $0.to) < ($1.from, $1.to) }
    }
}

extension Disturbance {
    /// More messages than any scenario sends.
    private static let messageCount = 1_000_000

    /// The number of messages that have met a fault, from the acquirer's answer to `status`; nil
    /// while it has none.
    public static func metCount(inAcquirerStatus lines: [String]) -> Int? {
        lines.first { $0.hasPrefix("fault ") }?.split(separator: " ").last
            .flatMap { Int($0) }.map { messageCount - $0 }
    }

    /// The line of the acquirer's control port that begins it; nil for other faults than those of
    /// its answers.
    public var acquirerCommand: String? {
        if fault == .acquirerCommand, case .text(let line)? = amount { return line }
        let (all, sales) = (messages ?? .all, messages ?? .authorization)
        let command: String? =
            switch fault {
            case .acquirerSilent: "silence \(sales)"
            case .acquirerSlow: "delay \(all) \(time.wholeMilliseconds)"
            case .acquirerLate: "late \(sales) \(time.wholeMilliseconds)"
            case .acquirerTwice: "duplicate \(all)"
            case .acquirerDeclining: "decline \(code ?? "05")"
            case .acquirerRefusing: "refuse \(messages ?? .advice) \(code ?? "96")"
            case .acquirerHangingUp: "disconnect after \(sales)"
            case .acquirerDark: "dark \(all)"
            case .acquirerStalling: "stall \(sales) \(time.wholeMilliseconds)"
            case .acquirerDropping: "disconnect before \(sales)"
            case .acquirerTruncating: "cut \(all)"
            case .acquirerUnknownStatus: "unknown-status \(sales)"
            case .acquirerOtherAmount: "other-amount \(sales)"
            case .acquirer401: "401 \(all)"
            case .acquirer429: "429 \(all)"
            case .acquirer500: "500 \(all)"
            case .acquirer502: "502 \(all)"
            case .acquirer503: "503 \(all)"
            case .noticesEarly: "notices early \(all)"
            case .noticesLate: "notices late \(all) \(time.wholeMilliseconds)"
            case .noticesTwice: "notices twice \(all)"
            case .noticesNever: "notices never \(all)"
            default: nil
            }
        return command.map { "\($0) count \(count ?? Self.messageCount)" }
    }
}
