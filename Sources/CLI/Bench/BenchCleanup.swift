import CommandKit
import Glibc
import Synchronization

/// The clean-up at the end of a bench, in order or by a signal.
final class BenchCleanup: Sendable {
    private let actions = Mutex<[@Sendable () -> Void]>([])
    private let gate: Mutex<Void> = Mutex(())

    func add(_ action: @escaping @Sendable () -> Void) {
        actions.withLock { $0.append(action) }
    }

    /// Holds off the clean-up while `body` starts something and adds its end.
    func uninterrupted<Value>(_ body: () throws -> Value) rethrows -> Value {
        var value: Value?
        try gate.withLock { _ in value = try body() }
        return value!
    }

    /// Runs `body` on a thread of its own, and cleans up after it or at a signal.
    static func around(_ body: @escaping @Sendable (BenchCleanup) throws -> Void) throws {
        let signals = Signals(SIGINT, SIGTERM, SIGHUP)
        // A killed process accepts no more input; the call's error reports it.
        signal(SIGPIPE, SIG_IGN)
        let cleanup = BenchCleanup()
        let result = Mutex<Result<Void, any Error>?>(nil)
        startThread {
            let outcome: Result<Void, any Error> = Result { try body(cleanup) }
            result.withLock { $0 = outcome }
        }
        while true {
            let number = signals.next(within: 50)
            let ended = result.withLock { $0 }
            guard number != nil || ended != nil else { continue }
            cleanup.gate.withLock { _ in
                // Newest first, each once.
                while let action = cleanup.actions.withLock({ $0.popLast() }) { action() }
                if let number { endProcess(Signals.status(of: number)) }
            }
            return try ended?.get() ?? ()
        }
    }
}
