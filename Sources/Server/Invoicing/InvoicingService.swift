import Billing
import Cluster
package import Environment
package import Gateway
package import Payments
import Primitives
package import Records
import StateStore
import Telemetry

/// Runs a shard's subscriptions and invoices: their commands, their timers and test clocks.
///
///     the scheduler, or a commit ─▶ a step ─▶ the steps that it has made due ─▶ …
///
/// Such a chain keeps its place in the scheduler, which so bounds the attempts in flight. An
/// invoice whose card is being tried gives up its place, and joins the chain of that attempt.
package actor InvoicingService: BillingRole, CommandService, CustomerDependent {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    package nonisolated let participant: any PaymentParticipant = InvoiceParticipant()
    private let shard: ShardGateway
    let collector: Collector
    /// The records whose step runs.
    private var busy: Set<RecordID> = []
    /// The number of chains of each customer.
    private var chains: [CustomerID: Int] = [:]
    private var startedCount = 0
    private var turns = CardTurns()
    /// The invoices that a restore has held back.
    private(set) var held: Set<InvoiceID> = []
    /// The invoices that await the operator.
    private var refused: Set<InvoiceID> = []
    /// The invoices that await a key, each with the credentials' version at its last check.
    private var keyVersions: [InvoiceID: UInt64] = [:]
    private var isCheckingKeys = false
    /// The invoices whose `CreditSearch` waits for its next step. The first one's step runs.
    private var searches: [InvoiceID] = []
    private var isOpen = false
    private var isPaused = false
    private var hasPlannedNotices = false

    /// Chains that commits have started, and no caller waits for. The scheduler finds the others.
    private static let startedCountMax = 64
    /// Each new search is looked for among them. Timers bring the others again.
    private static let searchCountMax = 1024

    package init(_ shard: ShardGateway) {
        (self.shard, loop) = (shard, shard.loop)
        collector = Collector(shard)
    }

    package func open() {
        isOpen = true
        loop.spawn { await shard.run(job: "count of held invoices") { await countHeld() } }
    }

    package func doChores() {
        checkKeys()
        guard isOpen, !hasPlannedNotices, shard.host.clusterVersion.supports(.renewalRecovery)
        else { return }
        hasPlannedNotices = true
        loop.spawn {
            guard await shard.untilArchiveIsRead() else { return }
            await shard.run(job: "timers of upcoming invoices") {
                await NoticePlanner(shard: shard).run()
            }
        }
    }

    package func pause() { isPaused = true }
    package func resume() { isPaused = false }

    // MARK: Commands

    package func run(_ command: ObjectCommand, in context: CommandContext) async -> CommandReply? {
        switch command {
        case .billing(.credit(let command)):
            return await context.commit(CreditRequest(command: command, desk: BillingDesk(context)))
        case .billing(let command): return await BillingRequest(context).run(command)
        case .portal(let command): return await command.run(in: context)
        case .createCustomer(let update, let source):
            let plain = CreateCustomer(update: update, source: source)
            return await context.commit(
                ChangeCustomerBilling(plain: plain, id: nil, update: update.billing))
        case .updateCustomer(let id, let update):
            let plain = UpdateCustomer(id: id, update: update)
            return await context.commit(
                ChangeCustomerBilling(plain: plain, id: id, update: update.billing))
        case .terms(let command): return await context.commit(ChangeTerms(command: command))
        default: return nil
        }
    }

    package func answer(_ preview: InvoicePreview, of owner: MerchantMode) async -> QueryReply {
        switch await BillingDesk(shard, of: owner).preview(preview) {
        case .success(let invoice): .object(.invoice(invoice))
        case .failure(let refusal): .refused(refusal)
        }
    }

    package func answer(_ new: NewCreditNote, of owner: MerchantMode) async -> QueryReply {
        await CreditRequest.preview(new, at: BillingDesk(shard, of: owner))
    }

    package func follow(_ payment: Payment) async {
        guard let invoice = await InvoicePayment(shard).invoice(following: payment) else { return }
        await collector.follow(payment.id, of: invoice.id)
    }

    package func recount(_ payment: Payment) async {
        await CreditedRefunds(shard: shard).commit(following: payment)
        // An invoice that is still open learns of the return together with the success.
        if payment.amountReturned != nil,
            let invoice = await InvoicePayment(shard).invoice(following: payment),
            !invoice.takesMoney
        {
            _ = await BillingDesk(shard, of: invoice.owner)
                .commit(.payment(invoice.id, CollectionProgress(payment)), of: invoice.customer)
        }
        guard let found = await InvoicePayment(shard).recount(of: payment) else { return }
        _ = await BillingDesk(shard, of: found.invoice.owner)
            .commit(found.input, of: found.invoice.customer)
    }

    package func facts(retrying customer: Customer, beside facts: [ShardEvent]) async
        -> [ShardEvent]
    {
        await BillingDesk(shard, of: customer.header.owner).facts(retrying: customer, beside: facts)
    }

    package func lanes(for end: CustomerEnd, of owner: MerchantMode) async -> [Lane] {
        guard let id = end.activeCustomer, await hasBilling(id, of: owner) else { return [] }
        return await BillingDesk(shard, of: owner).lanes(for: .customerDeleted(id))
    }

    package func facts(for end: CustomerEnd, of owner: MerchantMode) async -> [ShardEvent] {
        guard let id = end.activeCustomer, await hasBilling(id, of: owner) else { return [] }
        let desk = BillingDesk(shard, of: owner, seed: id.encoded)
        guard let decision = try? await desk.decide(.customerDeleted(id)) else { return [] }
        return await desk.facts(of: decision).filter {
            if case .recordChanged(.customer, _) = $0 { false } else { true }
        }
    }

    package func side(of fact: ShardEvent, among facts: [ShardEvent]) async -> EntryParts.Side? {
        guard case .recordChanged(let record, nil) = fact, case .invoice(let invoice) = record,
            let id = record.id, let stored = await shard.replica.record(id),
            BillingEngine.onlyStops(record, after: stored)
        else { return nil }
        let hasEnded = facts.contains {
            guard case .recordChanged(.subscription(let one), _) = $0 else { return false }
            return one.id == invoice.subscription && one.status.ended != nil
        }
        // The end makes it an orphan, which the engine stops before any other step of it.
        // Release 0.4.0 does so only in the invoice's timer, and would charge the payer otherwise.
        let hasTimer = invoice.testClock == nil && BillingEngine.nextStep(of: stored) != nil
        let isNoticed = hasTimer || shard.host.clusterVersion.supports(.adoptionFacts)
        return hasEnded && isNoticed ? .behind : .ahead
    }

    private func hasBilling(_ id: CustomerID, of owner: MerchantMode) async -> Bool {
        guard let customer = await shard.replica.customer(id), customer.header.owner == owner,
            let details = customer.details
        else { return false }
        return details.billing != CustomerBilling()
    }

    // MARK: Timers

    package nonisolated let dueKinds: [RecordKind] = [.subscription, .invoice, .testClock]

    package func perform(due id: RecordID) async {
        guard id.kind == .testClock else { return await runChain(from: id) }
        // Clocks are also started by commits, past the scheduler.
        guard let mark = shard.work.beginUnlessHeld(.timer(id.kind, id.stem, nil)) else { return }
        defer { mark.end() }
        guard busy.insert(id).inserted else { return }
        defer { busy.remove(id) }
        await ClockRunner(shard: shard, id: TestClockID(stem: id.stem)) { id, time in
            let (result, waiting) = await self.step(id, until: time)
            for one in waiting { self.start(one) }
            return result
        }.run()
    }

    package nonisolated func committed(_ events: [ShardEvent]) {
        for event in events {
            switch event {
            case .recordChanged(let record, let type) where dueKinds.contains(record.kind):
                if let type { count(type) }
                onLoop { $0.follow(record) }
            case .recordTold(_, let type): count(type)
            default: continue
            }
        }
    }

    private nonisolated func count(_ type: EventType) {
        let prefix = "invoice."
        guard type.name.hasPrefix(prefix) else { return }
        shard.metrics.invoiceEvents.add(1, String(type.name.dropFirst(prefix.count)))
    }

    /// Starts work that is due at once, ahead of the scheduler's next pass.
    private func follow(_ record: MerchantRecord) {
        if case .invoice(let invoice) = record {
            queueSearch(of: invoice)
            if invoice.collection == .held {
                held.insert(invoice.id)
            } else {
                held.remove(invoice.id)
            }
            if invoice.awaitsOperator {
                refused.insert(invoice.id)
            } else {
                refused.remove(invoice.id)
            }
            noteKey(of: invoice)
            // The scheduler's next pass may be half a minute after a new default's grace.
            if invoice.collection == .requested(.automatic), let due = invoice.due,
                let id = record.id,
                case let now = shard.clock.now(isLive: record.isLive), now < due
            {
                // Stamps may run a little slower than the loop's clock.
                let pause = Duration.milliseconds(due.milliseconds - now.milliseconds + 50)
                loop.schedule(after: pause) { [self] in start(id) }
            }
            // An advancing clock may have waited for this answer.
            if let clock = invoice.testClock, !invoice.awaitsAnswer {
                start(RecordID(.testClock, clock.stem))
            }
        }
        guard let id = record.id, let due = record.header.due,
            due <= shard.clock.now(isLive: record.isLive)
        else { return }
        guard let customer = record.billedCustomer else { return start(id) }
        // The customer's own chain has made this commit, and goes on with it.
        guard chains[customer] == nil, startedCount < Self.startedCountMax else { return }
        startedCount += 1
        loop.spawn {
            if await mayWork() { await perform(due: id) }
            startedCount -= 1
        }
    }

    /// Starts the steps of a record for which a caller waits. Loop only.
    nonisolated func start(_ id: RecordID) {
        onLoop { service in
            _ = service.loop.spawn { if await service.mayWork() { await service.perform(due: id) } }
        }
    }

    /// The scheduler's own conditions.
    private func mayWork() async -> Bool {
        guard isOpen, await shard.untilArchiveIsRead() else { return false }
        return shard.host.clusterTime.isKnown
    }

    private func runChain(from first: RecordID) async {
        guard let record = await shard.replica.record(first), let customer = record.billedCustomer
        else { return }
        if case .invoice(let invoice) = record { queueSearch(of: invoice) }
        chains[customer, default: 0] += 1
        defer { chains[customer] = chains[customer].flatMap { $0 > 1 ? $0 - 1 : nil } }
        var (rest, count) = ([first], 0)
        while !rest.isEmpty, !shard.hasEnded {
            let id = rest.removeFirst()
            let (result, waiting) = await step(id)
            if !waiting.isEmpty, case let known = Set(rest) {
                rest += waiting.filter { !known.contains($0) }
            }
            guard case .done(let next) = result else { continue }
            rest += next.filter { !rest.contains($0) }
            count += 1
            // The scheduler has spent the steps of one period, and this catches up on more.
            if count > 3, !rest.isEmpty { await shard.spend(1, for: record.owner) }
        }
    }

    /// One step at a time for each record, so that an attempt is never directed twice. Also
    /// returns the invoices that have waited for its card.
    private func step(_ id: RecordID, until time: Timestamp? = nil) async -> (
        BillingTimer.Step, waiting: [RecordID]
    ) {
        while busy.contains(id) || isPaused, !shard.hasEnded {
            await loop.sleep(for: .milliseconds(10))
        }
        guard !shard.hasEnded else { return (.none, []) }
        busy.insert(id)
        defer { busy.remove(id) }
        let timer = BillingTimer(shard: shard, collector: collector) { card in
            self.onLoop { $0.turns.take(card, for: id) }
        }
        let result = await timer.step(id, until: time)
        return (result, turns.leave(id))
    }

    package func keepTurn(ofInterrupted payment: Payment) {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        guard let invoice = payment.terms.details.invoice, let last = payment.attempts.last,
            let customer = payment.terms.details.customer,
            let card = CardTurns.Card(last.method, of: customer, owner),
            case let id = RecordID(.invoice, invoice.stem), !busy.contains(id),
            turns.take(card, for: id)
        else { return }
        busy.insert(id)
        let end = loop.now + BillingTimer.attemptPatience
        loop.spawn {
            while !shard.hasEnded, loop.now < end,
                await shard.replica.payment(payment.id)?.attempts.last?.isUnresolved == true
            { await loop.sleep(for: .milliseconds(100)) }
            busy.remove(id)
            for one in turns.leave(id) { start(one) }
        }
    }

    // MARK: New credentials

    package nonisolated func tick() { onLoop { $0.checkKeys() } }

    private func noteKey(of invoice: Invoice) {
        keyVersions[invoice.id] = invoice.awaitsKey ? keyVersions[invoice.id] ?? 0 : nil
    }

    /// Checks each waiting invoice once for each version of the credentials, one at a time.
    private func checkKeys() {
        guard !isCheckingKeys, !keyVersions.isEmpty else { return }
        let version = ProcessorCards(shard).keyVersion
        let ids = keyVersions.compactMap { $0.value < version ? $0.key : nil }
        guard !ids.isEmpty else { return }
        isCheckingKeys = true
        loop.spawn {
            defer { isCheckingKeys = false }
            // A dictionary's order would differ between two runs of a seed.
            for id in ids.sorted(by: { $0.stem < $1.stem }) {
                guard await mayWork(), !isPaused, !shard.hasEnded else { return }
                if await KeyRetry(shard: shard).check(id), keyVersions[id] != nil {
                    keyVersions[id] = version
                }
                await shard.budget.spend(1, for: WorkParty("checks of keys"))
            }
        }
    }

    // MARK: Searches for credit

    /// Searches take turns in one task, which has no place in the scheduler.
    private func queueSearch(of invoice: Invoice) {
        guard invoice.returns.search != nil, searches.count < Self.searchCountMax,
            !searches.contains(invoice.id)
        else { return }
        searches.append(invoice.id)
        guard searches.count == 1 else { return }
        loop.spawn {
            while let id = searches.first {
                if await advanceSearch(of: id) { searches.append(id) }
                searches.removeFirst()
            }
        }
    }

    /// Reads without a lane, and commits the progress. False leaves any rest to the timer.
    private func advanceSearch(of id: InvoiceID) async -> Bool {
        guard await mayWork(), !isPaused, !shard.hasEnded,
            let invoice: Invoice = await shard.replica.stored(id.stem),
            let lists = shard.services.first((any SearchRole).self),
            let mark = shard.work.beginUnlessHeld(.timer(.invoice, id.stem, invoice.owner))
        else { return false }
        defer { mark.end() }
        guard let (found, place) = await lists.invoices(crediting: invoice, in: shard) else {
            return false
        }
        let input = BillingInput.searched(id, version: invoice.version, found: found, to: place)
        let desk = BillingDesk(shard, of: invoice.owner)
        guard await desk.commit(input, of: invoice.customer) != nil else { return false }
        await shard.spend(1, for: invoice.owner)
        return true
    }

    // MARK: The backlog

    private func countHeld() async {
        var last: String?
        repeat {
            let page = await shard.replica.openPage(AggregateKind(.invoice), after: last)
            for case .record(.invoice(let found)) in page.aggregates {
                // It may have been paid since the page was read.
                let newest: Invoice? = await shard.replica.stored(found.id.stem)
                if newest?.collection == .held { held.insert(found.id) }
                if newest?.awaitsOperator == true { refused.insert(found.id) }
                if let newest { noteKey(of: newest) }
            }
            last = page.next
        } while last != nil && !shard.hasEnded
    }

    package func addBacklog(to backlog: inout GatewayBacklog) async {
        backlog.heldInvoiceCount += held.count
        backlog.refusedInvoiceCount += refused.count
    }
}
