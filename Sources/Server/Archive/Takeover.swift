package import Primitives

/// A copy's way to the end of one shard's line of descent. Every call blocks.
///
///     begin      note where the logs of the line end
///     shut out   claim ─▶ no other claim ─▶ mark the last history ─▶ its log has not grown
///     withdraw   remove the mark and the claim
///
/// Each side writes before it reads. A starting original writes its head and then looks for the
/// mark, so it sees the mark or the copy sees the head. Two copies meet by their claims in the same
/// way, which needs no conditional write of the destination.
package struct Takeover: Sendable {
    /// The object `takeovers/HISTORY` of a copy.
    struct Record {
        /// The last archived entry of each history that had one when the copy began to adopt.
        let ends: [String]
        /// Until then no other copy opens.
        var claimedUntil = Timestamp(milliseconds: 0)
    }

    private struct Line {
        var histories: [String] = []
        var ends: [String] = []
        /// Whether the last of them names this copy as its successor.
        var isMarked = false
    }

    private let archive: ShardArchive
    private let origin: String
    private let own: String
    private let now: Timestamp

    /// Far longer than the few requests of a step. An interrupted copy delays the next one by this.
    private static let claimMilliseconds: Int64 = 60_000

    /// - Parameter own: the copy's history; empty before it has begun to adopt.
    package init(of origin: String, by own: String, in archive: ShardArchive, at now: Timestamp) {
        (self.origin, self.own, self.archive, self.now) = (origin, own, archive, now)
    }

    /// The original's history, and those of the copies that have succeeded it. Fails on any sign of
    /// life.
    package func silentHistories() throws -> [String] { try silentLine().histories }

    /// The same; from now on their logs must not grow.
    package func begin() throws -> [String] {
        let line = try silentLine()
        if try archive.takeover(by: own) == nil {
            try archive.write(Record(ends: line.ends), by: own)
        }
        return line.histories
    }

    package func shutOut() throws {
        try checkOtherClaims()
        var record = try archive.takeover(by: own) ?? Record(ends: silentLine().ends)
        record.claimedUntil = now.advanced(byMilliseconds: Self.claimMilliseconds)
        try archive.write(record, by: own)
        try checkOtherClaims()
        let line = try silentLine()
        guard !line.isMarked, let last = line.histories.last else { return }
        try archive.write(successor: own, of: last)
        guard try silentLine().isMarked else { throw Self.rival }
    }

    /// - Precondition: no shard of the copy is open.
    package func withdraw() throws {
        // A later copy's line leads through this one.
        guard try archive.successor(of: own) == nil else { throw Self.replaced }
        var (history, seen) = (origin, Set<String>())
        while seen.insert(history).inserted, let next = try archive.successor(of: history) {
            if next == own { try archive.removeSuccessor(of: history) }
            history = next
        }
        guard let record = try archive.takeover(by: own) else { return }
        try archive.write(Record(ends: record.ends), by: own)
    }

    /// The links at which the line has sent no attempt, capture or refund that its logs lack.
    package func linksArchivedFirst() throws -> Set<String> {
        var common: Set<String>?
        for history in try silentHistories()
        where try history == origin || archive.head(of: history) != nil {
            let links = Set(try archive.linksArchivedFirst(in: history))
            common = common?.intersection(links) ?? links
        }
        return common ?? []
    }

    private func silentLine() throws -> Line {
        var (line, next) = (Line(), Optional(origin))
        while let history = next, !line.histories.contains(history) {
            next = try archive.successor(of: history)
            if history == own {
                guard next == nil else { throw Self.replaced }
                line.isMarked = true
                break
            }
            line.histories.append(history)
            guard let head = try archive.head(of: history) else { continue }
            guard now >= head.silentFrom else {
                throw ArchiveError("the original still runs: it has just written to the archive")
            }
            line.ends.append("\(history)-\(head.index)")
        }
        // The copy has given ids and numbers to payments that the longer log would bring again.
        guard try own.isEmpty || archive.takeover(by: own)?.ends ?? line.ends == line.ends else {
            throw ArchiveError(
                "the original, or another copy, has run since this copy began to adopt; "
                    + "restore it again")
        }
        return line
    }

    /// A copy with a head is open, and belongs to the line.
    private func checkOtherClaims() throws {
        for (other, record) in try archive.takeovers()
        where other != own && now < record.claimedUntil {
            guard try archive.head(of: other) != nil else { throw Self.rival }
        }
    }

    private static let rival = ArchiveError(
        "another copy of this original is being opened; if that was given up, wait a minute")
    private static let replaced = ArchiveError(
        "another copy has taken over from this one, which must not open")
}

extension Takeover.Record: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(ends, claimedUntil) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        ends = try reader.field()
        claimedUntil = try reader.field()
    }
}
