import Cluster
package import Environment
package import Gateway
package import Payments
package import Primitives
import Records
import StateStore
import Topology

/// Looks after the cards that processors keep: brings them in, follows their changes, and removes
/// those that the gateway has saved and no longer uses.
package actor StoredCardService: StoredCardRole, CommandService, CustomerDependent, AnsweringService
{
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    package nonisolated var dueKinds: [RecordKind] { [.storedCard, .cardRelease] }

    private nonisolated let shard: ShardGateway
    private let remover: CardRemover
    private let updater: CardUpdater
    /// False in a restored shard that is closed, which must remove nothing.
    private var isOpen = false

    package init(_ shard: ShardGateway) {
        (self.shard, loop) = (shard, shard.loop)
        (remover, updater) = (CardRemover(shard), CardUpdater(shard))
    }

    package func open() { isOpen = true }

    /// Begins a removal without the wait for the scheduler's next tick.
    package nonisolated func committed(_ events: [ShardEvent]) {
        guard events.contains(where: { $0.mayReleaseCard }), onLoop({ $0.isOpen }) else { return }
        shard.services.first(Scheduler.self)?.onLoop { $0.beginPass(retriesAll: false) }
    }

    package func perform(due id: RecordID) async {
        switch await shard.replica.record(id) {
        case .storedCard(let entry)?: await remover.remove(entry)
        case .cardRelease(let order)?: await CardReleases(shard: shard).perform(order)
        default: await remover.forget(PaymentMethodID(stem: id.stem))
        }
    }

    package func run(_ command: ObjectCommand, in context: CommandContext) async -> CommandReply? {
        guard case .storedCard(let command) = command else { return nil }
        shard.host.noteInUse(.cardReferences)
        switch command {
        case .bringIn(let link, let name, let billing, let metadata):
            return await CardImport(link: link, name: name, billing: billing, metadata: metadata)
                .run(in: context)
        case .addNumber(let number):
            return await context.commit(AddNumber(number: number))
        case .redeemToken(let id, let update):
            shard.host.noteInUse(.planIDs)
            return await context.commit(RedeemToken(id: id, update: update))
        }
    }

    package func releasingCards(of owner: MerchantMode) async -> [ShardEvent] {
        await CardReleases(shard: shard).order(for: owner, nil)
    }

    package func lanes(for _: CustomerEnd, of _: MerchantMode) -> [Lane] { [] }

    package func facts(for end: CustomerEnd, of owner: MerchantMode) async -> [ShardEvent] {
        // The other ends erase each card, which orders its removal.
        guard case .deletion(let customer) = end else { return [] }
        return await CardReleases(shard: shard).order(for: owner, customer)
    }

    package func answer(_ notice: CardNotice, deadline: MonotonicInstant) async -> CardReceipt? {
        guard shard.serves(notice.slots.first), shard.serves(notice.slots.last),
            await shard.confirmLeadership()
        else { return nil }
        guard isOpen else { return CardReceipt(isTaken: false) }
        return CardReceipt(isTaken: await updater.take(notice, deadline: deadline))
    }

    package func addBacklog(to backlog: inout GatewayBacklog) async {
        backlog.add(.cardRemoval, failingFor: remover.onLoop { $0.longestFailure })
    }
}

extension ShardEvent {
    fileprivate var mayReleaseCard: Bool {
        switch self {
        case .recordChanged(.method(let method), _), .methodCreated(let method):
            method.keptReference == nil && method.instrument.card?.custody ?? .vault != .vault
        case .recordChanged(.cardRelease, _): true
        case .erased(let rows): rows.contains { $0.key(in: GroupID(0)).kind == .method }
        default: false
        }
    }
}
