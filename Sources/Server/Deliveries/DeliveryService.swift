import Cluster
public import Environment
public import Gateway
package import Payments
package import Primitives
public import Records
import StateStore
import Telemetry
import Vault

// Sends a shard's events to merchants' endpoints, while this node leads the shard.
//
//   committed events ─▶ each endpoint of that merchant takes lines of the feed, as it has room
//     ─▶ due ones are sent, a few at a time ─▶ the answer moves `DeliveryProgress`
//     ─▶ committed soon
//
// Endpoints share nothing: one that is slow, or never answers, holds up its own events only.

/// A node's sender and renderer of webhooks.
public struct WebhookParts: Sendable {
    let sender: any WebhookSender
    let render: @Sendable (MerchantEvent, APIVersion, KeyAccess) -> [UInt8]
    let activity: MerchantActivity?

    /// - Parameter render: the body for an event: the same whenever it is called.
    public init(
        sender: any WebhookSender,
        render: @escaping @Sendable (MerchantEvent, APIVersion, KeyAccess) -> [UInt8],
        activity: MerchantActivity? = nil
    ) {
        self.activity = activity
        self.sender = sender
        self.render = render
    }
}

package actor DeliveryService: DeliveryRole {
    private let shard: ShardGateway
    private let parts: WebhookParts
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private var outboxes: [EndpointID: Outbox] = [:]
    private var outboxesByOwner: [MerchantMode: [EndpointID]] = [:]
    private var isCommitDue = false
    private var isPaused = false
    private var awaited = AwaitedDeliveries()
    private var isOpen = false
    private var hasBegun = false

    /// Messages to one endpoint at a time: with answers after 100 ms, 320 events a second. When
    /// some of them hang for 20 s, the others still get through.
    private static let inFlightCountMax = 32
    /// Progress is committed with this delay: what is sent meanwhile may be sent again.
    private static let commitDelay = Duration.milliseconds(500)

    package init(_ shard: ShardGateway, parts: WebhookParts) {
        self.shard = shard
        self.parts = parts
        loop = shard.loop
    }

    package func open() {
        isOpen = true
        loop.spawn { await shard.run(job: "webhooks") { await loadEndpoints() } }
    }

    private func loadEndpoints() async {
        for case .record(.endpoint(let endpoint)) in await shard.replica.openAggregates(.endpoint) {
            await add(endpoint, skipsOldEvents: false)
            if endpoint.wants(.sessionCompleted) { await resumeWaits(for: endpoint.id) }
        }
        hasBegun = true
    }

    package func awaits(_ session: SessionID) -> Bool { !hasBegun || awaited.contains(session) }

    package func owesCreation(of invoice: Invoice, by time: Timestamp) async -> Timestamp? {
        while !hasBegun, !shard.hasEnded { await loop.sleep(for: .milliseconds(20)) }
        for id in outboxesByOwner[invoice.owner] ?? [] {
            guard outboxes[id]?.endpoint.wants(.invoiceCreated) == true else { continue }
            // When a cluster catches up, the draft's event has only just been committed.
            await read(for: id)
            while outboxes[id]?.isReading == true { await loop.sleep(for: .milliseconds(1)) }
            guard let outbox = outboxes[id] else { continue }
            let progress = outbox.progress
            if let one = outbox.subjects.creation(of: invoice.id, among: progress.waiting) {
                return one.begun
            }
            // The event may be among those for which the endpoint has no room yet.
            if !progress.hasRoom,
                let unread = await shard.replica.event(progress.next, of: invoice.owner),
                unread.at <= time
            {
                return unread.at
            }
        }
        return nil
    }

    /// Resumes the last leader's waits: recent completions without an answer.
    private func resumeWaits(for id: EndpointID) async {
        guard let outbox = outboxes[id] else { return }
        let now = now(of: id)
        let oldest = outbox.progress.waiting.first?.number ?? outbox.progress.next
        var end = await shard.replica.feed(outbox.owner).next
        while end > oldest, let page = await shard.replica.page(with: end - 1, of: outbox.owner),
            let lines = try? page.lines()
        {
            for (number, line) in zip(page.first..<end, lines).reversed() {
                let age = Duration.milliseconds(max(0, now.milliseconds - line.at.milliseconds))
                guard age < AwaitedDeliveries.patience else { return }
                guard line.type == .sessionCompleted,
                    let event = await shard.replica.event(line, number, of: outbox.owner),
                    case .record(.checkout(.session(let session)), _) = event.subject,
                    outboxes[id]?.isUnanswered(number) == true
                else { continue }
                beginWait(of: session, for: [outbox.endpoint], age: age)
            }
            end = page.first
        }
    }

    private func follow(_ endpoint: WebhookEndpoint) async {
        guard endpoint.isEnabled else {
            if let outbox = outboxes.removeValue(forKey: endpoint.id) {
                outbox.timer?.cancel()
                outboxesByOwner[outbox.owner]?.removeAll { $0 == endpoint.id }
            }
            return
        }
        if outboxes[endpoint.id] == nil {
            // Skips the events from the time in which it was disabled.
            await add(endpoint, skipsOldEvents: true)
        } else {
            outboxes[endpoint.id]?.endpoint = endpoint
            advance(endpoint.id)
        }
    }

    private func add(_ endpoint: WebhookEndpoint, skipsOldEvents: Bool) async {
        let owner = MerchantMode(merchant: endpoint.merchant, isLive: endpoint.isLive)
        let end = await shard.replica.feed(owner).next
        let key = AggregateKey.delivery(endpoint.id, in: shard.group)
        var progress = DeliveryProgress(endpoint: endpoint.id, next: end)
        if case .delivery(let stored)? = await shard.replica.fetch(key) { progress = stored }
        if skipsOldEvents, endpoint.version > 1 { progress.skip(to: end) }
        var subjects = BillingSubjects()
        for one in progress.waiting where shard.host.clusterVersion.supports(.billing) {
            guard let event = await shard.replica.event(one.number, of: owner),
                case .record(let record, _) = event.subject, BillingSubjects.concerns(event.type)
            else { continue }
            subjects.note(one.number, event.type, about: record)
        }
        // It may have been changed or deleted during those reads.
        guard let endpoint = await shard.replica.endpoint(endpoint.id), endpoint.isEnabled,
            outboxes[endpoint.id] == nil, !shard.hasEnded
        else { return }
        outboxes[endpoint.id] = Outbox(endpoint: endpoint, progress: progress, subjects: subjects)
        outboxesByOwner[owner, default: []].append(endpoint.id)
        advance(endpoint.id)
    }

    package nonisolated func committed(_ events: [ShardEvent]) {
        onLoop { if $0.isOpen { $0.observe(events) } }
    }

    /// Follows changed endpoints, and looks for new events of the merchants with committed facts.
    private func observe(_ events: [ShardEvent]) {
        for event in events {
            switch event {
            case .payment(let scope, _, _): eventsCommitted(of: MerchantMode(scope))
            case .recordChanged(.checkout(.session(let session)), .sessionCompleted?):
                let ids = outboxesByOwner[session.owner] ?? []
                beginWait(of: session, for: ids.compactMap { outboxes[$0]?.endpoint }, age: .zero)
                eventsCommitted(of: session.owner)
            case .recordChanged(.endpoint(let endpoint), let told):
                if told != nil {
                    eventsCommitted(
                        of: MerchantMode(merchant: endpoint.merchant, isLive: endpoint.isLive))
                }
                loop.spawn { await follow(endpoint) }
            case .recordChanged(let record, _?), .recordTold(let record, _):
                eventsCommitted(of: record.owner)
            case .balanceAvailable(let balance): eventsCommitted(of: balance.owner)
            case .methodCreated, .keyClaimed, .keyCompleted, .clockCorrected, .eventsKept,
                .recordChanged, .delivered, .cardsResealed, .erased, .testClock, .stored, .backup,
                .recordCarried, .idRangesSkipped, .countsInTotals, .auditPlaced, .opaque,
                .allChangesTold, .dueOwnersNamed, .answersByVersion, .changesKept, .postings,
                .split, .removed, .replayed, .mentions:
                continue
            }
        }
    }

    private func beginWait(
        of session: CheckoutSession, for endpoints: [WebhookEndpoint], age: Duration
    ) {
        guard awaited.begin(session, for: endpoints) else { return }
        loop.schedule(after: AwaitedDeliveries.patience - age) { [self, id = session.id] in
            onLoop { $0.awaited.end(id) }
        }
    }

    private func eventsCommitted(of owner: MerchantMode) {
        for id in outboxesByOwner[owner] ?? [] { advance(id) }
    }

    package func hasRoomToResend(to id: EndpointID) -> Bool {
        outboxes[id]?.progress.hasRoomToResend ?? true
    }

    package func resend(_ number: UInt64, to id: EndpointID) async -> Bool {
        let now = now(of: id)
        guard outboxes[id] != nil else { return false }
        outboxes[id]!.progress.resend(number, at: now)
        noteChange(of: id)
        advance(id)
        return true
    }

    package func relay(_ body: [UInt8], to endpoint: WebhookEndpoint) async -> Bool {
        let headers = Self.headers(for: body, nil, endpoint, shard.clock.nextStamp())
        let reply = await parts.sender.post(
            WebhookPost(url: endpoint.url, headers: headers, body: body))
        shard.metrics.webhookAnswered(reply)
        return reply.isSuccess
    }

    /// Events that endpoints wait for. Unread ones count, wanted or not.
    package func addBacklog(to backlog: inout GatewayBacklog) async {
        for outbox in outboxes.values.sorted(by: { $0.endpoint.id < $1.endpoint.id }) {
            let end = await shard.replica.feed(outbox.owner).next
            backlog.webhookCount +=
                outbox.progress.waiting.count + Int(end - min(end, outbox.progress.next))
        }
    }

    /// Begins no further message, and waits for those in flight: a successor repeats the rest.
    package func pause() async {
        isPaused = true
        // Endpoints that work answer sooner.
        let end = loop.now + .seconds(2)
        while loop.now < end, outboxes.values.contains(where: { !$0.inFlight.isEmpty }) {
            await loop.sleep(for: .milliseconds(10))
        }
    }

    package func resume() {
        isPaused = false
        testClockMoved()
    }

    /// Retries of test mode may be due.
    package func testClockMoved() {
        for id in outboxes.keys.sorted() { advance(id) }
    }

    /// Retries go by the clock of their mode; signatures by the real one, as merchants check it.
    private func now(of id: EndpointID) -> Timestamp {
        shard.clock.now(isLive: outboxes[id]?.endpoint.isLive ?? true)
    }

    // MARK: Sending

    private func advance(_ id: EndpointID) {
        guard let outbox = outboxes[id], !outbox.isWorkDue, !shard.hasEnded else { return }
        outbox.isWorkDue = true
        loop.spawn { await shard.run(.job("webhooks to", id)) { await self.work(on: id) } }
    }

    private func work(on id: EndpointID) async {
        outboxes[id]?.isWorkDue = false
        await read(for: id)
        let now = now(of: id)
        if outboxes[id]?.progress.correctTimes(at: now) == true { noteChange(of: id) }
        guard let outbox = outboxes[id], !shard.hasEnded, !isPaused else { return }
        var next: Timestamp?
        for one in outbox.subjects.sendable(outbox.progress.waiting)
        where !outbox.inFlight.contains(one.number) {
            guard one.due <= now else {
                next = min(next ?? one.due, one.due)
                continue
            }
            guard outbox.inFlight.count < Self.inFlightCountMax else { return }
            outboxes[id]!.inFlight.insert(one.number)
            loop.spawn {
                await shard.run(.webhook(one.number, to: id)) { await self.deliver(one, to: id) }
            }
        }
        guard let next else { return }
        outbox.timer?.cancel()
        let pause = Duration.milliseconds(next.milliseconds - now.milliseconds)
        outboxes[id]?.timer = loop.schedule(after: pause) { [self] in onLoop { $0.advance(id) } }
    }

    /// Takes events of the feed, as far as the endpoint has room for them.
    private func read(for id: EndpointID) async {
        outboxes[id]?.wantsReading = true
        guard outboxes[id]?.isReading == false else { return }
        outboxes[id]!.isReading = true
        while outboxes[id]?.wantsReading == true {
            outboxes[id]!.wantsReading = false
            await readFeed(for: id)
        }
        outboxes[id]?.isReading = false
    }

    private func readFeed(for id: EndpointID) async {
        while let outbox = outboxes[id], outbox.progress.hasRoom, !shard.hasEnded {
            let next = outbox.progress.next
            guard next < (await shard.replica.feed(outbox.owner)).next else { return }
            let page = await shard.replica.page(with: next, of: outbox.owner)
            let now = now(of: id)
            guard outboxes[id] === outbox, outbox.progress.next == next, outbox.progress.hasRoom
            else { continue }
            noteChange(of: id)
            repeat {
                let number = outbox.progress.next
                guard let line = page?.line(number, at: &outbox.cursor) else {
                    // The page has expired.
                    let index = FeedPage.index(of: number) + 1
                    outbox.progress.skip(to: index * UInt64(FeedPage.lineCountMax) + 1)
                    break
                }
                var isTaken = outbox.endpoint.wants(line.type)
                if isTaken { isTaken = await isWanted(line, number, by: outbox) }
                var billing: MerchantEvent?
                if isTaken, BillingSubjects.concerns(line.type) {
                    billing = await shard.replica.event(line, number, of: outbox.owner)
                }
                // The endpoint may have been disabled meanwhile.
                guard outboxes[id] === outbox, outbox.progress.next == number else { break }
                if case .record(let record, _)? = billing?.subject {
                    outbox.subjects.note(number, line.type, about: record)
                }
                if isTaken { outbox.lines[number] = line }
                outbox.progress.take(isWanted: isTaken, at: now)
            } while outbox.progress.hasRoom && outbox.progress.next < page?.next ?? 0
        }
    }

    /// For an event of a type that the endpoint wants.
    private func isWanted(_ line: EventLine, _ number: UInt64, by outbox: Outbox) async -> Bool {
        let endpoint = outbox.endpoint
        if endpoint.maker?.app != nil,
            let event = await shard.replica.event(line, number, of: outbox.owner),
            await access(of: endpoint, to: event) == nil
        {
            endWait(for: event, at: endpoint.id)
            return false
        }
        guard line.type == .chargeRefunded, case .payment(let id, _, _) = line.subject,
            let payment = await shard.replica.payment(id)
        else { return true }
        return APIVersion(endpoint.apiVersion).tells(line.type, of: payment)
    }

    /// An app's endpoint has the app's scope at this moment; nil where that lacks the event.
    private func access(of endpoint: WebhookEndpoint, to event: MerchantEvent) async -> KeyAccess? {
        guard let app = endpoint.maker?.app else { return .all }
        let view = AppView(of: app.grant(of: endpoint.merchant), in: shard.replica)
        guard await view.shows(event),
            let grant = await shard.replica.grant(to: app, of: endpoint.merchant),
            grant.receives(event.type)
        else { return nil }
        return grant.consent?.scope.access
    }

    private func endWait(for event: MerchantEvent, at id: EndpointID) {
        guard case .record(.checkout(.session(let session)), _) = event.subject else { return }
        awaited.answered(session.id, by: id)
    }

    private func deliver(_ one: DeliveryProgress.Waiting, to id: EndpointID) async {
        guard await shard.untilArchiveIsRead(), let outbox = outboxes[id] else { return }
        var answer = WebhookAnswer.status(200)
        // An event that cannot be shown any more is given up.
        if let event = await event(one.number, of: outbox),
            let access = await access(of: outbox.endpoint, to: event)
        {
            let begun = loop.now
            answer = await send(event, one, to: outbox.endpoint, access)
            parts.activity?.add(
                DeliveryAttempt(
                    of: event, to: id, number: one.attemptCount + 1, answer, at: loop.wallTime,
                    after: loop.now - begun), of: outbox.owner)
            shard.metrics.webhookAnswered(answer)
            endWait(for: event, at: id)
        }
        let now = now(of: id)
        let chance = shard.random.next()
        guard outboxes[id] != nil else { return }
        outboxes[id]!.inFlight.remove(one.number)
        if answer.isSuccess {
            outboxes[id]!.progress.succeeded(one.number)
        } else {
            outboxes[id]!.progress.failed(one.number, at: now, chance: chance)
        }
        if !outboxes[id]!.progress.waiting.contains(where: { $0.number == one.number }) {
            outboxes[id]!.subjects.drop(one.number)
        }
        noteChange(of: id)
        if outboxes[id]!.progress.isGivenUp(at: now) { await shard.disable(id, of: outbox.owner) }
        advance(id)
    }

    private func event(_ number: UInt64, of outbox: Outbox) async -> MerchantEvent? {
        guard let line = outbox.lines.removeValue(forKey: number) else {
            return await shard.replica.event(number, of: outbox.owner)
        }
        return await shard.replica.event(line, number, of: outbox.owner)
    }

    private func send(
        _ event: MerchantEvent, _ one: DeliveryProgress.Waiting, to endpoint: WebhookEndpoint,
        _ access: KeyAccess
    ) async -> WebhookAnswer {
        let body = await body(of: event, for: endpoint, access)
        let now = shard.clock.nextStamp()
        func post(_ body: [UInt8], _ headers: [(name: String, value: String)]) async
            -> WebhookAnswer
        {
            await self.post(WebhookPost(url: endpoint.url, headers: headers, body: body), of: event)
        }
        let headers = Self.headers(for: body, one, endpoint, now)
        guard let fault = await shard.faults.fault(of: event.requestID) else {
            return await post(body, headers)
        }
        // Injects the fault that a request of test mode has ordered.
        switch fault {
        case .webhookNever: return .status(200)
        case .webhookRetried where one.attemptCount == 0: return .failed("ordered by the merchant")
        case .webhookLate: await loop.sleep(for: .seconds(30))
        case .webhookReversed:
            // A request has up to four events.
            await loop.sleep(for: .seconds(4) - .seconds(Int(one.number % 4)))
        case .webhookOldSignature:
            let old = now.advanced(byMilliseconds: -3_600_000)
            return await post(body, Self.headers(for: body, one, endpoint, old))
        case .webhookWrongSignature:
            var other = EndpointUpdate()
            other.secret = "whsec_another"
            return await post(
                body, Self.headers(for: body, one, endpoint.applying(other, at: now), now))
        case .webhookUnsigned:
            return await post(body, headers.filter { $0.name != "Stripe-Signature" })
        case .webhookAltered: return await post(body + Array(" ".utf8), headers)
        case .webhookUnknownType:
            let unknown = Array(
                #"{"id": "evt_unknown", "object": "event", "type": "sunny.unknown", "data": {}}"#
                    .utf8)
            _ = await post(unknown, Self.headers(for: unknown, one, endpoint, now))
        case .webhookTwice: _ = await post(body, headers)
        case .webhookManyTimes: for _ in 0..<4 { _ = await post(body, headers) }
        case .webhookReplayed:
            let answer = await post(body, headers)
            await loop.sleep(for: .seconds(30))
            _ = await post(body, headers)
            return answer
        default: break
        }
        return await post(body, headers)
    }

    /// With the ids that its merchant has imported.
    private func body(
        of event: MerchantEvent, for endpoint: WebhookEndpoint, _ access: KeyAccess
    ) async -> [UInt8] {
        let body = parts.render(event, APIVersion(endpoint.apiVersion), access)
        guard let shown = ShownIDs(in: body) else { return body }
        let owner = MerchantMode(merchant: endpoint.merchant, isLive: endpoint.isLive)
        let names = await ImportedNames(of: owner, for: shown.ids.map(\.stem)) {
            await shard.replica.stored($0)
        }
        return shown.json(with: names)
    }

    /// Posts an event of a payment as a part of that payment's trace.
    private func post(_ post: WebhookPost, of event: MerchantEvent) async -> WebhookAnswer {
        guard let tracer = shard.metrics.tracer, case .payment(let payment, _, _) = event.subject
        else { return await parts.sender.post(post) }
        let (timeline, context) = (
            Timeline(from: loop.now),
            tracer.context(of: "\(payment.id)", merchant: "\(payment.merchant)")
        )
        let reply = await parts.sender.post(
            WebhookPost(
                url: post.url, headers: post.headers + [("traceparent", context.header)],
                body: post.body))
        timeline.payment = "\(payment.id)"
        timeline.end(
            "webhook \(event.type.name)", at: loop.now, ["sunny.event": "\(event.id)"],
            isError: !reply.isSuccess)
        tracer.take(timeline, as: context, at: loop.wallTime)
        return reply
    }

    /// Signs as Stripe does: the time and the body under each secret that is valid. The numbers
    /// show a merchant whether events are missing.
    private static func headers(
        for body: [UInt8], _ one: DeliveryProgress.Waiting?, _ endpoint: WebhookEndpoint,
        _ now: Timestamp
    ) -> [(name: String, value: String)] {
        let signed = Array("\(now.seconds).".utf8) + body
        let signatures = endpoint.signingSecrets(at: now).map { secret in
            "v1=" + hexadecimal(authenticationCode(of: signed, key: Array(secret.utf8)))
        }
        let numbers: [(name: String, value: String)]? = one.map {
            [
                ("Sunny-Event-Number", "\($0.number)"),
                ("Sunny-Previous-Event-Number", "\($0.previous)"),
            ]
        }
        return [
            ("Content-Type", "application/json; charset=utf-8"),
            ("User-Agent", "Sunny/1.0"),
            ("Stripe-Signature", (["t=\(now.seconds)"] + signatures).joined(separator: ",")),
        ] + (numbers ?? [])
    }

    private static func hexadecimal(_ bytes: [UInt8]) -> String {
        var digits: [UInt8] = []
        digits.reserveCapacity(2 * bytes.count)
        func append(_ nibble: UInt8) { digits.append(nibble + (nibble < 10 ? 0x30 : 0x57)) }
        for byte in bytes {
            append(byte >> 4)
            append(byte & 15)
        }
        return String(decoding: digits, as: UTF8.self)
    }

    // MARK: Progress

    private func noteChange(of id: EndpointID) {
        outboxes[id]?.isChanged = true
        guard !isCommitDue else { return }
        isCommitDue = true
        loop.schedule(after: Self.commitDelay) { [self] in
            onLoop { deliveries in _ = deliveries.loop.spawn { await deliveries.flush() } }
        }
    }

    package func flush() async {
        isCommitDue = false
        guard
            let mark = shard.work.beginUnlessHeld(
                .job("webhook progress in shard", shard.group.rawValue))
        else { return }
        defer { mark.end() }
        var rest = outboxes.filter { $0.value.isChanged }.keys.sorted()[...]
        while !rest.isEmpty, !shard.hasEnded {
            // Read for each entry, as another flush may have committed newer progress meanwhile.
            let part = Self.takePart(of: &rest) { id in
                guard let outbox = outboxes[id], outbox.isChanged else { return nil }
                outbox.isChanged = false
                return outbox.progress
            }
            if !part.isEmpty { _ = await shard.proposeCertainly([.delivered(part)]) }
        }
    }

    /// Takes the changed progress of as many endpoints as fill one entry.
    package static func takePart(
        of rest: inout ArraySlice<EndpointID>, _ takeChange: (EndpointID) -> DeliveryProgress?
    ) -> [DeliveryProgress] {
        var (part, byteCount) = ([DeliveryProgress](), 0)
        while byteCount < EntryParts.byteCountMax, let id = rest.popFirst() {
            guard let progress = takeChange(id) else { continue }
            part.append(progress)
            byteCount += progress.encoded.count
        }
        return part
    }
}
