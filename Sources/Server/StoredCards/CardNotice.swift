import Cluster
import Environment
package import Gateway
package import Payments
package import Primitives
package import Topology

/// A verified notification's word that a card has changed, on its way to a shard's leader. It may
/// be repeated. From version 22 of the cluster on.
package struct CardNotice: Hashable, Sendable {
    let name: StoredCardName
    let link: String
    /// The merchant whose secret has signed it; nil for the link's own.
    let account: MerchantID?
    /// The slots that the shard has to serve, or the asker's map is outdated.
    let slots: SlotRange

    package init(_ name: StoredCardName, link: String, account: MerchantID?, slots: SlotRange) {
        (self.name, self.link, self.account, self.slots) = (name, link, account, slots)
    }
}

extension CardNotice: ServiceAsk {
    package typealias Answer = CardReceipt
    package static let tag: [UInt8] = [0xCC]

    package func encode(to writer: inout ByteWriter) { writer.fields(name, link, account, slots) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            try reader.field(), link: try reader.field(), account: try reader.field(),
            slots: try reader.field())
    }
}

/// The leader's answer.
package struct CardReceipt: BinaryCodable, Hashable, Sendable {
    /// Whether the card's facts are committed, or the shard has no such card.
    let isTaken: Bool

    package init(isTaken: Bool) { self.isTaken = isTaken }
    package init(from reader: inout ByteReader) throws(DecodingError) {
        isTaken = try reader.field()
    }
    package func encode(to writer: inout ByteWriter) { writer.fields(isTaken) }
}

extension GatewayRouter {
    /// Tells the shard of the merchant whose account has the card. A card in the link's own account
    /// may be any merchant's, so all shards are told. False when the processor has to repeat it.
    package func take(
        changed name: StoredCardName, at link: String, account: MerchantID?,
        deadline: MonotonicInstant
    ) async -> Bool {
        let ranges =
            account.map { [SlotRange(first: $0.stem.slot, last: $0.stem.slot)] }
            ?? shards.routed.map { shards.slots.range(of: $0.group) }
        let notices = ranges.compactMap { $0 }.map {
            CardNotice(name, link: link, account: account, slots: $0)
        }
        return await CardRelay(self).tell(notices, deadline: deadline)
    }
}

/// Sends notices side by side, once.
private actor CardRelay: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let router: GatewayRouter
    private var openCount = 0
    private var areTaken = true

    init(_ router: GatewayRouter) { (self.router, loop) = (router, router.loop) }

    func tell(_ notices: [CardNotice], deadline: MonotonicInstant) async -> Bool {
        guard !notices.isEmpty else { return false }
        openCount = notices.count
        await loop.suspend { (done: Resumption<Void>) in
            for notice in notices {
                loop.spawn { await self.tell(notice, deadline: deadline, done) }
            }
        }
        return areTaken
    }

    private func tell(_ notice: CardNotice, deadline: MonotonicInstant, _ done: Resumption<Void>)
        async
    {
        let shard = router.shards.shard(of: notice.slots.first)
        let receipt = await router.within(deadline, else: nil) {
            await shard.ask(notice, about: notice.slots.first, deadline: deadline)
        }
        (areTaken, openCount) = (areTaken && receipt?.isTaken == true, openCount - 1)
        if openCount == 0 { done.resume() }
    }
}
