import Cluster
import Connectors
import Environment
import Links
import Packs
package import Payments
import Primitives
import Records
import Routing

/// Gives the pure decisions of payments and setups their context.
///
///     command ─▶ law, screening ─▶ controls, fees, rates, limits ─▶ link ─▶ decide ─▶ events
package actor Decider: LoopActor {
    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let replica: Replica<GatewayMachine>
    private nonisolated var host: ShardHost { replica.host }
    private let options: GatewayOptions
    private let clock: ShardClock
    private let routing: LinkChooser
    private let screener: Screener
    private let metrics: GatewayMetrics
    private let reserves: BalanceReserves
    private let traces: TraceKeeper
    nonisolated let law: LawClerk
    nonisolated let volumes: VolumeKeeper
    /// Set in a restored shard.
    private var mayRepeatLost: (@Sendable (Payment) -> Bool)?
    private nonisolated var lawful: LawfulDecisions {
        LawfulDecisions(decider: self, screener: screener, routing: routing)
    }

    init(
        _ replica: Replica<GatewayMachine>, options: GatewayOptions, clock: ShardClock,
        routing: LinkChooser, screener: Screener, reserves: BalanceReserves,
        deferrals: DeferralQueue, traces: TraceKeeper, metrics: GatewayMetrics
    ) {
        volumes = VolumeKeeper(replica, clock: clock, deferrals: deferrals)
        law = LawClerk(
            replica: replica, options: options, clock: clock, traces: traces, metrics: metrics)
        self.replica = replica
        self.options = options
        self.clock = clock
        self.routing = routing
        self.screener = screener
        self.metrics = metrics
        self.reserves = reserves
        self.traces = traces
        loop = replica.host.loop
    }

    /// Has later decisions heed the restore of this shard.
    func heedRestore(of shard: ShardGateway) {
        mayRepeatLost = { [weak shard] in shard?.keepsDerivedKey(of: $0) ?? true }
    }

    /// Has later decisions count these facts. Loop only.
    nonisolated func committed(_ events: [ShardEvent]) {
        screener.onLoop { $0.committed(events) }
        volumes.onLoop { $0.committed(events) }
    }

    /// Decides a command on the payment's present state; a confirmation is screened first, and an
    /// approval that its decision blocks is reversed.
    ///
    /// - Parameter deferring: set for a confirmation that is to be deferred, and not sent.
    nonisolated func decide(
        _ payment: Payment, _ given: PaymentCommand, deferring: DeferralSteps? = nil
    ) async -> Result<[PaymentEvent], Refusal> {
        if given.asksForMoney,
            let decision = await decideScreened(payment, given, deferring)
        {
            return decision
        }
        let command = Self.completed(given, for: payment)
        let decision = await decideWithinBalance(payment, command, deferring)
        if case .success(let events) = decision, !events.isEmpty {
            screener.onLoop {
                // In this order: both tell a retry by the card's earlier declines.
                $0.countAnswers(events, of: payment)
                $0.countDecline(in: command, of: payment)
            }
        }
        return decision
    }

    /// Nil for a command that neither rule packs nor the screening concern.
    @inline(never)
    private nonisolated func decideScreened(
        _ payment: Payment, _ command: PaymentCommand, _ deferring: DeferralSteps?
    ) async -> Result<[PaymentEvent], Refusal>? {
        if law.mayHaveLaw, let ruled = await lawful.decide(payment, command, deferring) {
            return ruled
        }
        guard let screened = await screener.screen(command, of: payment) else { return nil }
        let decision = await decideWithinBalance(payment, screened.command, deferring)
        return decision.map { count(screened, of: payment, $0) }
    }

    /// Counts a confirmation that the payment has accepted, and returns its events. Loop only.
    nonisolated func count(
        _ screened: Screener.Screened, of payment: Payment, _ events: [PaymentEvent]
    ) -> [PaymentEvent] {
        metrics.screened(screened.command, isLive: payment.isLive)
        return screener.onLoop { $0.count(screened, of: payment, events) }
    }

    /// An answer with the screening's verdict on it, and a card with its fingerprint.
    @inline(never)
    private static func completed(_ given: PaymentCommand, for payment: Payment) -> PaymentCommand {
        let command = payment.screened(given)
        // Every card that a processor describes to a payment passes here once.
        guard case .processor(.identified(let attempt, var facts)) = command, let card = facts.card
        else { return command }
        facts.card = card.fingerprinted(for: payment.merchant)
        return .processor(.identified(attempt: attempt, facts))
    }

    /// The same for a setup intent.
    package func decide(
        _ intent: SetupIntent, _ given: SetupCommand
    ) async -> Result<[SetupEvent], Refusal> {
        var command = given
        if law.mayHaveLaw {
            do throws(Refusal) { command = try await lawful.ruled(given, of: intent) } catch {
                return .failure(error)
            }
        }
        var context = DecisionContext(
            now: clock.nextStamp(), link: routing.link(for: command, of: intent),
            fees: options.fees, clusterVersion: host.clusterVersion)
        context.identity = traces.identity(of: intent.facts.merchant, at: context.link)
        // Notices find a setup intent only by the id in its references.
        if host.clusterVersion.supports(.processorSetups), let link = context.link,
            let links = routing.links, case let abilities = links.connector(of: link).abilities,
            abilities.challenges, abilities.naming == .payment(nil)
        {
            context.arrangement = Arrangement(payee: links.options(of: link)?.payee ?? .gateway)
            context.arrangement?.naming = abilities.naming
        }
        return traces.use { [context, command] in
            intent.decide(command, in: context, traces: &$0)
        }
    }

    /// The start of the attempt that asks the cardholder after a soft decline; nil when there is to
    /// be none.
    func decideChallenge(afterDeclineOf payment: Payment, _ redirect: Redirect) -> PaymentEvent? {
        guard let last = payment.softlyDeclinedAttempt, routing.canSend(last.start) else {
            return nil
        }
        var found: (link: String?, route: Route?) = (last.trace.link, nil)
        if routing.links?.connector(of: last.trace.link).abilities.challenges != true {
            let presence = last.presence.withChallenge(redirect)
            found = routing.route(
                .confirm(method: last.method, presence, authenticates: true), of: payment,
                merchantCountry: last.start.route?.border?.merchant)
        }
        guard let link = found.link else { return nil }
        var context = DecisionContext(
            now: clock.now(isLive: payment.isLive), link: link, fees: options.fees,
            currencies: routing.links?.options(of: link)?.currencies ?? .standard,
            route: found.route, clusterVersion: host.clusterVersion)
        arrange(&context, for: payment)
        return traces.use { [context] in
            payment.decideChallengeAfterDecline(redirect, in: context, traces: &$0)
        }
    }

    /// The start of a fallback from the payment's last attempt; nil when there is to be none.
    func decideFallback(of payment: Payment, isBarred: Bool) -> PaymentEvent? {
        guard host.clusterVersion.supports(.routing), routing.canOpenCards,
            let links = routing.links
        else { return nil }
        let now = clock.now(isLive: payment.isLive)
        guard payment.permittedFallbackCause != nil, options.isOn(.fallbacks, payment.merchant),
            case let obstacles = traces.obstacles(of: payment.merchant),
            let found = links.onLoop({
                $0.fallback(of: payment, at: now, obstacles: obstacles, isBarred: isBarred)
            })
        else { return nil }
        var context = DecisionContext(
            now: now, link: found.link, fees: options.fees,
            currencies: links.options(of: found.link)?.currencies ?? .standard,
            route: storable(found.route),
            clusterVersion: host.clusterVersion)
        arrange(&context, for: payment)
        return traces.use { [context] in payment.decideFallback(in: context, traces: &$0) }
    }

    /// The start of a retry of the payment's last attempt; nil when there is to be none.
    func decideRetry(of payment: Payment) -> PaymentEvent? {
        guard host.clusterVersion.supports(.healing), let links = routing.links,
            let last = payment.attempts.last, routing.canSend(last.start),
            case let obstacles = traces.obstacles(of: payment.merchant),
            links.onLoop({ $0.takesRetry(of: last, payment, obstacles: obstacles) })
        else { return nil }
        var context = DecisionContext(
            now: clock.now(isLive: payment.isLive), link: last.trace.link, fees: options.fees,
            currencies: links.options(of: last.trace.link)?.currencies ?? .standard,
            clusterVersion: host.clusterVersion)
        arrange(&context, for: payment)
        return traces.use { [context] in payment.decideRetry(in: context, traces: &$0) }
    }

    /// The fees of a merchant: its account's, once it has one.
    package func fees(of merchant: MerchantID) async -> FeeSchedule {
        await replica.account(merchant)?.settings.fees ?? options.fees
    }

    /// The rates of a mode; nil while this node cannot know them.
    package func converter(_ terms: SettlementTerms?, isLive: Bool, adopts: Bool = false) async
        -> Converter?
    {
        let (pack, table): (PackID?, RateTable)
        switch await options.rates?.installedRates() ?? .noPack {
        case .loading: return nil
        case .noPack: (pack, table) = (nil, isLive ? RateTable([]) : InventedRates.table)
        case .pack(let id, let rates): (pack, table) = (id, rates)
        }
        return Converter(
            terms, table: table, pack: pack, today: CivilDay(clock.nextStamp()), adopts: adopts)
    }

    /// - Parameter time: that of a ruling, so that its attempt bears the same side of midnight.
    nonisolated func decideWithinBalance(
        _ payment: Payment, _ command: PaymentCommand, _ deferring: DeferralSteps? = nil,
        at time: Timestamp? = nil
    ) async -> Result<[PaymentEvent], Refusal> {
        if let deferring { return await deferring.decide(payment, command, at: time) }
        let terms = terms(of: await replica.account(payment.merchant), for: payment)
        guard terms.converts || terms.limit != nil || terms.isControlled else {
            return onLoop { $0.decide(payment, command, terms, nil, refundMaximum: nil, at: time) }
        }
        return await decide(payment, command, terms, at: time)
    }

    /// The refusal of a new amount by the controls over its merchant; nil where they admit it.
    ///
    /// - Parameter payment: gets its part of the day's volume, until its actor leaves its lane.
    package func refusal(
        ofNew amount: Money, for owner: MerchantMode, reservingFor payment: Payment? = nil
    ) async -> Refusal? {
        guard let controls = await replica.account(owner.merchant)?.controls else { return nil }
        guard !controls.pausesPayments else { return .object(.unserved(.paymentsPaused)) }
        guard let limit = controls.dailyVolume else { return nil }
        // A rough rate will do: it only weighs currencies, and moves no money.
        let table: RateTable? =
            switch await options.rates?.installedRates() ?? .noPack {
            case .loading: nil
            case .noPack: InventedRates.realistic
            case .pack(_, let known): RateTable(InventedRates.realistic.rates + known.rates)
            }
        let today = CivilDay(clock.nextStamp())
        let rates = table.map { Converter(nil, table: $0, pack: nil, today: today) }
        if let rates, rates.estimate(amount, in: limit.currency) == nil {
            return .object(.unserved(.dailyVolumeReached))
        }
        return await volumes.refusal(
            of: amount, for: owner, within: limit, at: rates, reservingFor: payment)
    }

    /// The parts of a merchant's settings that a decision needs.
    private struct MerchantTerms {
        let fees: FeeSchedule
        let country: Country?
        /// The balance's limit, in the payment's settlement currency.
        let limit: Int64?
        let settlement: SettlementTerms?
        let converts: Bool
        let prices: PriceList?
        let isControlled: Bool
    }

    @inline(never)
    private nonisolated func terms(of account: Account?, for payment: Payment) -> MerchantTerms {
        let fees = account?.settings.fees ?? options.fees
        let wanted =
            account.map { $0.settings.balanceLimit(isLive: payment.isLive) }
            ?? options.balanceLimits[payment.merchant, isLive: payment.isLive]
        let settlement = account?.settings.settlement
        let isControlled = account?.controls.all.isEmpty == false
        let limitsRefunds = isControlled && account?.controls.limitsRefunds == true
        return MerchantTerms(
            fees: fees, country: options.profile(of: payment.merchant, account).country,
            limit: limitsRefunds ? 0 : wanted?.minorUnits(in: payment.settlementCurrency),
            settlement: settlement,
            converts: payment.needsRates(for: fees)
                || settlement?.converts(payment.terms.amount.currency) == true,
            prices: options.prices(of: account), isControlled: isControlled)
    }

    /// Decides under controls, with rates, or within a limit.
    @inline(never)
    private func decide(
        _ payment: Payment, _ command: PaymentCommand, _ terms: MerchantTerms, at time: Timestamp?
    ) async -> Result<[PaymentEvent], Refusal> {
        // A device's sale from before the controls has begun: its goods are gone.
        var isControlled = terms.isControlled
        if isControlled, case .deferral(.send) = command, let deferral = payment.deferral,
            let sale = payment.offline, let id = sale.device.flatMap({ DeviceID($0) }),
            let device: Device = await replica.stored(id.stem),
            let controls = await replica.account(payment.merchant)?.controls
        {
            // The test clock's lead at the upload.
            let lead = payment.created.milliseconds - deferral.stamp.milliseconds
            let made = sale.storedAt.advanced(byMilliseconds: payment.isLive ? 0 : -lead)
            // Older sales are taken under a control, but a device can claim any date.
            let earliest = deferral.stamp.advanced(
                byMilliseconds: -1000 * OfflineTerms.ageSecondsRange.upperBound)
            isControlled = [controls[.pause], controls[.dailyVolume]].contains { control in
                control.map { $0.since <= max(made, device.created, earliest) } == true
            }
        }
        if isControlled, let amount = command.newAmount(of: payment),
            let refusal = await refusal(ofNew: amount, for: payment.mode, reservingFor: payment)
        {
            return .failure(refusal)
        }
        let rates = terms.converts ? await converter(terms.settlement, isLive: payment.isLive) : nil
        if terms.converts, rates == nil {
            switch command {
            // As while a link is down, the caller is told to retry.
            case .confirm, .authenticated(_, _?), .deferral(.send):
                return .failure(.noLinkAvailable)
            default: break
            }
        }
        guard let limit = terms.limit else {
            return decide(payment, command, terms, rates, refundMaximum: nil, at: time)
        }
        let quote = rates?.quote(for: payment) ?? payment.conversion?.latest
        return await reserves.decide(command, on: payment, limit: limit) { allowed in
            let maximum = quote?.largestAmount(within: allowed) ?? allowed
            return onLoop {
                $0.decide(payment, command, terms, rates, refundMaximum: maximum, at: time)
            }
        }
    }

    /// Synchronous, so that nothing can change meanwhile.
    @inline(never)
    private func decide(
        _ payment: Payment, _ command: PaymentCommand, _ terms: MerchantTerms,
        _ converter: Converter?, refundMaximum: Int64?, at time: Timestamp?
    ) -> Result<[PaymentEvent], Refusal> {
        let (link, route) = routing.route(command, of: payment, merchantCountry: terms.country)
        let currencies = link.flatMap { routing.links?.options(of: $0)?.currencies }
        var context = DecisionContext(
            now: time ?? clock.now(isLive: payment.isLive), link: link, fees: terms.fees,
            offer: options.offer(isLive: payment.isLive), refundMaximum: refundMaximum,
            currencies: currencies ?? .standard,
            route: route.map(storable), clusterVersion: host.clusterVersion)
        (context.converter, context.prices) = (converter, terms.prices)
        arrange(&context, for: payment)
        return traces.use { [context] in payment.decide(command, in: context, traces: &$0) }
    }

    private func storable(_ route: Route) -> Route {
        host.clusterVersion.supports(.conversion) ? route : route.withoutSurcharges
    }

    /// Adds the ways of the link's processor.
    private func arrange(_ context: inout DecisionContext, for payment: Payment) {
        guard let link = context.link, let links = routing.links else { return }
        context.identity = traces.identity(of: payment.merchant, at: link)
        context.mayRepeatLost = mayRepeatLost?(payment) ?? false
        let abilities = links.connector(of: link).abilities
        guard abilities.holdsFirst else { return }
        context.linkChallenges = abilities.challenges
        context.arrangement = Arrangement(
            payee: links.options(of: link)?.payee ?? .gateway, prepares: abilities.prepares)
        guard host.clusterVersion.supports(.derivedKeys) else { return }
        context.arrangement?.naming = abilities.naming
        context.arrangement?.keyTurn = abilities.takesDerivedKeys ? 0 : nil
    }
}

extension PaymentCommand {
    /// The money that it newly asks of a payer. Nil for the further steps of a payment that has
    /// begun, and for a command that the payment's state refuses.
    fileprivate func newAmount(of payment: Payment) -> Money? {
        switch self {
        // A device's sale is made. So it is taken, and waits for the controls in the queue.
        case .deferral(.begin(_, let presence, _, _)) where presence.offline?.device != nil:
            return nil
        case .deferral(.send):
            return payment.isDeferred && payment.offline?.device != nil ? payment.terms.amount : nil
        case .confirm, .deferral(.begin):
            return payment.status.name.takesMethod ? payment.terms.amount : nil
        case .increment(let total):
            guard let held = payment.openHold?.authorized, total > held,
                total <= Money.chargeMaximum
            else { return nil }
            return Money(minorUnits: total - held, currency: payment.terms.amount.currency)
        default: return nil
        }
    }

    fileprivate var asksForMoney: Bool {
        switch self {
        case .confirm, .increment: true
        default: false
        }
    }
}
