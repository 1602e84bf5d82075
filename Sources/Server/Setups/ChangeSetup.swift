import Cluster
import Gateway
import Links
import Payments
import Primitives
import Records

/// A caller's command about a setup intent, up to the question to the issuer.
struct ChangeSetup: RecordCommand {
    let order: SetupOrder
    /// Also of an intent that the order creates.
    let id: SetupIntentID
    let terms: SetupFlow.Terms

    func lanes(in context: CommandContext) async -> [Lane] {
        await context.replica.lanes(ofSetup: id) + order.newCustomer.lanes
            + context.replica.lanes(ofMethod: order.method?.storedID)
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let routing = context.shard.routing
        var facts: [ShardEvent] = []
        let (intent, told): (SetupIntent, EventType?)
        do { (intent, told) = try await next(in: context, &facts) } catch {
            guard error == .noLinkAvailable else { throw error }
            return .reply(routing.replyWithoutLink(for: terms.needs))
        }
        if order.action.confirms, let instrument = intent.method?.instrument,
            await context.isBlocked(instrument)
        {
            return .reply(.failure(.cardBlocked))
        }
        if told == .setupSucceeded { try await keepAccount(of: intent, in: context, &facts) }
        facts.append(.recordChanged(.setupIntent(intent), told: told))
        if told != nil { facts += await context.followSubscription(of: intent) }
        guard case .processing(let begun) = intent.status else {
            return .commit(facts, showing: .setupIntent(intent))
        }
        guard routing.canOpenCards || !begun.needsNumber else {
            return .reply(.failure(.vaultUnavailable))
        }
        return .begin(facts, showing: .setupIntent(intent))
    }

    /// The next state with the event that tells of it, and the facts of a new card.
    private func next(
        in context: CommandContext, _ facts: inout [ShardEvent]
    ) async throws(Refusal) -> (SetupIntent, EventType?) {
        let (methods, sessions) = (MethodResolver(context), context.shard.sessions)
        func stored() async throws(Refusal) -> SetupIntent {
            guard let intent = await context.setupIntent(id) else {
                throw .noSuch(.setupIntent, id.stem)
            }
            return intent
        }
        switch order.action {
        case .create(let update, let isForOffSession, _):
            return try await create(update, isForOffSession, in: context, &facts)
        case .update(_, let update):
            let intent = try await sessions.admit(order, to: stored(), nil, &facts)
            try await context.requireCustomer(order.newCustomer)
            let customer = update.customer.applied(to: intent.facts.customer)
            let method = try await methods.resolve(order.method, for: customer, &facts)
            return (try intent.updating(update, method: method).get(), nil)
        case .confirm(_, let presence):
            let found = try await stored()
            try await context.requireCustomer(found.facts.customer)
            let method = try await methods.resolve(order.method, for: found.facts.customer, &facts)
            var intent = try await sessions.admit(order, to: found, method, &facts)
            if let request = presence.challengeRequest { intent.facts.challengeRequest = request }
            return try await run(terms.confirmation(method, presence), on: intent, in: context)
        case .authenticate(_, let challenge, let proof):
            let intent = try await sessions.admit(order, to: stored(), nil, &facts)
            return try await run(
                .authenticated(challenge: challenge, proof), on: intent, in: context)
        case .cancel(_, let reason):
            let intent = try await sessions.admit(order, to: stored(), nil, &facts)
            return try await run(.cancel(reason: reason), on: intent, in: context)
        case .resume: throw .noSuchChallenge
        }
    }

    private func create(
        _ update: SetupUpdate, _ isForOffSession: Bool, in context: CommandContext,
        _ facts: inout [ShardEvent]
    ) async throws(Refusal) -> (SetupIntent, EventType?) {
        let customer = order.newCustomer
        try await context.requireCustomer(customer)
        // A node may have ended between the creation and the issuer's answer.
        if let begun = await context.setupIntent(id) {
            guard let presence = order.presence else { return (begun, nil) }
            return try await run(
                terms.confirmation(begun.facts.method, presence), on: begun,
                in: context)
        }
        let method = try await MethodResolver(context).resolve(order.method, for: customer, &facts)
        let metadata = update.metadata.applied(to: [])
        guard metadata.isWithinLimits else { throw .metadataTooLarge }
        var intent = SetupIntent(
            SetupCreated(
                id: id, merchant: context.merchant, isLive: context.owner.isLive,
                at: context.shard.clock.nextStamp(), isForOffSession: isForOffSession,
                customer: customer, description: update.description.applied(to: nil),
                metadata: metadata, clientSecret: Base62.random(25, from: context.shard.random),
                method: method))
        intent.facts.methods = update.methods?.unlessPlain
        intent.facts.challengeRequest = update.challengeRequest
        if let given = update.methods, given.kinds.isEmpty {
            let kinds = await MethodKinds(context).automatic { $0.rules?.isReusable == true }
            intent.facts.methods =
                MethodTerms(kinds: kinds ?? [.card], options: given.options).unlessPlain
        }
        guard let presence = order.presence else { return (intent, .setupCreated) }
        // Its event shows the intent as it was created. Both states are its first revision.
        facts.append(.recordChanged(.setupIntent(intent), told: .setupCreated))
        return try await run(
            terms.confirmation(nil, presence), on: intent, isNew: true,
            in: context)
    }

    private func run(
        _ command: SetupCommand, on intent: SetupIntent, isNew: Bool = false,
        in context: CommandContext
    ) async throws(Refusal) -> (SetupIntent, EventType?) {
        let events = try await context.shard.decider.decide(intent, command).get()
        let next = isNew ? intent.beginning(with: events) : intent.committing(events)
        return (next, next.announcement)
    }

    /// Adds the fact that gives a bank account its mandate and its customer.
    private func keepAccount(
        of intent: SetupIntent, in context: CommandContext, _ facts: inout [ShardEvent]
    ) async throws(Refusal) {
        let methods = MethodResolver(context)
        guard let id = intent.method?.id, let method = await methods.method(id, among: facts) else {
            throw .methodMissing
        }
        try await methods.check(method, paysFor: intent.facts.customer)
        var ready = method.setUp(for: intent.facts.customer, networkTransactionID: nil)
        if case .new(let new) = order.method {
            // An entry has one version of a record.
            facts.removeAll { $0 == .methodCreated(method) }
            ready = methods.register(new, owner: ready.owner)
        }
        do {
            let accepted = order.presence?.regional?.mandate
            ready.mandate = MandateState(
                try method.mandate(accepting: accepted, intent.facts.methods, isKept: true))
        } catch { throw .object(.method(error)) }
        let isNew = ready.owner != method.owner
        facts.append(.recordChanged(.method(ready), told: isNew ? .methodAttached : nil))
    }
}

extension CommandContext {
    func setupIntent(_ id: SetupIntentID) async -> SetupIntent? {
        guard let intent = await replica.setupIntent(id), intent.header.owner == owner else {
            return nil
        }
        return intent.settled(at: shard.clock.nextStamp())
    }
}

extension Replica where Machine == GatewayMachine {
    /// The lanes of a setup intent, its cards, and the customer that its success changes.
    func lanes(ofSetup id: SetupIntentID) async -> [Lane] {
        guard let intent = await setupIntent(id) else { return [.setup(id)] }
        return await [.setup(id)] + intent.facts.customer.lanes
            + lanes(ofMethod: intent.method?.id) + lanes(ofMethod: intent.facts.method?.id)
            + lanes(ofCustomerOf: intent.facts.session)
    }
}

extension SetupOrder {
    /// The customer that it gives to the intent.
    fileprivate var newCustomer: CustomerID? {
        switch action {
        case .create(let update, _, _), .update(_, let update): update.customer.applied(to: nil)
        case .confirm, .authenticate, .cancel, .resume: nil
        }
    }

    var presence: ConfirmationContext? {
        switch action {
        case .create(_, _, let presence): presence
        case .confirm(_, let presence): presence
        case .update, .authenticate, .cancel, .resume: nil
        }
    }
}

extension SetupIntent {
    /// The event that tells of this state.
    var announcement: EventType? {
        switch status {
        case .requiresAction: .setupRequiresAction
        case .accepted(_, let acceptance): acceptance.action == nil ? nil : .setupRequiresAction
        case .succeeded: .setupSucceeded
        case .canceled: .setupCanceled
        case .requiresPaymentMethod(.some): .setupFailed
        case .requiresPaymentMethod, .requiresConfirmation, .processing: nil
        }
    }
}
