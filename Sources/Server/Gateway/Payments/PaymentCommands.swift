import Clearing
import Cluster
import Connectors
import Environment
package import Links
package import Payments
package import Primitives
import Records
import Telemetry

/// Prepares a request about a payment, and passes it to the payment's actor as an order. Loop only.
struct PaymentCommands {
    private let context: CommandContext
    private let request: MerchantRequest
    private let key: KeyFacts
    /// Joins every order.
    var participant: (any PaymentParticipant)?
    private var shard: ShardGateway { context.shard }

    init(_ shard: ShardGateway, _ request: MerchantRequest, _ key: KeyFacts) {
        (context, self.request, self.key) = (CommandContext(shard, request, key), request, key)
    }

    func order(_ command: PaymentCommand, on payment: PaymentID) -> PaymentOrder {
        PaymentOrder(
            payment: payment, command: command, key: key, owner: context.owner,
            deadline: request.deadline, timeline: request.timeline, participant: participant)
    }

    func run(_ command: PaymentCommand, on payment: PaymentID) async -> CommandReply {
        var order = order(command, on: payment)
        order.browser = request.browser
        return await run(&order)
    }

    func run(_ order: inout PaymentOrder) async -> CommandReply {
        let actor = shard.onLoop { [id = order.payment] in $0.transaction(id) }
        let reply = await actor.decideAndCommit(&order)
        shard.onLoop { $0.passivate(actor) }
        if reply.awaitsExpiry { return await refuseAfterExpiry(order.payment) }
        if case .outcome(.declined(let payment, let attempt), _) = reply {
            await shard.declines.add(
                payment.attempts[attempt].start.method.instrument, of: context.merchant)
        }
        return reply
    }

    /// Ends an overdue hold before its timer does, so that a capture's refusal shows that end.
    @inline(never)
    private func refuseAfterExpiry(_ id: PaymentID) async -> CommandReply {
        let actor = shard.onLoop { $0.transaction(id) }
        await actor.expire()
        await actor.hold()
        var reply = CommandReply.failure(.unavailable)
        if let payment = await context.payment(id), payment.statusName != .requiresCapture {
            let refusal = Refusal.unexpectedStatus(operation: .capture, status: payment.statusName)
            if await shard.store(refusal, of: id, under: key) {
                reply = .outcome(.refused(refusal, payment), replayOf: nil)
            }
        }
        await actor.release()
        return reply
    }

    /// Asks the processor about a browser's return, and replies with the payment.
    func resume(_ id: PaymentID, with result: String) async -> CommandReply {
        guard await context.payment(id) != nil else {
            return await context.refuse(.noSuchPayment(id))
        }
        await ProcessorWatch(shard: shard, id: id).ask(.resume(result: result))
        guard let payment = await shard.replica.payment(id), shard.mayAct else {
            return .failure(.unavailable)
        }
        return .outcome(.payment(payment), replayOf: nil)
    }

    /// Runs a capture or cancel. It is answered once it is committed, so the processor is first
    /// asked whether the hold is still open. No lane is held meanwhile: the answer needs them.
    func endHold(by command: PaymentCommand, of id: PaymentID) async -> CommandReply {
        if let payment = await context.payment(id) {
            await ProcessorWatch(shard: shard, id: id).checkHold(of: payment, by: request.deadline)
        }
        return await run(command, on: id)
    }

    func createMethod(_ new: NewPaymentMethod) async -> CommandReply {
        let method = MethodResolver(context).register(new)
        if case .payer(let payer) = request.browser { await shard.payers.keep(payer, of: new.id) }
        let facts: [ShardEvent] = [
            .methodCreated(method), .keyCompleted(key, .paymentMethod(method.id), payment: nil),
        ]
        if let refusal = await shard.replica.cardNumberRefusal(of: facts) {
            return await context.refuse(refusal)
        }
        guard await shard.propose(facts) else { return .failure(.unavailable) }
        return .outcome(.paymentMethod(method), replayOf: nil)
    }

    /// Creates and confirms a payment in one entry with the participant's facts, and waits for its
    /// outcome. The caller holds no lane but a device's.
    func start(_ new: NewPayment, with participant: any PaymentParticipant) async -> CommandReply {
        precondition(new.confirm, "a participant joins the confirmation of a new payment")
        do { return try await create(new, with: participant) } catch {
            return await context.refuse(error)
        }
    }

    @inline(never)
    func create(
        _ new: NewPayment, with participant: (any PaymentParticipant)? = nil
    ) async throws(Refusal) -> CommandReply {
        var facts: [ShardEvent] = []
        let (terms, method) = try await resolve(new, &facts)
        let now = shard.clock.now(isLive: request.isLive)
        let id: PaymentID
        do {
            id = try await PaymentIdentity(shard: shard, owner: context.owner)
                .id(of: new, key.claim, at: now)
        } catch { return await refuse(new, asRetryOf: error.id) }
        let creation = PaymentCreated(
            id: id, merchant: context.merchant, isLive: request.isLive, at: now,
            terms: terms, clientSecret: Base62.random(25, from: shard.random), method: method)
        if case .failure(let refusal) = Payment.decideCreate(creation) { throw refusal }
        guard new.confirm else { return await store(creation, after: facts) }
        if let method, await context.isBlocked(method.instrument) { return .failure(.cardBlocked) }
        switch try await confirmation(of: new, creation, facts) {
        case .failure(let reason): return context.reply(toUnserved: reason)
        case .success(let command):
            var order = order(command, on: id)
            (order.facts, order.creation, order.participant) = (facts, creation, participant)
            if new.needsCharge { order.deferral = .forbidden }
            let reply = await run(&order)
            guard case .failure(.adopted(id)) = reply else { return reply }
            // It was adopted just now, perhaps as a closed hold. A device's refusal is final, so
            // `PaymentIdentity` has to judge its next upload.
            if new.presence?.offline?.device != nil { return .failure(.unavailable) }
            return await refuse(new, asRetryOf: id)
        }
    }

    @inline(never)
    private func refuse(_ new: NewPayment, asRetryOf id: PaymentID) async -> CommandReply {
        if new.confirm, new.terms.capture == .automatic,
            await !LostHold(shard: shard).capture(id, of: new.terms.amount)
        {
            return .failure(.unavailable)
        }
        return .failure(.adopted(id))
    }

    /// The terms of a new payment with the kinds of methods that it takes, and its method.
    @inline(never)
    private func resolve(_ new: NewPayment, _ facts: inout [ShardEvent]) async throws(Refusal)
        -> (PaymentTerms, PaymentMethodSnapshot?)
    {
        var terms = new.terms
        let details = terms.details
        try await context.requireCustomer(details.customer)
        let method = try await MethodResolver(context).resolve(
            new.method, for: details.customer, &facts)
        if details.methods?.kinds.isEmpty ?? (details.automaticMethods != nil) {
            let methods = try await MethodKinds(context).unnamedMethods(of: terms)
            if methods != details.methods { terms.details.methods = methods }
        }
        if let method, let refusal = MethodRefusal(of: method.instrument, under: terms) {
            throw .object(.method(refusal))
        }
        return (terms, method)
    }

    /// Commits a new payment that is not confirmed.
    @inline(never)
    private func store(_ creation: PaymentCreated, after earlier: [ShardEvent]) async
        -> CommandReply
    {
        let (id, payment) = (creation.id, Payment(creation))
        // A restored shard may be adopting a payment under this id.
        let lanes: [Lane] = shard.onLoop { $0.openedAt } == nil ? [] : [.payment(id)]
        for lane in lanes { await shard.lanes.enter(lane) }
        defer { shard.lanes.leave(lanes) }
        if !lanes.isEmpty, await shard.replica.payment(id) != nil { return .failure(.adopted(id)) }
        var facts = earlier
        facts.append(.payment(PaymentScope(payment), base: 0, events: [.created(creation)]))
        facts.append(.keyCompleted(key, .payment, payment: id))
        guard await shard.propose(facts) else { return .failure(.unavailable) }
        return .outcome(.payment(payment), replayOf: nil)
    }

    @inline(never)
    private func confirmation(of new: NewPayment, _ creation: PaymentCreated, _ facts: [ShardEvent])
        async throws(Refusal) -> Result<PaymentCommand, UnservedConfirmation>
    {
        var presence = new.presence
        if creation.terms.details.methods != nil || presence?.regional != nil,
            let method = creation.method
        {
            presence = try await MethodKinds(context).presence(
                presence, paying: creation.terms, with: method, facts)
        }
        let stored = await storedCard(new.method?.storedID)
        return confirmation(
            nil, presence, charging: creation.method?.instrument, stored: stored, new.terms)
    }

    func confirm(
        _ payment: PaymentID, _ source: MethodSource?, _ given: ConfirmationContext?
    ) async throws(Refusal) -> CommandReply {
        var facts: [ShardEvent] = []
        let method = try await MethodResolver(context).resolve(source, of: payment, &facts)
        // Another merchant's payment is refused later.
        let found = await context.payment(payment)
        let instrument = found.flatMap { method ?? $0.method }?.instrument
        if let instrument, await context.isBlocked(instrument) { return .failure(.cardBlocked) }
        let stored = await storedCard(source == nil ? found?.method?.id : source?.storedID)
        var terms = found?.terms
        if case .update(let update) = request.browser {
            terms = terms.map { update.applied(to: $0, $0.details.judgement) }
        }
        var presence = given
        if let found, let terms, let used = method ?? found.method,
            found.statusName.takesMethod || found.yieldsChallenge
        {
            presence = try await MethodKinds(context).presence(
                presence, paying: terms, with: used, facts)
        } else if let found, instrument?.regional != nil {
            // The payment might take the unchecked method a moment later.
            let status = Refusal.unexpectedStatus(operation: .confirm, status: found.statusName)
            guard await shard.store(status, of: payment, under: key) else {
                return .failure(.unavailable)
            }
            return .outcome(.refused(status, found), replayOf: nil)
        }
        switch confirmation(method, presence, charging: instrument, stored: stored, terms) {
        case .failure(let reason): return context.reply(toUnserved: reason)
        case .success(let command):
            var order = order(command, on: payment)
            (order.facts, order.browser) = (facts, request.browser)
            return await run(&order)
        }
    }

    func update(
        _ payment: PaymentID, _ given: PaymentUpdate, _ source: MethodSource?
    ) async throws(Refusal) -> CommandReply {
        var (update, facts) = (given, [ShardEvent]())
        if case .set(let customer) = update.customer { try await context.requireCustomer(customer) }
        let method = try await MethodResolver(context).resolve(
            source, of: payment, changedBy: update, &facts)
        if update.amount != nil || update.capture != nil || update.futureUsage != .keep
            || update.methods != .keep,
            let found = await context.payment(payment)
        {
            let next = try await MethodKinds(context).methods(of: found, after: update)
            update.methods = next == found.terms.details.methods ? .keep : .set(next)
        }
        var order = order(.update(update, method: method), on: payment)
        order.facts = facts
        return await run(&order)
    }

    func refund(
        _ payment: PaymentID, charge: Int?, _ command: PaymentCommand
    ) async throws(Refusal) -> CommandReply {
        if let charge {
            guard let found = await context.payment(payment),
                found.attempts.indices.contains(charge), found.attempts[charge].isCharge
            else { throw .noSuchPart(PartID(payment: payment, number: charge)) }
            // A failed charge has nothing to refund, whatever a later one charged.
            guard found.attempts[charge].failure == nil else { throw .nothingCaptured }
        }
        return await run(command, on: payment)
    }

    /// The refund's money may go to a dispute, from the available balance.
    func cancelRefund(_ number: Int, of payment: PaymentID) async throws(Refusal) -> CommandReply {
        if let found = await context.payment(payment),
            shard.window.awaitsRecords(ofRefund: number, of: found)
        {
            throw .refundNotCancelable(number: number)
        }
        await shard.lanes.enter(.treasury)
        defer { shard.lanes.leave(.treasury) }
        return await run(.cancelRefund(number: number), on: payment)
    }

    func respond(
        to dispute: Int, of payment: PaymentID, _ answer: DisputeAnswer
    ) async throws(Refusal) -> CommandReply {
        guard let treasury = await shard.treasury,
            try await treasury.keepFiles(of: answer, for: payment, of: context.owner).get()
        else { return .failure(.unavailable) }
        let reply = await run(.respondToDispute(number: dispute, answer), on: payment)
        shard.services.wake()
        return reply
    }

    private typealias StoredCard = (id: PaymentMethodID, networkTransactionID: String?)

    @inline(never)
    private func storedCard(_ id: PaymentMethodID?) async -> StoredCard? {
        guard let id else { return nil }
        return (id, await shard.replica.method(id)?.networkTransactionID)
    }

    /// The issuer is told who initiates a payment with a customer's stored card, and how it was
    /// stored.
    @inline(never)
    private func confirmation(
        _ method: PaymentMethodSnapshot?, _ presence: ConfirmationContext?,
        charging instrument: Instrument?, stored: StoredCard?, _ terms: PaymentTerms?
    ) -> Result<PaymentCommand, UnservedConfirmation> {
        let details = terms?.details ?? .none
        var presence = presence ?? ConfirmationContext(declinesOnAction: true)
        if let stored, presence.screening == nil, !presence.isOffSession,
            let payer = shard.payers.onLoop({ $0.payer(of: stored.id) })
        {
            presence.screening = Screening(payer)
        }
        let isKept =
            details.customer != nil && (stored != nil || details.futureUsage != nil)
            || instrument?.card?.custody.reference != nil
        if isKept, presence.credential == nil, instrument?.regional == nil {
            presence = presence.with(
                StoredCredential(
                    initiator: presence.isOffSession ? .merchant : .cardholder,
                    networkTransactionID: stored?.networkTransactionID))
        }
        return context.offer.confirmation(
            method, charging: instrument, presence, details,
            authenticates: request.fault == .bankAsksCardholder,
            pagesSaveCards: shard.host.clusterVersion.supports(.cardReferences))
    }
}

extension ShardGateway {
    /// Runs a command about an invoice's payment for a service, which must hold no lane. Its key is
    /// minted, so the participant has to prevent a repetition.
    package func collect(
        _ command: MerchantCommand, after update: PaymentUpdate? = nil, of owner: MerchantMode,
        with participant: any CollectingParticipant, deadline: MonotonicInstant
    ) async -> CommandReply {
        guard !isClosed else { return .failure(.closed) }
        var request = MerchantRequest(
            merchant: owner.merchant, isLive: owner.isLive,
            requestID: "op_" + Base62.random(14, from: random), claim: .minted(from: random),
            command: command, deadline: deadline)
        request.browser = update.map { .update($0) }
        let merchant = merchant(owner.merchant)
        let reply = await merchant.run(request, with: participant)
        passivate(merchant)
        return reply
    }
}

extension CommandContext {
    /// The methods that the links serve for the owner.
    package var offer: LinkOffer {
        shard.routing.directory.offer(to: merchant, isLive: owner.isLive)
    }

    /// Whether the card has been declined too often.
    package func isBlocked(_ instrument: Instrument) async -> Bool {
        await shard.declines.isBlocked(instrument, of: merchant, isLive: owner.isLive)
    }

    /// It is never stored under the key, as an operator may add a link.
    package func reply(toUnserved reason: UnservedConfirmation) -> CommandReply {
        let refusal: Refusal =
            shard.host.clusterVersion.supports(.processors)
            ? .object(.unserved(reason)) : .noLinkAvailable
        return .outcome(.refused(refusal, nil), replayOf: nil)
    }
}

extension Refusal.StatusName {
    var takesMethod: Bool {
        self == .requiresPaymentMethod || self == .requiresConfirmation
    }
}

extension CommandReply {
    /// Whether it refuses the capture of a hold that is overdue, and that its timer has not ended.
    var awaitsExpiry: Bool {
        guard case .outcome(.refused(.unexpectedStatus(.capture, .canceled), let payment), _) = self
        else { return false }
        return payment?.statusName == .requiresCapture
    }
}
