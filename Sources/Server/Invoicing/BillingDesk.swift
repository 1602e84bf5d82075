package import Billing
import Clearing
import Cluster
import Environment
package import Gateway
package import Payments
import Primitives
package import Records
import StateStore
import Synchronization
import Vault

/// Gives the billing engine the rows that it asks for, and turns its decisions into facts. Loop
/// only.
///
///     input ─▶ engine ⇄ rows ─▶ decision ─▶ its lanes ─▶ engine again ─▶ one entry
package struct BillingDesk: Sendable {
    let shard: ShardGateway
    let owner: MerchantMode
    private let seed: [UInt8]
    /// Drawn once: lanes are named again until they stay the same, and an id may follow from it.
    private let entropy: [UInt8]
    /// Records that stand in for the stored ones, as the same entry stores them.
    package var given: [MerchantRecord] = []

    private struct Reading {
        let result: Result<BillingDecision, BillingRefusal>
        /// Those in which the result holds, and can be committed.
        let lanes: [Lane]
    }

    /// The records that the engine has got, in all its rounds.
    private final class Reads: Sendable {
        let rows = Mutex<[MerchantRecord]>([])
    }

    /// - Parameter seed: the source of a command's new ids.
    package init(_ shard: ShardGateway, of owner: MerchantMode, seed: [UInt8] = []) {
        (self.shard, self.owner, self.seed) = (shard, owner, seed)
        entropy = shard.random.bytes(32)
    }

    /// For a request, whose key gives the same ids to its retry in a restored cluster.
    init(_ context: CommandContext) {
        self.init(context.shard, of: context.owner, seed: context.key?.claim.keyDigest ?? [])
    }

    // MARK: Deciding

    /// The decision may be committed only by a holder of its lanes.
    package func decide(_ input: BillingInput) async throws(BillingRefusal) -> BillingDecision {
        try await run { (context) throws(BillingStop) in
            try BillingEngine.decide(input, in: context)
        }.result.get()
    }

    /// The lanes of the rows that the input's decision would read or change now.
    func lanes(for input: BillingInput) async -> [Lane] { await read(input).lanes }

    /// Holds the customer's lane, so that the invoice follows from one state.
    func preview(_ preview: InvoicePreview) async -> Result<Invoice, BillingRefusal> {
        var customer = preview.customer
        if let id = preview.subscription {
            let subscription: Subscription? = await shard.replica.stored(id.stem)
            if subscription?.owner == owner { customer = subscription?.customer }
        }
        return await shard.lanes.holding {
            customer.lanes
        } _: {
            await run { (context) throws(BillingStop) in
                try BillingEngine.preview(preview, in: context)
            }.result
        }
    }

    private func read(_ input: BillingInput) async -> Reading {
        let (result, rows) = await run { (context) throws(BillingStop) in
            try BillingEngine.decide(input, in: context)
        }
        let guarded = rows.filter { Self.guardedKinds.contains($0.kind) }.map { Lane(of: $0) }
        return Reading(result: result, lanes: guarded + ((try? result.get())?.lanes ?? []))
    }

    /// The rows that must not change between a decision and its commit. The others are copied.
    private static let guardedKinds: Set<RecordKind> = [
        .customer, .subscription, .invoice, .invoiceItem, .coupon, .promotionCode,
    ]

    /// Calls the engine until it has all its rows. Each round loads a new one, so this ends.
    ///
    /// A copy for each kind of result would be two fifths of the module's optimized code.
    @_semantics("optimize.sil.specialize.generic.never") @inline(never)
    package func run<Value>(
        _ engine: (BillingContext) throws(BillingStop) -> Value
    ) async -> (result: Result<Value, BillingRefusal>, rows: [MerchantRecord]) {
        var context = BillingContext(
            owner: owner, now: shard.clock.now(isLive: owner.isLive), seed: seed,
            entropy: entropy, digest: { sha256Digest(of: $0) })
        let account = await shard.replica.account(owner.merchant)
        context.reopened = account?.reopened?.time(isLive: owner.isLive)
        context.seller = Issuance.Seller(
            name: account?.settings.name ?? shard.options.names[owner.merchant] ?? "",
            profile: account?.settings.profile ?? MerchantProfile())
        context.restored = shard.window.newest(isLive: owner.isLive)?.firstEnd
        context.clusterVersion = shard.host.clusterVersion
        let reads = Reads()
        context.resident = { need in
            // The tax settings come with rates, which may have to be loaded.
            guard need != .taxSettings, let key = key(of: need),
                let found = shard.replica.resident(key)
            else { return nil }
            return .some(row(at: key, stored: found, reads))
        }
        while true {
            let needs: [BillingNeed]
            do { return (.success(try engine(context)), reads.rows.withLock { $0 }) } catch {
                switch error {
                case .refused(let refusal): return (.failure(refusal), reads.rows.withLock { $0 })
                case .needs(let named): needs = named.filter { context.rows[$0] == nil }
                }
            }
            precondition(!needs.isEmpty, "the billing engine asks for rows that it has")
            if needs.contains(.taxSettings) { context.vatRates = await shard.vatRates() }
            let keys = needs.map(key)
            await shard.replica.prefetch(keys.compactMap { $0 })
            for (need, key) in zip(needs, keys) {
                guard let key else {
                    await answer(need, in: &context)
                    continue
                }
                let stored = await shard.replica.fetch(key)
                context.rows.updateValue(row(at: key, stored: stored, reads), forKey: need)
            }
        }
    }

    private func row(at key: AggregateKey, stored: GatewayAggregate?, _ reads: Reads)
        -> MerchantRecord?
    {
        let newer = given.first { AggregateKey.record($0, in: shard.group) == key }
        guard let row = newer ?? stored?.record, row.owner == owner else { return nil }
        reads.rows.withLock { $0.append(row) }
        return row
    }

    /// Meets a need that has no row.
    private func answer(_ need: BillingNeed, in context: inout BillingContext) async {
        context.rows.updateValue(nil, forKey: need)
        switch need {
        case .returned(let id):
            context.returned[id] = await shard.replica.payment(id)?.amountReturned
        case .creditBasis(let id): context.creditBasis = await CreditBasis(of: id, in: shard)
        case .exchangeRates:
            let installed = await shard.options.rates?.installedRates() ?? .noPack
            context.exchangeRates = installed.table(isLive: owner.isLive)
            if case .loading = installed { context.areExchangeRatesLoading = true }
        case .creditDoubt(let id):
            context.creditDoubts[id] = await CreditDoubts(shard: shard).doubt(about: id, of: owner)
        case .lostCharge(let draft, let method):
            context.lostCharges[need] = await RestoreGuard.of(shard, isLive: owner.isLive)?
                .lostCharge(of: draft, paying: method)
        case .record, .product, .coupon, .settings, .taxSettings: break
        }
    }

    private func key(of need: BillingNeed) -> AggregateKey? {
        switch need {
        case .returned, .creditBasis, .creditDoubt, .exchangeRates, .lostCharge: nil
        case .record(let id): .record(id, in: shard.group)
        case .product(let id):
            .record(RecordID(.product, owner.stem(of: id.description)), in: shard.group)
        case .coupon(let id): .record(RecordID(.coupon, owner.stem(ofCoupon: id)), in: shard.group)
        case .taxSettings: .record(.taxSettings, of: owner, in: shard.group)
        case .settings: .record(.billingSettings, of: owner, in: shard.group)
        }
    }

    // MARK: Committing

    /// The facts of a decision, for a holder of its lanes.
    package func facts(of decision: BillingDecision) async -> [ShardEvent] {
        var facts: [ShardEvent] = []
        if let (id, terms) = decision.payment {
            let stored = decision.stored
            guard
                let invoice = stored.compactMap(Invoice.init(record:)).first(where: {
                    $0.payment == id
                })
            else { preconditionFailure("\(id) is the payment of no invoice") }
            var subscription = stored.compactMap(Subscription.init(record:))
                .first { $0.id == invoice.subscription }
            if subscription == nil, let stem = invoice.subscription?.stem {
                subscription = await shard.replica.stored(stem)
            }
            facts = await InvoicePayment(shard).creation(id, terms, for: invoice, subscription)
        }
        for fact in decision.facts {
            switch fact {
            case .store(let record, let type): facts.append(.recordChanged(record, told: type))
            case .tell(let record, let type): facts.append(.recordTold(record, type))
            }
        }
        if !facts.isEmpty { shard.host.noteInUse(.billing) }
        return facts
    }

    /// Decides in the customer's lane, and commits. The caller holds no lane.
    ///
    /// - Returns: nil when the engine refuses, or the term ends before the commit.
    package func commit(_ input: BillingInput, of customer: CustomerID) async -> BillingDecision? {
        var held = [Lane.customer(customer)]
        while true {
            for lane in held { await shard.lanes.enter(lane) }
            let reading = await read(input)
            var missing = Set(reading.lanes).subtracting(held)
            let decision = try? reading.result.get()
            // The decision has not read its new payment, and a free lane is taken without a wait.
            if let lane = decision?.payment.map({ Lane.payment($0.id) }), missing == [lane],
                shard.lanes.enterIfFree(lane)
            {
                (held, missing) = (held + [lane], [])
            }
            guard let decision, missing.isEmpty else {
                for lane in held { shard.lanes.leave(lane) }
                if decision == nil { return nil }
                held = Set(reading.lanes + [.customer(customer)]).sorted()
                continue
            }
            defer { for lane in held { shard.lanes.leave(lane) } }
            let facts = await facts(of: decision)
            if facts.isEmpty { return shard.hasEnded ? nil : decision }
            return await shard.proposeCertainly(facts) ? decision : nil
        }
    }
}

extension BillingDecision {
    var stored: [MerchantRecord] {
        facts.compactMap { if case .store(let record, _) = $0 { record } else { nil } }
    }

    /// The lanes of the rows that it changes.
    var lanes: [Lane] { stored.map { Lane(of: $0) } + (payment.map { [.payment($0.id)] } ?? []) }
}

extension Refusal {
    init(_ refusal: BillingRefusal) { self = .object(.billing(refusal)) }
}
