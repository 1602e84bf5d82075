import Clearing
import Cluster
import Connectors
import Environment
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
    /// The rows that were passed, in their order. A repeated one is named by its place in the file.
    private var passed: [(mark: RowMark, repeated: RowMark?, after: RowTally)] = []

    /// By an earlier file's label: the first day of a row that this file certainly repeats.
    private var overlaps: [String: CivilDay] = [:]
    private var changedOverlaps: Set<String> = []

    /// Payments of the portion are held meanwhile, and the reader asks again.
    private static let patience = Duration.seconds(1)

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

    /// Whether a row that is not exact has an equal one before it.
    func isDoubtful(_ mark: RowMark?) -> Bool {
        mark.map { !$0.isExact && tallies[$0.key] != nil } ?? false
    }

    /// Passes a row; false where it must not act.
    mutating func isNew(_ mark: RowMark?, at place: Int, isAwaited: Bool) -> Bool {
        guard let mark else { return true }
        var tally = tallies[mark.key] ?? RowTally(on: today)
        let isNew = tally.count(inFile: label, on: today, isAwaited: isAwaited)
        tallies[mark.key] = tally
        passed.append((mark, isNew ? nil : mark.named("\(label):\(place)"), tally))
        return isNew
    }

    /// Takes a row that is not new; true where it may still be a second movement. It is none if
    /// the two files have a row of an earlier day in common, as they then overlap for all its day.
    mutating func staysInDoubt(_ row: ForeignLine) async -> Bool {
        guard let mark = row.mark, case .acquirer(let line) = row.content, let day = line.day,
            let other = tallies[mark.key]?.file(besides: label)
        else { return false }
        if overlaps[other] == nil,
            case .mark(_, _, let text)? = await treasury.replica.inboxRow(overlap(other, day).id)
        {
            overlaps[other] = CivilDay(text)
        }
        let first = overlaps[other]
        guard mark.isExact || line.lookup != nil else { return day <= first ?? day }
        if first.map({ day < $0 }) ?? true {
            overlaps[other] = day
            changedOverlaps.insert(other)
        }
        return false
    }

    private func overlap(_ other: String, _ day: CivilDay) -> InboxRow {
        .mark(source: source.name, key: "overlap:\(label):\(other)", label: "\(day)")
    }

    /// Takes back the last row, which has to wait and so ends the portion.
    mutating func putBack(_ mark: RowMark?) { if mark != nil { passed.removeLast() } }

    /// The rows to commit with the portion. The first shard has the transfers, so it learns of
    /// repeated rows before; nil when it does not answer.
    func rows() async -> [MoneyRow]? {
        let last = Dictionary(passed.map { ($0.mark.key, $0.after) }) { $1 }
        var rows = last.sorted { $0.key < $1.key }.map { row($0.key, $0.value) }
        for other in changedOverlaps.sorted() {
            if let day = overlaps[other] { rows.append(.inbox(overlap(other, day))) }
        }
        let repeats = passed.compactMap(\.repeated).filter { $0.share.units != 0 }
        guard !repeats.isEmpty, source.isConfirmed(among: treasury.sources) else { return rows }
        guard treasury.group.rawValue != 0 else {
            return await rows
                + RowCounter(repeats, file: label, of: source, treasury).subtracting(repeats)
        }
        let answer = await treasury.shard.place.directory.view.ask(
            .inbox(source: source.name, .repeats(label: label, repeats)), of: 0,
            deadline: treasury.shard.loop.now + Self.patience)
        return answer == .inbox(.done) ? rows : nil
    }

    /// Takes repeated rows out of the file's transfers, each only once however often it is told.
    func subtracting(_ repeats: [RowMark]) async -> [MoneyRow] {
        let untold = repeats.filter { tallies[$0.key] == nil }
        let transfers = await TransferMatcher(treasury: treasury).rows(
            without: untold, file: label, of: source)
        return transfers + untold.map { row($0.key, RowTally(on: today)) }
    }

    private func row(_ key: String, _ tally: RowTally) -> MoneyRow {
        .inbox(.tally(source: source.name, key: key, tally))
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
