import Billing
import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records

/// Runs a customer's actions in one portal session. Each is checked against `PortalAccess` in the
/// customer's lane, and completes the session's flow in its own entry.
struct PortalActions {
    let id: PortalSessionID
    let context: CommandContext

    func run(_ action: PortalAction) async -> CommandReply {
        switch action {
        case .cancel(let subscription, _, _), .resume(let subscription):
            await change(subscription, by: action)
        case .change(let quote, _): await change(quote.choice.subscription, by: action)
        case .updateDetails(let contact, let shipping):
            await context.commit(UpdateDetails(id: id, contact: contact, shipping: shipping))
        case .beginSetup: await context.commit(BeginSetup(id: id))
        case .adoptCard: await adoptCard()
        }
    }

    private func change(_ subscription: SubscriptionID, by action: PortalAction) async
        -> CommandReply
    {
        var change = SubscriptionChange(id: id, subscription: subscription, action: action)
        change.expected = try? await change.command(in: context).command
        // A retry may find its own change. The request then waits for that one's payment, and
        // decides nothing. In any other case the condition refuses the empty update.
        let command = change.expected ?? .updateSubscription(subscription, SubscriptionUpdate())
        return await BillingRequest(context, condition: change).run(command)
    }

    /// A subscription's own card comes before the customer's, so those change too. The session
    /// comes last: until then the page asks again.
    private func adoptCard() async -> CommandReply {
        if let access = try? await context.access(id),
            let method = await context.newCard(of: access),
            let (customer, details) = await context.portalCustomer(access.session.terms.customer)
        {
            let desk = BillingDesk(context)
            var update = SubscriptionUpdate()
            update.defaultMethod = .set(method)
            for id in details.billing.subscriptions {
                guard let one: Subscription = await context.portalRecord(id.stem),
                    one.defaultMethod ?? method != method
                else { continue }
                let input = BillingInput.command(.updateSubscription(id, update))
                do { _ = try await desk.decide(input) } catch {
                    if error.kind == .busy { return .failure(.lockTimeout) }
                    // It takes no card. The page goes on showing its method.
                    continue
                }
                guard await desk.commit(input, of: customer.id) != nil else {
                    return .failure(.unavailable)
                }
            }
        }
        return await context.commit(AdoptCard(id: id))
    }
}

/// Lets the engine's decision pass only if the session allows it, at the amount that was shown.
private struct SubscriptionChange: BillingCondition {
    let id: PortalSessionID
    let subscription: SubscriptionID
    let action: PortalAction
    /// The command that the engine has got, which was made before the lanes were taken.
    var expected: BillingCommand?

    func command(in context: CommandContext) async throws(Refusal)
        -> (command: BillingCommand, access: PortalAccess)
    {
        let access = try await context.access(id)
        guard let one: Subscription = await context.portalRecord(subscription.stem) else {
            throw Refusal(.notInPortal)
        }
        var command: BillingCommand?
        switch action {
        case .cancel(_, let reason, let comment):
            command = access.canceling(one, because: reason, comment: comment)
        case .resume: command = access.resuming(one)
        case .change(let quote, let seal):
            guard access.session.hasSealed(quote, with: seal), quote.version == one.version else {
                throw Refusal(.quoteOutdated)
            }
            command = access.update(one, to: quote.choice, on: quote.date)
                .map { .updateSubscription(one.id, $0) }
        case .updateDetails, .beginSetup, .adoptCard: break
        }
        guard let command else { throw Refusal(.notInPortal) }
        return (command, access)
    }

    func facts(beside decision: BillingDecision, in context: CommandContext) async throws(Refusal)
        -> [ShardEvent]
    {
        let (command, access) = try await command(in: context)
        guard command == expected else { throw Refusal(.quoteOutdated) }
        if case .change(let quote, _) = action {
            let due = decision.payment?.terms.amount.minorUnits ?? 0
            guard due == quote.amountDue else { throw Refusal(.quoteOutdated) }
        }
        return access.completingFlow.map { [.recordChanged(.portalSession($0), told: nil)] } ?? []
    }
}

private struct UpdateDetails: RecordCommand {
    let id: PortalSessionID
    let contact: BillingDetails
    let shipping: BillingDetails?

    func lanes(in context: CommandContext) async -> [Lane] { await context.lanes(ofPortal: id) }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let access = try await context.access(id)
        guard !access.details.isEmpty,
            let (customer, details) = await context.portalCustomer(access.session.terms.customer)
        else { throw Refusal(.notInPortal) }
        let next = access.updating(details, with: contact, shipping: shipping)
        var facts = next == details ? [] : [try ShardEvent.storing(.customer(customer.with(next)))]
        if let session = access.completingFlow {
            facts.append(.recordChanged(.portalSession(session), told: nil))
        }
        return .commit(facts, showing: .portalSession(access.session.withoutSecrets))
    }
}

/// Counts a card, and gives the session a setup intent unless it has one that takes another card.
private struct BeginSetup: RecordCommand {
    let id: PortalSessionID

    func lanes(in context: CommandContext) async -> [Lane] { await context.lanes(ofPortal: id) }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (access, shard) = (try await context.access(id), context.shard)
        guard access.maySaveCard, access.session.takesCards else { throw Refusal(.notInPortal) }
        var (session, facts) = (access.session, [ShardEvent]())
        var intent: SetupIntent?
        if let setup = session.setup { intent = await context.portalRecord(setup.stem) }
        if intent == nil || intent?.status.name == .canceled {
            let new = SetupIntent(
                SetupCreated(
                    id: SetupIntentID(stem: context.newStem()), merchant: context.merchant,
                    isLive: context.owner.isLive, at: shard.clock.nextStamp(),
                    isForOffSession: true,
                    customer: session.terms.customer, description: nil, metadata: [],
                    clientSecret: Base62.random(25, from: shard.random), method: nil))
            session.setup = new.facts.id
            facts.append(.recordChanged(.setupIntent(new), told: .setupCreated))
        }
        (session.version, session.cardCount) = (session.version + 1, session.cardCount + 1)
        facts.append(.recordChanged(.portalSession(session), told: nil))
        return .commit(facts, showing: .portalSession(session.withoutSecrets))
    }
}

private struct AdoptCard: RecordCommand {
    let id: PortalSessionID

    func lanes(in context: CommandContext) async -> [Lane] { await context.lanes(ofPortal: id) }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let access = try await context.access(id)
        guard let setup = access.session.setup,
            let intent: SetupIntent = await context.portalRecord(setup.stem),
            case .succeeded = intent.status
        else { return .reply(.showing(.portalSession(access.session.withoutSecrets))) }
        var (session, facts) = (access.session, [ShardEvent]())
        (session.version, session.setup) = (session.version + 1, nil)
        // The merchant may have detached the card meanwhile.
        if let method = await context.newCard(of: access),
            case (let customer, var details)? = await context.portalCustomer(session.terms.customer)
        {
            details.defaultMethod = method
            facts.append(try .storing(.customer(customer.with(details))))
            if access.task != nil { session.isFlowComplete = true }
        }
        facts.append(.recordChanged(.portalSession(session), told: nil))
        return .commit(facts, showing: .portalSession(session.withoutSecrets))
    }
}

extension PortalAccess {
    /// The session's next version after an action; nil without an open flow.
    fileprivate var completingFlow: PortalSession? {
        guard task != nil else { return nil }
        var next = session
        (next.version, next.isFlowComplete) = (session.version + 1, true)
        return next
    }
}

extension CommandContext {
    fileprivate func lanes(ofPortal id: PortalSessionID) async -> [Lane] {
        let session: PortalSession? = await portalRecord(id.stem)
        return (session?.terms.customer).lanes
    }

    /// Refuses a session that has ended.
    fileprivate func access(_ id: PortalSessionID) async throws(Refusal) -> PortalAccess {
        guard let session: PortalSession = await portalRecord(id.stem),
            let configuration: PortalConfiguration = await portalRecord(session.configuration.stem),
            await portalCustomer(session.terms.customer)?.1.billing.isAtSource == false,
            await replica.account(merchant)?.closed == nil,
            let access = PortalAccess(
                session, configuration, at: shard.clock.now(isLive: owner.isLive))
        else { throw Refusal(.notInPortal) }
        return access
    }

    /// The card of the session's setup, once it is the customer's.
    fileprivate func newCard(of access: PortalAccess) async -> PaymentMethodID? {
        guard access.maySaveCard, let id = access.session.setup,
            let intent: SetupIntent = await portalRecord(id.stem),
            case .succeeded(let card, _, _) = intent.status,
            await method(card.id)?.customer == access.session.terms.customer
        else { return nil }
        return card.id
    }
}
