import NIOCore

/// Runs the tasks of a connection of HTTP/2 on the thread that reads and writes it. The server
/// library would run them in Swift's pool, between that thread and the node's loop in both
/// directions.
final class ConnectionThread: TaskExecutor {
    private let eventLoop: any EventLoop

    init(_ eventLoop: any EventLoop) {
        self.eventLoop = eventLoop
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        eventLoop.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}
