import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import StateStore

// Finds what foreign files leave out.
extension Treasury {
    /// A file is read at 2,000 lines a second, by whichever node: it does not stand still so long.
    private static let stallMilliseconds: Int64 = 3_600_000

    func sweepInbox() async {
        guard sources.contains(where: { $0.makeReader != nil }),
            shard.host.clusterVersion.supports(.foreignFiles)
        else { return }
        var transfers: [Transfer] = []
        await forEachOpen(.progress) { treasury, aggregate in
            switch aggregate {
            case .money(.inbox(.transfer(let one))):
                if transfers.count < TransferMatcher.openCountMax { transfers.append(one) }
            case .money(.inbox(.arrival(let file))):
                await treasury.inLane { await $0.reportIfStalled(file) }
            default: break
            }
        }
        await TransferMatcher(treasury: self).match(transfers)
        for source in sources where source.mapping != nil { await RowCounter.sweep(source, self) }
        for source in sources where source.collectsDebits { await pairBreaks(of: source) }
    }

    /// Ends the breaks of a debit's credit and return. Suspense has both sums, so nothing moves.
    private func pairBreaks(of source: ClearingSource) async {
        var waiting: [String: [ClearingBreak]] = [:]
        for found in await shard.openBreaks() where found.source == source.name && found.isOfLine {
            guard PaymentID(found.subject) != nil, let sum = found.difference?.minorUnits else {
                continue
            }
            guard let other = waiting["\(found.subject) \(-sum)"]?.popLast() else {
                waiting["\(found.subject) \(sum)", default: []].append(found)
                continue
            }
            await inLane { treasury in
                var rows: [MoneyRow] = []
                for var one in [other, found] {
                    guard await treasury.replica.clearingBreak(one.id) == one else { return }
                    one.explain("\(other.id) and \(found.id) cancel out")
                    rows.append(.break(one))
                }
                await treasury.store(rows)
            }
        }
    }

    private func reportIfStalled(_ file: Arrival) async {
        guard let source = sources.first(where: { $0.name == file.source }),
            file.moved.advanced(byMilliseconds: Self.stallMilliseconds)
                < shard.clock.now(isLive: source.isLive),
            await replica.inboxRow(InboxRow.arrival(file).id) == .arrival(file),
            await replica.clearingBreak(file.id) == nil
        else { return }
        var cursor = await replica.cursor(of: source.name)
        file.leave(&cursor)
        await store([.cursor(cursor)])
        await report(
            file.id, .file, source, subject: file.name,
            "it was begun, and not read to its end; put it back into the folder")
    }
}
