import Clearing
import Cluster
package import Connectors
import Environment
import Links
import Payments
import Primitives
import Records
import Resilience
import Telemetry

// Sends a payment's messages through the owner of its link: the request that a command started, and
// the outbox. Nothing is decided here: each result is an input of the payment.

extension TransactionActor {
    typealias BegunRequest = (request: AcquirerRequest, window: SendWindow)

    /// Starts the work that a commit of this process made due. Only the command that committed a
    /// request starts it: a request that is found pending may have been sent, and is never sent
    /// again.
    @inline(never)
    func startWork(_ payment: Payment, begun: BegunRequest? = nil) {
        if let begun {
            runningRequestCount += 1
            loop.spawn {
                let mark = shard.work.begin(.payment(payment))
                defer { mark.end() }
                await self.runRequest(payment, begun.request, begun.window)
            }
        }
        if payment.nextEffect?.state == .open, !isOutboxRunning {
            isOutboxRunning = true
            loop.spawn { await self.runOutbox() }
        }
        if payment.surpluses.contains(where: { $0.isDue }), !isReturningSurpluses {
            isReturningSurpluses = true
            loop.spawn { await self.returnSurpluses() }
        }
    }

    /// Follows the commit of an input's events.
    @inline(never)
    func follow(
        _ events: [PaymentEvent], from payment: Payment, to after: Payment, _ begun: BegunRequest?
    ) {
        shard.metrics.attemptsEnded(by: events, of: after)
        ReversalNotices(shard: shard, payment: after).tell(events)
        startWork(after, begun: begun)
        if events.contains(where: { $0.isAcceptance }) {
            ProcessorWatch(shard: shard, id: id).start(after)
        } else if payment.awaitedAttempt != nil, after.awaitedAttempt == nil {
            shard.payerWatch.onLoop { $0.drop(id) }
        }
    }

    func markSent(_ found: Payment) {
        // Only the original of a restored cluster can have got past the first open effect. A later
        // one must stay new at a processor, or its key would expire unused.
        let isExact = found.attempts.last?.arrangement != nil && shard.onLoop { $0.openedAt } == nil
        for effect in found.effects.filter(\.isOpen).prefix(isExact ? 1 : .max) {
            // The original may also have ended a pause that its backup has.
            let lead = found.isLive ? 0 : shard.clock.testLead
            if let since = effect.refusedSince,
                !shard.wasRestored(after: since.advanced(byMilliseconds: -lead))
            {
                retries.resume(effect.trace.sequence, refusedSince: since)
            } else {
                sentEffects.insert(effect.trace.sequence)
            }
        }
        for surplus in found.surpluses { sentEffects.formUnion(surplus.refunds.map(\.sequence)) }
    }

    /// Keeps the parts of a confirmation that its further attempts need, and the log lacks.
    @inline(never)
    func keepSecrets(of command: PaymentCommand, on payment: Payment) {
        guard case .confirm(_, let presence, _) = command else { return }
        proof = presence.authentication
        let mayAsk = presence.canAuthenticate && payment.attempts.last?.exemption != nil
        wayToCardholder = mayAsk ? presence.redirect : nil
    }

    private func runRequest(
        _ payment: Payment, _ request: AcquirerRequest, _ window: SendWindow
    ) async {
        wasRefusedByLink = false
        let fault = orderedFault
        var input = PaymentInput(fault?.answer(to: request))
        if input.command == nil {
            let begun = loop.now
            let links = beginRouted(request, of: payment)
            input = await result(of: request, of: payment, within: window)
            if input.command == nil {
                input = await hold(request, prepared: input, window.deadline)
            }
            if let result = input.command {
                if let links { endRouted(request, of: payment, with: result, links, begun) }
                if fault != nil { input.command = await applyingFault(fault, to: result) }
            }
        }
        runningRequestCount -= 1
        await advance(.answer(input))
        if payment.hasDeferral { await shard.deferrals.requestEnded(of: id) }
        shard.onLoop { $0.passivate(self) }
    }

    /// Tells a routing policy of an attempt; nil without one, and for other requests.
    @inline(never)
    private func beginRouted(_ request: AcquirerRequest, of payment: Payment) -> RegionLinks? {
        guard shard.hasRoutingPolicy, case .authorization(let number) = request else { return nil }
        let links = shard.routing.links
        links?.onLoop { $0.began(payment.attempts[number], of: payment) }
        return links
    }

    @inline(never)
    private func endRouted(
        _ request: AcquirerRequest, of payment: Payment, with result: PaymentCommand,
        _ links: RegionLinks, _ begun: MonotonicInstant
    ) {
        let attempt = payment.attempts[request.attempt]
        links.onLoop { $0.ended(attempt, of: payment, with: result, after: loop.now - begun) }
    }

    /// Commits the id of a preparation, and only then asks for the hold.
    @inline(never)
    private func hold(
        _ request: AcquirerRequest, prepared: PaymentInput, _ deadline: MonotonicInstant
    ) async -> PaymentInput {
        // Counts from before the proposal, as a later leader begins after it.
        let window = SendWindow(loop.now + shard.options.sendWithin, deadline)
        guard await advance(.answer(prepared)), let payment = await shard.replica.payment(id),
            payment.attempts[request.attempt].state == .pending,
            payment.attempts[request.attempt].arrangement?.usesPage == false
        else { return PaymentInput(.notSent(request)) }
        return await result(of: request, of: payment, within: window)
    }

    /// A request that was certainly not sent outlasts a change of owner, while its caller has time.
    private nonisolated func result(
        of request: AcquirerRequest, of payment: Payment, within window: SendWindow
    ) async -> PaymentInput {
        let link = payment.attempts[request.attempt].start.trace.link
        guard await shard.archive(beforeSendingTo: link) else {
            return PaymentInput(.notSent(request))
        }
        var end = await sendBy(window)
        while true {
            let input = await result(of: request, of: payment, sendBy: end)
            // A processor that has refused it has seen it, and its security code may be gone.
            guard case .notSent? = input.command, input.first == nil,
                loop.now + shard.options.sendWithin * 2 < window.deadline,
                shard.routing.links?.isChangingOwner(link) == true,
                case let later = await sendBy(SendWindow(end, window.deadline)), later > end
            else { return input }
            end = later
        }
    }

    /// Commits that the answer to a request of an earlier leader is lost.
    func giveUp(_ request: AcquirerRequest, of payment: Payment) async {
        let attempt = payment.attempts[request.attempt]
        await shard.untilArchiveIsRead()
        // The original may have gone on to ask for money, which the processor's list then tells.
        let account = BookSource(
            link: attempt.trace.link, merchant: payment.isPaidToMerchant ? payment.merchant : nil)
        while attempt.isPreparing, attempt.arrangement?.usesPage != true, !shard.hasEnded,
            let doubt = shard.window["\(account)"], doubt.isOpen, attempt.created < doubt.end
        { await loop.sleep(for: .seconds(1)) }
        // It needs no reversal, so its retry is decided at once.
        if attempt.isPreparing { await untilOwned(attempt.trace.link) }
        await advance(.unanswered(request, .connectionLost))
        runningRequestCount -= 1
        await shard.passivate(self)
    }

    /// A command that waits should not pay for the outbox's backoff during a change of owner.
    private func untilOwned(_ link: String) async {
        guard isAwaited else { return }
        await shard.routing.links?.untilOwned(link, deadline: loop.now + shard.options.sendWithin)
    }

    fileprivate func takeSecrets(of command: MerchantCommand) {
        guard retryDeadline != nil, let method = interruption?.method else { return }
        proof = proof ?? command.proof
        guard keptCode == nil, let code = command.verificationCode else { return }
        keptCode = method
        shard.codes.onLoop { $0.keep(code, of: method) }
    }

    /// Extends a window that a slow commit has used up, as with a full disk. A later leader counts
    /// from its beginning, which a quorum rules out until now.
    private nonisolated func sendBy(_ window: SendWindow) async -> MonotonicInstant {
        let now = loop.now
        let isNearEnd = (window.sendBy - now) * 2 < shard.options.sendWithin
        guard isNearEnd, now < window.deadline, await shard.host.readBarrier(), shard.mayAct
        else { return window.sendBy }
        return max(window.sendBy, min(now + shard.options.sendWithin, window.deadline))
    }

    /// Sends a request's message, not after `sendBy`, which counts from the decision.
    private func result(
        of request: AcquirerRequest, of payment: Payment, sendBy: MonotonicInstant
    ) async -> PaymentInput {
        guard let links = shard.routing.links,
            let method = await shard.replica.method(
                payment.attempts[request.attempt].start.method.id),
            let outgoing = OutgoingRequest(request, of: payment, method, over: links)
        else { return PaymentInput(.notSent(request)) }
        await shard.describeMerchant(in: &outgoing.operation)
        if let customer = outgoing.addContact() {
            outgoing.operation.contactEmail = await email(of: customer)
        }
        if outgoing.operation.kind == .prepare { await choosePageCustomer(outgoing) }
        guard let message = outgoing.message(proof: proof) else {
            return PaymentInput(.notSent(request))
        }
        let (methodID, takesCode) = (outgoing.method, outgoing.operation.kind == .authorize)
        var code = takesCode ? shard.codes.onLoop { $0.code(of: methodID) } : nil
        defer { code?.wipe() }
        let order = outgoing.order(message, code: code, fence: shard.fence)
        var (reply, term) = await send(order, over: links, from: shard.host, sendBy: sendBy)
        if outgoing.operation.kind == .prepare { reply = await lastReply(reply, outgoing) }
        wasRefusedByLink = reply == .notSent(.refused)
        if outgoing.isAttempt, case .unanswered(.connectionLost, _) = reply {
            await interrupt(outgoing)
        }
        return input(for: reply, to: outgoing, term, sendBy: sendBy, sentCode: code != nil)
    }

    @inline(never)
    private func choosePageCustomer(_ outgoing: OutgoingRequest) async {
        outgoing.operation.pageCustomer = await shard.pageCustomer(
            of: outgoing.operation, for: outgoing.payment.terms.details.customer)
    }

    @inline(never)
    private func lastReply(_ first: LinkReply, _ outgoing: OutgoingRequest) async -> LinkReply {
        await shard.lastReply(after: first, to: outgoing.operation)
    }

    /// Read for each request and never copied, so that an erased customer has none.
    @inline(never)
    private func email(of customer: CustomerID) async -> String? {
        await shard.replica.customer(customer)?.details?.contact.email
    }

    @inline(never)
    private func interrupt(_ outgoing: OutgoingRequest) async {
        let attempt = outgoing.payment.attempts[outgoing.request.attempt]
        interruption = Interruption(attempt)
        if attempt.isPreparing { await untilOwned(outgoing.link) }
    }

    /// Notes where the request was written, and drops its code unless another attempt may follow.
    @inline(never)
    private func input(
        for reply: LinkReply, to outgoing: OutgoingRequest, _ term: Term?,
        sendBy: MonotonicInstant, sentCode: Bool
    ) -> PaymentInput {
        let (request, method) = (outgoing.request, outgoing.method)
        let owner = term.map { (outgoing.links, $0) }
        let input: PaymentInput
        switch reply {
        case .notSent:
            return PaymentInput(.notSent(request))
        case .unanswered(let reason, let connection):
            // If it is unknown whether the request was written, its owner may still do so until
            // `sendBy`.
            let silentFrom = connection == nil ? sendBy + shard.options.sendWithin / 50 : loop.now
            written.note(
                request,
                WrittenRequest(connection: connection, silentFrom: silentFrom, owner: owner))
            input = PaymentInput(.unanswered(request, reason))
            wasRefusedByLink = outgoing.operation.kind == .prepare
        case .answered(let answer, let connection):
            wasRefusedByLink =
                outgoing.operation.kind == .prepare && (WebAnswer(answer)?.status ?? 0) >= 500
            written.note(
                request, WrittenRequest(connection: connection, silentFrom: loop.now, owner: owner))
            let read = outgoing.read(
                answer, sentCode: sentCode,
                opening: shard.window.newest(isLive: outgoing.payment.isLive)?.end)
            // If its first use has moved no money, it is retried under the next key.
            if read.isKeyUsed {
                interruption = Interruption(outgoing.payment.attempts[request.attempt])
            }
            input = read.input
        }
        guard sentCode else { return input }
        let wasRejected = if case .notSent? = input.command { true } else { false }
        if (fallbackDeadline(isUnsent: wasRejected) ?? retryDeadline) != nil {
            keptCode = method
        } else {
            shard.codes.onLoop { $0.drop(of: method) }
        }
        return input
    }

    private func runOutbox() async {
        // Unknown outcomes must resolve within a minute. Only then `retries` adds to the pauses.
        var backoff = Backoff(base: .milliseconds(200), cap: shard.options.retryMax)!
        await shard.untilArchiveIsRead(for: id)
        while !shard.hasEnded, let payment = await shard.replica.payment(id),
            let effect = payment.nextEffect, effect.state == .open,
            let mark = beginWork(on: payment)
        {
            defer { mark.end() }
            isReversing = effect.reversedRequest != nil
            if let input = await result(of: effect, of: payment) {
                backoff.reset()
                await advance(.answer(input))
            } else {
                await loop.sleep(for: backoff.next(chance: shard.random.next()))
            }
        }
        (isOutboxRunning, isReversing) = (false, false)
        await shard.passivate(self)
    }

    /// Sends surpluses back, beside the outbox: a link that is slow holds up only its own messages.
    private func returnSurpluses() async {
        var backoff = Backoff(base: .milliseconds(200), cap: shard.options.retryMax)!
        var last = -1
        await shard.untilArchiveIsRead(for: id)
        while !shard.hasEnded, let payment = await shard.replica.payment(id),
            case let due = payment.surpluses.filter(\.isDue),
            let surplus = due.first(where: { $0.number > last }) ?? due.first,
            let mark = beginWork(on: payment)
        {
            defer { mark.end() }
            last = surplus.number
            var input: Input?
            if surplus.state == .owed {
                input = shard.window.order(ofSurplusesOf: payment).map(Input.answer)
            } else if let trace = surplus.refunds.last,
                let operation = LinkOperation(
                    surplus, of: payment, isRepeat: sentEffects.contains(trace.sequence))
            {
                let answer = await deliver(operation, reversing: nil) { reading, _ in
                    reading.command(for: surplus).map { PaymentInput($0) }
                }
                input = answer.map(Input.answer)
                // A line may have settled the surplus meanwhile, and a notice heeds that.
                if case .processor(.payer(.surplus(_, .refused(_, let code))))? = answer?.command {
                    let refusal = ProcessorNotice(operation.reference, .refused(code: code))
                    input = .notice(refusal, attempt: surplus.attempt)
                }
            }
            if let input, await advance(input) {
                backoff.reset()
            } else {
                await loop.sleep(for: backoff.next(chance: shard.random.next()))
            }
        }
        isReturningSurpluses = false
        await shard.passivate(self)
    }

    /// The acquirer's result of an effect; nil when the message has to be repeated.
    private func result(of effect: Effect, of payment: Payment) async -> PaymentInput? {
        var now: Timestamp { shard.clock.now(isLive: payment.isLive) }
        if shard.window.openCount > 0, shard.window.holds(effect, of: payment, at: now) {
            return nil
        }
        if await UnreportedRefund(shard: shard).beginsHold(of: effect, of: payment) { return nil }
        if case .refund(let number) = effect.kind, await shard.holds(.refund(id, number: number)) {
            return nil
        }
        if case .refund = effect.kind, let command = await refusedRefund(effect) {
            return PaymentInput(command)
        }
        if effect.refusedSince != nil {
            guard shard.routing.links?.isUp(effect.trace.link) == true else { return nil }
            return retries.endPause(of: effect, at: now, loop.now)
        }
        let isRepeat = sentEffects.contains(effect.trace.sequence)
        guard shard.traces.maySend(effect, of: payment),
            let operation = LinkOperation(effect, of: payment, isRepeat: isRepeat)
        else { return nil }
        let keySince = shard.window.earliestSending(of: effect, of: payment)
        let input = await deliver(operation, reversing: effect.reversedRequest, keySince: keySince)
        {
            $0.input(for: effect, $1)
        }
        if input == nil, !sentEffects.contains(operation.trace.sequence),
            let pause = retries.pause(effect, at: now)
        {
            await advance(pause)
        }
        return input
    }

    /// Sends a message that is repeated until its reading gives an input.
    /// - Parameter keySince: the earliest use of its idempotency key; nil for its order's time.
    private func deliver(
        _ given: LinkOperation, reversing request: AcquirerRequest?, keySince: Timestamp? = nil,
        input: (Reading, LinkOperation) -> PaymentInput?
    ) async -> PaymentInput? {
        let (link, sequence) = (given.trace.link, given.trace.sequence)
        guard retries.pace.isDue(sequence, at: loop.now) else { return nil }
        let result = await sendOnce(given, reversing: request, keySince: keySince, input: input)
        // A link that is down gets no calls, and has its own alert.
        let hasFailed = result == nil && shard.routing.links?.isUp(link) == true
        if retries.pace.tried(sequence, at: loop.now, hasFailed: hasFailed) {
            shard.onNotice(.effectRepeated(id, link: link))
        }
        return result
    }

    private func sendOnce(
        _ given: LinkOperation, reversing request: AcquirerRequest?, keySince: Timestamp?,
        input: (Reading, LinkOperation) -> PaymentInput?
    ) async -> PaymentInput? {
        var operation = given
        let (link, sequence, isRepeat) = (given.trace.link, given.trace.sequence, given.isRepeat)
        if shard.routing.links?.isUp(link) != true { await untilOwned(link) }
        guard let links = shard.routing.links, links.isUp(link) else { return nil }
        // A reversal takes no money, and has to end an unknown outcome soon.
        let movesMoney = operation.kind == .capture || operation.kind == .refund
        if movesMoney, await !shard.archive(beforeSendingTo: link) { return nil }
        await shard.describeMerchant(in: &operation)
        if operation.isRegional { operation.payerPage = links.options(of: link)?.payerPage }
        let connector = links.connector(of: link)
        if isRepeat, let lifetime = connector.abilities.keyLifetime {
            let now = shard.clock.now(isLive: operation.isLive)
            let since = keySince ?? operation.trace.transmittedAt
            operation.isKeyExpired =
                .milliseconds(now.milliseconds - since.milliseconds) >= lifetime
        }
        var mayRefund = false
        if let count = connector.abilities.refundQuietPeriodCount, operation.kind == .refund {
            let last = refundSentAt[sequence] ?? shard.predecessorSilentFrom
            operation.isKeyExpired =
                isRepeat && loop.now >= last + links.quietPeriod(of: link) * count
            mayRefund = !isRepeat || operation.isKeyExpired
        }
        guard let message = connector.message(for: operation) else {
            // Some processors have no call that closes a regional attempt. A debit needs no payer,
            // so its notice may be on its way.
            guard operation.isRegional, request != nil else { return nil }
            let isDebit = operation.method.instrument.kind.rules?.mechanism == .debit
            return isDebit
                ? PaymentInput(input(.accepted(), operation)?.command) : input(.notFound, operation)
        }
        var card: SealedCard?
        if links.options(of: link)?.wantsCardInAdvices == true {
            let found = await shard.replica.method(operation.method.id)
            // If the card was erased, the message goes without it, and the acquirer decides.
            if let found, !found.sealedCard.isEmpty { card = SealedCard(found) }
        }
        let reply = await send(message, card, to: link, reversing: request, over: links)
        if case .notSent = reply { return nil }
        var (reading, last) = (Reading.unknown, LinkMessage?.none)
        if case .answered(let answer, _) = reply {
            (reading, last) = (connector.read(answer, to: operation), answer)
            let reason = retries.reason(
                connector.refusal(in: answer), readAs: reading, of: sequence)
            if let reason { await advance(reason) }
            // This sending has done nothing. After one that may have acted, that proves nothing.
            if case .rejected = reading, !sentEffects.contains(sequence),
                shard.host.clusterVersion.supports(.processorActs)
            {
                let refusal = connector.refusal(in: answer)
                let now = shard.clock.now(isLive: operation.isLive)
                return retries.end(of: operation, refusedFor: refusal, at: now)
                    .flatMap { input($0, operation) }
            }
        }
        // Also if the result is not committed, the next sending is a repetition.
        if mayRefund { sentEffects.insert(sequence) }
        defer { if mayRefund { refundSentAt[sequence] = loop.now + shard.options.sendWithin } }
        if case .follow = reading { (reading, last) = await shard.follow(reading, of: operation) }
        if await shard.takeRival(in: last, readAs: reading, of: operation),
            let input = input(reading, operation)
        {
            return input
        }
        sentEffects.insert(sequence)
        return nil
    }

    /// Sends an effect's message; a reversal only after the request that it reverses.
    ///
    /// On the connection of that request it may go at once. Otherwise it waits until the request
    /// can certainly not be written any more, and for a quiet period.
    private func send(
        _ message: LinkMessage, _ card: SealedCard?, to link: String,
        reversing request: AcquirerRequest?, over links: RegionLinks
    ) async -> LinkReply {
        guard let request else {
            return await send(message, .advice(undoes: nil, card: card), link, links)
        }
        let connection = written[request]?.connection
        let quietAt = await untilSilent(request) + links.quietPeriod(of: link)
        if connection == nil { await sleep(until: quietAt) }
        for _ in 0..<2 {
            let original = LinkOrder.ReversedRequest(
                connection: connection, isQuiet: loop.now >= quietAt)
            let reply = await send(message, .advice(undoes: original, card: card), link, links)
            guard case .notSent(.tooEarly(let rest)) = reply else { return reply }
            await sleep(until: max(quietAt, loop.now + rest))
        }
        return .notSent(.refused)
    }

    /// Waits until a request cannot be written any more, and returns since when that is so.
    private func untilSilent(_ request: AcquirerRequest) async -> MonotonicInstant {
        // The fence of this shard does not stop a request of its parent.
        var isFenced = false
        if let number = interruption?.attempt, request == .authorization(attempt: number) {
            let sender = await shard.replica.payment(id)?.attempts[number].trace.shard
            isFenced = sender == shard.group.rawValue
        }
        while true {
            let silentFrom: MonotonicInstant
            if let place = written[request] {
                silentFrom = min(place.silentFrom, place.ownerEnd ?? place.silentFrom)
            } else if isFenced {
                silentFrom = await shard.earlierLeaders.silentFrom()
            } else {
                await sleep(until: shard.predecessorSilentFrom)
                return shard.predecessorSilentFrom
            }
            if silentFrom <= loop.now { return silentFrom }
            // No longer than the shortest quiet period that makes sense, which runs meanwhile.
            await loop.sleep(for: .milliseconds(100))
        }
    }

    private func send(
        _ message: LinkMessage, _ kind: LinkOrder.Kind, _ link: String, _ links: RegionLinks
    ) async -> LinkReply {
        let order = LinkOrder(link: link, message: message, fence: shard.fence, kind: kind)
        return await send(order, over: links, sendBy: loop.now + shard.options.sendWithin).reply
    }

    /// A message is a span of the request that waits for it, or else of the payment's own trace.
    private func send(
        _ order: LinkOrder, over links: RegionLinks, from sender: ShardHost? = nil,
        sendBy: MonotonicInstant
    ) async -> (reply: LinkReply, owner: Term?) {
        let begun = loop.now
        let (reply, owner) = await links.deliver(order, from: sender, sendBy: sendBy) { [shard] in
            shard.mayAct
        }
        if timeline != nil || shard.metrics.tracer != nil { trace(order, reply, links, begun) }
        return (reply, owner)
    }

    @inline(never)
    private func trace(
        _ order: LinkOrder, _ reply: LinkReply, _ links: RegionLinks, _ begun: MonotonicInstant
    ) {
        let connector = links.connector(of: order.link)
        var code: String?
        if case .answered(let answer, _) = reply {
            code = connector.summary(of: answer).responseCode
        }
        let name = "acquirer \(connector.name(of: order.message))"
        let attributes: Timeline.Attributes = [
            "sunny.link": order.link, "sunny.link.owner": links.ownerName,
            "sunny.outcome": reply.outcome(by: connector), "sunny.response_code": code ?? "",
        ]
        if let timeline {
            timeline.add(name, from: begun, to: loop.now, attributes, isError: code == nil)
        } else if let tracer = shard.metrics.tracer {
            let own = Timeline(from: begun)
            own.payment = "\(id)"
            own.end(name, at: loop.now, attributes, isError: code == nil)
            tracer.take(own, as: tracer.context(of: "\(id)"), at: loop.wallTime)
        }
    }

    private func sleep(until instant: MonotonicInstant) async {
        let rest = instant - loop.now
        if rest > .zero { await loop.sleep(for: rest) }
    }
}

extension ShardGateway {
    /// Keeps the verification code and the proof of a repeated request for the retry of its
    /// attempt: the log has neither. Loop only.
    nonisolated func takeSecrets(of command: MerchantCommand, repeatedFor payment: PaymentID) {
        onLoop { shard in
            let actor = shard.transaction(payment)
            actor.onLoop { $0.takeSecrets(of: command) }
            shard.passivate(actor)
        }
    }

    /// Adds the merchant's name and profile, which a dialect may send.
    package nonisolated func describeMerchant(in operation: inout LinkOperation) async {
        let account = await replica.account(operation.merchant)
        operation.merchantName = account?.settings.name ?? options.names[operation.merchant] ?? ""
        operation.profile = options.profile(of: operation.merchant, account)
    }
}
