public import Connectors
import Payments
public import Primitives
import WebWire

// The API has no statement, only the list of received Pix. A batch is one day at UTC that has ended
// by the bank's clock:
//
//   the Pix of that day                                  capture
//   that day's returns, also of Pix of earlier days      refund, chargeback
//   their sum, as the account is one at a bank already   payout

extension PixConnector: ProcessorBooks {
    /// Returns are listed under the time of their Pix. They begin within 90 days of it.
    private static let returnDayCount: Int64 = 100

    /// The Pix of one part of a listing: ten pages.
    private static let partCountMax: Int64 = 10_000

    public func batch(after last: String?, since: Timestamp, send: Send) async throws(BooksFault)
        -> ProcessorBatch?
    {
        try await read(after: last, since: since, isFormer: false, send)
    }

    public func formerBatch(after last: String?, since: Timestamp, send: Send)
        async throws(BooksFault) -> ProcessorBatch?
    {
        try await read(after: last, since: since, isFormer: true, send)
    }

    private func read(after last: String?, since: Timestamp, isFormer: Bool, _ send: Send)
        async throws(BooksFault) -> ProcessorBatch?
    {
        guard let day = last.map({ CivilDay($0)?.advanced(by: 1) }) ?? CivilDay(since) else {
            throw .unreadable("the name of a batch is its day, such as 2026-12-24")
        }
        let end = day.advanced(by: 1).start
        guard try await completeUntil(askingAbout: day.start, send) >= end else { return nil }
        let start = max(since, day.start)
        let oldest = max(since, day.advanced(by: -Self.returnDayCount).start)
        let earlier = try await list(from: oldest, through: start, onlyReturned: true, send)
        let all = earlier + (try await list(from: start, through: end, send))
        let lines = Self.lines(of: all, isFormer: isFormer).filter {
            $0.at.map(CivilDay.init) == day
        }
        let sum = lines.reduce(0) { $0 &+ $1.net.units }
        let payout = BookLine(.payout, id: "\(day)", net: BookAmount(0 &- sum, PixAmount.currency))
        return try ProcessorBatch(name: "\(day)", day: day, lines: lines + [payout])
    }

    /// A part has the Pix of some time with their refunds, and the first also those of earlier Pix.
    /// The cursor is the start of the part, in seconds.
    public func listing(of period: BookPeriod, send: Send) async throws(BooksFault) -> BookListing?
    {
        let first = Timestamp(milliseconds: period.start.seconds * 1000)
        let resumed = period.cursor.flatMap { UInt32($0) }
        let start = resumed.map { Timestamp(milliseconds: Int64($0) * 1000) } ?? first
        let end = try await completeUntil(askingAbout: start, send).pastThePresent
        var stop = end
        while stop.seconds - start.seconds > 60,
            try await isCrowded(from: start, through: stop, send)
        {
            stop = Timestamp(milliseconds: (start.seconds + stop.seconds) / 2 * 1000)
        }
        var all = try await list(from: start, through: stop, send).filter {
            $0.at.seconds >= start.seconds && $0.at.seconds < stop.seconds
        }
        if resumed == nil {
            let oldest = CivilDay(first).advanced(by: -Self.returnDayCount).start
            all += try await list(from: oldest, through: first, onlyReturned: true, send)
                .filter { $0.at.seconds < first.seconds }
        }
        // A restore has to adopt a refund that is under way, too.
        let lines = Self.lines(of: all, withPending: true).filter {
            $0.kind != .chargeback && ($0.at ?? first).seconds >= first.seconds
        }
        let rest = BookPeriod(start: period.start, cursor: "\(stop.seconds)")
        return BookListing(lines, rest: stop < end ? rest : nil)
    }

    /// Also has the results of refunds, whose callbacks may be lost.
    public func disputes(since: Timestamp, send: Send) async throws(BooksFault) -> [ProcessorNotice]
    {
        let end = try await completeUntil(askingAbout: since, send).pastThePresent
        let oldest = max(since, CivilDay(end).advanced(by: -Self.returnDayCount).start)
        return try await list(from: oldest, through: end, onlyReturned: true, send)
            .flatMap(\.notices)
    }

    public func submit(_ evidence: DisputeEvidence, send: Send) async throws(BooksFault) {
        throw .refused("the Pix API takes no evidence")
    }

    /// Each once, the oldest first: periods include both of their ends.
    private static func lines(
        of all: [ReceivedPix], withPending: Bool = false, isFormer: Bool = false
    )
        -> [BookLine]
    {
        var seen: Set<String> = []
        return all.filter { seen.insert($0.credit.id).inserted }.flatMap {
            $0.lines(withPending: withPending, isFormer: isFormer)
        }.sorted {
            ($0.at?.seconds ?? 0, $0.kind == .capture ? 0 : 1, $0.id)
                < ($1.at?.seconds ?? 0, $1.kind == .capture ? 0 : 1, $1.id)
        }
    }

    private func isCrowded(from start: Timestamp, through end: Timestamp, _ send: Send)
        async throws(BooksFault) -> Bool
    {
        let body = JSONValue(parsing: try await send(PixCall.list(from: start, through: end)).body)
        let count = body?["parametros"]["paginacao"]["quantidadeTotalDeItens"].integer ?? 0
        return count > Self.partCountMax
    }

    /// Learns the bank's time from a list without a duration.
    private func completeUntil(askingAbout time: Timestamp, _ send: Send) async throws(BooksFault)
        -> Timestamp
    {
        guard let until = try await send(PixCall.list(from: time, through: time)).completeUntil
        else { throw .unavailable("the bank's time is unknown") }
        return until
    }

    private func list(
        from start: Timestamp, through end: Timestamp, onlyReturned: Bool = false, _ send: Send
    ) async throws(BooksFault) -> [ReceivedPix] {
        guard start < end else { return [] }
        var (all, seen, page) = ([ReceivedPix](), Set<String>(), 0)
        while true {
            let answer = try await send(
                PixCall.list(from: start, through: end, onlyReturned: onlyReturned, page: page))
            let body = JSONValue(parsing: answer.body) ?? .null
            guard answer.status == 200,
                let total = body["parametros"]["paginacao"]["quantidadeTotalDeItens"].integer
            else { throw .unreadable("the answer (HTTP \(answer.status)) is no list of Pix") }
            guard total < ProcessorBatch.lineCountMax else {
                throw .unreadable("a list has \(ProcessorBatch.lineCountMax) Pix or more")
            }
            let countBefore = seen.count
            for item in body["pix"].elements
            where seen.insert(item["endToEndId"].text ?? "").inserted {
                let pix = ReceivedPix(item)
                if let pix { all.append(pix) }
                // One of other software holds up its own day, and not the hundred after it.
                let isOurs = item["txid"].text.flatMap(ProcessorReference.init) != nil
                if pix == nil, isOurs || !onlyReturned { throw .unreadable("a Pix of the list") }
            }
            if seen.count >= total { return all }
            guard seen.count > countBefore else {
                throw .unavailable("the pages have fewer Pix than they announce")
            }
            page += 1
        }
    }
}

extension Timestamp {
    /// A time later than the answer that had this as its `completeUntil`.
    fileprivate var pastThePresent: Timestamp {
        advanced(byMilliseconds: WebAnswer.liveLagMilliseconds + 60_000)
    }
}
