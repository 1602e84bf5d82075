import Cluster
import Connectors
import Environment
import Links
package import Payments
import Primitives
import Records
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
//
// The frame of an async function has room for all its values, and is wiped with its task. So large
// values and rare branches stay in functions that are marked `@inline(never)`.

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
    /// The payment is set aside, and is recovered once an operator releases it.
    var awaitsRelease = false
    /// Late approvals that have come meanwhile.
    var heldApprovals: [AcquirerRequest] = []
    /// A notice may start a fallback while the request before it still waits for its answer.
    var runningRequestCount = 0
    /// Whether the outbox is at a reversal.
    var isReversing = false
    /// Of the newest request that waits here.
    var timeline: Timeline?
    /// Requests of this process that may have been written.
    var written = WrittenRequests()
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
    /// Whether a link that is down has refused the latest request, or failed its preparation.
    var wasRefusedByLink = false
    private var mayDefer = false

    init(id: PaymentID, shard: ShardGateway, loop: any NodeLoop) {
        self.id = id
        self.shard = shard
        self.loop = loop
    }

    /// True when nothing runs or waits: the actor can be removed.
    var isIdle: Bool {
        laneUserCount == 0 && pendingCommands.isEmpty && !isOutboxRunning
            && runningRequestCount == 0 && !isReturningSurpluses && !awaitsRelease
    }

    // MARK: Commands

    func decideAndCommit(_ order: inout PaymentOrder) async -> CommandReply {
        guard !awaitsRelease, !shard.work.holds(.payment(id, order.owner)) else {
            return .failure(.unavailable)
        }
        let arrived = loop.now
        if !enterLaneIfFree(), await !enterLane(mayRefuse: true) { return .failure(.overloaded) }
        timeline = order.timeline
        defer { if timeline === order.timeline { timeline = nil } }
        timeline?.addWait("wait for the payment", from: arrived, to: loop.now)
        orderedFault = shard.faults.onLoop { [key = order.key.requestID] in $0.fault(of: key) }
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
            if let full = shard.refusal(ofEdit: order.command, of: id) {
                return await refuse(full, nil, order)
            }
        }
        let participants = Participants.of(payment, and: order.participant, in: shard)
        defer { participants?.leaveLanes() }
        switch await participants?.admit(&order, on: payment) {
        case .refusal(let refusal)?: return await refuse(refusal, payment, order)
        case .failure(let failure)?: return .failure(failure)
        case nil: break
        }
        guard loop.now < order.deadline else { return .failure(.unavailable) }
        var (updated, updates) = (payment, [PaymentEvent]())
        if order.browser != nil || payment.yieldsChallenge {
            do { (updated, updates) = try await order.prelude(on: payment, in: shard) } catch {
                return await refuse(error, payment, order)
            }
        }
        var sendBy = loop.now + shard.options.sendWithin
        var decision: Result<[PaymentEvent], Refusal> =
            order.deferral == .required
            ? .failure(.noLinkAvailable) : await shard.decider.decide(updated, order.command)
        if case .failure(.noLinkAvailable) = decision {
            decision = await decideWithoutLink(order, on: updated, &sendBy)
        }
        switch decision {
        case .failure(.noLinkAvailable):
            return shard.routing.replyWithoutLink(to: order, on: payment, isLeader: shard.mayAct)
        case .failure(.incrementPending):
            // The state passes with the next answer, so this rejection is not stored under the key.
            return .failure(.lockTimeout)
        case .failure(let refusal) where refusal.isByControl:
            return .outcome(.refused(refusal, nil), replayOf: nil)  // Nor is this one.
        case .failure(let refusal):
            let unstored = CommandReply.outcome(.refused(refusal, payment), replayOf: nil)
            return unstored.awaitsExpiry ? unstored : await refuse(refusal, payment, order)
        case .success(let events):
            let all = updates.isEmpty ? events : updates + events
            switch await commit(all, on: payment, order, participants, sendBy: sendBy) {
            case .concluded(let reply):
                return reply
            case .pending(let pending):
                leaveLane()
                isHeld = false
                return await pending.reply(on: loop)
            }
        }
    }

    /// Decides again once a link can be used, and otherwise defers the payment.
    @inline(never)
    private func decideWithoutLink(
        _ order: PaymentOrder, on payment: Payment, _ sendBy: inout MonotonicInstant
    ) async -> Result<[PaymentEvent], Refusal> {
        if order.deferral != .required {
            let (needs, begun) = (shard.routing.needs(of: order.command, on: payment), loop.now)
            let isUsable = await shard.untilLinkIsUsable(for: needs, deadline: order.deadline)
            order.timeline?.add("wait for a link", from: begun, to: loop.now, isError: !isUsable)
            if isUsable {
                // The lane is held: the payment has not changed.
                sendBy = loop.now + shard.options.sendWithin
                let decision = await shard.decider.decide(payment, order.command)
                guard case .failure(.noLinkAvailable) = decision else { return decision }
            }
        }
        guard order.deferral != .forbidden, loop.now < order.deadline else {
            return .failure(.noLinkAvailable)
        }
        return await shard.decider.decide(
            payment, order.command, deferring: DeferralSteps(shard: shard))
    }

    private enum Committed {
        case concluded(CommandReply)
        case pending(PendingCommand)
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
        var facts = facts(of: order, events, from: payment, to: after, awaited)
        if let participants {
            facts += await participants.facts(from: payment, to: after, by: events, isCommand: true)
        }
        let begun = loop.now
        let isCommitted = await shard.propose(facts)
        order.timeline?.add("commit", from: begun, to: loop.now, isError: !isCommitted)
        // Under another leader nothing here would answer the command: it is asked again.
        guard isCommitted, !shard.hasEnded else {
            if after.hasDeferral { await shard.deferrals.follow(payment) }
            return .concluded(.failure(.unavailable))
        }
        if after.hasDeferral { await shard.deferrals.follow(after) }
        await participants?.committed()
        guard let awaited else {
            startWork(after)
            let reference = OutcomeReference(of: order.command, by: events)
            return .concluded(.outcome(reference.outcome(of: after), replayOf: nil))
        }
        keepSecrets(of: order.command, on: after)
        mayDefer = order.deferral != .forbidden
        // An advice is waited for only briefly.
        let end =
            awaited.request == nil
            ? min(order.deadline, loop.now + shard.options.advicePatience) : order.deadline
        // The command has to be pending before the work that answers it.
        let pending = register(awaited, key: order.key, until: end, hasCaller: true)
        startWork(
            after, begun: awaited.request.map { ($0, SendWindow(sendBy, order.deadline)) })
        return .pending(pending)
    }

    /// The facts of a command's entry, with the record of its key.
    @inline(never)
    private func facts(
        of order: PaymentOrder, _ events: [PaymentEvent], from payment: Payment, to after: Payment,
        _ awaited: AwaitedOutcome?
    ) -> [ShardEvent] {
        var facts: [ShardEvent] = []
        facts.reserveCapacity(order.facts.count + 2)
        facts += order.facts
        let base = order.creation == nil ? payment.version : 0
        let all = order.creation.map { [.created($0)] + events } ?? events
        facts.append(.payment(PaymentScope(after), base: base, events: all))
        if let awaited {
            facts.append(.keyClaimed(order.key, awaited: awaited))
        } else {
            let reference = OutcomeReference(of: order.command, by: events)
            facts.append(.keyCompleted(order.key, reference, payment: id))
        }
        return facts
    }

    /// Stores a rejection under its key, and returns it.
    @inline(never)
    private func refuse(
        _ refusal: Refusal, _ payment: Payment?, _ order: PaymentOrder
    ) async -> CommandReply {
        guard await shard.store(refusal, of: payment?.id, under: order.key) else {
            return .failure(.unavailable)
        }
        return .outcome(.refused(refusal, payment), replayOf: nil)
    }

    // MARK: Pending commands

    private func finish(_ pending: PendingCommand, _ reply: CommandReply) {
        if case .attempt = pending.awaited, let method = keptCode.take() {
            shard.codes.onLoop { $0.drop(of: method) }
        }
        pending.finish(reply)
    }

    /// Ends the term: another leader finds the open work in the log.
    nonisolated func end() {
        onLoop { actor in
            let open = actor.pendingCommands
            actor.pendingCommands.removeAll()
            for pending in open { actor.finish(pending, .failure(.unavailable)) }
        }
    }

    private func register(
        _ awaited: AwaitedOutcome, key: KeyFacts, until end: MonotonicInstant, hasCaller: Bool
    ) -> PendingCommand {
        let pending = PendingCommand(
            id: nextCommandID, awaited: awaited, key: key, hasCaller: hasCaller, deadline: end)
        nextCommandID += 1
        pendingCommands.append(pending)
        if !shard.onLoop({ $0.planSweep(before: end) }) { startTimers() }
        return pending
    }

    var lacksTimer: Bool { pendingCommands.contains { $0.timer == nil } }

    func startTimers() {
        for pending in pendingCommands where pending.timer == nil {
            let (commandID, patience) = (pending.id, max(.zero, pending.deadline - loop.now))
            pending.timer = loop.schedule(after: patience) { [self] in
                onLoop { actor in _ = actor.loop.spawn { await actor.patienceEnded(commandID) } }
            }
        }
    }

    /// Takes up a command that was in the log at the start of this term.
    func adopt(_ awaited: AwaitedOutcome, key: KeyFacts) async {
        let end = loop.now + shard.options.adoptedPatience
        _ = register(awaited, key: key, until: end, hasCaller: false)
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
        // A key that no caller waits for stays in flight while its payment is set aside.
        let mark = beginWork(on: payment)
        defer { mark?.end() }
        guard mark != nil || pendingCommands[index].hasCaller else { return }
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
        indirect case notice(ProcessorNotice, attempt: Int)
        case turnOfDeferral

        /// False for answers that are not the outbox's.
        fileprivate var mayMoveLoss: Bool {
            guard case .answer(let answer) = self else { return true }
            switch answer.command {
            case .effectAcknowledged, .effectRefused: return true
            default: return false
            }
        }
    }

    func advance(_ command: PaymentCommand?) async { await advance(.answer(PaymentInput(command))) }

    /// Commits the decision on an input, with the records of all commands that it answers. False
    /// when the term has ended before.
    @discardableResult
    func advance(_ given: Input) async -> Bool {
        if !enterLaneIfFree() { await hold() }
        let holdsTreasury = given.mayMoveLoss ? await enterTreasuryIfNeeded() : false
        defer {
            leaveLane()
            if holdsTreasury { shard.lanes.leave(.treasury) }
        }
        guard let payment = await shard.replica.payment(id), let mark = beginWork(on: payment)
        else { return false }
        defer { mark.end() }
        var after = payment
        var events = await decide(given, on: &after)
        var isBarred = false
        if shard.hasRoutingPolicy, !events.isEmpty, after.terms.details.customer != nil {
            isBarred = await StandingParticipant().barsFallback(from: payment, to: after, in: shard)
        }
        let begun = nextRequest(from: payment, to: &after, by: &events, isBarred: isBarred)
        if wasRefusedByLink, mayDefer, attemptDeadline(needsCaller: true) != nil {
            for event in await DeferralSteps(shard: shard).eventsAfterUnsentAttempt(of: after) {
                events.append(event)
                after.mustEvolve(event)
            }
        }
        if await shard.failsBesideStandIn(from: payment, to: after) {
            events += await decide(.cancel(reason: .duplicate), on: &after)
        }
        let answers = answers(in: after)
        var facts = facts(of: events, from: payment, to: after)
        if !events.isEmpty, after.hasDeferral {
            facts += await UnprovenCloses(shard: shard).resolutions(by: events, of: after)
        }
        for answer in answers {
            facts.append(.keyCompleted(answer.command.key, answer.reference, payment: id))
        }
        let participants = Participants.of(after, in: shard)
        defer { participants?.leaveLanes() }
        if let participants {
            facts += await participants.facts(
                from: payment, to: after, by: events, isCommand: false)
        }
        var isCommitted = true
        if !facts.isEmpty {
            let (timeline, since) = (timeline, loop.now)
            isCommitted = await shard.proposeCertainly(facts)
            timeline?.add("commit", from: since, to: loop.now, isError: !isCommitted)
        }
        if after.hasDeferral { await shard.deferrals.follow(isCommitted ? after : payment) }
        if isCommitted {
            await participants?.committed()
            follow(events, from: payment, to: after, begun)
        }
        finish(answers, with: isCommitted ? after : nil)
        if !isCommitted, shard.work.isSetAside(.payment(payment)) { awaitRelease(of: payment) }
        return isCommitted && !shard.hasEnded
    }

    /// The events of an input, which are applied to `payment`.
    private nonisolated func decide(_ given: Input, on payment: inout Payment) async
        -> [PaymentEvent]
    {
        let input = if case .answer(let known) = given { known } else { await read(given, payment) }
        let first = await decide(input.first, on: &payment)
        let events = await decide(input.command, on: &payment)
        return first.isEmpty ? events : first + events
    }

    @inline(never)
    private nonisolated func read(_ given: Input, _ payment: Payment) async -> PaymentInput {
        switch given {
        case .answer(let input): input
        case .turnOfDeferral: PaymentInput(await DeferralSteps(shard: shard).turn(of: payment))
        case .notice(let notice, let attempt):
            notice.input(for: payment.attempts[attempt], of: payment)
        }
    }

    private nonisolated func decide(_ command: PaymentCommand?, on payment: inout Payment) async
        -> [PaymentEvent]
    {
        guard let command, case .success(let events) = await shard.decider.decide(payment, command)
        else { return [] }
        for event in events { payment.mustEvolve(event) }
        return events
    }

    /// The request that follows an input: that of a deferral, or a retry or fallback, whose start
    /// is added here.
    @inline(never)
    private func nextRequest(
        from old: Payment, to payment: inout Payment, by events: inout [PaymentEvent],
        isBarred: Bool
    ) -> BegunRequest? {
        if old.isDeferred, let request = payment.pendingRequests.last {
            let end = loop.now + shard.options.sendWithin
            return (request, SendWindow(end, end + shard.options.sendWithin))
        }
        guard let last = events.last,
            let deadline = fallbackDeadline(isUnsent: last.isUnsent) ?? retryDeadline,
            case let window = SendWindow(loop.now + shard.options.sendWithin, deadline)
        else { return nil }
        var (closed, ends) = (payment, [PaymentEvent]())
        if let close = payment.nextEffect, payment.isNeedlessClose(close) {
            let now = shard.clock.now(isLive: payment.isLive)
            ends = [.effectAcknowledged(number: close.number, at: now, isDeferred: false)]
            closed.mustEvolve(ends[0])
        }
        guard let start = nextAttempt(of: closed, isBarred: isBarred) else { return nil }
        let request = AcquirerRequest.authorization(attempt: payment.attempts.count)
        // The start follows the attempt's end at once, or the merchant would hear of a failure.
        events += [start] + ends
        for event in [start] + ends { payment.mustEvolve(event) }
        return (request, window)
    }

    /// The commands whose outcomes a payment has.
    @inline(never)
    private func answers(in payment: Payment) -> [PendingCommand.Answer] {
        pendingCommands.compactMap { one in one.awaited.reference(in: payment).map { (one, $0) } }
    }

    @inline(never)
    private func facts(of events: [PaymentEvent], from payment: Payment, to after: Payment)
        -> [ShardEvent]
    {
        guard !events.isEmpty else { return [] }
        var facts: [ShardEvent] = []
        facts.reserveCapacity(2)
        facts.append(.payment(PaymentScope(after), base: payment.version, events: events))
        if let found = after.refusal(in: events), shard.host.clusterVersion.supports(.settlement) {
            facts.append(.stored([.break(found)]))
        }
        return facts
    }

    /// - Parameter payment: nil when the answers were not committed.
    @inline(never)
    private func finish(_ answers: [PendingCommand.Answer], with payment: Payment?) {
        for (pending, reference) in answers {
            // The end of the term may have finished it meanwhile.
            guard let index = pendingCommands.firstIndex(where: { $0 === pending }) else {
                continue
            }
            pendingCommands.remove(at: index)
            let outcome = payment.map { reference.outcome(of: $0) }
            finish(pending, outcome.map { .outcome($0, replayOf: nil) } ?? .failure(.unavailable))
        }
    }

    /// Takes the treasury's lane for an input that may move a loss to the merchant's available
    /// balance. It comes before the payment's, which is given up meanwhile.
    private func enterTreasuryIfNeeded() async -> Bool {
        guard let payment = await shard.replica.payment(id), payment.loss > 0 else { return false }
        shard.lanes.leave(.payment(id))
        await shard.lanes.enter(.treasury)
        await shard.lanes.enter(.payment(id))
        return true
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

    /// Expires the parts of the payment that are due.
    func expire() async {
        await advance(DeferralSteps(shard: shard).expiry(of: id))
    }

    // MARK: The lane

    /// Takes the payment's lane: for an input of the acquirer, which is never rejected, or for an
    /// entry that changes several payments.
    package func hold() async { _ = await enterLane(mayRefuse: false) }

    package func holdIfIdle() -> Bool { isIdle && enterLaneIfFree() }

    private func enterLaneIfFree() -> Bool {
        guard shard.lanes.enterIfFree(.payment(id)) else { return false }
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
        shard.decider.volumes.onLoop { $0.release(id) }
        laneUserCount -= 1
        shard.lanes.leave(.payment(id))
    }
}
