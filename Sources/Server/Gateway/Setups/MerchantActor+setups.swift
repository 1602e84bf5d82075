import Cluster
import Connectors
import Environment
import Links
import Payments
import Primitives
import Vault

// Setup intents: a card is verified by its issuer, without money, and is the customer's then.
//
//   command ─▶ decide ─▶ committed ─┬─▶ nothing to ask ──────────────────────────▶ answered
//                                   └─▶ issuer asked ─▶ decide ─▶ committed ─────▶ answered
//
// The lane of the merchant's objects is held from each decision to its commit, and never while
// waiting for the issuer. A verification that a node left behind has failed: no money was held.

extension MerchantActor {
    func setUp(
        _ order: SetupOrder, _ request: MerchantRequest, _ key: KeyFacts
    ) async -> CommandReply {
        let needs = shard.routing.needs(of: id, isLive: request.isLive)
        if order.action.confirms, let kind = await instrument(of: order, request)?.regional?.kind {
            let offer = shard.routing.directory.offer(to: id, isLive: request.isLive)
            guard offer.methods.contains(kind) else { return reply(toUnserved: .noLinkForMethod) }
        } else if order.asksIssuer {
            guard !shard.routing.directory.offer(to: id, isLive: request.isLive).refusesCards else {
                return reply(toUnserved: .noLinkForCardNumbers)
            }
            _ = await shard.untilLinkIsUsable(for: needs, deadline: request.deadline)
        }
        if let id = order.intent { await expire(id, request) }
        guard await enterObjects() else { return .failure(.overloaded) }
        var facts: [ShardEvent] = []
        let decided = await decide(order, request, key, &facts)
        guard case .success(let (intent, told)) = decided else {
            defer { leaveObjects() }
            guard case .failure(let refusal) = decided else { return .failure(.unavailable) }
            if refusal == .noLinkAvailable {
                return shard.routing.replyWithoutLink(
                    for: shard.routing.needs(of: id, isLive: request.isLive))
            }
            return await refuse(refusal, key)
        }
        if order.action.confirms, let instrument = intent.method?.instrument,
            await shard.declines.isBlocked(instrument, of: id, isLive: request.isLive)
        {
            leaveObjects()
            return .failure(.cardBlocked)
        }
        if told == .setupSucceeded,
            let refusal = await keepAccount(of: intent, order, request, &facts)
        {
            defer { leaveObjects() }
            return await refuse(refusal, key)
        }
        facts.append(.recordChanged(.setupIntent(intent), told: told))
        guard case .processing(let verification) = intent.status else {
            defer { leaveObjects() }
            facts.append(.keyCompleted(key, .record(.setupIntent(intent)), payment: nil))
            guard await shard.propose(facts) else { return .failure(.unavailable) }
            return .outcome(.record(.setupIntent(intent)), replayOf: nil)
        }
        guard shard.routing.canOpenCards else {
            leaveObjects()
            return .failure(.vaultUnavailable)
        }
        let isCommitted = await shard.propose(facts)
        leaveObjects()
        guard isCommitted else { return .failure(.unavailable) }
        let instrument = verification.method.instrument
        let result = await verifyUnlessTesting(
            verification, of: intent, proof: order.presence?.authentication)
        guard let concluded = await conclude(intent.facts.id, result, key) else {
            return .failure(.unavailable)
        }
        if case .declined = result { await shard.declines.add(instrument, of: id) }
        return .outcome(.record(.setupIntent(concluded)), replayOf: nil)
    }

    private func instrument(of order: SetupOrder, _ request: MerchantRequest) async -> Instrument? {
        switch (order.method, order.intent) {
        case (.new(let new), _): new.instrument
        case (.stored(let id), _): await ownMethod(id, request)?.instrument
        case (nil, let id?): await setupIntent(id, request)?.method?.instrument
        case (nil, nil): nil
        }
    }

    /// Adds the fact that gives a bank account its mandate and its customer.
    private func keepAccount(
        of intent: SetupIntent, _ order: SetupOrder, _ request: MerchantRequest,
        _ facts: inout [ShardEvent]
    ) async -> Refusal? {
        guard let id = intent.method?.id, let method = await method(id, among: facts) else {
            return .methodMissing
        }
        let customer = intent.facts.customer
        if let refusal = await refusal(of: method, for: customer, request) { return refusal }
        var ready = method.setUp(for: customer, networkTransactionID: nil)
        if case .new(let new) = order.method {
            // An entry has one version of a record.
            facts.removeAll { $0 == .methodCreated(method) }
            ready = await register(new, request, owner: ready.owner)
        }
        do {
            let accepted = order.presence?.regional?.mandate
            ready.mandate = MandateState(
                try method.mandate(accepting: accepted, intent.facts.methods, isKept: true))
        } catch {
            return .object(.method(error))
        }
        let isNew = ready.owner != method.owner
        facts.append(.recordChanged(.method(ready), told: isNew ? .methodAttached : nil))
        return nil
    }

    /// Ends a challenge that has expired, so that its event precedes those of the next change.
    private func expire(_ id: SetupIntentID, _ request: MerchantRequest) async {
        guard let intent = await shard.replica.setupIntent(id), intent.facts.merchant == self.id,
            let expires = intent.expires, shard.clock.nextStamp() >= expires
        else { return }
        _ = await conclude(id, .expire, nil)
    }

    /// Commits the issuer's answer, or the end of a challenge; nil when the term has ended.
    func conclude(
        _ id: SetupIntentID, _ result: SetupCommand, _ key: KeyFacts?
    ) async -> SetupIntent? {
        await enterObjectsCertainly()
        defer { leaveObjects() }
        guard let intent = await shard.replica.setupIntent(id),
            case .success(let events) = await shard.decider.decide(intent, result)
        else { return nil }
        var next = intent
        var facts: [ShardEvent] = []
        if !events.isEmpty {
            next = intent.committing(events)
            facts.append(.recordChanged(.setupIntent(next), told: next.announcement))
        }
        if case .succeeded(let method, let networkTransactionID, _) = next.status,
            let stored = await shard.replica.method(method.id), !events.isEmpty
        {
            let ready = stored.setUp(
                for: next.facts.customer, networkTransactionID: networkTransactionID)
            let isNew = ready.owner != stored.owner
            facts.append(.recordChanged(.method(ready), told: isNew ? .methodAttached : nil))
        }
        if let session = next.facts.session {
            facts += await updateCustomer(of: session, CheckoutProgress(next))
            facts += await shard.sessions.follow(session, CheckoutProgress(next))
        }
        if let key {
            facts.append(.keyCompleted(key, .record(.setupIntent(next)), payment: nil))
        }
        if facts.isEmpty { return next }
        return await shard.proposeCertainly(facts) ? next : nil
    }

    /// Begins the changes of its customer that an approved payment brings: returns the facts, which
    /// the caller commits before it leaves the lane.
    func beginCustomerChange(after payment: Payment) async -> [ShardEvent] {
        await enterObjectsCertainly()
        let facts = payment.terms.details.futureUsage == nil ? [] : await storeCard(of: payment)
        guard let session = payment.terms.details.session else { return facts }
        return facts + (await updateCustomer(of: session, CheckoutProgress(payment)))
    }

    private func storeCard(of payment: Payment) async -> [ShardEvent] {
        guard let customer = payment.terms.details.customer, let attempt = payment.attempts.last,
            await shard.replica.customer(customer)?.details != nil,
            let method = await shard.replica.method(attempt.method.id)
        else { return [] }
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

    /// For results that have to be committed.
    func enterObjectsCertainly() async {
        while !(await enterObjects()) { await loop.sleep(for: .milliseconds(50)) }
    }

    /// The next state with the event that tells of it, and the facts of a new card.
    private func decide(
        _ order: SetupOrder, _ request: MerchantRequest, _ key: KeyFacts,
        _ facts: inout [ShardEvent]
    ) async -> Result<(SetupIntent, EventType?), Refusal> {
        switch order.action {
        case .create(let update, let isForOffSession, let presence):
            return await create(
                update, isForOffSession, presence, order.method, request, key, &facts)
        case .update(let id, let update):
            guard let intent = await setupIntent(id, request) else { return .noSuch(id) }
            if case .failure(let refusal) = await admit(order, to: intent, nil, &facts) {
                return .failure(refusal)
            }
            if case .set(let customer?) = update.customer,
                let refusal = await refusal(of: customer, request)
            {
                return .failure(refusal)
            }
            let customer = update.customer.applied(to: intent.facts.customer)
            return await resolve(order.method, for: customer, request, &facts).flatMap { method in
                intent.updating(update, method: method).map { ($0, nil) }
            }
        case .confirm(let id, let presence):
            guard let intent = await setupIntent(id, request) else { return .noSuch(id) }
            if let refusal = await refusal(of: intent.facts.customer, request) {
                return .failure(refusal)
            }
            switch await resolve(order.method, for: intent.facts.customer, request, &facts) {
            case .failure(let refusal): return .failure(refusal)
            case .success(let method):
                switch await admit(order, to: intent, method, &facts) {
                case .failure(let refusal): return .failure(refusal)
                case .success(let intent):
                    return await run(
                        .confirm(method: method, presence, authenticates: false), on: intent)
                }
            }
        case .authenticate(let id, let challenge, let authentication):
            guard let intent = await setupIntent(id, request) else { return .noSuch(id) }
            if case .failure(let refusal) = await admit(order, to: intent, nil, &facts) {
                return .failure(refusal)
            }
            return await run(.authenticated(challenge: challenge, authentication), on: intent)
        case .cancel(let id, let reason):
            guard let intent = await setupIntent(id, request) else { return .noSuch(id) }
            if case .failure(let refusal) = await admit(order, to: intent, nil, &facts) {
                return .failure(refusal)
            }
            return await run(.cancel(reason: reason), on: intent)
        }
    }

    private func create(
        _ update: SetupUpdate, _ isForOffSession: Bool, _ presence: ConfirmationContext?,
        _ source: MethodSource?, _ request: MerchantRequest, _ key: KeyFacts,
        _ facts: inout [ShardEvent]
    ) async -> Result<(SetupIntent, EventType?), Refusal> {
        let customer = update.customer.applied(to: nil)
        if let refusal = await refusal(of: customer, request) { return .failure(refusal) }
        let id = setupID(of: key.claim)
        // A node may have ended between the creation and the issuer's answer.
        if let begun = await setupIntent(id, request) {
            guard let presence else { return .success((begun, nil)) }
            return await run(
                .confirm(method: begun.facts.method, presence, authenticates: false), on: begun)
        }
        switch await resolve(source, for: customer, request, &facts) {
        case .failure(let refusal): return .failure(refusal)
        case .success(let method):
            let metadata = update.metadata.applied(to: [])
            guard metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
            var intent = SetupIntent(
                SetupCreated(
                    id: id, merchant: self.id, isLive: request.isLive,
                    at: shard.clock.nextStamp(), isForOffSession: isForOffSession,
                    customer: customer, description: update.description.applied(to: nil),
                    metadata: metadata, clientSecret: Base62.random(25, from: random),
                    method: method))
            intent.facts.methods = update.methods?.unlessPlain
            if let given = update.methods, given.kinds.isEmpty {
                let kinds =
                    await automaticKinds(request) { $0.rules?.isReusable == true } ?? [.card]
                intent.facts.methods = MethodTerms(kinds: kinds, options: given.options).unlessPlain
            }
            guard let presence else { return .success((intent, .setupCreated)) }
            // Its event shows the intent as it was created. Both states are its first revision.
            facts.append(.recordChanged(.setupIntent(intent), told: .setupCreated))
            return await run(
                .confirm(method: nil, presence, authenticates: false), on: intent, isNew: true)
        }
    }

    /// The same for a retry, whichever node takes it.
    private func setupID(of claim: IdempotencyClaim) -> SetupIntentID {
        let chance = sha256Digest(of: claim.keyDigest).map { Base62.alphabet[Int($0) % 62] }
        let text = Array(id.stem.text.utf8.prefix(3)) + chance
        let stem = IdentifierStem(utf8: text.prefix(IdentifierStem.characterCount))
        return SetupIntentID(stem: stem ?? IdentifierStem(slot: id.stem.slot, random: random))
    }

    private func run(
        _ command: SetupCommand, on intent: SetupIntent, isNew: Bool = false
    ) async -> Result<(SetupIntent, EventType?), Refusal> {
        await shard.decider.decide(intent, command).map { events in
            let next = isNew ? intent.beginning(with: events) : intent.committing(events)
            return (next, next.announcement)
        }
    }

    func setupIntent(_ id: SetupIntentID, _ request: MerchantRequest) async -> SetupIntent? {
        guard let intent = await shard.replica.setupIntent(id), intent.facts.merchant == self.id,
            intent.facts.isLive == request.isLive
        else { return nil }
        return intent.settled(at: shard.clock.nextStamp())
    }

    /// Asks the issuer whether the card is valid.
    func verify(
        _ verification: Verification, of intent: SetupIntent, proof: CardholderAuthentication?
    ) async -> SetupCommand {
        let failure = SetupCommand.failed(number: verification.number)
        var operation = LinkOperation(
            verification, of: intent.facts.merchant, isLive: intent.facts.isLive)
        guard let presence = operation.presence.restoring(proof) else { return failure }
        operation.presence = presence
        await shard.describeMerchant(in: &operation)
        let link = verification.trace.link
        if let options = shard.routing.links?.options(of: link) {
            operation.mayCarryNumber = options.takesCardNumbers
            operation.account = options.payee == .merchant ? intent.facts.merchant : nil
        }
        guard let links = shard.routing.links,
            let method = await shard.replica.method(verification.method.id),
            let message = links.connector(of: link).message(for: operation)
        else { return failure }
        var code = await shard.codes.code(of: method.id)
        defer { code?.wipe() }
        // No payment has this id: a late answer finds nothing to reverse.
        let subject = LinkSubject(
            payment: PaymentID(stem: intent.facts.id.stem), request: .authorization(attempt: 0))
        let order = LinkOrder(
            link: link, message: message, fence: shard.fence,
            kind: .request(
                LinkOrder.Request(
                    subject: subject, card: SealedCard(method), code: code,
                    followsAuthorization: false, paymentKind: nil)))
        let reply = await links.send(order, sendBy: loop.now + shard.options.sendWithin) {
            [shard] in shard.mayAct
        }
        guard case .answered(let answer, _) = reply,
            let command = links.connector(of: link).read(answer, to: operation)
                .command(for: verification)
        else { return failure }
        if code != nil { await shard.codes.drop(of: method.id) }
        return command
    }
}

extension Result where Failure == Refusal {
    fileprivate static func noSuch(_ id: SetupIntentID) -> Self {
        .failure(.object(.noSuchRecord(RecordID(.setupIntent, id.stem))))
    }
}

extension SetupOrder {
    fileprivate var presence: ConfirmationContext? {
        switch action {
        case .create(_, _, let presence): presence
        case .confirm(_, let presence): presence
        case .update, .authenticate, .cancel: nil
        }
    }
}

extension SetupIntent {
    /// The event that tells of this state.
    fileprivate var announcement: EventType? {
        switch status {
        case .requiresAction: .setupRequiresAction
        case .succeeded: .setupSucceeded
        case .canceled: .setupCanceled
        case .requiresPaymentMethod(.some): .setupFailed
        case .requiresPaymentMethod, .requiresConfirmation, .processing: nil
        }
    }
}
