package import Clearing
import Cluster
import Environment

/// The shard's open breaks, which chores go through twice a minute. They are read again only after
/// an entry that may have changed one. For one term.
actor OpenBreaks: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let replica: Replica<GatewayMachine>
    private var known: [ClearingBreak]?
    private var changeCount = 0

    /// Some ten megabytes.
    private static let countMax = 50_000

    init(_ replica: Replica<GatewayMachine>) { (self.replica, loop) = (replica, replica.host.loop) }

    func all() async -> [ClearingBreak] {
        if let known { return known }
        let (before, found) = (changeCount, await replica.openBreaks())
        if before == changeCount, found.count <= Self.countMax { known = found }
        return found
    }

    func committed(_ events: [ShardEvent]) {
        if events.contains(where: Self.mayChangeBreak) { forget() }
    }

    func forget() { (known, changeCount) = (nil, changeCount + 1) }

    private static func mayChangeBreak(_ event: ShardEvent) -> Bool {
        switch event {
        case .stored(let rows): rows.contains { if case .break = $0 { true } else { false } }
        case .split, .replayed: true
        default: false
        }
    }
}

extension ShardGateway {
    /// All of them, the newest first.
    package nonisolated func openBreaks() async -> [ClearingBreak] { await breaks.all() }
}
