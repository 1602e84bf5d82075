package import Cluster
import Connectors
import Environment
import Payments
package import Primitives
import Requests
import Resilience
import Vault

// Sends messages through the links' owner, and operators' requests.

extension RegionLinks {
    /// The largest age of a reading of the owner's clock: two clocks, one of them a hundredth
    /// slower, differ by fifty milliseconds then, which `LinkTiming.silence` allows for.
    private static let clockAgeMax = Duration.seconds(5)
    /// The time for a reply's way back, beyond the link's own timeout.
    private static let replySlack = Duration.seconds(2)
    /// The time for the owner's report.
    private static let reportTimeout = Duration.seconds(2)
    /// A round trip between regions. No more, as the owner may have crashed with the leader.
    private static let fenceTimeout = Duration.milliseconds(500)
    /// The time for which this node could open a code that it has sent.
    private static let seriesLifetime = Duration.seconds(1)

    /// Has the owner write an order's message, once and not after `sendBy`, and waits for the
    /// outcome.
    ///
    /// - Parameter maySend: whether the sender still acts for its shard; checked before each
    ///   attempt.
    package func send(
        _ order: LinkOrder, sendBy: MonotonicInstant, maySend: @Sendable () -> Bool
    ) async -> LinkReply {
        await deliver(order, from: nil, sendBy: sendBy, maySend: maySend).reply
    }

    /// The same, with the term of the only owner that may have written the message.
    ///
    /// - Parameter sender: the shard of a request that its next leader may have to fence out
    ///   (`EarlierLeaders`).
    package func deliver(
        _ order: LinkOrder, from sender: ShardHost?, sendBy: MonotonicInstant,
        maySend: @Sendable () -> Bool
    ) async -> (reply: LinkReply, owner: Term?) {
        let fence = order.fence
        while loop.now < sendBy, maySend() {
            let owner = serving.hasBegun ? serving.server : await current()
            if owner == nil, !hasFreshClock { await refresh() }
            if let sender, let term = owner?.term ?? known?.report.term,
                confirmed[fence.group].map({ $0 != (fence.term, term) }) ?? true
            {
                if await sender.readBarrier(), maySend() {
                    confirmed[fence.group] = (fence.term, term)
                    continue
                }
            } else if let owner {
                if !isMoving {
                    let reply = await owner.send(order, sendBy: sendBy)
                    guard case .notSent(.elsewhere) = reply else { return (reply, owner.term) }
                }
            } else if let known, hasFreshClock,
                let reply = await ask(order, of: known, sendBy: sendBy)
            {
                return (reply, known.report.term)
            }
            await loop.sleep(for: Self.pause)
        }
        return (.notSent(.refused), nil)
    }

    /// Has the owner reject a shard's older leaders. True once no request of theirs can be written.
    func raise(_ fence: LinkFence, deadline: MonotonicInstant) async -> Bool {
        while loop.now < deadline {
            if let owner = await current() {
                if await owner.raise(fence) { return true }
            } else if let leader = leaderGuess.memberToAsk(of: host, node) {
                let outcome = await node.ask(
                    leader, of: group, LinkAsk.fence(fence).encoded(),
                    deadline: loop.now + Self.fenceTimeout)
                leaderGuess.learn(from: outcome, of: leader)
                if case .answer(let bytes) = outcome,
                    case .fenced(isSilent: true)? = try? LinkAnswer(encoded: bytes)
                {
                    return true
                }
            }
            await loop.sleep(for: Self.pause)
        }
        return false
    }

    /// Nil when certainly nothing was written, and another owner may write it.
    private func ask(
        _ order: LinkOrder, of known: Known, sendBy: MonotonicInstant
    ) async -> LinkReply? {
        guard let frame = frame(order, sendBy: sendBy, to: known) else {
            return .notSent(.refused)
        }
        let deadline = sendBy + answerTimeoutMax + Self.replySlack
        let outcome = await node.ask(
            known.owner, of: group, LinkAsk.order(frame).encoded(), deadline: deadline)
        leaderGuess.learn(from: outcome, of: known.owner)
        switch outcome {
        case .answer(let bytes):
            guard case .reply(let reply, let term, let clock)? = try? LinkAnswer(encoded: bytes)
            else {
                // An unreadable answer says nothing: the message may have been written.
                parts.metrics.linkAsked(region, "lost")
                return .unanswered(.connectionLost, connection: nil)
            }
            note(clock, term: term, of: known.owner)
            if case .notSent(.elsewhere) = reply {
                parts.metrics.linkAsked(region, "elsewhere")
                self.known = nil
                return nil
            }
            if case .notSent(.refused) = reply, !isRefreshing {
                // The link may be down: later attempts should not go by a report of a second ago.
                loop.spawn { await refresh() }
            }
            parts.metrics.linkAsked(region, "done")
            return reply
        case .moved, .unreachable:
            parts.metrics.linkAsked(region, "elsewhere")
            self.known = nil
            return nil
        case .overloaded:
            parts.metrics.linkAsked(region, "overloaded")
            return .notSent(.refused)
        case .lost:
            parts.metrics.linkAsked(region, "lost")
            self.known = nil
            return .unanswered(.connectionLost, connection: nil)
        }
    }

    private var hasFreshClock: Bool {
        known.map { loop.now - $0.clockHeardAt <= Self.clockAgeMax } ?? false
    }

    /// Records a reading of the owner's clock.
    private func note(_ clock: MonotonicInstant, term: Term, of owner: MemberID) {
        guard known?.owner == owner, known?.report.term == term else { return }
        known?.clock = clock
        known?.clockHeardAt = loop.now
    }

    private func frame(
        _ order: LinkOrder, sendBy: MonotonicInstant, to known: Known
    ) -> LinkOrderFrame? {
        let message = order.message.bytes
        let kind: LinkOrderFrame.Kind
        switch order.kind {
        case .advice(let original, let card):
            // Until every node can read it, only an owner on this node gets the card.
            guard card == nil || node.version.supports(.cardsInAdvices) else { return nil }
            kind = .advice(undoes: original, card: card)
        case .request(let request):
            var sealedCode: [UInt8]?
            if let code = request.code {
                sealedCode = seal(code, to: known.report.publicKey, for: message)
                guard sealedCode != nil else { return nil }
            }
            kind = .request(
                request.subject, request.card, sealedCode: sealedCode,
                followsAuthorization: request.followsAuthorization)
        }
        let ahead: Duration = sendBy - known.clockHeardAt
        let onItsClock = known.clock + (ahead - ahead / 100)
        return LinkOrderFrame(
            term: known.report.term, sendBy: onItsClock, fence: order.fence, link: order.link,
            kind: kind, message: message)
    }

    private func seal(_ code: Secret<[UInt8]>, to owner: [UInt8], for message: [UInt8]) -> [UInt8]?
    {
        guard node.version.supports(.codeSeries) else {
            return OwnerSealing.seal(code, to: owner, for: message, random: parts.random)
        }
        if codes?.receiver != owner {
            if codes == nil {
                loop.schedule(after: Self.seriesLifetime) { [self] in onLoop { $0.codes = nil } }
            }
            codes = CodeSeries(to: owner, random: parts.random)
        }
        return codes?.seal(code, for: message)
    }

    /// Requests the owner's report; simultaneous callers share one request.
    func refresh() async {
        guard !isRefreshing else {
            await loop.suspend { refreshWaiters.append($0) }
            return
        }
        isRefreshing = true
        defer {
            isRefreshing = false
            let waiters = refreshWaiters
            refreshWaiters.removeAll()
            for waiter in waiters { waiter.resume() }
        }
        guard let leader = leaderGuess.memberToAsk(of: host, node) else { return }
        let outcome = await node.ask(
            leader, of: group, LinkAsk.status.encoded(), deadline: loop.now + Self.reportTimeout)
        leaderGuess.learn(from: outcome, of: leader)
        guard case .answer(let bytes) = outcome,
            case .report(let report)? = try? LinkAnswer(encoded: bytes)
        else {
            if known?.owner == leader { known = nil }
            return
        }
        noteOwner(leader, of: report.term)
        known = Known(
            owner: leader, report: report, heardAt: loop.now, clock: report.clock,
            clockHeardAt: loop.now)
    }

    // MARK: Answering

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        await answerAsk(payload, deadline: deadline)
    }

    private func answerAsk(_ payload: [UInt8], deadline: MonotonicInstant) async -> AskAnswer {
        guard let ask = try? LinkAsk(encoded: payload), let owner = await current() else {
            return .moved(to: host.leaderToTell)
        }
        switch ask {
        case .status:
            return .answer(LinkAnswer.report(await owner.report(for: node.version)).encoded())
        case .order(let frame):
            let subject: LinkSubject? =
                if case .request(let one, _, _, _) = frame.kind { one } else { nil }
            let mark = parts.work.beginUnlessHeld(
                .message(
                    link: frame.link, bytes: frame.message, sender: frame.fence.group,
                    subject?.payment))
            defer { mark?.end() }
            var reply = LinkReply.notSent(isMoving ? .elsewhere : .impossible)
            if !isMoving, mark != nil { reply = await owner.send(frame) }
            return .answer(
                LinkAnswer.reply(reply, term: owner.term, clock: loop.now).encoded())
        case .fence(let fence):
            return .answer(LinkAnswer.fenced(isSilent: await owner.raise(fence)).encoded())
        case .change(let command):
            guard let result = await decide(command, owner) else { return .moved(to: nil) }
            return .answer(LinkAnswer.changed(result).encoded())
        }
    }

    // MARK: Operators

    /// The state of the links, by their owner.
    func status(deadline: MonotonicInstant) async -> RegionLinkStatus {
        // No owner begins before a restored cluster opens, and `current` would wait for that.
        guard !node.onLoop({ $0.isClosed }) else {
            return RegionLinkStatus(region: region, owner: host.leaderToTell, links: nil)
        }
        if let owner = await current() {
            return RegionLinkStatus(
                region: region, owner: node.members.own, links: owner.statuses)
        }
        while loop.now < deadline {
            await refresh()
            if let known {
                return RegionLinkStatus(
                    region: region, owner: known.owner, links: known.report.links)
            }
            await loop.sleep(for: Self.pause)
        }
        return RegionLinkStatus(region: region, owner: host.leaderToTell, links: nil)
    }

    /// Changes a link's standing, wherever that is decided.
    func change(
        _ command: LinkCommand, deadline: MonotonicInstant
    ) async -> LinkChangeOutcome {
        while loop.now < deadline {
            if let owner = await current() {
                if let refusal = await decide(command, owner) { return LinkChangeOutcome(refusal) }
            } else if let leader = leaderGuess.memberToAsk(of: host, node) {
                let outcome = await node.ask(
                    leader, of: group, LinkAsk.change(command).encoded(), deadline: deadline)
                leaderGuess.learn(from: outcome, of: leader)
                if case .answer(let bytes) = outcome,
                    case .changed(let refusal)? = try? LinkAnswer(encoded: bytes)
                {
                    return LinkChangeOutcome(refusal)
                }
            }
            await loop.sleep(for: Self.pause)
        }
        return .unavailable
    }

    /// Decides and commits a command; nil when this node does not lead any more. Inner nil: done.
    private func decide(_ command: LinkCommand, _ owner: LinkOwner) async -> LinkRefusal?? {
        switch command {
        case .drain(let name), .undrain(let name):
            guard owner.hasLink(name) else { return .some(.noSuchLink) }
        case .emptied: break
        }
        while host.servingTerm == owner.term {
            // A serving leader has applied everything that was committed before its term.
            guard await host.readBarrier() else { return nil }
            let register =
                await replica.fetch(LinkMachine.key(in: group))?.document ?? LinkRegister()
            switch register.decide(command) {
            case .failure(let refusal): return .some(refusal)
            case .success(nil): return .some(nil)
            case .success(let event?):
                let change = LinkChange(base: register.epoch, event: event)
                switch await host.propose(change.encoded, expectedTerm: owner.term) {
                case .applied: return .some(nil)
                case .stale: continue
                case .refused, .lost: return nil
                }
            }
        }
        return nil
    }

    /// Records in the log that a draining link has nothing in flight any more.
    func emptied(_ name: String, _ epoch: UInt64, _ term: Term) {
        loop.spawn {
            guard let owner = await self.current(), owner.term == term else { return }
            _ = await self.decide(.emptied(name, epoch: epoch), owner)
        }
    }
}

extension LinkChangeOutcome {
    fileprivate init(_ refusal: LinkRefusal?) {
        self = refusal.map { .refused($0) } ?? .done
    }
}

/// The time in which messages can still be written after their decision.
package enum LinkTiming {
    /// The time without any answer after which the route is in doubt: longer than issuers take, and
    /// short enough for a new owner before the messages time out.
    package static let suspiciousSilence = Duration.seconds(3)
    /// The time for which a probe's connection has to last: a tunnel without its far end accepts,
    /// and then closes.
    package static let probeLinger = Duration.milliseconds(250)

    /// A message is written within `sendWithin` of its decision, by the clock of the node that
    /// decided. One hundredth allows for a slower clock, another for the way from that clock to the
    /// owner's.
    package static func silence(_ sendWithin: Duration) -> Duration { sendWithin + sendWithin / 50 }
}
