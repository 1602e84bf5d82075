import CommandKit
import ConfigText
import Environment
import Glibc
import Lake
import Logging
import Node
import Settings
import Synchronization
import Telemetry
import Transport

/// A node's queue of queries. Its threads are not joined: an engine ends with the process.
final class LakeEngine: QueryEngine {
    private let engine: DuckDB
    private let loop: any NodeLoop
    private let workers: [WorkerThread]
    /// The caller of each query that runs or waits.
    private let callers = Mutex<[String]>([])
    private let outcomes: MetricRegistry.Counter
    private let logger: Logger

    /// Each running query has its own limit of memory.
    private static let runningCountMax = 2
    /// At a second each, the last still ends in time. One caller gets less than half of them.
    private static let (queryCountMax, shareMax) = (18, 8)

    /// Nil without a lake.
    init?(_ file: NodeFile, loop: any NodeLoop, metrics: MetricRegistry, logger: Logger)
        throws(CommandFailure)
    {
        outcomes = metrics.counter(
            "sunny_lake_queries_total", "Queries of charts.", labels: "outcome")
        guard let part = file.lake else { return nil }
        let engine = DuckDB(
            try LakeSite(part, jurisdiction: file.configuration.jurisdiction), part.engine,
            copy: file.configuration.dataDirectory + "/lake-copy")
        self.engine = engine
        self.loop = loop
        self.logger = logger
        do {
            workers = try (0..<Self.runningCountMax).map { _ in
                try WorkerThread(name: "lake", loop: loop)
            }
        } catch {
            throw CommandFailure(
                .unavailable, "a thread cannot be started: \(error)",
                remedy: "check the limits of this process (ulimit -a)")
        }
        if DuckDB.find(part.engine.program) == nil {
            logger.warning("lake engine not found", metadata: ["remedy": "set lake.engine"])
        }
        guard case .bucket = part.destination else { return }
        // An erasure has to reach the copy of a node that gets no queries.
        startThread {
            while true {
                try? engine.tidyCopy()
                sleep(3600)
            }
        }
    }

    func run(_ query: LakeQuery, for caller: String) async -> Result<LakeAnswer, QueryFailure> {
        let isAdmitted = callers.withLock { callers in
            let hasRoom =
                callers.count < Self.queryCountMax && callers.count { $0 == caller } < Self.shareMax
            if hasRoom { callers.append(caller) }
            return hasRoom
        }
        var result = Result<LakeAnswer, QueryFailure>.failure(.busy)
        if isAdmitted, let worker = workers.min(by: { $0.queuedCount < $1.queuedCount }) {
            let start = ContinuousClock.now
            result = await worker.run(on: loop) {
                Result { () throws(QueryFailure) in try self.engine.run(query, since: start) }
            }
            callers.withLock { if let index = $0.firstIndex(of: caller) { $0.remove(at: index) } }
        }
        switch result {
        case .success: outcomes.add(1, "answered")
        case .failure(let failure):
            outcomes.add(1, failure.code)
            if [.busy, .noLake, .noEngine].contains(failure) { break }
            logger.warning(
                "lake query failed", metadata: ["caller": "\(caller)", "reason": "\(failure)"])
        }
        return result
    }
}
