import Clearing
import Cluster
import Connectors
import Gateway
import Links
import Payments
import Primitives

/// Matches the sums that acquirers announce with the money that the bank has booked, in the first
/// shard. Either side may come first.
struct TransferMatcher {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }

    /// Years of unmatched transfers. Further ones wait for their turn.
    static let openCountMax = 10_000

    private func today(of source: ClearingSource) -> CivilDay {
        CivilDay(shard.clock.now(isLive: source.isLive))
    }

    /// In the API's units; as it is where those cannot express it, so that it matches nothing.
    func amount(inUnitsOf link: ClearingSource, _ given: BookAmount) -> BookAmount {
        let currencies = shard.routing.links?.options(of: link.name)?.currencies ?? .standard
        return BookAmount(given.money(in: currencies)?.minorUnits ?? given.units, given.currency)
    }

    /// In the lane. A longer version of the file replaces those that are not matched yet.
    func rows(announcing amounts: [BookAmount], file: String, of link: ClearingSource) async
        -> [MoneyRow]
    {
        guard treasury.group.rawValue == 0, link.isConfirmed(among: treasury.sources) else {
            return []
        }
        var rows: [MoneyRow] = []
        for (place, amount) in amounts.enumerated() {
            var new = Transfer(
                amount, number: place + 1, of: link.name, file: file, on: today(of: link))
            new.reduce(by: await repeatedPart(of: new))
            if let old = await stored(new), old.isOver || old.amount == new.amount { continue }
            rows.append(.inbox(.transfer(new)))
        }
        return rows
    }

    /// In the lane. Takes rows that earlier files have announced out of a file's transfers.
    func rows(without repeats: [RowMark], file: String, of link: ClearingSource) async -> [MoneyRow]
    {
        guard treasury.group.rawValue == 0, link.isConfirmed(among: treasury.sources) else {
            return []
        }
        var rows: [MoneyRow] = []
        let groups = Dictionary(grouping: repeats, by: \.transfer).sorted { $0.key < $1.key }
        for (number, marks) in groups {
            let none = Transfer(
                BookAmount(0, marks[0].share.currency), number: number, of: link.name, file: file,
                on: today(of: link))
            var transfer = await stored(none) ?? none
            guard !transfer.isOver else { continue }
            let units = marks.reduce(Int64(0)) { $0 &+ $1.share.units }
            transfer.reduce(by: units)
            let sum = await repeatedPart(of: transfer) &+ units
            rows += [.inbox(.transfer(transfer)), .inbox(.repeated(transfer: transfer.id, sum))]
        }
        return rows
    }

    private func stored(_ transfer: Transfer) async -> Transfer? {
        let row = await treasury.replica.inboxRow(InboxRow.transfer(transfer).id)
        return if case .transfer(let found)? = row { found } else { nil }
    }

    private func repeatedPart(of transfer: Transfer) async -> Int64 {
        let row = await treasury.replica.inboxRow(InboxRow.repeated(transfer: transfer.id, 0).id)
        return if case .repeated(_, let units)? = row { units } else { 0 }
    }

    /// In the lane.
    func rows(booking line: ClearingLine, at bank: ClearingSource) async -> [MoneyRow] {
        guard shard.host.clusterVersion.supports(.foreignFiles),
            let link = treasury.sources.first(where: { $0.name == line.reference }),
            link.isLive == bank.isLive, link.isConfirmed(among: treasury.sources)
        else { return [] }
        shard.host.noteInUse(.foreignFiles)
        let given = BookAmount(line.amount, line.currency)
        let amount = bank.makeReader == nil ? amount(inUnitsOf: link, given) : given
        let row = InboxRow.transfer(
            Transfer(line, amount: amount.units, at: bank.name, on: today(of: bank)))
        return await treasury.replica.inboxRow(row.id) == nil ? [.inbox(row)] : []
    }

    /// Matches the two sides, and reports those that have been unmatched for too long.
    func match(_ open: [Transfer]) async {
        let pairs = Transfer.pairs(among: open)
        for first in stride(from: 0, to: pairs.count, by: 2) {
            await replace(Array(pairs[first..<first + 2]), resolving: "its other side has come")
        }
        let matched = Set(pairs.map(\.id))
        for var one in open where !matched.contains(one.id) {
            guard let link = treasury.sources.first(where: { $0.name == one.link }),
                case let age = today(of: link).number - one.day.number,
                age > Transfer.overdueDayCount
            else { continue }
            let sum = "\(one.amount.units) \(one.amount.currency)"
            let units = one.bank == nil ? -one.amount.units : one.amount.units
            let money = BreakMoney(moved: BookAmount(units, one.amount.currency))
            await treasury.inLane { @Sendable [one] treasury in
                await treasury.report(
                    one.id, one.bank == nil ? .missingWithThem : .missingWithUs, link,
                    subject: ClearingBreak.transferSubject,
                    one.bank.map { "\($0) has booked \(sum), which no file announces" }
                        ?? "its file announces \(sum), which the bank has not booked",
                    money: money)
            }
            guard age > Transfer.openDayCount else { continue }
            // After a downtime or a jump of the clock, the other side's files may still be unread.
            let reported = await treasury.replica.clearingBreak(one.id).map { CivilDay($0.since) }
            let end = (reported ?? one.day).advanced(
                by: Transfer.openDayCount - Transfer.overdueDayCount)
            let bank = treasury.sources.first { $0.isBank && $0.isLive == link.isLive }
            let other = one.bank == nil ? bank ?? link : link
            let read = await treasury.replica.cursor(of: other.name).progress?.file.header.day
            one.isOpen = false
            if read ?? today(of: link) >= end { await replace([one], resolving: nil) }
        }
    }

    private func replace(_ transfers: [Transfer], resolving note: String?) async {
        await treasury.inLane { @Sendable treasury in
            var rows: [MoneyRow] = []
            for one in transfers {
                let row = InboxRow.transfer(one)
                guard case .transfer(let old)? = await treasury.replica.inboxRow(row.id),
                    old.isOpen,
                    old.amount == one.amount
                else { return }
                rows.append(.inbox(row))
                guard let note else { continue }
                guard let undone = await BreakDesk(treasury: treasury).undoing(one.id) else {
                    return
                }
                rows += await treasury.replica.resolution(of: one.id, note) + undone
            }
            await treasury.store(rows)
        }
    }
}
