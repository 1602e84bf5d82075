import CommandKit
import Environment
import Glibc
import Journal
import Logging
import Node
import Primitives
import Settings
import Synchronization
import Transport

/// Has a node that traps leave a report in `traps` of its data folder, and set its work aside.
enum TrapReporter {
    /// A signal handler has no context of its own.
    private static let process = Mutex<NodeProcess?>(nil)
    /// A node in a crash loop must not fill its disk.
    private static let reportCountMax = 20
    /// Within the two seconds that a report has.
    private static let loopPatienceMilliseconds = 1500
    private static let isBlamed = Atomic(false)

    static func install(for node: NodeProcess) {
        let (folder, files) = (node.file.configuration.dataDirectory + "/traps", PosixFileSystem())
        // A node starts on a full disk too.
        try? files.createDirectory(folder)
        for name in ((try? files.list(folder)) ?? []).dropLast(reportCountMax) {
            try? files.remove("\(folder)/\(name)")
        }
        process.withLock { $0 = node }
        node.loop.post { ThisProcess.addSignalStack() }
        ThisProcess.reportTraps(
            to: "\(folder)/\(node.started.seconds).txt", head: "\(VersionReport())"
        ) { TrapReporter.finish(report: $0, isFailedCheck: $1 != 0) }
    }

    /// Lets a thread report the overflow of its own stack.
    static func addSignalStacks(to workers: [WorkerThread]) {
        for worker in workers { worker.submit({ ThisProcess.addSignalStack() }, then: { _ in }) }
    }

    private static func finish(report: Int32, isFailedCheck: Bool) {
        guard let node = process.withLock({ $0 }) else { return }
        defer { StandardError.flush() }
        guard !node.loop.isCurrent, let task = WorkerThread.waitingTask else {
            return blame(node.loop.isCurrent ? .current : nil, on: node, report, isFailedCheck)
        }
        node.loop.post {
            blame(task, on: node, report, isFailedCheck)
            isBlamed.store(true, ordering: .releasing)
            while true { pause() }
        }
        // The loop may be waiting for a lock that this thread holds.
        for _ in 0..<loopPatienceMilliseconds where !isBlamed.load(ordering: .acquiring) {
            usleep(1000)
        }
    }

    /// - Parameter task: nil off the loop.
    private static func blame(
        _ task: TaskNumber?, on node: NodeProcess, _ report: Int32, _ isFailedCheck: Bool
    ) {
        let keeper = node.node.aside
        let work = task.flatMap { task in keeper.onLoop { $0.setAsideTrappedWork(of: task) } }
        let line = "\nwork            \(work ?? "unnamed")\n"
        _ = write(report, line, line.utf8.count)
        // After a fault of memory, nothing that this process holds is sent any more.
        guard work != nil, isFailedCheck else { return }
        keeper.onLoop { $0.tellLastWords() }
        // The reset of a connection with unread input drops the bytes that have not left yet.
        usleep(50_000)
    }

    static func log(_ notice: WorkNotice, to logger: Logger) {
        switch notice {
        case .changed(let work, let state, let node, let detail):
            let isOrdered = state == "paused" || state == "released"
            logger.log(
                level: isOrdered ? .info : .error, isOrdered ? "work \(state)" : "work set aside",
                metadata: [
                    "work": "\(work)", "state": "\(state)", "at": "\(node)", "detail": "\(detail)",
                ])
        case .failed(let work, let reason):
            logger.error("work failed", metadata: ["work": "\(work)", "reason": "\(reason)"])
        case .fileFailed(let reason):
            logger.error("file of set-aside work failed", metadata: ["reason": "\(reason)"])
        }
    }
}
