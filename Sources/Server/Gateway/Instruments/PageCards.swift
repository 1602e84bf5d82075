import Cluster
import Connectors
import Environment
import Links
import Payments
import Primitives

/// Finds the card that a payment's page has saved, where the approval does not name it.
///
/// The payment says that a card is sought, so a new leader goes on with the search.
actor PageCards: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private var searching: Set<PaymentID> = []

    /// An approval waits this long for its card, so that a shop sees both at once.
    private static let patience = Duration.seconds(2)
    /// A processor that has no card after 17 minutes will not get one.
    private static let missCountMax = 10
    /// A processor that does not answer is asked for about 13 hours.
    private static let tryCountMax = 100
    private static let pauseMax = Duration.seconds(512)

    init(loop: any NodeLoop) { self.loop = loop }

    /// The facts of an approval, with the saved card if the processor names it in time.
    func completing(
        _ told: ProcessorFacts, _ operation: LinkOperation, in shard: ShardGateway
    ) async -> ProcessorFacts {
        guard let arrangement = operation.arrangement, arrangement.usesPage, operation.storesCard,
            !operation.hasHold, told.card?.stored == nil,
            shard.host.clusterVersion.supports(.cardReferences)
        else { return told }
        let caller = shard.work.presentWork
        let reading = await BoundedWait(loop: loop).value(atMost: Self.patience) {
            let mark = caller.map(shard.work.begin)
            defer { mark?.end() }
            return await Self.find(operation, in: shard)
        }
        guard case .found(let card)? = reading else { return told }
        var facts = told
        facts.card = card.completed(
            by: told.card?.facts(at: operation.trace.link, payee: arrangement.payee))
        return facts
    }

    /// Starts the search that a payment needs, unless it runs.
    func seekCard(of payment: Payment, in shard: ShardGateway) {
        guard payment.attemptSeekingCard != nil, searching.insert(payment.id).inserted else {
            return
        }
        loop.spawn {
            await shard.run(.watch(of: payment.id)) { await self.search(payment.id, in: shard) }
        }
    }

    private func search(_ id: PaymentID, in shard: ShardGateway) async {
        defer { searching.remove(id) }
        var (pause, missCount, tryCount) = (Duration.seconds(1), 0, 0)
        while true {
            await loop.sleep(for: pause)
            guard !shard.hasEnded, let payment = await shard.replica.payment(id),
                let attempt = payment.attemptSeekingCard
            else { return }
            var input: ProcessorInput? = .cardSearchEnded(attempt: attempt.number)
            (pause, tryCount) = (min(pause * 2, Self.pauseMax), tryCount + 1)
            if missCount < Self.missCountMax, tryCount <= Self.tryCountMax,
                var facts = attempt.processor,
                let operation = LinkOperation(.lookUp, about: attempt, of: payment)
            {
                switch await Self.find(operation, in: shard) {
                case .found(let card)?:
                    facts.card = card
                    input = .identified(attempt: attempt.number, facts)
                case .gone?: (input, missCount) = (nil, missCount + 1)
                case .unknown?: input = nil
                case nil: break
                }
            }
            guard let input else { continue }
            let actor = await shard.transaction(id)
            await actor.advance(.processor(input))
            await shard.passivate(actor)
            // Another attempt's card may be sought next.
            if await shard.replica.payment(id)?.attempts[attempt.number].seeksCard == false {
                (pause, missCount, tryCount) = (.seconds(1), 0, 0)
            }
        }
    }

    /// Nil where the processor has no such call.
    private static func find(_ operation: LinkOperation, in shard: ShardGateway) async
        -> StoredCardReading?
    {
        let link = operation.trace.link
        let order = StoredCardOrder(
            .find(customer: operation.newCustomerName), account: operation.account)
        let connector = shard.routing.directory.connector(of: link) as? any WebConnector
        guard connector?.storedCards?.call(for: order) != nil else { return nil }
        return await ProcessorCards(shard).send(order, to: link)
    }
}
