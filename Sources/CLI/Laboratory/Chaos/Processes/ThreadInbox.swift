import Foundation
import Synchronization

/// Work that other threads leave for one.
final class ThreadInbox: Sendable {
    private let actions = Mutex([@Sendable () -> Void]())
    private let isFilled = DispatchSemaphore(value: 0)

    func post(_ action: @escaping @Sendable () -> Void) {
        actions.withLock { $0.append(action) }
        isFilled.signal()
    }

    /// Does blocking work on a new thread, which is in the caller's network namespace, and then
    /// goes on on the inbox's thread.
    func work<Output: Sendable>(
        _ body: @escaping @Sendable () -> Output, then: @escaping (Output) -> Void
    ) {
        let then = InboxBound(then)
        Thread.detachNewThread { [self] in
            let output = body()
            post { then.value(output) }
        }
    }

    func take() -> [@Sendable () -> Void] {
        actions.withLock { actions in
            defer { actions = [] }
            return actions
        }
    }

    /// Returns when there is something, or after that time.
    func wait(_ duration: Duration) {
        let microseconds = max(0, duration / .microseconds(1))
        _ = isFilled.wait(timeout: .now() + .microseconds(Int(microseconds)))
    }
}

/// A value of the inbox's thread that other threads carry back to it.
//
// Proof of `Sendable`: it is used only in actions of the inbox, on the thread that made it.
struct InboxBound<Value>: @unchecked Sendable {
    let value: Value

    init(_ value: Value) { self.value = value }
}
