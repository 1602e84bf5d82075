package import Clearing
import Cluster
import Connectors
import Gateway
import Links
package import Payments
package import Primitives
import StateStore

/// A request about a restored shard's window of doubt. From version 21 of the cluster on.
package enum WindowAsk: Hashable, Sendable {
    /// That of one source, or all.
    case doubts(source: String?)
    case close(source: String, Doubt.Closer)
    /// The reasons why files or batches do not close a window, in the form of breaks.
    case obstacles
    /// The breaks, open or ended, of hosts' charges of this amount that no payment has taken.
    /// The answer is their doubts while hosts' files may bring more.
    case namelessCharges(Money, isLive: Bool)
    /// Gives the `IdentityWord`.
    case confirmIdentity(link: String)
}

/// Closes a shard's doubts. The waiting work finds that by itself: payouts at the next chores,
/// and an outbox at its next try.
struct WindowKeeper {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }

    /// Three weeks of a file every five minutes. With more, an operator closes the window.
    private static let fileCountMax = 6000
    /// An account without an external payment in a quarter counts as having none.
    private static let externalDayCount: Int64 = 90

    /// Nil when a change was not committed.
    func answer(_ ask: WindowAsk) async -> ClearingAnswer? {
        switch ask {
        case .obstacles: return .breaks(await obstacles() + obstaclesToBatches())
        case .namelessCharges(let amount, let isLive):
            return await namelessCharges(of: amount, isLive: isLive)
        case .confirmIdentity(let link):
            return await IdentityWord(treasury: treasury, link: link).give()
        case .doubts(nil): return .doubts(shard.window.all)
        case .doubts(let source?): return .doubts(shard.window[source].map { [$0] } ?? [])
        case .close(let source, let closer):
            guard await !shard.isClosed, await close(source, by: closer) else { return nil }
            return await answer(.doubts(source: source))
        }
    }

    /// Closes those of the sources whose files have passed the window's end.
    func review() async {
        guard shard.window.openCount > 0 else { return }
        for source in treasury.sources {
            guard let doubt = shard.window[source.name], doubt.isOpen,
                doubt.isCovered(by: await treasury.replica.cursor(of: source.name))
            else { continue }
            if doubt.kind != .numberedFiles, await obstacle(to: doubt) != nil { continue }
            _ = await close(source.name, by: .records)
        }
        for found in await obstacles() { await treasury.log(found) }
    }

    private func namelessCharges(of amount: Money, isLive: Bool) async -> ClearingAnswer {
        let hosts = shard.window.open.filter { $0.isLive == isLive && !$0.hasAllAttempts }
            .filter { !$0.isBank && [.numberedFiles, .foreignFiles].contains($0.kind) }
        guard hosts.isEmpty else { return .doubts(hosts) }
        let (replica, from) = (treasury.replica, shard.window.all.map(\.from).min())
        let all = await shard.openBreaks() + replica.allBreaks(areOpen: false, since: from)
        let fitting = all.filter { found in
            if case .book? = found.booking?.action { return false }
            guard case .host(let line)? = found.line, PaymentID(found.subject) == nil,
                let link = shard.routing.links?.options(of: found.source), link.isLive == isLive
            else { return false }
            return BreakMoney(line, link.currencies)?.amount == amount
        }
        return .breaks(fitting)
    }

    private func obstacles() async -> [ClearingBreak] {
        var found: [ClearingBreak] = []
        for source in treasury.sources {
            guard let doubt = shard.window[source.name], doubt.isOpen,
                let reason = await obstacle(to: doubt)
            else { continue }
            found.append(
                ClearingBreak(
                    id: source.name, kind: .file, source: source.name,
                    subject: source.folder.incoming, detail: reason, since: doubt.end))
        }
        return found
    }

    /// The accounts whose batches are known to lack payments.
    private func obstaclesToBatches() async -> [ClearingBreak] {
        var found: [ClearingBreak] = []
        for doubt in shard.window.open where doubt.kind == .books && doubt.merchant == nil {
            let directory = shard.routing.directory
            guard directory.linksWithBooks.contains(where: { $0.name == doubt.source }),
                let books = directory.connector(of: doubt.source) as? any ProcessorBooks,
                books.hasNumberedReports, let sign = await externalPayment(before: doubt)
            else { continue }
            let days = doubt.localDays
            let detail =
                "no batch closes it, as none has \(sign.subject): have the payment accounting "
                + "reports of \(days.lowerBound) through \(days.upperBound) generated, "
                + "see docs/reference/links/adyen.md"
            found.append(
                ClearingBreak(
                    id: doubt.source, kind: .file, source: doubt.source, subject: "batches",
                    detail: detail, since: doubt.end))
        }
        return found
    }

    /// The break of money that was overdue at the opening and still is, or was settled elsewhere.
    private func externalPayment(before doubt: Doubt) async -> ClearingBreak? {
        let open = await treasury.shard.openBreaks()
        for found in open where found.source == doubt.source && found.since < doubt.end {
            if found.kind == .missingWithThem, found.id.hasPrefix("txn_") { return found }
        }
        let start = CivilDay(doubt.end).advanced(by: -Self.externalDayCount).start
        let ended = await treasury.replica.allBreaks(areOpen: false, since: start)
        return ended.first { $0.source == doubt.source && $0.booking?.action == .elsewhere }
    }

    /// Nil while no file is refused, missing or overdue.
    private func obstacle(to doubt: Doubt) async -> String? {
        let cursor = await treasury.replica.cursor(of: doubt.source)
        if let obstacle = cursor.obstacle { return "file \(cursor.next.file): \(obstacle.text)" }
        // A foreign file that is missing or refused does not hold up the next.
        for found in await treasury.shard.openBreaks()
        where found.kind == .file && found.source == doubt.source {
            return "\(found.subject): \(found.detail)"
        }
        guard doubt.isCovered(by: cursor) else {
            let today = CivilDay(shard.clock.now(isLive: doubt.isLive))
            return today > doubt.lastDay.advanced(by: 1) ? "its last file is overdue" : nil
        }
        guard doubt.kind != .numberedFiles else { return nil }
        // Two weeks show whether the source sends files on weekends.
        let since = doubt.time().milliseconds - 14 * CivilDay.milliseconds
        let query = AggregateQuery(
            group: shard.group, kind: .progress, owner: InboxRow.list(of: doubt.source),
            createdFrom: since, limit: Self.fileCountMax)
        var files: [Arrival] = []
        for case .money(.inbox(.arrival(let file))) in await treasury.replica.list(query)
        where file.isDone && (file.closesDay || !file.steps.isEmpty) {
            files.append(file)
        }
        guard doubt.hasAllFiles(of: Set(files.filter(\.closesDay).map(\.day))) else {
            return "the file of a day is missing"
        }
        let start = doubt.firstDay.advanced(by: -1)
        return FileStep.gap(in: files.map { ($0.day, $0.steps) }, from: start)
            .map { "by its balance or batch number, a file of \($0) follows a missing one" }
    }

    private func close(_ source: String, by closer: Doubt.Closer) async -> Bool {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard var doubt = shard.window[source], doubt.isOpen else { return true }
        doubt.closer = closer
        if shard.host.clusterVersion.supports(.adoptionFacts) {
            doubt.closedAt = shard.clock.now(isLive: doubt.isLive)
        }
        guard await shard.proposeCertainly([.backup(.doubt(doubt))]) else { return false }
        await treasury.wake()
        return true
    }
}

extension Treasury {
    fileprivate func log(_ found: ClearingBreak) {
        guard windowObstacles.updateValue(found.detail, forKey: found.source) != found.detail
        else { return }
        let reason = "the window of doubt stays open: \(found.detail)"
        shard.onNotice(
            .foreignFileRefused(source: found.source, name: found.subject, reason: reason))
    }
}

extension WindowAsk: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .doubts(let source): writer.fields(0, source)
        case .close(let source, let closer): writer.fields(1, source, closer)
        case .obstacles: writer.fields(2)
        case .namelessCharges(let amount, let isLive): writer.fields(3, amount, isLive)
        case .confirmIdentity(let link): writer.fields(4, link)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .doubts(source: try reader.field())
        case 1: self = .close(source: try reader.field(), try reader.field())
        case 2: self = .obstacles
        case 3: self = .namelessCharges(try reader.field(), isLive: try reader.field())
        case 4: self = .confirmIdentity(link: try reader.field())
        default: throw .invalid(what: "ask about a window of doubt", offset: start)
        }
    }
}
