import Clearing
import Connectors
import Environment
import Gateway
import Primitives

/// The books of a link that collects debits, for `sunny reconcile`: the statements in its folder.
/// They have no batches, as the inbox gives their lines to the shards.
actor StatementBooks: ProcessorBooks, LoopActor {
    nonisolated let source: ClearingSource
    private let exchange: ExchangeParts
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    init(source: ClearingSource, exchange: ExchangeParts, loop: any NodeLoop) {
        self.source = source
        self.exchange = exchange
        self.loop = loop
    }

    nonisolated func batch(after last: String?, since: Timestamp, send: Send) -> ProcessorBatch? {
        nil
    }

    nonisolated func listing(of period: BookPeriod, send: Send) async throws(BooksFault)
        -> BookListing?
    {
        try await bookings(in: period)
    }

    /// Its cursor counts the files. A booking that two of them have may be in two parts.
    private func bookings(in period: BookPeriod) async throws(BooksFault) -> BookListing {
        let folder = source.folder.incoming
        guard let names = try? await exchange.run({ try $0.list(folder) }).get() else {
            throw .unavailable("\(folder) cannot be listed")
        }
        // A bank's day may be the one before ours.
        let day = CivilDay(period.start).advanced(by: -1)
        var (lines, seen, rest) = ([BookLine](), Set<BookLine>(), period)
        let first = Int(period.cursor.flatMap { UInt32($0) } ?? 0)
        for (place, name) in names.sorted().enumerated().dropFirst(first) {
            guard lines.count < BookListing.pageCountMax * 100 else {
                rest.cursor = "\(place)"
                return BookListing(lines, rest: rest)
            }
            let own = await bookings(in: "\(folder)/\(name)", from: day)
            guard own.count <= ProcessorBatch.lineCountMax else {
                throw .unreadable("a file has more than \(ProcessorBatch.lineCountMax) bookings")
            }
            lines += own.filter { seen.insert($0).inserted }
        }
        return BookListing(lines)
    }

    /// A refused file has no lines here: its break reports it.
    private func bookings(in path: String, from day: CivilDay) async -> [BookLine] {
        guard let reader = source.makeReader?(),
            let revision = try? await exchange.run({ try $0.revision(of: path) }).get()
        else { return [] }
        var pass = InboxPass(path, revision: revision, ForeignScan(reader))
        var lines: [BookLine] = []
        while !pass.hasEnded, lines.count <= ProcessorBatch.lineCountMax {
            guard let next = try? await pass.next(exchange) else { return [] }
            for case .debit(let line) in next.map(\.content) {
                if let booked = line.bookLine { lines.append(booked) }
            }
        }
        return pass.scan.facts.day ?? day >= day ? lines : []
    }

    nonisolated func submit(_ evidence: DisputeEvidence, send: Send) throws(BooksFault) {
        throw .refused("a returned debit is final")
    }
}
