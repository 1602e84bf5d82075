// The orders of a bench to its members on their standard input, and their answers on their standard
// output: one line of JSON each, an answer to each order.

/// The work of a member.
enum BenchOrder: Codable {
    /// Report the progress.
    case look
    /// Propose as much as is committed, with so many entries under way, for so long.
    case saturate(inFlight: Int, seconds: Double)
    /// Propose at this rate, whatever is committed, for so long.
    case pace(perSecond: Double, seconds: Double)
    /// Read the shard's state, one query after the other, for this time.
    case read(seconds: Double)
    /// Propose an entry as soon as it leads, and remember when it was committed.
    case watch
}

/// A member's progress, and its counts since its start.
struct BenchLook: Codable {
    var isServing = false
    var holdsLease = false
    var appliedIndex: UInt64 = 0
    var syncs = 0
    var journalBytes = 0
    var journalEntries = 0
    var frames = 0
    var frameBytes = 0
    var statements: UInt64 = 0
    /// Of this process, all threads.
    var processorMicroseconds: Int64 = 0
    /// The commit time of the entry for `watch`, by the boot-time clock.
    var firstCommitNanoseconds: Int64?
}

/// The result of a load.
struct BenchLoadReport: Codable {
    /// Entries committed, or reads answered, while it was counted.
    var count = 0
    var seconds = 0.0
    /// Proposals, or reads, that were refused or lost.
    var failureCount = 0
    /// From the proposal to its outcome.
    var p50Microseconds = 0.0
    var p99Microseconds = 0.0

    var perSecond: Double { seconds > 0 ? Double(count) / seconds : 0 }
}

/// A member's answer.
enum BenchAnswer: Codable {
    case look(BenchLook)
    case load(BenchLoadReport)
    case watching
    /// It cannot do it; why.
    case failed(String)
}
