import Cluster
package import Environment
package import Filings
package import Gateway
package import Payments
package import Primitives
import Queries
import StateStore
import Topology

/// Asks a merchant's leader for the next lines of a report to an authority. It may be repeated.
/// From version 16 of the cluster on.
package struct FilingAsk: Hashable, Sendable {
    package let owner: MerchantMode
    fileprivate let stretch: Range<ListPosition>

    /// - Parameter cursor: a portion's `next`, or at first the start's milliseconds and a dot.
    package init?(_ owner: MerchantMode, from cursor: String, until end: Timestamp) {
        let parts = cursor.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2, let start = Int64(parts[0]), start >= 0, start < end.milliseconds,
            parts[1].isEmpty
                || BalanceTransactionID(String(parts[1].dropLast())) != nil
                    && parts[1].last == "!"
        else { return nil }
        self.owner = owner
        let first = ListPosition(created: start, id: String(parts[1]))
        stretch = first..<ListPosition(created: end.milliseconds, id: "")
    }

    /// Payments wait for the reading thread, so a portion takes several short turns.
    private static let turnCount = 8
    private static let turnLineCount = 256

    fileprivate func read(in shard: ShardGateway, deadline: MonotonicInstant) async
        -> FilingPortion?
    {
        var (portion, rest) = (FilingPortion(), stretch)
        let (replica, waitEnd) = (shard.replica, shard.halfway(to: deadline))
        for _ in 0..<Self.turnCount where !rest.isEmpty {
            let part = await replica.read(
                SearchList(.transaction, of: owner), rest, limit: Self.turnLineCount,
                isUpwards: true
            ) { objects, end in
                var lines: [FilingLine] = []
                for case (_, .transaction(let one)) in objects {
                    lines.append(FilingLine(one, isFraud: \.isReportedAsFraud))
                }
                return (lines, end)
            }
            guard let (lines, end) = part else { return nil }
            portion.lines += lines
            rest = end..<rest.upperBound
            await shard.spend(WorkBudget.steps(forRows: lines.count), for: owner, until: waitEnd)
        }
        portion.next = rest.isEmpty ? nil : Self.cursor(rest.lowerBound)
        // All merchants begin test mode with the same account.
        let accounts = await replica.plan(of: owner).accounts.filter {
            $0.stem != owner.merchant.stem
        }
        let preferred = [RateTable.euro, nil].flatMap { one in
            accounts.filter { $0.currency == one }
        }
        portion.account = (preferred + accounts).first?.number
        // Read last, so that it covers a removal during the reading.
        portion.removedThrough = await replica.carried(of: owner).removedThrough
        return portion
    }

    private static func cursor(_ position: ListPosition) -> String {
        "\(position.created).\(position.id)"
    }
}

extension FilingAsk: ServiceAsk {
    package typealias Answer = FilingPortion
    package static let tag: [UInt8] = [0xD6]

    package func encode(to writer: inout ByteWriter) {
        let end = Timestamp(milliseconds: stretch.upperBound.created)
        writer.fields(owner, Self.cursor(stretch.lowerBound), end)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard
            let ask = Self(try reader.field(), from: try reader.field(), until: try reader.field())
        else { throw .invalid(what: "cursor of a report", offset: start) }
        self = ask
    }
}

package actor FilingService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    /// Nil unless the merchant's rows were here throughout. After a restore they are incomplete
    /// until the shard opens.
    package func answer(_ ask: FilingAsk, deadline: MonotonicInstant) async -> FilingPortion? {
        let slot = ask.owner.merchant.stem.slot
        guard await shard.confirmLeadership(), shard.holds(slot), await !shard.isClosed,
            let portion = await ask.read(in: shard, deadline: deadline)
        else { return nil }
        return await shard.replica.servedSlots()?.contains(slot) == true ? portion : nil
    }
}

extension GatewayRouter {
    /// Nil without an answer.
    package func answer(_ ask: FilingAsk, deadline: MonotonicInstant) async -> FilingPortion? {
        guard clusterVersion.supports(.rulePacks) else { return nil }
        let shard = shards.shard(of: ask.owner.merchant.stem.slot)
        return await within(deadline, else: nil) { await shard.ask(ask, deadline: deadline) }
    }
}
