import CommandKit
import ConfigText
import Gateway
import Glibc
import Insight
import Lake
import Logging
import Primitives
import Remote
import Topology

/// Moves rows from a node into the lake. Rows and positions are one commit, which fails if another
/// exporter was first. After any error a new value goes on from what the lake has.
struct LakeExporter {
    /// The facts that outlast an error.
    struct Tally {
        /// The next commit replaces all rows.
        var rebuilds: Bool
        var rowCount = 0
    }

    /// The last ask for a range of slots, and the time of the next one within a round.
    private struct Pace {
        var askedAt: ContinuousClock.Instant
        var due: ContinuousClock.Instant?
        var isSilent = false
    }

    private(set) var tally: Tally
    private let source: LakeSource
    private let logger: Logger
    private var writer: LakeWriter
    private var progress: ExportProgress
    private var rows = ChangeRows()
    private var paces: [Slot: Pace] = [:]

    /// Rows that wait in memory.
    private static let rowCountMax = 100_000
    /// A busy shard is asked after about so many changes, whose payments it still has in memory.
    private static let changeCountWanted = 500
    /// The time for which a single export waits for a leader.
    private static let patience = Duration.seconds(30)

    init(_ source: LakeSource, _ tally: Tally, _ logger: Logger) throws {
        (self.source, self.tally, self.logger) = (source, tally, logger)
        writer = try source.site.openWriter()
        progress = try source.progress(tally.rebuilds ? [] : writer.state.position)
    }

    /// Returns once the lake has all that was committed before the call.
    mutating func catchUp() throws {
        var (place, heardAt) = (0, ContinuousClock.now)
        while place < progress.count {
            switch try read(place) {
            case .success(let batch) where !batch.isComplete:
                heardAt = .now
                Self.sleep(until: pace(place)?.due ?? .now)
            case .failure(.expired): place = 0
            case .failure(.unavailable):
                guard ContinuousClock.now - heardAt < Self.patience else {
                    try commit()
                    throw CommandFailure(
                        .tryAgain,
                        "the shard of the slots \(progress.ask(place).slots) does not answer",
                        remedy: "check the nodes: sunny cluster status")
                }
                Self.sleep(until: .now + .milliseconds(200))
            case .success, .failure: (place, heardAt) = (place + 1, .now)
            }
        }
        try commit()
    }

    /// Asks all shards and commits; then follows the busy ones until the period ends.
    mutating func runRound(of period: Duration) throws {
        var place = 0
        while place < progress.count {
            if case .failure(.expired) = try read(place) { place = 0 } else { place += 1 }
        }
        try commit()
        let end = ContinuousClock.now + period
        while ContinuousClock.now < end {
            let waiting = (0..<progress.count).compactMap { place in
                pace(place)?.due.map { ($0, place) }
            }
            guard let (due, place) = waiting.min(by: <), due < end else { break }
            Self.sleep(until: due)
            _ = try read(place)
        }
        Self.sleep(until: end)
    }

    private func pace(_ place: Int) -> Pace? { paces[progress.ask(place).slots.first] }

    private mutating func read(_ place: Int) throws -> Result<ChangeReply.Batch, ChangeReply.Gap> {
        let (before, last) = (progress.ask(place).position, pace(place))
        var next = Pace(askedAt: .now)
        let reply = try source.advance(&progress, at: place)
        switch reply.result {
        case .success(let batch):
            do { try rows.add(batch.rows) } catch { throw source.unreadable }
            if !batch.isComplete {
                // Payments share the node's reading thread, and keep half of its time.
                next.due = .now + (ContinuousClock.now - next.askedAt)
            } else if let last, let before, batch.position.next > before.next {
                let each = (next.askedAt - last.askedAt) / (batch.position.next - before.next)
                next.due = next.askedAt + max(each * Self.changeCountWanted, .milliseconds(100))
            }
        case .failure(.otherHistory): throw source.otherHistory
        case .failure(.expired):
            logger.warning(
                "changes expired; rebuilding the lake", metadata: ["slots": "\(reply.slots)"])
            (progress, rows, tally.rebuilds) = (ExportProgress(), ChangeRows(), true)
        case .failure(.unavailable):
            next.isSilent = true
            if last?.isSilent != true {
                logger.warning("shard not reached", metadata: ["slots": "\(reply.slots)"])
            }
        case .failure(.abroad), .failure(.notBegun): break
        }
        paces[reply.slots.first] = next
        if rows.count >= Self.rowCountMax { try commit() }
        return reply.result
    }

    private mutating func commit() throws {
        let position = progress.encoded
        if position != writer.state.position || tally.rebuilds {
            try writer.commit(
                rows.tables.filter { $0.count > 0 }, erased: rows.erased, position: position,
                replacesAll: tally.rebuilds, now: CivilClock.now)
            tally = Tally(rebuilds: false, rowCount: tally.rowCount + rows.count)
            logger.log(
                level: rows.count >= Self.rowCountMax ? .info : .debug, "rows committed",
                metadata: ["rows": "\(rows.count)", "total": "\(tally.rowCount)"])
            rows = ChangeRows()
        }
        progress.noteStored()
        try writer.tidy(now: CivilClock.now)
    }

    static func sleep(until end: ContinuousClock.Instant) {
        while case let left = (end - .now).wholeMilliseconds, left > 0 {
            usleep(UInt32(min(left, 60_000)) * 1000)
        }
    }
}
