package import Clearing
import Cluster
import Gateway
import Payments
package import Primitives
import StateStore

/// A request about a restored shard's window of doubt. From version 21 of the cluster on.
package enum WindowAsk: Hashable, Sendable {
    /// That of one source, or all.
    case doubts(source: String?)
    case close(source: String, Doubt.Closer)
}

/// Closes a shard's doubts. The waiting work finds that by itself: payouts at the next chores,
/// and an outbox at its next try.
struct WindowKeeper {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }

    /// Three weeks of a file every five minutes. With more, an operator closes the window.
    private static let fileCountMax = 6000

    /// The doubts after the request; nil when a change was not committed.
    func answer(_ ask: WindowAsk) async -> [Doubt]? {
        switch ask {
        case .doubts(nil): return shard.window.all
        case .doubts(let source?): return shard.window[source].map { [$0] } ?? []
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
            if doubt.kind != .numberedFiles, await lacksFile(for: doubt) { continue }
            _ = await close(source.name, by: .records)
        }
    }

    /// Foreign files have no numbers, so a missing or refused one does not hold up the next.
    private func lacksFile(for doubt: Doubt) async -> Bool {
        let breaks = await treasury.replica.openBreaks()
        if breaks.contains(where: { $0.kind == .file && $0.source == doubt.source }) { return true }
        // Two weeks show whether the source sends files on weekends.
        let since = doubt.time().milliseconds - 14 * CivilDay.milliseconds
        let query = AggregateQuery(
            group: shard.group, kind: .progress, owner: InboxRow.list(of: doubt.source),
            createdFrom: since, limit: Self.fileCountMax)
        var days: Set<CivilDay> = []
        for case .money(.inbox(.arrival(let file))) in await treasury.replica.list(query)
        where file.closesDay && file.isDone {
            days.insert(file.day)
        }
        return !doubt.hasAllFiles(of: days)
    }

    private func close(_ source: String, by closer: Doubt.Closer) async -> Bool {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard var doubt = shard.window[source], doubt.isOpen else { return true }
        doubt.closer = closer
        guard await shard.proposeCertainly([.backup(.doubt(doubt))]) else { return false }
        await treasury.wake()
        return true
    }
}

extension WindowAsk: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .doubts(let source): writer.fields(0, source)
        case .close(let source, let closer): writer.fields(1, source, closer)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .doubts(source: try reader.field())
        case 1: self = .close(source: try reader.field(), try reader.field())
        default: throw .invalid(what: "ask about a window of doubt", offset: start)
        }
    }
}
