import Clearing
import Cluster
package import Connectors
package import Environment
package import Gateway
import Links
package import Payments
package import Primitives
import StateStore

/// Takes a processor's notice to its payment. It names the shard that sent the request, which
/// passes it on to its children. The shard's own rows name those, so no map can be outdated.
package actor NoticeService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let gateway: ShardGateway

    /// Time for an election and a commit. The processor repeats a notice that is not taken.
    private static let patience = Duration.seconds(3)

    package init(_ gateway: ShardGateway) { (self.gateway, loop) = (gateway, gateway.loop) }

    package func answer(_ told: LinkedNotice, deadline: MonotonicInstant) async -> NoticeReceipt? {
        // A deposed leader may lack the attempt, a later order or a child. It then has nothing to
        // commit, and would acknowledge a notice that its successor waits for.
        guard await take(told), await gateway.host.readBarrier(), gateway.mayAct else { return nil }
        return NoticeReceipt()
    }

    /// True once the notice is committed, or is about no payment.
    private func take(_ told: LinkedNotice) async -> Bool {
        guard let children = gateway.holding?.children else { return false }
        guard !children.isEmpty, await !hasAttempt(of: told) else {
            return await gateway.take(told.notice, link: told.link, account: told.account)
        }
        var isTaken = true
        for child in children {
            let deadline = gateway.loop.now + Self.patience
            if await gateway.place.directory.shard(child)?.ask(told, deadline: deadline) == nil {
                isTaken = false
            }
        }
        return isTaken
    }

    /// True also where the shard has its merchant, and so would adopt it after a restore.
    private func hasAttempt(of told: LinkedNotice) async -> Bool {
        if told.notice.reference.slot.map(gateway.holds) == true { return true }
        for merchant in [told.account, nil] {
            let source = BookSource(link: told.link, merchant: merchant)
            if let place = await gateway.indexEntry(of: told.notice.reference.attempt, at: source) {
                return gateway.holds(place.payment.stem.slot)
            }
        }
        return false
    }

}

/// A verified notice on its way to the leader of its shard. It may be repeated. From version 9 of
/// the cluster on.
package struct LinkedNotice: Hashable, Sendable {
    let notice: ProcessorNotice
    let link: String
    /// The merchant whose secret has signed it; nil for the link's own.
    let account: MerchantID?

    package init(_ notice: ProcessorNotice, link: String, account: MerchantID?) {
        self.notice = notice
        self.link = link
        self.account = account
    }
}

extension LinkedNotice: ServiceAsk {
    package typealias Answer = NoticeReceipt
    package static let tag: [UInt8] = [0xC9]

    package func encode(to writer: inout ByteWriter) { writer.fields(notice, link, account) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        notice = try reader.field()
        link = try reader.field()
        account = try reader.field()
    }
}

/// The leader's answer: the notice is committed, or is about none of its payments.
package struct NoticeReceipt: BinaryCodable, Sendable {
    init() {}
    package init(from reader: inout ByteReader) {}
    package func encode(to writer: inout ByteWriter) {}
}

package enum NoticeDelivery: Sendable {
    case committed, noSuchShard, unavailable
}

extension GatewayRouter {
    package func take(_ told: LinkedNotice, deadline: MonotonicInstant) async -> NoticeDelivery {
        let place = Int(told.notice.reference.shard)
        guard shards.indices.contains(place) else {
            let view = shards.view
            return await within(deadline, else: .unavailable) {
                await view.isSureOfLacking(place) ? .noSuchShard : .unavailable
            }
        }
        let shard = shards[place]
        let receipt = await within(deadline, else: nil) {
            await shard.ask(told, deadline: deadline)
        }
        return receipt == nil ? .unavailable : .committed
    }
}
