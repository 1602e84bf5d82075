public import Primitives

/// The one thread of a node: the executor of its actors, its clock and its timers.
///
/// The real one is a libuv loop on a thread of its own; the simulated one is a queue in a seeded
/// world. All actors of a shard share a loop, so that an await between them runs inline. Members
/// that are marked "loop only" must be called on the loop.
public protocol NodeLoop: SerialExecutor, TaskExecutor {
    /// The boot-time clock, read afresh: it goes on while the machine sleeps, and never back.
    var now: MonotonicInstant { get }

    /// Civil time as this machine believes it. May jump; nothing is decided by it alone.
    var wallTime: Timestamp { get }

    /// Runs `action` on the loop once `delay` has passed, unless it is cancelled before. Loop only.
    @discardableResult
    func schedule(
        after delay: Duration, _ action: @escaping @Sendable () -> Void
    ) -> any LoopTimer

    /// Runs `action` on the loop soon. From any thread.
    func post(_ action: @escaping @Sendable () -> Void)

    /// Runs `action` once, after all ready jobs of this turn, and before the loop waits again: the
    /// place to combine the work of many into one write. Loop only.
    func atEndOfTurn(_ action: @escaping @Sendable () -> Void)
}

/// A timer that was scheduled on a loop.
public protocol LoopTimer: Sendable {
    /// Prevents the action if it has not run yet. Loop only.
    func cancel()
}

extension NodeLoop {
    /// Starts a task that stays on this loop, with its child tasks and the closures that it calls.
    /// A bare `Task` inside it does not.
    @discardableResult
    public func spawn<Value: Sendable>(
        @_inheritActorContext @_implicitSelfCapture
        _ operation: sending @escaping @isolated(any) () async -> Value
    ) -> Task<Value, Never> {
        Task(executorPreference: self, operation: operation)
    }

    /// Suspends the caller, an actor on this loop, for `duration`.
    public func sleep(for duration: Duration) async {
        await suspend { resumption in
            schedule(after: duration) { resumption.resume() }
        }
    }
}

/// A thread for work that blocks: journal writes, SQLite, PKCS#11. One piece at a time, in order.
public protocol BlockingWorker: Sendable {
    /// Runs `work` on the worker's thread and then `completion` with its result on the loop.
    /// From any thread.
    func submit<Output: Sendable>(
        _ work: @escaping @Sendable () -> Output,
        then completion: @escaping @Sendable (Output) -> Void)

    /// Runs `work` on the worker's thread while the caller, an actor on `loop`, is suspended.
    func run<Output: Sendable>(
        on loop: any NodeLoop, _ work: @escaping @Sendable () -> Output
    ) async -> Output
}

/// A task's address, hashed. Nothing iterates over these, so simulations stay repeatable.
public struct TaskNumber: Hashable, Sendable {
    public let rawValue: Int

    public init(rawValue: Int) { self.rawValue = rawValue }

    public static var current: Self { Self(rawValue: withUnsafeCurrentTask { $0?.hashValue ?? 0 }) }
}

extension BlockingWorker {
    public func run<Output: Sendable>(
        on loop: any NodeLoop, _ work: @escaping @Sendable () -> Output
    ) async -> Output {
        await loop.suspend { resumption in
            submit(work) { resumption.resume(returning: $0) }
        }
    }
}

/// Ends the process because going on would lie: a failed fsync, a broken invariant.
///
/// In simulation it crashes the simulated node. It returns so that the caller can fall silent; the
/// caller must not acknowledge anything afterwards.
public protocol NodeHalt: Sendable {
    func halt(_ reason: String)

    /// The same where every further start would end alike: the node is no member any more.
    func haltForGood(_ reason: String)
}

extension NodeHalt {
    public func haltForGood(_ reason: String) { halt(reason) }
}
