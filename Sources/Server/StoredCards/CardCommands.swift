import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import Records

/// Brings in a card that the merchant has saved at its processor. Loop only.
struct CardImport {
    let link: String
    let name: StoredCardName
    let billing: BillingDetails
    let metadata: Metadata

    /// Asks the processor before it takes a lane. A refusal from there is not stored under the
    /// caller's key, so that a retry asks again.
    func run(in context: CommandContext) async -> CommandReply {
        do {
            let card = try await read(in: context)
            return await context.commit(BringInCard(order: self, card: card))
        } catch {
            return .outcome(.refused(error, nil), replayOf: nil)
        }
    }

    private func read(in context: CommandContext) async throws(Refusal) -> ProcessorCard {
        let (directory, owner) = (context.shard.routing.directory, context.owner)
        guard let options = directory.cardLink(link, isLive: owner.isLive) else {
            throw .object(.storedCard(.noSuchLink))
        }
        guard options.payee == .merchant else { throw .object(.storedCard(.sharedAccount)) }
        guard await directory.hasCredential(at: link, of: owner.merchant) else {
            throw .object(.storedCard(.noCredential))
        }
        let order = StoredCardOrder(.read(name), account: owner.merchant)
        switch await ProcessorCards(context.shard).send(order, to: link, isNew: true) {
        case .found(let card): return card.with(stored: name).fingerprinted(for: owner.merchant)
        case .gone: throw .object(.storedCard(.notAtProcessor))
        case .unknown: throw .object(.storedCard(.processorSilent))
        }
    }
}

/// Makes the method, unless the merchant has one for the card: a second could be given to another
/// customer, or be left without its card by the removal of the first.
private struct BringInCard: RecordCommand {
    let order: CardImport
    let card: ProcessorCard

    func lanes(in context: CommandContext) -> [Lane] {
        [.record(CardTrail(order.name, of: context.owner).id), .settings(context.owner.merchant)]
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (shard, owner) = (context.shard, context.owner)
        // At any link, as two links may lead to one account.
        let known = await shard.replica.storedCards(named: order.name).filter { $0.owner == owner }
        if let entry = known.first(where: { $0.released == nil }) {
            throw .object(.storedCard(.known(entry.method)))
        }
        guard known.isEmpty else { throw .object(.storedCard(.beingRemoved)) }
        let method = PaymentMethod(
            id: PaymentMethodID(stem: shard.newStem(in: owner.merchant.stem.slot)),
            merchant: owner.merchant, isLive: owner.isLive, created: shard.clock.nextStamp(),
            instrument: .card(card.facts(at: order.link, payee: .merchant, origin: .broughtIn)),
            sealedCard: [], billing: order.billing, metadata: order.metadata)
        let trail = await CardTrail(order.name, of: owner).facts(leadingTo: method.id, in: shard)
        return .commit(trail + [.methodCreated(method)], showing: .method(method))
    }
}

/// Adds the number to a card by reference.
struct AddNumber: RecordCommand {
    let number: NewPaymentMethod

    func lanes(in context: CommandContext) async -> [Lane] {
        await context.shard.replica.lanes(ofMethod: number.id)
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let replica = context.shard.replica
        guard let method = await replica.method(number.id), method.header.owner == context.owner,
            let facts = number.instrument.card
        else { throw .noSuchPaymentMethod(number.id) }
        if let customer = method.customer, await replica.customer(customer)?.details == nil {
            throw .object(.methodWasDetached(method.id))
        }
        let next = try method.adding(facts, sealedCard: number.sealedCard)
        if let refusal = await context.shard.refusal(toStore: next) { throw refusal }
        return try .storing(.method(next))
    }
}

/// A token is a payment method already. Its second version marks it as redeemed.
struct RedeemToken: RecordCommand {
    let id: PaymentMethodID
    let update: PaymentMethodUpdate

    func lanes(in context: CommandContext) async -> [Lane] {
        await context.shard.replica.lanes(ofMethod: id)
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let method = await context.shard.replica.method(id),
            method.header.owner == context.owner, method.owner == .none, method.version == 1,
            method.metadata.isEmpty, method.instrument.card?.custody == .vault
        else { throw .noSuchPaymentMethod(id) }
        let next = MerchantRecord.method(method.applying(update))
        guard next.metadata.isWithinLimits else { throw .metadataTooLarge }
        // A new payment method has no event.
        return .commit([.recordChanged(next, told: nil)], showing: next)
    }
}
