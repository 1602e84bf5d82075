import Clearing
import Connectors
import Gateway
import Node
import Primitives
import Treasury

/// One source's foreign files, books and transfers, over all shards.
struct InboxListing {
    private(set) var files: [SettlementPage.File] = []
    private(set) var transfers: [SettlementPage.Transfer] = []
    private(set) var books: [BookAccount] = []

    /// Shards may have taken files in another order.
    private static let margin = 16

    /// - Parameter count: of the newest files, and of the newest transfers.
    init(_ source: ClearingSource, count: Int, _ node: Node) async throws(MoneyObstacle) {
        let answers = try await MoneyOperations(node).ask(
            .inbox(source: source.name, .rows(count: count + Self.margin)))
        var parts: [[String]: [Arrival]] = [:]
        for case .inbox(.rows(let rows)) in answers {
            for row in rows {
                switch row {
                case .arrival(let file):
                    parts[[file.label, file.original == nil ? "" : file.key], default: []].append(
                        file)
                case .books(let account): books.append(account)
                case .transfer(let one):
                    transfers.append(
                        SettlementPage.Transfer(
                            id: one.id, day: "\(one.day)", amount: one.amount.units,
                            currency: one.amount.currency, isConfirmed: one.match != nil))
                case .mark, .seen, .refused, .tally, .repeated: break
                }
            }
        }
        transfers = transfers.prefix(count).reversed()
        let sorted = parts.values.sorted {
            ($0[0].seen, $0[0].day, $0[0].name) < ($1[0].seen, $1[0].day, $1[0].name)
        }
        files = sorted.suffix(count).map { parts in
            let file = parts[0]
            return SettlementPage.File(
                source: source.name, number: 0, day: "\(file.day)", closesDay: file.closesDay,
                lines: file.lines.count, applied: parts.reduce(0) { $0 + $1.appliedCount },
                broken: parts.reduce(0) { $0 + $1.brokenCount },
                isRead: file.original != nil
                    || parts.count == answers.count && parts.allSatisfy(\.isDone),
                label: file.label, name: file.name, repeats: file.original,
                ignored: file.ignoredCount)
        }
    }
}
