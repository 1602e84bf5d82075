import Clearing
package import Cluster
import Environment
import Links
package import Payments
import Primitives
package import Records

/// The decisions that begin a deferral and send it. Callers hold the payment's lane, and report
/// its committed state to the queue. Loop only.
struct DeferralSteps {
    let shard: ShardGateway
    private var routing: LinkChooser { shard.routing }

    /// Decides a confirmation that the law and screening have seen.
    func decide(
        _ payment: Payment, _ command: PaymentCommand, at time: Timestamp?
    ) async -> Result<[PaymentEvent], Refusal> {
        guard case .confirm(let given, let presence, let authenticates) = command,
            let method = given ?? payment.method
        else { return await shard.decider.decideWithinBalance(payment, command, at: time) }
        if presence.offline == nil {
            let needs = routing.needs(of: command, on: payment)
            guard !authenticates, let links = routing.links,
                links.onLoop({ $0.choice(for: needs) }) != .unknown,
                routing.route(command, of: payment, merchantCountry: nil).link == nil,
                !routing.rulesOut(command, of: payment)
            else { return .failure(.noLinkAvailable) }
        }
        return await begin(payment, method, presence, at: time)
    }

    /// The events that defer a payment whose only usable link has just failed to send it.
    func eventsAfterUnsentAttempt(of payment: Payment) async -> [PaymentEvent] {
        guard payment.fallbackCause == .notSent, let last = payment.attempts.last,
            last.presence.offline == nil, last.arrangement?.asksForChallenge != true,
            case let tried = payment.latestLinks,
            payment.attempts.suffix(tried.count).allSatisfy({ $0.state == .notSent })
        else { return [] }
        var obstacles = shard.traces.obstacles(of: payment.merchant)
        for link in tried { obstacles[link] = .tried }
        var needs = LinkNeeds(of: payment.merchant, isLive: payment.isLive, obstacles: obstacles)
        needs.permitted = last.presence.law?.permittedLinks
        let others = needs
        if case .link? = routing.links?.onLoop({ $0.choice(for: others) }) { return [] }
        return (try? await begin(payment, last.method, last.presence, at: nil).get()) ?? []
    }

    private func begin(
        _ payment: Payment, _ method: PaymentMethodSnapshot, _ presence: ConfirmationContext,
        at time: Timestamp?
    ) async -> Result<[PaymentEvent], Refusal> {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        let terms = await shard.replica.offlineSettings(of: owner).terms
        let isOfDevice = presence.offline != nil
        guard isOfDevice || terms.isEnabled else { return .failure(.noLinkAvailable) }
        let input = DeferralInput.begin(
            method, presence, stamp: shard.clock.nextStamp(), ageSeconds: terms.ageSecondsMax)
        let decision = await shard.decider.decideWithinBalance(payment, .deferral(input), at: time)
        guard case .success = decision else { return decision }
        guard await shard.deferrals.admit(payment, under: terms, isOfDevice: isOfDevice) else {
            return .failure(.noLinkAvailable)
        }
        await shard.codes.drop(of: method.id)
        return decision
    }

    /// The command for a payment whose time is over. A deferral in doubt does not fail by a guess.
    func expiry(of id: PaymentID) async -> PaymentCommand {
        // Nor does a device's sale that an operator's control may be keeping back.
        if let sale = await shard.replica.payment(id), sale.isDeferred, sale.offline?.device != nil,
            let controls = await shard.replica.account(sale.merchant)?.controls,
            controls.limitsPayments
        {
            return .deferral(.extend)
        }
        guard shard.onLoop({ $0.hasReplayed }), let payment = await shard.replica.payment(id),
            payment.isDeferred, let deferral = payment.deferral
        else { return .expire }
        return await verdict(for: .expiry, deferral, of: payment) == .send
            ? .expire : .deferral(.extend)
    }

    /// Asks `RepeatRule`, and opens the break of a hold. An open break makes the deferral wait.
    private func verdict(
        for claimant: RepeatRule.Claimant, _ deferral: Deferral, of payment: Payment
    ) async -> RepeatVerdict {
        let (lost, own) = (LostCharges(shard), ChargeClues(deferred: payment))
        let rule = lost.rule(for: claimant, deferral, of: payment)
        // Money is adopted before its window closes, so the window is read first.
        let awaitsRecords = shard.window.mayLackAttempts(of: payment.mode)
        let identity = PaymentIdentity(shard: shard, owner: payment.mode)
        let earlier = AdoptedSale(await identity.adopted(for: payment))
        if let paid = earlier.paid { return .same(ChargeClues(charged: paid, madeFor: payment.id)) }
        if earlier.mayBePaid(awaitingRecords: awaitsRecords) { return .wait }
        var charges = await lost.charges(naming: payment)
        let first = rule.verdict(on: own, among: charges)
        guard first == .send, rule.age != .new else { return first }
        // The lines are read first, as an operator may be adopting one.
        if claimant == .expiry { charges += await shard.treasury?.lines(like: payment) ?? [] }
        let held = await shard.replica.clearingBreak(HeldOrder.deferral(payment.id).breakID)
        let isHeld = held != nil && held?.resolution == nil
        // An operator is asked once about a twin, and once about a part. The word that the shop
        // has not canceled the payment answers neither.
        if held?.twin == nil {
            let parts = !isHeld && held?.namesPart != true
            charges += await lost.charges(
                like: deferral, of: payment, besides: earlier, parts: parts)
        }
        let verdict = rule.verdict(on: own, among: charges)
        if case .hold(let reason, let charge) = verdict, let other = charge.id {
            await hold(payment, for: reason, by: other)
        }
        return verdict == .send && isHeld ? .wait : verdict
    }

    private func hold(_ payment: Payment, for reason: RepeatVerdict.Reason, by other: PaymentID)
        async
    {
        guard let link = await shard.replica.payment(other)?.attempts.last?.trace.link else {
            return
        }
        let detail =
            reason == .part
            ? ClearingBreak.text(ofPart: other)
            : "it waits, as the adopted payment \(other) may be its charge"
        var found = ClearingBreak(
            id: HeldOrder.deferral(payment.id).breakID, kind: .unproven, source: link,
            subject: "\(payment.id)", detail: detail, since: shard.clock.now(isLive: payment.isLive)
        )
        found.twin = reason == .twin ? other : nil
        _ = await shard.proposeCertainly([.stored([.break(found)])])
    }

    /// The command for a deferred payment whose turn has come; nil while it has to wait on.
    func turn(of payment: Payment) async -> PaymentCommand? {
        guard payment.isDeferred, let deferral = payment.deferral else { return nil }
        switch await verdict(for: .deferral, deferral, of: payment) {
        case .same, .claim: return .cancel(reason: .duplicate)
        case .fail: return .deferral(.end(.restored))
        case .wait, .hold:
            // Turns are up to two minutes apart, and it may be released just before its day ends.
            let soon = shard.clock.now(isLive: payment.isLive).advanced(byMilliseconds: 300_000)
            return deferral.expires <= soon ? .deferral(.extend) : nil
        case .send, .watch: break
        }
        // Extended an hour ahead, a kept sale has its turn whenever the control ends.
        if payment.offline?.device != nil, case let now = shard.clock.now(isLive: payment.isLive),
            deferral.expires <= now.advanced(byMilliseconds: 3_600_000),
            let controls = await shard.replica.account(payment.merchant)?.controls,
            controls.limitsPayments
        {
            return .deferral(.extend)
        }
        // A rule may have come into force while it waited.
        do throws(Refusal) {
            var question = try await shard.decider.law.question(
                about: deferral.method.instrument,
                of: MerchantMode(merchant: payment.merchant, isLive: payment.isLive),
                deferral.presence, amount: payment.terms.amount,
                storesCard: payment.terms.details.futureUsage != nil)
            if let risk = deferral.presence.screening?.decision { question?.weigh(risk) }
            return .deferral(.send(question?.applied(canAuthenticate: false)))
        } catch { return nil }
    }
}

extension Replica where Machine == GatewayMachine {
    package func offlineSettings(of owner: MerchantMode) async -> OfflineSettings {
        await stored(of: owner) ?? OfflineSettings(owner: owner)
    }
}
