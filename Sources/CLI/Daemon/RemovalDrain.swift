import Synchronization

/// The end of a node that is removed. It keeps its peers until it has answered its requests:
///
///     serving ── the topology's leader asks ──▶ draining ── the last answer ──▶ drained
final class RemovalDrain: Sendable {
    private enum Stage { case serving, draining, drained }

    private let stage = Mutex(Stage.serving)
    private let isProbed = Atomic(false)

    /// The time for which it still takes requests: some failed probes, if a balancer sends any.
    var notice: Duration { isProbed.load(ordering: .relaxed) ? .seconds(10) : .zero }
    var hasBegun: Bool { stage.withLock { $0 != .serving } }
    var isOver: Bool { stage.withLock { $0 == .drained } }
    /// The line for `/healthz` and `/readyz`; none while it serves.
    var faults: [String] { hasBegun ? ["removed from the cluster: ending its requests"] : [] }

    func noteProbe() { isProbed.store(true, ordering: .relaxed) }

    /// True at the first call.
    func begin() -> Bool {
        stage.withLock { stage in
            guard stage == .serving else { return false }
            stage = .draining
            return true
        }
    }

    func end() { stage.withLock { $0 = .drained } }
}
