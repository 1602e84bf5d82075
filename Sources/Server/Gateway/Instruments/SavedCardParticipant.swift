import Payments
import Primitives
import Records

/// Gives a customer the card of an approved payment with `setup_future_usage`, and the method of
/// a processor's page the card that was entered there.
struct SavedCardParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        payment.terms.details.futureUsage != nil || payment.hasPage
    }

    /// The processor's books may approve an attempt too.
    func followsOthers(on payment: Payment) -> Bool { payment.attemptSeekingCard != nil }

    func committed(_ step: PaymentStep, in shard: ShardGateway) async {
        await shard.pageCards.seekCard(of: step.new, in: shard)
    }

    func lanes(for step: PaymentStep, in shard: ShardGateway) async -> [Lane] {
        guard let attempt = step.attemptWithCard else { return [] }
        return step.new.terms.details.customer.lanes
            + (await shard.replica.lanes(ofMethod: attempt.method.id))
    }

    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        guard let attempt = step.attemptWithCard,
            let method = await shard.replica.method(attempt.method.id)
        else { return [] }
        var customer = step.new.terms.details.customer
        if let id = customer, await shard.replica.customer(id)?.details == nil { customer = nil }
        if attempt.arrangement?.usesPage == true {
            // A restore may have carried a later version.
            guard let card = attempt.method.instrument.card, method.owner == .detached,
                method.instrument.card?.custody.reference == nil
            else { return [] }
            // A detached method's card is removed at the processor.
            let entered = method.entered(
                card, keptFor: step.new.owner(ofCardIn: attempt, hasCustomer: customer != nil),
                networkTransactionID: attempt.processor?.networkTransactionID)
            return [
                .recordChanged(
                    .method(entered), told: entered.customer.map { _ in .methodAttached })
            ]
        }
        guard let customer else { return [] }
        switch method.owner {
        case .none: break
        case .customer(let owner) where owner == customer && method.networkTransactionID == nil:
            break
        case .customer, .detached: return []
        }
        // At an ISO 8583 host that tells no ids the reference serves as the network's.
        let ready = method.setUp(
            for: customer,
            networkTransactionID: attempt.arrangement == nil && attempt.processor == nil
                ? attempt.trace.reference : attempt.processor?.networkTransactionID)
        return [
            .recordChanged(.method(ready), told: method.owner == .none ? .methodAttached : nil)
        ]
    }
}

extension PaymentStep {
    var changesCustomer: Bool { !isCommand && new.changesCustomer(with: events) }

    /// The attempt whose method may change with this step.
    fileprivate var attemptWithCard: Attempt? {
        for case .processor(.cardEntered(let number, _)) in events { return new.attempts[number] }
        guard changesCustomer, new.terms.details.futureUsage != nil, let last = new.attempts.last,
            last.arrangement?.usesPage != true
        else { return nil }
        return last
    }
}
