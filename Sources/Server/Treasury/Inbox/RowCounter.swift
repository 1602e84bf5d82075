import Clearing
import Cluster
import Connectors
import Gateway
import Payments
import Primitives
import StateStore

/// Finds the rows of one portion that an earlier file had. Its rows are committed with the portion,
/// so a row counts once after any crash, restore or split. In the lane.
struct RowCounter {
    private let treasury: Treasury
    private let source: ClearingSource
    private let label: String
    private let today: CivilDay
    private var tallies: [String: RowTally] = [:]
    /// The rows that were passed, in their order.
    private var passed: [(mark: RowMark, isNew: Bool, after: RowTally)] = []

    /// Reads the tallies of these marks.
    init(_ marks: [RowMark], file label: String, of source: ClearingSource, _ treasury: Treasury)
        async
    {
        (self.treasury, self.source, self.label) = (treasury, source, label)
        today = CivilDay(treasury.shard.clock.now(isLive: source.isLive))
        guard !marks.isEmpty else { return }
        treasury.shard.host.noteInUse(.breakActions)
        let empty = RowTally(on: today)
        let rows = marks.map { InboxRow.tally(source: source.name, key: $0.key, empty) }
        await treasury.replica.prefetch(rows.map { MoneyRow.inbox($0).key(in: treasury.group) })
        for row in rows {
            if case .tally(_, let key, let found)? = await treasury.replica.inboxRow(row.id) {
                tallies[key] = found
            }
        }
    }

    /// Passes a row; false where it must not act.
    mutating func isNew(_ mark: RowMark?) -> Bool {
        guard let mark else { return true }
        var tally = tallies[mark.key] ?? RowTally(on: today)
        let isNew = tally.count(inFile: label, on: today)
        tallies[mark.key] = tally
        passed.append((mark, isNew, tally))
        return isNew
    }

    /// Takes back the last row, which has to wait and so ends the portion.
    mutating func putBack(_ mark: RowMark?) { if mark != nil { passed.removeLast() } }

    func rows() async -> [MoneyRow] {
        let last = Dictionary(passed.map { ($0.mark.key, $0.after) }) { $1 }
        let repeats = passed.filter { !$0.isNew && $0.mark.share.units != 0 }.map(\.mark)
        let transfers = await TransferMatcher(treasury: treasury).rows(
            without: repeats, file: label, of: source)
        return transfers
            + last.sorted { $0.key < $1.key }.map {
                MoneyRow.inbox(.tally(source: source.name, key: $0.key, $0.value))
            }
    }

    /// Removes the tallies of rows that no file has had for long.
    static func sweep(_ source: ClearingSource, _ treasury: Treasury) async {
        let today = CivilDay(treasury.shard.clock.now(isLive: source.isLive))
        let query = AggregateQuery(
            group: treasury.group, kind: .progress, owner: InboxRow.tallies(of: source.name),
            createdThrough: today.number - RowTally.dayCount, limit: AggregateQuery.limitMax)
        var isFull = true
        while isFull {
            await treasury.enterLane()
            var names: [RowName] = []
            for case .money(let row) in await treasury.replica.list(query) {
                names.append(RowName(row.key(in: treasury.group)))
            }
            isFull = names.count == query.limit
            if !names.isEmpty, await !treasury.shard.propose([.removed(names)]) { isFull = false }
            treasury.leaveLane()
        }
    }
}
