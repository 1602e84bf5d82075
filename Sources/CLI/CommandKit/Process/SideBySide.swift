import Foundation
import Synchronization

extension Collection where Element: Sendable {
    /// Maps each element on a new thread, at most `jobs` at a time, and keeps their order.
    package func mapSideBySide<Output: Sendable>(
        jobs: Int, _ body: @escaping @Sendable (Element) throws -> Output
    ) throws -> [Output] {
        let results = Results<Output>()
        let free = DispatchSemaphore(value: jobs)
        let running = DispatchGroup()
        for (place, element) in enumerated() {
            free.wait()
            running.enter()
            Thread.detachNewThread {
                let result = Result { try body(element) }
                results.byPlace.withLock { $0[place] = result }
                free.signal()
                running.leave()
            }
        }
        running.wait()
        return try results.byPlace.withLock { $0 }.sorted { $0.key < $1.key }
            .map { try $0.value.get() }
    }
}

private final class Results<Output: Sendable>: Sendable {
    let byPlace = Mutex([Int: Result<Output, any Error>]())
}
