import Cluster
package import Environment
package import Payments
package import Primitives
import Records
import StateStore

/// Asks a shard to search one page of rows for anything that depends on an account at a processor.
/// From version 26 of the cluster on.
package struct AccountUse: Hashable, Sendable {
    package enum Dependent: String, Sendable, CaseIterable, BinaryCodable {
        case nothing, move, cards, payments
    }

    package struct Answer: Sendable {
        let found: Dependent
        /// The ask for the next page.
        let next: AccountUse?
    }

    let link: String
    /// Nil for the link's own account.
    let merchant: MerchantID?
    let isLive: Bool
    /// The number of kinds of rows that are done, and the last row of the next.
    fileprivate var doneCount = 0
    fileprivate var last: String?

    package init(link: String, merchant: MerchantID?, isLive: Bool) {
        (self.link, self.merchant, self.isLive) = (link, merchant, isLive)
    }

    fileprivate func isAbout(_ link: String, _ payee: Payee?, _ owner: MerchantMode) -> Bool {
        link == self.link && owner.isLive == isLive
            && merchant == (payee == .merchant ? owner.merchant : nil)
    }
}

extension AccountUse: ServiceAsk {
    package static let tag: [UInt8] = [101]

    package func encode(to writer: inout ByteWriter) {
        writer.fields(link, merchant, isLive)
        writer.fields(doneCount, last)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            link: try reader.field(), merchant: try reader.field(), isLive: try reader.field())
        doneCount = try reader.field()
        last = try reader.field()
    }
}

extension AccountUse.Answer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(found, next) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        found = try reader.field()
        next = try reader.field()
    }
}

package actor AccountUseService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway

    /// Holds, and payments and setups that wait for their payer, are found by their timers.
    private static let kinds = [AggregateKind(.move), AggregateKind(.storedCard), .due, .setupDue]

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    package func answer(_ ask: AccountUse, deadline: MonotonicInstant) async -> AccountUse.Answer? {
        guard await shard.confirmLeadership() else { return nil }
        guard Self.kinds.indices.contains(ask.doneCount) else {
            let payments = await shard.replica.openAggregates(.payment)
            let setups = await shard.replica.openAggregates(AggregateKind(.setupIntent))
            return AccountUse.Answer(found: await search(payments + setups, ask), next: nil)
        }
        // The ids of a merchant's rows begin with its slot.
        let slot = ask.merchant.map { String($0.stem.text.prefix(3)) }
        let page = await shard.replica.page(Self.kinds[ask.doneCount], after: ask.last ?? slot) {
            (rows: $0, last: $1)
        }
        guard let page else { return nil }
        var next = ask
        next.last = page.last?.hasPrefix(slot ?? "") == true ? page.last : nil
        if next.last == nil { next.doneCount += 1 }
        return AccountUse.Answer(found: await search(page.rows, ask), next: next)
    }

    private func search(_ rows: [GatewayAggregate], _ ask: AccountUse) async
        -> AccountUse.Dependent
    {
        for row in rows {
            var (payment, setup) = (Payment?.none, SetupIntent?.none)
            switch row {
            case .record(.move(let move)) where !move.finished.isEmpty || !move.run.order.isDry:
                if ask.isAbout(move.link, .merchant, move.owner) { return .move }
            case .record(.storedCard(let card)):
                let reference = card.reference
                if ask.isAbout(reference.link, reference.payee, card.owner) { return .cards }
            case .payment(let recorded): payment = recorded.payment
            case .record(.setupIntent(let intent)): setup = intent
            case .due(let object, _?) where object.kind == nil:
                payment = await shard.replica.payment(PaymentID(stem: object.stem))
            case .due(let object, _?):
                setup = await shard.replica.setupIntent(SetupIntentID(stem: object.stem))
            default: break
            }
            if let payment {
                let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
                for one in payment.attempts
                where ask.isAbout(one.trace.link, one.arrangement?.payee, owner) {
                    return .payments
                }
            } else if let setup, let one = setup.undecided,
                ask.isAbout(one.trace.link, one.arrangement?.payee, setup.header.owner)
            {
                return .payments
            }
        }
        return .nothing
    }
}

extension GatewayRouter {
    /// The first dependent in any shard; nil when the search has not ended in time.
    package func dependent(_ first: AccountUse, by end: MonotonicInstant) async
        -> AccountUse.Dependent?
    {
        var done = Set<GroupID>()
        // A split may add a shard meanwhile.
        while let shard = shards.routed.first(where: { !done.contains($0.group) }) {
            var next: AccountUse? = first
            while let ask = next {
                guard loop.now < end else { return nil }
                let answer = await within(end, else: nil) { await shard.ask(ask, deadline: end) }
                guard let answer, answer.found == .nothing else { return answer?.found }
                next = answer.next
            }
            done.insert(shard.group)
        }
        return .nothing
    }
}
