import Cluster
import Gateway
import Moving
import Payments
import Primitives
import Records
import StateStore
import Vault
import WebWire

//   a cut-over:    checking ─▶ relay (on) ─▶ handover, page by page ─▶ new customers (at 100 %)
//   a way back:    checking ─▶ handover, page by page ─▶ relay (off, if no customer needs it)

/// The steps of a cut-over or a way back. Each may be repeated. Loop only.
struct HandoverRun: Sendable {
    let source: Source
    let move: Move
    let goal: CustomerHandover.Goal
    let share: Move.Share

    private var run: Move.Run { move.run }
    private var replica: Replica<GatewayMachine> { source.shard.replica }

    /// A step takes some seconds at Stripe's live rate.
    private static let pageCount = 50

    func step() async throws(SourceFault) -> RunStep {
        let relay = RelaySwitch(source: source, move: move)
        switch (goal, run.phase) {
        case (.cutOver, .handover):
            guard try await relay.isOn() || run.order.isDry else {
                return RunStep(phase: .relay, cursor: run.cursor)
            }
            return try await page(before: share == .percent(100) ? .newCustomers : nil)
        case (.cutOver, .newCustomers): return try await pageOfUncopied()
        case (.cutOver, _):
            let isOn = try await relay.isOn()
            guard !isOn, !run.order.isDry else {
                return RunStep(phase: .handover, cursor: run.cursor)
            }
            try await relay.stepOn()
            return RunStep(phase: .relay, cursor: run.cursor)
        case (.back, .handover): return try await page(before: run.order.isDry ? nil : .relay)
        case (.back, .relay):
            let (records, next) = try await source.page(.handover, after: run.cursor)
            for handover in records.compactMap(Handover.init(record:)) {
                if await needsRelay(handover) { return RunStep() }
            }
            guard next == nil else { return RunStep(phase: .relay, cursor: next) }
            try await relay.turnOff()
            return RunStep()
        case (.back, _): return RunStep(phase: .handover)
        }
    }

    /// Names the subscriptions whose customers have no copy, as Stripe goes on billing them.
    private func pageOfUncopied() async throws(SourceFault) -> RunStep {
        let place: SourceCalls.Form = [
            ("limit", "\(Self.pageCount)"), ("starting_after", run.cursor),
        ]
        guard let page = try await source.calls.get("/subscriptions", place) else {
            throw .stop(.callRefused)
        }
        var step = RunStep()
        for json in page["data"].elements where json["ended_at"] == .null {
            let customer = json["customer"].sourceID ?? ""
            let stem = source.aliases.stem(for: customer)
            guard await replica.record(RecordID(.handover, stem)) == nil else { continue }
            step.tally.stay(.subscription, json.sourceID ?? "", Stay(.notCopied, customer))
        }
        if page["has_more"] == true { step.cursor = page["data"].elements.last?.sourceID }
        step.phase = step.cursor == nil ? nil : .newCustomers
        return step
    }

    /// The shop has to go on talking to the gateway while that bills one of its moved customers.
    private func needsRelay(_ handover: Handover) async -> Bool {
        switch handover.state {
        case .atSource:
            await source.hold(of: handover.customer) == nil
                ? false : await replica.customer(handover.customer)?.details != nil
        case .marking, .promised, .returning: true
        case .done:
            await replica.customer(handover.customer)?.details?.billing.subscriptions.isEmpty
                == false
        }
    }

    private func page(before following: Move.Phase?) async throws(SourceFault) -> RunStep {
        var (step, customers) = (RunStep(), [CustomerID]())
        var objects: [String] = []
        var candidates: [CustomerID] = []
        switch share {
        case .customers(let names):
            for name in names {
                let id = CustomerID(stem: source.aliases.stem(for: name))
                if await replica.record(RecordID(.handover, id.stem)) == nil {
                    step.tally.stay(.customer, name, Stay(.notCopied))
                } else {
                    candidates.append(id)
                }
            }
        case .percent:
            let (records, next) = try await source.page(.handover, after: run.cursor)
            (candidates, step.cursor) = (
                records.compactMap(Handover.init(record:)).map(\.customer), next
            )
        }
        for id in candidates {
            guard let handover: Handover = await replica.stored(id.stem) else { continue }
            // The promises of a customer that was deleted here go back too.
            let empty = goal == .back && !handover.promises.isEmpty ? CustomerBilling() : nil
            guard let billing = await replica.customer(id)?.details?.billing ?? empty,
                isInShare(id, billing)
            else { continue }
            let open = await subscriptions(of: billing)
            let isDone =
                goal == .back ? handover.state == .atSource : !billing.isAtSource && open.isEmpty
            let isHeld = await source.hold(of: id) != nil
            guard !isDone || isHeld || handover.isUnderway else {
                step.tally.count(.customer, .unchanged)
                continue
            }
            (customers, objects) = (customers + [id], objects + open)
            if case .percent = share, customers.count == Self.pageCount {
                step.cursor = id.stem.text
                break
            }
        }
        step.tally.add(try await hand(customers, objects))
        step.phase = step.cursor == nil ? following : .handover
        return step
    }

    /// A customer without subscriptions has nothing to wait for, and is in every percentage.
    private func isInShare(_ id: CustomerID, _ billing: CustomerBilling) -> Bool {
        guard case .percent(let percent) = share, !billing.subscriptions.isEmpty else {
            return true
        }
        return sha256Digest(of: id.encoded).prefix(4).reduce(0) { $0 << 8 | Int($1) } % 100
            < percent
    }

    /// Stripe's ids of those that the run would change there.
    private func subscriptions(of billing: CustomerBilling) async -> [String] {
        var names: [String] = []
        for id in billing.subscriptions {
            guard let one: Subscription = await replica.stored(id.stem), one.custody != .own,
                (one.custody == .source) == (goal == .cutOver),
                let name = await source.aliases.foreign(of: id.stem)
            else { continue }
            names.append(name)
        }
        return names
    }

    private func hand(_ customers: [CustomerID], _ objects: [String]) async throws(SourceFault)
        -> Tally
    {
        let plan = SourceAudit.Plan(
            action: goal == .cutOver ? .mark : .unmark,
            objects: Array(objects.prefix(SourceAudit.Plan.objectCountMax)))
        let audit = SourceAudit(source, by: run.maker, plan: plan)
        let catalog = CatalogCopy(source, isDry: run.order.isDry)
        let outcome: Result<Tally, SourceFault>
        do {
            outcome = .success(
                try await source.each(customers) { (id) throws(SourceFault) in
                    try await hand(id, audit, catalog)
                })
        } catch { outcome = .failure(error) }
        await audit.conclude()
        return try outcome.get()
    }

    private func hand(_ id: CustomerID, _ audit: SourceAudit, _ catalog: CatalogCopy)
        async throws(SourceFault) -> Tally
    {
        var tally = Tally()
        // A stop takes effect within the page.
        guard await source.move()?.run.state == .running else { throw .silent }
        guard
            let customer = await CustomerHandover(
                id, source, audit: audit, catalog: catalog, trustsMarkers: run.order.trustsMarkers)
        else { return tally }
        let result = try await source.holding(id) { () throws(SourceFault) in
            run.order.isDry ? try await customer.check(goal) : try await customer.advance(to: goal)
        }
        if result.isConfirmed, !run.order.isDry,
            let hold = await source.hold(of: id)
        {
            let row = RowName(.record(hold, in: source.shard.group))
            guard await source.shard.proposeCertainly([.removed([row])]) else { throw .silent }
        }
        if let stay = result.stay {
            tally.stay(.customer, customer.foreign, stay)
        } else {
            tally.count(.customer, .changed)
        }
        for _ in 0..<result.count {
            tally.count(.subscription, result.stay.map { .stays($0.reason) } ?? .changed)
        }
        return tally
    }
}
