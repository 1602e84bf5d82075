import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Links
import Primitives
import Topology

/// Closes restored shards' doubts about one account at a processor, by its list, its daily reports
/// or a batch. Each step may be repeated. Loop only.
struct WindowReader {
    private let client: BooksClient
    private let view: ShardView
    /// The open ones, by shard.
    private var doubts: [Int: Doubt] = [:]
    /// The shards that have none. No doubt begins in an open cluster.
    private(set) var certain: Set<Int> = []
    private(set) var hasAllAnswers = false

    /// Time for an election and a commit.
    private static let patience = Duration.seconds(3)
    /// Those of one entry.
    private static let recordCountMax = 32
    /// A hundred million lines: a longer list goes in circles.
    private static let partCountMax = 10_000

    init(_ client: BooksClient, _ view: ShardView, places: [Int]) async {
        (self.client, self.view) = (client, view)
        for place in places {
            let question = ClearingAsk.window(.doubts(source: "\(client.source)"))
            guard case .doubts(let found)? = await ask(question, of: place) else { continue }
            doubts[place] = found.first { $0.isOpen }
            if doubts[place] == nil { certain.insert(place) }
        }
        hasAllAnswers = doubts.count + certain.count == places.count
    }

    /// False when a shard has not answered.
    func read(at now: Timestamp, in version: ClusterVersion) async throws(BooksFault) -> Bool {
        guard client.hasNumberedReports else { return try await readList() }
        return try await readDays(
            at: now, as: version.supports(.adoptionFacts) ? .dailyReports : .records)
    }

    /// Has the shards adopt the daily reports of the window. They are large, so none is read
    /// until the last one is there or overdue.
    private func readDays(at now: Timestamp, as closer: Doubt.Closer) async throws(BooksFault)
        -> Bool
    {
        guard let oldest = doubts.values.min(by: { $0.from < $1.from }),
            let newest = doubts.values.max(by: { $0.end < $1.end })
        else { return true }
        let (first, last) = (oldest.localDays.lowerBound, newest.localDays.upperBound)
        let isNeeded = client.link.hasExternalSettlement != false
        var isOverdue = CivilDay(now.advanced(byMilliseconds: newest.lead)) > last.advanced(by: 2)
        let closing = try await client.dailyReport(of: last)
        if closing == nil, isNeeded, !isOverdue {
            isOverdue = try await client.dailyReport(of: last.advanced(by: 1)) != nil
        }
        guard closing != nil || isOverdue else { return true }
        let start = oldest.from.advanced(byMilliseconds: -Doubt.marginMilliseconds)
        var lines: [BookLine] = []
        var missing: CivilDay?
        var hasAny = false
        for offset in 0...(last.number - first.number) {
            let day = first.advanced(by: offset)
            var report = closing
            if day < last { report = try await client.dailyReport(of: day) }
            if let report {
                hasAny = true
                lines += report.filter { ($0.at ?? start) >= start }
            } else if missing == nil {
                missing = day
            }
            guard day == last || lines.count >= ProcessorBatch.lineCountMax else { continue }
            lines = Self.withoutFailed(lines).sorted { $0.kind.turn < $1.kind.turn }
            guard await give(ProcessorRecord.all(in: lines, of: client.source)) else {
                return false
            }
            lines = []
        }
        guard hasAny || isNeeded else { return true }
        if let missing { throw .unavailable("the daily report of \(missing) is missing") }
        var isDone = true
        for place in doubts.keys.sorted() { isDone = await close(at: place, by: closer) && isDone }
        return isDone
    }

    /// Each failure takes back the last row of its order, which may be sent again later.
    private static func withoutFailed(_ lines: [BookLine]) -> [BookLine] {
        var kept: [BookLine] = []
        for line in lines {
            if line.kind == .capture || line.kind == .refund {
                kept.append(line)
            } else if !line.id.isEmpty,
                let place = kept.lastIndex(where: {
                    $0.id == line.id && $0.gross.units == -line.gross.units
                })
            {
                kept.remove(at: place)
            }
        }
        return kept
    }

    /// Has the shards adopt the window's part of the processor's list, where it has one.
    private func readList() async throws(BooksFault) -> Bool {
        guard let from = doubts.values.map(\.from).min(), let end = doubts.values.map(\.end).max()
        else { return true }
        let last = end.advanced(byMilliseconds: Doubt.marginMilliseconds)
        // The parts come in any order. If they do not fit into memory together, a refund may come
        // before its payment, and the second reading finds that.
        for _ in 0..<2 {
            var rest: BookPeriod? = BookPeriod(
                start: from.advanced(byMilliseconds: -Doubt.marginMilliseconds))
            var (lines, isWhole, partCount) = ([BookLine](), true, 0)
            while let period = rest {
                partCount += 1
                guard partCount <= Self.partCountMax else { throw .unreadable("it does not end") }
                guard let part = try await client.listing(of: period) else { return true }
                // A refund has the time of its settlement, which may be long after its order.
                lines += part.lines.filter {
                    $0.reference != nil && ($0.kind == .refund || $0.at ?? last <= last)
                }
                rest = part.rest
                guard rest == nil || lines.count >= ProcessorBatch.lineCountMax else { continue }
                isWhole = isWhole && rest == nil
                lines.sort { ($0.at ?? from, $0.kind.turn) < ($1.at ?? from, $1.kind.turn) }
                guard await give(ProcessorRecord.all(in: lines, of: client.source)) else {
                    return false
                }
                lines = []
            }
            if isWhole { break }
        }
        var isDone = true
        for place in doubts.keys.sorted() { isDone = await close(at: place) && isDone }
        return isDone
    }

    /// Follows a batch that these shards have read to its end.
    func passed(_ batch: ProcessorBatch, at places: [Int]) async {
        let covered = places.filter { doubts[$0]?.isCovered(by: batch) == true }
        guard let first = covered.first, let doubt = doubts[first] else { return }
        if client.hasNumberedReports, await awaitsDays(doubt, after: batch) { return }
        for place in covered { _ = await close(at: place) }
    }

    /// Batches lack the payments that another acquirer settles. An account that may have some
    /// needs its daily reports. Any other awaits them if it has them, until `lastDay`.
    private func awaitsDays(_ doubt: Doubt, after batch: ProcessorBatch) async -> Bool {
        guard client.link.hasExternalSettlement == false else { return true }
        let hasTime = batch.day < doubt.lastDay
        for place in view.places {
            if case .breaks(let found)? = await ask(.window(.obstacles), of: place) {
                if found.contains(where: { $0.source == doubt.source }) { return true }
            } else if hasTime {
                return true
            }
        }
        guard hasTime else { return false }
        do throws(BooksFault) {
            // This day had ended in every time zone before the opening.
            return try await client.dailyReport(of: CivilDay(doubt.end).advanced(by: -2)) != nil
        } catch {
            if case .unavailable = error { return true }
            return false
        }
    }

    /// False when a shard has not committed its records.
    private func give(_ records: [ProcessorRecord]) async -> Bool {
        for place in doubts.keys.sorted() {
            // A reference names the shard that sent it, and its merchant may be in a descendant.
            let senders = sequence(first: view.shards[place].group) { view.map.parent(of: $0) }
            let numbers = Set(senders.map(\.rawValue))
            let own = records.filter { numbers.contains($0.reference.shard) }
            for start in stride(from: 0, to: own.count, by: Self.recordCountMax) {
                let part = Array(own[start...].prefix(Self.recordCountMax))
                guard await ask(.books(.adopt(part)), of: place) != nil else { return false }
            }
        }
        return true
    }

    private func close(at place: Int, by closer: Doubt.Closer = .records) async -> Bool {
        await ask(.window(.close(source: "\(client.source)", closer)), of: place) != nil
    }

    private func ask(_ ask: ClearingAsk, of place: Int) async -> ClearingAnswer? {
        await view.ask(ask, of: place, deadline: view.shards[place].loop.now + Self.patience)
    }
}
