import Cluster
import Connectors
import Environment
import Links
package import Payments
import Primitives
import Telemetry

// One active payment.
//
//   command ─▶ lane ─▶ decide ─▶ propose ─▶ committed ─┬─▶ attempt: one message, one answer
//                                                      └─▶ outbox: effects, one after the other
//   answer, acknowledgement ─▶ lane ─▶ decide ─▶ propose ─▶ committed ─▶ commands answered
//
// The payment's lane is held from the decision to the commit, and never while waiting for an
// acquirer: every decision is made on the newest committed state. The commit that brings the
// outcome of a pending command completes its idempotency record in the same entry, or starts a
// fallback. Other features add their facts to these entries as a `PaymentParticipant`.

/// Runs one payment's commands, its attempt and its outbox. Lives on the shard's leader while it is
/// needed.
package actor TransactionActor: LoopActor {
    package nonisolated let id: PaymentID
    let shard: ShardGateway
    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// The calls of this actor that hold the payment's lane, or are about to.
    private var laneUserCount = 0
    private var pendingCommands: [PendingCommand] = []
    private var nextCommandID: UInt64 = 1
    var isOutboxRunning = false
    var isReturningSurpluses = false
    /// A notice may start a fallback while the request before it still waits for its answer.
    var runningRequestCount = 0
    /// Whether the outbox is at a reversal.
    var isReversing = false
    /// Of the newest request that waits here.
    var timeline: Timeline?
    /// Requests of this process that may have been written.
    var written: [AcquirerRequest: WrittenRequest] = [:]
    /// What goes wrong with the present command on purpose.
    var orderedFault: OrderedFault?
    /// The sequences of effects and refunds that may have been sent before: they go as repeats.
    var sentEffects: Set<UInt64> = []
    /// The end of the last sending that may have made a refund without a key.
    var refundSentAt: [UInt64: MonotonicInstant] = [:]
    var retries = EffectRetries()

    /// The card whose verification code was sent, and is kept for a fallback.
    var keptCode: PaymentMethodID?
    /// The proof that the latest confirmation brought, with the cryptogram that is never committed.
    var proof: CardholderAuthentication?
    /// The way to the cardholder of an exempt attempt, which one at a live ISO 8583 host drops.
    var wayToCardholder: Redirect?

    var interruption: Interruption?
    /// Whether a link that is down has refused the latest request.
    var wasRefusedByLink = false
    private var mayDefer = false

    /// A command whose outcome is still unknown.
    private struct PendingCommand {
        let id: UInt64
        let awaited: AwaitedOutcome
        let key: KeyFacts
        /// False for a command that a new leader found in the log: its caller is gone.
        let hasCaller: Bool
        let timer: any LoopTimer
        /// The end of its patience.
        let deadline: MonotonicInstant
        /// The caller, once it waits.
        var reply: Resumption<CommandReply>?
    }

    /// Replies that arrived before their caller waited.
    private var earlyReplies: [UInt64: CommandReply] = [:]

    init(id: PaymentID, shard: ShardGateway, loop: any NodeLoop) {
        self.id = id
        self.shard = shard
        self.loop = loop
    }

    /// True when nothing runs or waits: the actor can be removed.
    var isIdle: Bool {
        laneUserCount == 0 && pendingCommands.isEmpty && earlyReplies.isEmpty && !isOutboxRunning
            && runningRequestCount == 0 && !isReturningSurpluses
    }

    // MARK: Commands

    func decideAndCommit(_ order: PaymentOrder) async -> CommandReply {
        if case .processor(.returned(let result)) = order.command {
            return await resume(with: result, order)
        }
        var order = order
        let arrived = loop.now
        guard await enterLane(mayRefuse: true) else { return .failure(.overloaded) }
        timeline = order.timeline
        defer { if timeline === order.timeline { timeline = nil } }
        timeline?.addWait("wait for the payment", from: arrived, to: loop.now)
        orderedFault = await shard.faults.fault(of: order.key.requestID)
        var isHeld = true
        defer { if isHeld { leaveLane() } }
        // A command must not be done after its caller was told of the timeout.
        guard loop.now < order.deadline else { return .failure(.lockTimeout) }

        if let own = order.participant {
            do { try await own.prepare(&order, in: shard) } catch {
                return await refuse(error, nil, order)
            }
        }
        let payment: Payment
        if let creation = order.creation {
            payment = Payment(creation)
        } else {
            guard let found = await CommandContext(shard, of: order.owner).payment(id) else {
                return await refuse(.noSuchPayment(id), nil, order)
            }
            payment = found
        }
        let participants = Participants.of(payment, and: order.participant, in: shard)
        defer { participants?.leaveLanes() }
        switch await participants?.admit(&order, on: payment) {
        case .refusal(let refusal)?: return await refuse(refusal, payment, order)
        case .failure(let failure)?: return .failure(failure)
        case nil: break
        }
        guard loop.now < order.deadline else { return .failure(.unavailable) }
        let (updated, updates): (Payment, [PaymentEvent])
        do { (updated, updates) = try await order.prelude(on: payment, in: shard) } catch {
            return await refuse(error, payment, order)
        }
        var sendBy = loop.now + shard.options.sendWithin
        var decision: Result<[PaymentEvent], Refusal> =
            order.deferral == .required
            ? .failure(.noLinkAvailable) : await shard.decider.decide(updated, order.command)
        if case .failure(.noLinkAvailable) = decision, order.deferral != .required,
            case let needs = shard.routing.needs(of: order.command, on: updated),
            await timed(
                "wait for a link",
                { await shard.untilLinkIsUsable(for: needs, deadline: order.deadline) })
        {
            // The lane is held: the payment has not changed.
            sendBy = loop.now + shard.options.sendWithin
            decision = await shard.decider.decide(updated, order.command)
        }
        if case .failure(.noLinkAvailable) = decision, order.deferral != .forbidden,
            loop.now < order.deadline
        {
            decision = await shard.decider.decide(
                updated, order.command, deferring: DeferralSteps(shard: shard))
        }
        switch decision {
        case .failure(.noLinkAvailable):
            return shard.routing.replyWithoutLink(to: order, on: payment, isLeader: shard.mayAct)
        case .failure(.incrementPending):
            // The state passes with the next answer, so this rejection is not stored under the key.
            return .failure(.lockTimeout)
        case .failure(let refusal):
            return await refuse(refusal, payment, order)
        case .success(let events):
            let all = updates.isEmpty ? events : updates + events
            switch await commit(all, on: payment, order, participants, sendBy: sendBy) {
            case .concluded(let reply):
                return reply
            case .pending(let commandID):
                leaveLane()
                isHeld = false
                return await reply(of: commandID)
            }
        }
    }

    /// Asks the processor about a browser's return, and replies with the payment.
    private func resume(with result: String, _ order: PaymentOrder) async -> CommandReply {
        guard await CommandContext(shard, of: order.owner).payment(id) != nil else {
            return await refuse(.noSuchPayment(id), nil, order)
        }
        await ProcessorWatch(shard: shard, id: id).ask(.resume(result: result))
        guard let payment = await shard.replica.payment(id), shard.mayAct else {
            return .failure(.unavailable)
        }
        return .outcome(.payment(payment), replayOf: nil)
    }

    /// Runs a step that may fail as a span of the present request.
    private func timed(_ name: String, _ step: () async -> Bool) async -> Bool {
        guard let timeline else { return await step() }
        let begun = loop.now
        let isDone = await step()
        timeline.add(name, from: begun, to: loop.now, isError: !isDone)
        return isDone
    }

    private enum Committed {
        case concluded(CommandReply)
        case pending(UInt64)
    }

    private func commit(
        _ events: [PaymentEvent], on payment: Payment, _ order: PaymentOrder,
        _ participants: Participants?, sendBy: MonotonicInstant
    ) async -> Committed {
        var after = payment
        for event in events { after.mustEvolve(event) }
        let awaited = AwaitedOutcome(of: events, on: after)
        // An attempt that cannot be sent would end as a decline of a good card.
        if let sent = awaited?.request, !shard.routing.canSend(after.attempts[sent.attempt].start) {
            return .concluded(.failure(.vaultUnavailable))
        }
        let reference = OutcomeReference(blocked: events) ?? OutcomeReference(atOnce: order.command)
        var facts = order.facts
        let base = order.creation == nil ? payment.version : 0
        let created = order.creation.map { [PaymentEvent.created($0)] } ?? []
        facts.append(.payment(PaymentScope(after), base: base, events: created + events))
        if let awaited {
            facts.append(.keyClaimed(order.key, awaited: awaited))
        } else {
            facts.append(.keyCompleted(order.key, reference, payment: id))
        }
        if let participants {
            facts += await participants.facts(from: payment, to: after, by: events, isCommand: true)
        }
        // Under another leader nothing here would answer the command: it is asked again.
        guard await timed("commit", { await shard.propose(facts) }), !shard.hasEnded else {
            if after.deferral != nil { await shard.deferrals.follow(payment) }
            return .concluded(.failure(.unavailable))
        }
        if after.deferral != nil { await shard.deferrals.follow(after) }
        await participants?.committed()
        guard let awaited else {
            startWork(after)
            return .concluded(.outcome(reference.outcome(of: after), replayOf: nil))
        }
        if case .confirm(_, let presence, _) = order.command { keep(presence, of: after) }
        mayDefer = order.deferral != .forbidden
        // The command has to be pending before the work that answers it.
        let commandID = register(
            awaited, key: order.key, patience(for: awaited, order.deadline), hasCaller: true)
        startWork(
            after, begun: awaited.request.map { ($0, SendWindow(sendBy, order.deadline)) })
        return .pending(commandID)
    }

    /// Stores a rejection under its key, and returns it.
    private func refuse(
        _ refusal: Refusal, _ payment: Payment?, _ order: PaymentOrder
    ) async -> CommandReply {
        guard await shard.store(refusal, of: payment?.id, under: order.key) else {
            return .failure(.unavailable)
        }
        return .outcome(.refused(refusal, payment), replayOf: nil)
    }

    // MARK: Pending commands

    /// Waits for the outcome of a committed command; after its patience, the present state is
    /// reported.
    private func reply(of commandID: UInt64) async -> CommandReply {
        if let reply = earlyReplies.removeValue(forKey: commandID) { return reply }
        return await loop.suspend { resumption in
            guard let index = pendingCommands.firstIndex(where: { $0.id == commandID }) else {
                preconditionFailure("\(id) lost the command \(commandID)")
            }
            pendingCommands[index].reply = resumption
        }
    }

    private func finish(_ pending: PendingCommand, _ reply: CommandReply) {
        pending.timer.cancel()
        if case .attempt = pending.awaited, let method = keptCode.take() {
            shard.codes.onLoop { $0.drop(of: method) }
        }
        if let waiting = pending.reply {
            waiting.resume(returning: reply)
        } else if pending.hasCaller {
            earlyReplies[pending.id] = reply
        }
    }

    /// Ends the term: another leader finds the open work in the log.
    nonisolated func end() {
        onLoop { actor in
            let open = actor.pendingCommands
            actor.pendingCommands.removeAll()
            for pending in open { actor.finish(pending, .failure(.unavailable)) }
        }
    }

    private func patience(
        for awaited: AwaitedOutcome, _ deadline: MonotonicInstant
    ) -> Duration {
        let untilDeadline = max(.zero, deadline - loop.now)
        switch awaited {
        case .attempt, .increment: return untilDeadline
        case .capture, .refund: return min(untilDeadline, shard.options.advicePatience)
        }
    }

    private func register(
        _ awaited: AwaitedOutcome, key: KeyFacts, _ patience: Duration, hasCaller: Bool
    ) -> UInt64 {
        let commandID = nextCommandID
        nextCommandID += 1
        let timer = loop.schedule(after: patience) { [self] in
            onLoop { actor in _ = Task { await actor.patienceEnded(commandID) } }
        }
        pendingCommands.append(
            PendingCommand(
                id: commandID, awaited: awaited, key: key, hasCaller: hasCaller, timer: timer,
                deadline: loop.now + patience))
        return commandID
    }

    /// Takes up a command that was in the log at the start of this term.
    func adopt(_ awaited: AwaitedOutcome, key: KeyFacts) async {
        _ = register(awaited, key: key, shard.options.adoptedPatience, hasCaller: false)
        // This starts the outbox, and a processor without keys would refund twice.
        if let found = await shard.replica.payment(id),
            found.attempts.contains(where: { $0.arrangement != nil })
        {
            markSent(found)
        }
        await advance(nil)
    }

    func endPatience() async { for id in pendingCommands.map(\.id) { await patienceEnded(id) } }

    private func patienceEnded(_ commandID: UInt64) async {
        guard pendingCommands.contains(where: { $0.id == commandID }) else { return }
        await hold()
        await answerNow(commandID)
        leaveLane()
        await shard.passivate(self)
    }

    /// Answers with the present state, whose outcome is still unknown.
    private func answerNow(_ commandID: UInt64) async {
        guard let payment = await shard.replica.payment(id),
            let index = pendingCommands.firstIndex(where: { $0.id == commandID })
        else { return }
        let pending = pendingCommands.remove(at: index)
        let reference = pending.awaited.reference(in: payment) ?? pending.awaited.provisional
        let facts = [ShardEvent.keyCompleted(pending.key, reference, payment: id)]
        guard await shard.proposeCertainly(facts) else {
            finish(pending, .failure(.unavailable))
            return
        }
        finish(pending, .outcome(reference.outcome(of: payment), replayOf: nil))
    }

    // MARK: Inputs of the acquirer

    enum Input {
        case answer(PaymentInput)
        /// Its meaning depends on the state that it meets.
        case notice(ProcessorNotice, attempt: Int)
        case turnOfDeferral
    }

    func advance(_ command: PaymentCommand?) async { await advance(.answer(PaymentInput(command))) }

    /// Commits the decision on an input, with the records of all commands that it answers. False
    /// when the term has ended before.
    @discardableResult
    func advance(_ given: Input) async -> Bool {
        await hold()
        let holdsTreasury = await enterTreasury(ifNeededBy: given)
        defer {
            leaveLane()
            if holdsTreasury { shard.lanes.leave(.treasury) }
        }
        guard let payment = await shard.replica.payment(id) else { return false }
        var after = payment
        var events = await decide(given, on: &after)
        var begun: (request: AcquirerRequest, window: SendWindow)?
        if payment.isDeferred, let request = after.pendingRequests.last {
            let end = loop.now + shard.options.sendWithin
            begun = (request, SendWindow(end, end + shard.options.sendWithin))
        } else if let last = events.last,
            let deadline = fallbackDeadline(isUnsent: last.isUnsent) ?? retryDeadline
        {
            let window = SendWindow(loop.now + shard.options.sendWithin, deadline)
            if let start = nextAttempt(of: after) {
                begun = (.authorization(attempt: after.attempts.count), window)
                events.append(start)
                after.mustEvolve(start)
            }
        }
        if wasRefusedByLink, mayDefer, attemptDeadline(needsCaller: true) != nil {
            for event in await DeferralSteps(shard: shard).eventsAfterUnsentAttempt(of: after) {
                events.append(event)
                after.mustEvolve(event)
            }
        }
        if await shard.failsBesideStandIn(from: payment, to: after) {
            events += await decide(.answer(PaymentInput(.cancel(reason: .duplicate))), on: &after)
        }
        let resolved = pendingCommands.filter { $0.awaited.reference(in: after) != nil }
        var facts: [ShardEvent] = []
        if !events.isEmpty {
            facts.append(.payment(PaymentScope(after), base: payment.version, events: events))
            if shard.host.clusterVersion.supports(.settlement),
                let found = after.refusal(in: events)
            {
                facts.append(.stored([.break(found)]))
            }
            if after.deferral != nil {
                facts += await UnprovenCloses(shard: shard).resolutions(by: events, of: after)
            }
        }
        for pending in resolved {
            if let reference = pending.awaited.reference(in: after) {
                facts.append(.keyCompleted(pending.key, reference, payment: id))
            }
        }
        let participants = Participants.of(after, in: shard)
        defer { participants?.leaveLanes() }
        if let participants {
            facts += await participants.facts(
                from: payment, to: after, by: events, isCommand: false)
        }
        var isCommitted = true
        if !facts.isEmpty {
            isCommitted = await timed("commit") { await shard.proposeCertainly(facts) }
        }
        if after.deferral != nil { await shard.deferrals.follow(isCommitted ? after : payment) }
        if isCommitted { await participants?.committed() }
        // The end of the term may have finished some meanwhile.
        let resolvedIDs = Set(resolved.map(\.id))
        let finished = pendingCommands.filter { resolvedIDs.contains($0.id) }
        pendingCommands.removeAll { resolvedIDs.contains($0.id) }
        if isCommitted {
            shard.metrics.attemptsEnded(by: events, of: after)
            tellReversals(events, after)
            startWork(after, begun: begun)
            if events.contains(where: { $0.isAcceptance }) {
                ProcessorWatch(shard: shard, id: id).start(after)
            } else if payment.awaitedAttempt != nil, after.awaitedAttempt == nil {
                shard.payerWatch.onLoop { $0.drop(id) }
            }
        }
        for pending in finished {
            guard isCommitted, let reference = pending.awaited.reference(in: after) else {
                finish(pending, .failure(.unavailable))
                continue
            }
            finish(pending, .outcome(reference.outcome(of: after), replayOf: nil))
        }
        return isCommitted && !shard.hasEnded
    }

    /// The events of an input, which are applied to `payment`.
    private func decide(_ given: Input, on payment: inout Payment) async -> [PaymentEvent] {
        let input =
            switch given {
            case .answer(let input): input
            case .turnOfDeferral: PaymentInput(await DeferralSteps(shard: shard).turn(of: payment))
            case .notice(let notice, let attempt):
                notice.input(for: payment.attempts[attempt], of: payment)
            }
        let first = await decide(input.first, on: &payment)
        let events = await decide(input.command, on: &payment)
        return first.isEmpty ? events : first + events
    }

    private func decide(_ command: PaymentCommand?, on payment: inout Payment) async
        -> [PaymentEvent]
    {
        guard let command, case .success(let events) = await shard.decider.decide(payment, command)
        else { return [] }
        for event in events { payment.mustEvolve(event) }
        return events
    }

    /// Takes the treasury's lane for an answer to the outbox that may move a loss to the merchant's
    /// available balance. It comes before the payment's, which is given up meanwhile.
    private func enterTreasury(ifNeededBy input: Input) async -> Bool {
        if case .answer(let answer) = input {
            switch answer.command {
            case .effectAcknowledged, .effectRefused: break
            default: return false
            }
        }
        guard let payment = await shard.replica.payment(id), payment.loss > 0 else { return false }
        shard.lanes.leave(.payment(id))
        await shard.lanes.enter(.treasury)
        await shard.lanes.enter(.payment(id))
        return true
    }

    /// The deadline of the caller that waits for an attempt, if there is time for a fallback. A
    /// caller that was told `processing`, or is gone, gets the outcome of the attempt it knows.
    /// Without a policy only an attempt that was certainly not sent has a fallback.
    func fallbackDeadline(isUnsent: Bool) -> MonotonicInstant? {
        shard.options.routing == nil && wayToCardholder == nil && !isUnsent
            ? nil : attemptDeadline(needsCaller: true)
    }

    /// The same for a retry. The caller of a crashed leader waits at another node, or comes again.
    var retryDeadline: MonotonicInstant? {
        interruption == nil ? nil : attemptDeadline(needsCaller: false)
    }

    var isAwaited: Bool { !pendingCommands.isEmpty }

    func attemptDeadline(needsCaller: Bool) -> MonotonicInstant? {
        guard orderedFault == nil else { return nil }
        for pending in pendingCommands where pending.hasCaller || !needsCaller {
            guard case .attempt = pending.awaited else { continue }
            return pending.deadline - loop.now > .seconds(1) ? pending.deadline : nil
        }
        return nil
    }

    /// Takes up work that was open in the log at the start of the term: a request without a result
    /// has an unknown outcome, and an effect may have been sent.
    func recover(_ found: Payment) async {
        markSent(found)
        interruption = Interruption(foundIn: found)
        // The shard would not serve during one commit after the other.
        for request in found.pendingRequests {
            runningRequestCount += 1
            Task { await self.giveUp(request, of: found) }
        }
        let payment = await shard.replica.payment(id) ?? found
        startWork(payment)
        ProcessorWatch(shard: shard, id: id).start(payment)
    }

    /// Expires the parts of the payment that are due.
    func expire() async {
        await advance(DeferralSteps(shard: shard).expiry(of: id))
    }

    func approvedLate(_ request: AcquirerRequest) async {
        await advance(.approvedLate(request))
    }

    // MARK: The lane

    /// Takes the payment's lane: for an input of the acquirer, which is never rejected, or for an
    /// entry that changes several payments.
    package func hold() async { _ = await enterLane(mayRefuse: false) }

    package func holdIfIdle() -> Bool {
        guard isIdle, shard.lanes.enterIfFree(.payment(id)) else { return false }
        laneUserCount += 1
        return true
    }

    /// Gives it back after such an entry.
    package func release() async {
        leaveLane()
        await catchUp()
    }

    /// Follows an entry of another holder of the lane, which may have brought the outcome that a
    /// command or a participant waits for.
    func catchUp() async {
        laneUserCount += 1
        if let payment = await shard.replica.payment(id) {
            // A refund may have waited behind a capture that a processor had only accepted.
            let mayResume =
                payment.nextEffect != nil && payment.attempts.last?.arrangement != nil
                || payment.deferral != nil
                // An operator has ordered a refund.
                || payment.nextEffect?.state == .open && !isOutboxRunning
            if isAwaited || mayResume || Participants.follow(payment, in: shard) {
                await advance(nil)
            }
        }
        laneUserCount -= 1
        await shard.passivate(self)
    }

    /// False when too many commands wait.
    private func enterLane(mayRefuse: Bool) async -> Bool {
        laneUserCount += 1
        if await shard.lanes.enter(.payment(id), mayRefuse: mayRefuse) { return true }
        laneUserCount -= 1
        return false
    }

    private func leaveLane() {
        laneUserCount -= 1
        shard.lanes.leave(.payment(id))
    }
}
