import Cluster
import Gateway
import Payments
import Primitives
import Records

/// Commits the answer of an issuer or a processor, or the end of a challenge.
struct ConcludeSetup: RecordCommand {
    let id: SetupIntentID
    let result: SetupCommand
    /// A card that a processor's page has saved, and the page's method.
    var saved: (method: PaymentMethodID, card: CardFacts)?

    func lanes(in context: CommandContext) async -> [Lane] {
        await context.replica.lanes(ofSetup: id) + context.replica.lanes(ofMethod: saved?.method)
            + (standing(in: context).map { [$0.lane] } ?? [])
    }

    /// The standing of the setup's card, if a success would change it.
    private func standing(in context: CommandContext) async -> CardStanding? {
        guard context.shard.host.clusterVersion.supports(.cardStops),
            let intent = await context.replica.setupIntent(id), let method = intent.method,
            let found = await context.replica.standing(of: method, payingFor: intent.facts.customer)
        else { return nil }
        guard !found.isReleased else { return nil }
        if let saved = await context.replica.method(method.id),
            let completed = await EarlierDeclines(context.shard).standing(of: saved)
        {
            return completed
        }
        return found.version > 0 ? found : nil
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let shard = context.shard
        guard let intent = await shard.replica.setupIntent(id),
            case .success(let events) = await shard.decider.decide(intent, result)
        else { return .reply(.failure(.unavailable)) }
        var next = intent
        var facts: [ShardEvent] = []
        if !events.isEmpty {
            next = intent.committing(events)
            let told = next.status == intent.status ? nil : next.announcement
            facts.append(.recordChanged(.setupIntent(next), told: told))
            // The caller waits on for the next link.
            if case .processing = next.status { return .begin(facts, showing: .setupIntent(next)) }
        }
        if case .succeeded(let method, let networkID, _) = next.status, next.status != intent.status
        {
            facts += await keep(method.id, networkID, for: next.facts.customer, in: context)
            facts += await context.followSubscription(of: next)
            if var standing = await standing(in: context), context.holds([standing.lane]) {
                standing.consent()
                facts.append(standing.storing)
            }
        } else if let saved, next.undecided?.method.id != saved.method,
            let page = await shard.replica.method(saved.method), page.instrument == .processorPage
        {
            // The setup has ended without it. As a detached card it is removed at the processor.
            let unwanted = page.entered(saved.card, keptFor: .detached, networkTransactionID: nil)
            facts.append(.recordChanged(.method(unwanted), told: nil))
        }
        if let session = next.facts.session {
            facts += await shard.sessions.updateCustomer(of: session, CheckoutProgress(next))
            facts += await shard.sessions.follow(session, CheckoutProgress(next))
        }
        return .commit(facts, showing: .setupIntent(next))
    }

    /// The fact that makes a verified card ready for later payments.
    private func keep(
        _ id: PaymentMethodID, _ networkID: String?, for customer: CustomerID?,
        in context: CommandContext
    ) async -> [ShardEvent] {
        guard let stored = await context.replica.method(id) else { return [] }
        // The customer may have been deleted while the issuer was asked.
        let isWanted = (try? await context.requireCustomer(customer)) != nil
        let ready: PaymentMethod
        if let saved, stored.instrument == .processorPage {
            let owner =
                customer.map { PaymentMethod.Owner.customer($0) } ?? PaymentMethod.Owner.none
            ready = stored.entered(
                saved.card, keptFor: isWanted ? owner : .detached, networkTransactionID: networkID)
        } else if isWanted {
            ready = stored.setUp(for: customer, networkTransactionID: networkID)
        } else {
            return []
        }
        let isNew = ready.customer != stored.customer
        return [.recordChanged(.method(ready), told: isNew ? .methodAttached : nil)]
    }
}

extension ShardGateway {
    /// Concludes a setup that no caller waits for; false when that was not committed.
    @discardableResult
    func conclude(
        _ intent: SetupIntent, _ result: SetupCommand,
        saved: (method: PaymentMethodID, card: CardFacts)? = nil
    ) async -> Bool {
        let command = ConcludeSetup(id: intent.facts.id, result: result, saved: saved)
        return await CommandContext(self, of: intent.header.owner).commit(command).record != nil
    }
}
