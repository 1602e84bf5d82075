import Cluster
import Connectors
import Environment
import Gateway
import Payments
import Primitives
import Records

/// Follows the changes that processors make to their cards. A notification only prompts a read, so
/// notifications may be late, repeated or in any order.
actor CardUpdater: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let shard: ShardGateway
    /// One read of a card at a time, or an older answer could be committed last.
    private var reading: Set<PaymentMethodID> = []

    init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    /// False when the processor has to repeat its notification.
    func take(_ notice: CardNotice, deadline: MonotonicInstant) async -> Bool {
        for entry in await shard.replica.storedCards(named: notice.name)
        where entry.released == nil && entry.reference.link == notice.link
            && entry.account == notice.account
        {
            guard await refresh(entry, deadline: deadline) else { return false }
        }
        return true
    }

    private func refresh(_ entry: StoredCardEntry, deadline: MonotonicInstant) async -> Bool {
        while !reading.insert(entry.method).inserted {
            guard loop.now < deadline, !shard.hasEnded else { return false }
            await loop.sleep(for: .milliseconds(20))
        }
        defer { reading.remove(entry.method) }
        let order = StoredCardOrder(.read(entry.reference.name), account: entry.account)
        let card: ProcessorCard?
        switch await ProcessorCards(shard).send(order, to: entry.reference.link) {
        case .found(let found): card = found.fingerprinted(for: entry.owner.merchant)
        case .gone: card = nil
        case .unknown: return false
        }
        let command = UpdateCard(entry: entry, card: card)
        guard case .outcome = await CommandContext(shard, of: entry.owner).commit(command) else {
            return false
        }
        return true
    }
}

/// Commits the result of a read.
private struct UpdateCard: RecordCommand {
    let entry: StoredCardEntry
    /// Nil for a card that the processor no longer has.
    let card: ProcessorCard?

    func lanes(in context: CommandContext) async -> [Lane] {
        await context.shard.replica.lanes(ofMethod: entry.method)
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let method = await context.shard.replica.method(entry.method),
            method.keptReference == entry.reference
        else { throw .noSuchPaymentMethod(entry.method) }
        let next: PaymentMethod?
        if let card {
            next = method.updated(to: card)
        } else if method.instrument.hasSealedNumber {
            next = method.withoutReference
        } else if method.customer != nil {
            return try await DetachMethod(id: method.id).decide(in: context)
        } else {
            return try .storing(.method(method.owned(by: .detached)), as: .methodDetached)
        }
        guard let next else { return .commit([], showing: .method(method)) }
        return try .storing(.method(next), as: .methodAutomaticallyUpdated)
    }
}
