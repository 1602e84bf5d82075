import Cluster
import Connectors
package import Environment
import Payments
import Primitives
import Resilience
import Vault

// Owns a region's links for one term of the link shard: created when this node starts to serve the
// term, and ended with it. It has the only connection to each acquirer and the breaker of each
// link, for all nodes of the region.
//
//   order ─▶ fence, drained?, breaker ─▶ card opened ─▶ transport: in time? still the owner?
//
// The last check reads the clock again: a leader whose lease has expired may have a successor, and
// writes nothing.

/// Writes the messages of the region's shards.
package actor LinkOwner: LoopActor {
    private final class Link {
        let name: String
        let configured: ConfiguredLink
        /// The registered one, whatever the link's dialect.
        let connector: any Connector
        let transport: any LinkTransport
        let breakers: LinkBreakers
        /// Operators' last decision.
        var record: LinkRecord
        /// Requests in flight.
        var requestCount = 0

        init(
            _ configured: ConfiguredLink, connector: any Connector, transport: any LinkTransport,
            _ parts: LinkParts
        ) {
            name = configured.options.name
            self.configured = configured
            self.connector = connector
            self.transport = transport
            breakers = LinkBreakers(
                link: name, loop: parts.loop, random: parts.random, metrics: parts.metrics,
                onNotice: parts.onNotice)
            record = LinkRegister()[name]
        }
    }

    nonisolated let term: Term
    nonisolated let group: GroupID
    nonisolated let region: String
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let links: [Link]
    private let cards: any CardOpener
    private let metrics: LinkMetrics
    private let sealing: OwnerSealing
    private let lease: LinkLease
    /// Whether each kind of attempt has a breaker: with a policy, once all nodes read its state.
    private let watchesKinds: @Sendable () -> Bool
    /// Notified when a draining link has nothing in flight any more.
    private let onEmptied: @Sendable (String, UInt64) -> Void
    private let onOwned: @Sendable (String, Term?) -> Void
    private var hasBegun = false
    private var isOver = false
    /// Requests in flight by sender, without zeros. Few shards have any at a time.
    private var senderCounts: [(fence: LinkFence, count: Int)] = []
    /// The newest term of each shard that has sent a message.
    private var fences: [GroupID: Term] = [:]
    /// The last one that was admitted, which is the newest of its shard.
    private var lastFence: LinkFence?

    /// The shards of a cluster, and the checks of links.
    private static let fenceCountMax = Slot.count + 1
    /// Between the 3 MiB of a payment's answer and the 4 MiB of a frame.
    private static let answerByteCountMax = 7 << 19

    init(
        _ parts: LinkParts, host: ShardHost, term: Term, region: String,
        onEmptied: @escaping @Sendable (String, UInt64) -> Void
    ) {
        self.term = term
        group = host.group
        self.region = region
        loop = parts.loop
        cards = parts.cards
        metrics = parts.metrics
        sealing = OwnerSealing(random: parts.random)
        self.onEmptied = onEmptied
        onOwned = parts.onOwned
        let lease = LinkLease(host: host, term: term)
        self.lease = lease
        watchesKinds = { [hasPolicy = parts.routing != nil] in
            hasPolicy && host.clusterVersion.supports(.routing)
        }
        let fence = LinkFence(group: host.group, term: term)
        links = parts.links.map { configured in
            let entry = parts.connectors[configured.options.connector]
            let transport = entry.makeTransport(
                TransportParts(
                    options: configured.options, region: region, owner: fence, loop: parts.loop,
                    network: parts.network, random: parts.random, metrics: parts.metrics,
                    credentials: parts.credentials, mayWrite: { lease.isHeld },
                    onNotice: parts.onNotice,
                    onLateApproval: parts.onLateApproval, folders: parts.folders))
            return Link(configured, connector: entry.connector, transport: transport, parts)
        }
    }

    // MARK: The term

    /// Connects the links.
    func begin(_ register: LinkRegister) async {
        take(register)
        hasBegun = true
        metrics.ownsLinks(of: region, true)
        onOwned(region, term)
        for link in links where !isOver { await link.transport.start() }
    }

    /// Ends the term: nothing more is written, and messages in flight stay unanswered.
    nonisolated func end() {
        onLoop { owner in
            guard !owner.isOver else { return }
            owner.isOver = true
            owner.lease.end()
            if owner.hasBegun {
                owner.metrics.ownsLinks(of: owner.region, false)
                owner.onOwned(owner.region, nil)
            }
            for link in owner.links { link.transport.stopOnLoop() }
        }
    }

    /// Messages in flight, on all links. Loop only.
    nonisolated var inFlightCount: Int {
        onLoop { $0.links.reduce(0) { sum, link in sum + link.transport.inFlightCountOnLoop } }
    }

    // MARK: Operators' decisions

    /// Adopts the decisions in the shard's log.
    func take(_ register: LinkRegister) {
        for link in links {
            link.record = register[link.name]
            noteIfEmpty(link)
        }
    }

    private func noteIfEmpty(_ link: Link) {
        guard link.record.standing == .draining, link.requestCount == 0 else { return }
        onEmptied(link.name, link.record.epoch)
    }

    /// Loop only.
    nonisolated func hasLink(_ name: String) -> Bool {
        onLoop { $0.links.contains { $0.name == name } }
    }

    // MARK: Reports

    /// The present state of the links. Loop only.
    nonisolated var statuses: [LinkStatus] { onLoop { $0.currentStatuses } }

    /// Empty once the term is over.
    func checkAccess() -> ReachKeeper.Observation {
        var found: ReachKeeper.Observation = [:]
        for link in links where !isOver {
            found[Counterpart(.link, link.name)] = link.transport.onLoop { $0.checkAccess() }
        }
        return found
    }

    private var currentStatuses: [LinkStatus] {
        links.map { link in
            LinkStatus(
                name: link.name, isLive: link.configured.options.isLive,
                connection: link.transport.stateOnLoop, breaker: link.breakers.stateName,
                mayAdmit: link.breakers.mayAdmit, standing: link.record.standing,
                epoch: link.record.epoch, inFlightCount: link.transport.inFlightCountOnLoop,
                shutKinds: link.breakers.shutKinds, webKind: link.configured.webKind,
                trouble: link.transport.onLoop { $0.trouble })
        }
    }

    /// The choice among the present statuses, without building them. Loop only.
    nonisolated func choice(isLive: Bool, where fits: @Sendable (ConfiguredLink) -> Bool)
        -> LinkChoice
    {
        onLoop { owner in
            for link in owner.links where link.configured.options.isLive == isLive {
                guard link.record.standing == .open, link.breakers.mayAdmit, fits(link.configured),
                    let choice = LinkChoice(link.name, link.transport.stateOnLoop)
                else { continue }
                return choice
            }
            return .none
        }
    }

    func report(for version: ClusterVersion) -> LinkReport {
        var links = currentStatuses
        for place in links.indices
        where links[place].webKind != nil && !version.supports(.processors) {
            // An older node would take it for an ISO 8583 link.
            (links[place].connection, links[place].webKind, links[place].trouble) = (
                .down, nil, nil
            )
        }
        for place in links.indices
        where links[place].webKind == nil && !version.supports(.hostTroubles) {
            links[place].trouble = nil
        }
        return LinkReport(term: term, clock: loop.now, publicKey: sealing.publicKey, links: links)
    }

    // MARK: Orders

    /// Writes the message of a node that sealed a code for this owner.
    func send(_ frame: LinkOrderFrame) async -> LinkReply {
        guard frame.term == term else { return .notSent(.elsewhere) }
        let message = LinkMessage(frame.message)
        var code: Secret<[UInt8]>?
        defer { code?.wipe() }
        let kind: LinkOrder.Kind
        switch frame.kind {
        case .advice(let original, let card):
            kind = .advice(undoes: original, card: card)
        case .request(let subject, let card, let sealedCode, let followsAuthorization):
            if let sealedCode {
                code = sealing.open(sealedCode, for: frame.message)
                guard code != nil else { return .notSent(.refused) }
            }
            // The frame has no field for the kind of a payment.
            let link = links.first { $0.name == frame.link }
            let needsKind = watchesKinds() && !followsAuthorization
            kind = .request(
                LinkOrder.Request(
                    subject: subject, card: card, code: code,
                    followsAuthorization: followsAuthorization,
                    paymentKind: needsKind ? link?.connector.kind(of: message) : nil))
        }
        let order = LinkOrder(link: frame.link, message: message, fence: frame.fence, kind: kind)
        let reply = await send(order, sendBy: frame.sendBy)
        // Only a report is too long for a frame, and only a link's check asks for one this way.
        guard case .answered(let answer, let connection) = reply,
            answer.bytes.count > Self.answerByteCountMax, let report = WebAnswer(answer)
        else { return reply }
        let head = WebAnswer(to: report.call, status: report.status, body: [])
        return .answered(head.message, connection: connection)
    }

    /// Writes an order's message, unless `sendBy` has passed, and waits for the answer.
    func send(_ order: LinkOrder, sendBy: MonotonicInstant) async -> LinkReply {
        guard lease.isHeld else { return .notSent(.elsewhere) }
        guard admits(order.fence), let link = links.first(where: { $0.name == order.link }) else {
            return .notSent(.refused)
        }
        switch order.kind {
        case .request(let request):
            count(1, at: link, of: order.fence)
            let reply = await ask(request, of: order, link, sendBy: sendBy)
            count(-1, at: link, of: order.fence)
            noteIfEmpty(link)
            return reply
        case .advice(let original, let card):
            // Not every sender tries again: a payer's saved card is read once.
            if let reply = await untilOpened(link, for: order.fence, sendBy: sendBy) {
                return reply
            }
            if let original, let rest = await link.transport.timeToWait(behind: original) {
                return .notSent(.tooEarly(rest))
            }
            return await write(
                order.message, card, code: nil, subject: nil, link, sendBy: sendBy)
        }
    }

    /// The links of a new owner connect in a moment. Returns the reply for an order whose sender or
    /// owner was replaced meanwhile.
    private func untilOpened(_ link: Link, for sender: LinkFence, sendBy: MonotonicInstant) async
        -> LinkReply?
    {
        while link.transport.stateOnLoop == .opening, !isOver, loop.now < sendBy {
            await loop.sleep(for: RegionLinks.pause)
            guard admits(sender) else { return .notSent(.refused) }
        }
        return isOver ? .notSent(.elsewhere) : nil
    }

    /// Changes the numbers of requests in flight.
    private func count(_ change: Int, at link: Link, of sender: LinkFence) {
        link.requestCount += change
        guard let place = senderCounts.firstIndex(where: { $0.fence == sender }) else {
            return senderCounts.append((sender, change))
        }
        senderCounts[place].count += change
        if senderCounts[place].count == 0 { senderCounts.remove(at: place) }
    }

    /// Writes a call about a processor's books. It moves no money, so it needs no fence, and a
    /// restored cluster may make it before its links begin.
    func call(_ name: String, _ message: LinkMessage) async -> LinkReply {
        guard let link = links.first(where: { $0.name == name }) else { return .notSent(.refused) }
        return await link.transport.send(
            message, card: nil, subject: nil, sendBy: loop.now + .seconds(10))
    }

    /// Rejects a shard's older leaders from now on. True once no request of theirs can be written.
    func raise(_ fence: LinkFence) -> Bool {
        guard lease.isHeld, admits(fence) else { return false }
        let hasOlder = senderCounts.contains {
            $0.fence.group == fence.group && $0.fence.term < fence.term
        }
        guard hasOlder else { return true }
        return !links.contains { link in
            link.requestCount > 0 && link.transport.onLoop { $0.mayHoldBack }
        }
    }

    /// Rejects a shard's older leader once the newer one was heard.
    private func admits(_ fence: LinkFence) -> Bool {
        if fence == lastFence { return true }
        let newest = fences[fence.group]
        guard newest != nil || fences.count < Self.fenceCountMax else { return false }
        if let newest, fence.term < newest { return false }
        fences[fence.group] = fence.term
        lastFence = fence
        return true
    }

    private func ask(
        _ request: LinkOrder.Request, of order: LinkOrder, _ link: Link, sendBy: MonotonicInstant
    ) async -> LinkReply {
        let message = order.message
        if link.transport.stateOnLoop == .opening,
            let reply = await untilOpened(link, for: order.fence, sendBy: sendBy)
        {
            return reply
        }
        guard !isOver else { return .notSent(.elsewhere) }
        let takesAttempts = link.record.standing == .open
        guard takesAttempts || request.followsAuthorization,
            link.transport.stateOnLoop == .up
        else { return .notSent(.refused) }
        guard let permit = link.breakers.admit(watchesKinds() ? request.paymentKind : nil) else {
            return .notSent(.refused)
        }
        let reply = await write(
            message, request.card, code: request.code, subject: request.subject, link,
            sendBy: sendBy)
        link.breakers.record(permit, reply) { link.transport.outcome(of: $0, to: message) }
        return reply
    }

    /// Opens the card, and gives it with the message to the transport.
    private func write(
        _ message: LinkMessage, _ card: SealedCard?, code: Secret<[UInt8]>?, subject: LinkSubject?,
        _ link: Link, sendBy: MonotonicInstant
    ) async -> LinkReply {
        var number = card.flatMap { cards.open($0) }
        defer { number?.wipe() }
        guard card == nil || number != nil else { return .notSent(.impossible) }
        guard link.transport.stateOnLoop == .up else { return .notSent(.refused) }
        let begun = loop.now
        let reply = await link.transport.send(
            message, card: number.map { OpenCard(number: $0, verificationCode: code) },
            subject: subject, sendBy: sendBy)
        metrics.concluded(reply, by: link.connector, link: link.name, after: loop.now - begun)
        return reply
    }
}

/// Whether a term of a link shard may still write; checked before each write. Loop only.
//
// Proof of `Sendable`: it is made, asked and ended on the loop of its node alone.
final class LinkLease: @unchecked Sendable {
    private let host: ShardHost
    private let term: Term
    private var isOver = false

    init(host: ShardHost, term: Term) {
        self.host = host
        self.term = term
    }

    /// By a fresh look at the clock: no other node can own the links now.
    var isHeld: Bool { !isOver && host.servingTerm == term && host.holdsLeaseAssumingMaxDrift }

    func end() { isOver = true }
}
