import Foundation
import Synchronization

/// The last result of a slow read, for all viewers. It is read again only when a viewer asks, and
/// by one thread at a time.
final class SharedReading<Value: Sendable>: Sendable {
    private struct State {
        var last: (value: Value, at: ContinuousClock.Instant)?
        var begun: ContinuousClock.Instant?
        var isReading = false
    }

    private let state = Mutex(State())
    private let reading = DispatchGroup()

    /// The value, and how long ago it was read.
    var last: (value: Value, age: Duration)? {
        state.withLock { $0.last.map { ($0.value, .now - $0.at) } }
    }

    /// Begins a read, unless one began within `age`.
    func refresh(olderThan age: Duration, _ read: @escaping @Sendable () -> Value) {
        let isDue = state.withLock { state in
            guard !state.isReading, state.begun.map({ .now - $0 >= age }) ?? true else {
                return false
            }
            (state.begun, state.isReading) = (.now, true)
            reading.enter()
            return true
        }
        guard isDue else { return }
        Thread.detachNewThread { [self] in
            let value = read()
            state.withLock { ($0.last, $0.isReading) = ((value, .now), false) }
            reading.leave()
        }
    }

    /// Waits for the read in flight.
    func wait(until deadline: DispatchTime) { _ = reading.wait(timeout: deadline) }
}
