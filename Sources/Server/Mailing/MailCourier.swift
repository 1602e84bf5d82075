import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Telemetry

/// Hands a shard's queued mails to the relay, and commits their ends in batches. While the relay is
/// unavailable, one mail at a time probes it, and nothing is written.
actor MailCourier: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private typealias End = (item: SendQueue.Item, state: Mail.State)

    private let shard: ShardGateway
    private let parts: MailParts
    private var replica: Replica<GatewayMachine> { shard.replica }

    private var queue: SendQueue
    private var inFlightCount = 0
    private var ends: [End] = []
    /// Refused addresses whose rows are not committed yet.
    private var refused: Set<RecordID> = []
    private var outageSince: MonotonicInstant?
    private var isBackingOff = false
    private var isSweeping = false
    private var isReleasePlanned = false
    private var isFlushPlanned = false
    private var isPaused = false

    /// Keeps a node's connections busy.
    private static let inFlightCountMax = 8
    /// The next leader sends these mails again, under the same `Message-ID`.
    private static let endCountMax = 256
    private static let commitDelay = Duration.milliseconds(200)
    /// A retry waits for a quarter of the trouble's age, within these bounds.
    private static let relayPauses = Duration.seconds(1)...Duration.seconds(60)
    private static let mailPauses = Duration.seconds(10)...Duration.seconds(3600)

    init(_ shard: ShardGateway, parts: MailParts) {
        (self.shard, self.parts, loop) = (shard, parts, shard.loop)
        queue = SendQueue(share: shard.options.bounds.page(SendQueue.usualShare))
    }

    func take(_ mail: Mail) {
        add(mail)
        advance()
    }

    @discardableResult
    private func add(_ mail: Mail) -> Bool {
        queue.add(SendQueue.Item(mail.id, of: mail.owner), isUrgent: mail.facts.cause.signsIn)
    }

    func advance() {
        guard !shard.hasEnded, !isPaused else { return }
        if queue.wantsSweep, !isSweeping {
            isSweeping = true
            loop.spawn { await shard.run(job: "mail") { await sweep() } }
        }
        if queue.count == 0 { outageSince = nil }
        let countMax = isBackingOff ? 0 : outageSince == nil ? Self.inFlightCountMax : 1
        while inFlightCount < countMax, ends.count < Self.endCountMax, let item = queue.next() {
            inFlightCount += 1
            loop.spawn { await attempt(item) }
        }
    }

    /// Reads the index of queued mails, in which those of a slot follow each other.
    private func sweep() async {
        queue.beginSweep()
        var last: String?
        repeat {
            let page = await replica.openPage(AggregateKind(.mail), after: last)
            var hasRoom = true
            for case .record(.mail(let mail)) in page.aggregates { hasRoom = add(mail) }
            // The rest of a full merchant's slot waits for the sweep that refills that merchant.
            last = hasRoom ? page.next : page.next.map { $0.prefix(3) + Self.lastInSlot }
            advance()
            let stepCount = 1 + WorkBudget.steps(forRows: page.aggregates.count)
            await shard.budget.spend(stepCount, for: WorkParty("mail"))
        } while last != nil && !shard.hasEnded
        isSweeping = false
        advance()
    }

    private static let lastInSlot = String(repeating: "z", count: IdentifierStem.characterCount - 3)

    // MARK: Sending

    private func attempt(_ item: SendQueue.Item) async {
        if let mark = shard.work.beginUnlessHeld(.job("sending of", item.id)) {
            if await shard.untilArchiveIsRead() { await send(item) }
            mark.end()
        } else {
            postpone(item, for: Self.mailPauses.lowerBound)
        }
        // The queue has the merchants' turns, and a mail for a sign-in may need this place.
        await shard.budget.spend(1, for: WorkParty("mail"), until: loop.now + .seconds(1))
        inFlightCount -= 1
        advance()
    }

    private func send(_ item: SendQueue.Item) async {
        guard let mail = await queued(item.id), let recipient = mail.recipient else {
            return queue.forget(item)
        }
        let settings = await replica.mailSettings(of: mail.owner)
        let address = BlockedAddress.id(recipient, of: mail.owner)
        if let omission = await omission(of: mail, to: address, settings) {
            return end(item, .skipped(omission))
        }
        // An erasure may have come during those reads.
        guard await queued(item.id) != nil else { return queue.forget(item) }
        let now = shard.clock.nextStamp()
        if now >= mail.expires, shard.host.clusterTime.isKnown {
            return end(item, .failed(.expired, code: nil))
        }
        guard let sender = parts.sender, shard.mayAct else { return backOff(item) }
        let answer = await sender.send(message(of: mail, to: recipient, settings))
        parts.outcomes.add(1, answer.outcome)
        switch answer {
        case .unavailable: return backOff(item)
        case .accepted: end(item, .sent(at: shard.clock.nextStamp()))
        case .messageRefused(let code): end(item, .failed(.messageRefused, code: Int64(code)))
        case .recipientRefused(let code):
            refused.insert(address)
            end(item, .failed(.addressRefused, code: Int64(code)))
        case .deferred:
            let age = Duration.milliseconds(now.milliseconds - mail.created.milliseconds)
            postpone(item, for: Self.pause(after: age, in: Self.mailPauses))
        }
        outageSince = nil
    }

    private func queued(_ id: MailID) async -> Mail? {
        let mail: Mail? = await replica.stored(id.stem)
        return mail?.state == .queued ? mail : nil
    }

    private func message(of mail: Mail, to recipient: String, _ settings: MailSettings)
        -> MailMessage
    {
        let words = parts.wording(mail.facts)
        return MailMessage(
            senderName: mail.facts.merchantName,
            replyTo: mail.facts.cause.isForPayer ? settings.replyTo : nil, recipient: recipient,
            subject: words.subject, text: words.text, html: words.html,
            messageID: mail.id.description, date: mail.created)
    }

    /// The reason against a mail that has come up since it was queued.
    private func omission(of mail: Mail, to address: RecordID, _ settings: MailSettings) async
        -> Mail.Omission?
    {
        if let openedAt = await shard.openedAt, mail.created < openedAt { return .restored }
        guard settings.sends(mail.facts.cause) else { return .turnedOff }
        if await isObsolete(mail) { return .obsolete }
        if refused.contains(address) { return .addressBlocked }
        return await replica.record(address) == nil ? nil : .addressBlocked
    }

    private func isObsolete(_ mail: Mail) async -> Bool {
        guard mail.facts.cause.isForPayer else {
            let team = await replica.team(of: mail.owner.merchant)
            return !team.contains { $0.email == mail.recipient }
        }
        if let id = mail.customer, await replica.customer(id)?.details == nil { return true }
        if let id = mail.source.flatMap({ InvoiceID($0) }) {
            guard let invoice: Invoice = await replica.stored(id.stem) else { return true }
            return mail.facts.cause == .invoice ? invoice.voidedAt != nil : !invoice.takesMoney
        }
        guard let id = mail.source.flatMap({ SubscriptionID($0) }) else { return false }
        return await (replica.stored(id.stem) as Subscription?)?.comingTrialEnd != mail.facts.date
    }

    // MARK: Waiting

    private static func pause(after age: Duration, in bounds: ClosedRange<Duration>) -> Duration {
        min(max(age / 4, bounds.lowerBound), bounds.upperBound)
    }

    /// The mail goes to the back, in case it is the one that breaks the connection.
    private func backOff(_ item: SendQueue.Item) {
        queue.putBack(item)
        let since = outageSince ?? loop.now
        outageSince = since
        guard !isBackingOff else { return }
        isBackingOff = true
        loop.schedule(after: Self.pause(after: loop.now - since, in: Self.relayPauses)) { [self] in
            onLoop {
                $0.isBackingOff = false
                $0.advance()
            }
        }
    }

    private func postpone(_ item: SendQueue.Item, for pause: Duration) {
        queue.postpone(item, until: loop.now + pause)
        guard !isReleasePlanned else { return }
        isReleasePlanned = true
        loop.spawn { await releasePostponed() }
    }

    private func releasePostponed() async {
        while queue.hasPostponed, !shard.hasEnded {
            await loop.sleep(for: Self.mailPauses.lowerBound)
            queue.release(at: loop.now)
            advance()
        }
        isReleasePlanned = false
    }

    /// Waits for the mails in flight, which a successor would repeat.
    func pause() async {
        isPaused = true
        let end = loop.now + .seconds(2)
        while inFlightCount > 0, loop.now < end { await loop.sleep(for: .milliseconds(10)) }
    }

    func resume() {
        isPaused = false
        advance()
    }

    func addBacklog(to backlog: inout GatewayBacklog) {
        backlog.mailCount += queue.count
        if let outageSince { backlog.mailOutage = max(backlog.mailOutage, loop.now - outageSince) }
    }

    // MARK: Committing

    private func end(_ item: SendQueue.Item, _ state: Mail.State) {
        ends.append((item, state))
        guard !isFlushPlanned else { return }
        isFlushPlanned = true
        loop.spawn { await shard.run(job: "mail") { await flushInRounds() } }
    }

    private func flushInRounds() async {
        while !ends.isEmpty, !shard.hasEnded {
            await loop.sleep(for: Self.commitDelay)
            await flush()
        }
        isFlushPlanned = false
    }

    func flush() async {
        for owner in Set(ends.map(\.item.owner)).sorted(by: MerchantMode.precedes) {
            guard await shard.inMailLane(of: owner, { await commitEnds(of: owner) }) else { return }
            advance()
        }
    }

    private func commitEnds(of owner: MerchantMode) async -> Bool {
        let batch = ends.filter { $0.item.owner == owner }
        var (records, addresses) = ([MerchantRecord](), Set<RecordID>())
        for (item, state) in batch {
            guard let mail = await queued(item.id), let recipient = mail.recipient else { continue }
            if case .failed(.addressRefused, _) = state,
                case let id = BlockedAddress.id(recipient, of: owner),
                addresses.insert(id).inserted,
                await replica.record(id) == nil
            {
                records.append(
                    .blockedAddress(BlockedAddress(id.stem, of: owner, at: shard.clock.nextStamp()))
                )
            }
            records.append(.mail(mail.ended(state)))
        }
        guard await shard.proposeInParts(records.map { .recordChanged($0, told: nil) }) else {
            return false
        }
        let done = Set(batch.map(\.item))
        ends.removeAll { done.contains($0.item) }
        for (item, _) in batch { queue.forget(item) }
        if ends.isEmpty { refused = [] } else { refused.subtract(addresses) }
        return true
    }
}

extension MailAnswer {
    fileprivate var outcome: String {
        switch self {
        case .accepted: "accepted"
        case .recipientRefused, .messageRefused: "refused"
        case .deferred: "deferred"
        case .unavailable: "unavailable"
        }
    }
}
