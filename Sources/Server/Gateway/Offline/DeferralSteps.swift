import Clearing
package import Cluster
import Environment
import Links
package import Payments
import Primitives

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
        guard shard.onLoop({ $0.hasReplayed }), let payment = await shard.replica.payment(id),
            payment.isDeferred, let deferral = payment.deferral
        else { return .expire }
        let oldest = AdoptedRequests(shard: shard).oldestRequest(behind: deferral, of: payment)
        guard shard.wasRestored(after: oldest) else { return .expire }
        if shard.doubtsDeferral(from: oldest, of: payment.mode) { return .deferral(.extend) }
        // The line is read first, as an operator may be adopting it.
        let hasLine = await shard.treasury?.mayHaveLine(of: payment) == true
        if await awaitsOperator(payment) || hasLine { return .deferral(.extend) }
        return await holdsForPart(payment) ? .deferral(.extend) : .expire
    }

    /// Opens a break where a charge that was adopted without its payment may be this deferral's.
    /// An operator's word that the shop has not canceled it does not answer that.
    private func awaitsOperator(_ payment: Payment) async -> Bool {
        let held = await shard.replica.clearingBreak(HeldOrder.deferral(payment.id).breakID)
        if let held, held.twin != nil { return held.resolution == nil }
        guard let twin = await adopted(like: payment, { AdoptedRequests.likeness(of: payment, $0) })
        else { return held != nil && held?.resolution == nil }
        let detail = "it waits, as the adopted payment \(twin.id) may be its charge"
        await hold(payment, at: twin.link, detail, twin: twin.id)
        return true
    }

    /// Opens a break, once, where a host's lost charge may be a part of this hold. One that is sent
    /// needs none, as its capture is compared with the lost ones.
    private func holdsForPart(_ payment: Payment) async -> Bool {
        guard payment.terms.capture == .manual,
            case let held = await shard.replica.clearingBreak(
                HeldOrder.deferral(payment.id).breakID),
            held?.twin == nil, held?.namesPart != true,
            let other = await adopted(
                like: payment, { AdoptedRequests.likeness(ofAnyPartOf: payment, $0) })
        else { return false }
        await hold(payment, at: other.link, ClearingBreak.text(ofPart: other.id), twin: nil)
        return true
    }

    /// - Parameter likeness: for a card's last four digits.
    private func adopted(like payment: Payment, _ likeness: (String) -> String) async
        -> (id: PaymentID, link: String)?
    {
        guard let own = payment.deferral?.method.instrument.lastFour else { return nil }
        let requests = AdoptedRequests(shard: shard)
        // Adoption fills in zeros where a record has no digits of the card.
        for digits in await requests.matchesByAmount(payment) ? [own, "0000"] : [own] {
            guard let other = await requests.find(likeness(digits)),
                let adopted = await shard.replica.payment(other), adopted.deferral == nil,
                let link = adopted.attempts.last?.trace.link
            else { continue }
            return (other, link)
        }
        return nil
    }

    private func hold(_ payment: Payment, at link: String, _ detail: String, twin: PaymentID?) async
    {
        var found = ClearingBreak(
            id: HeldOrder.deferral(payment.id).breakID, kind: .unproven, source: link,
            subject: "\(payment.id)", detail: detail, since: shard.clock.now(isLive: payment.isLive)
        )
        found.twin = twin
        _ = await shard.proposeCertainly([.stored([.break(found)])])
    }

    /// The command for a deferred payment whose turn has come; nil while it has to wait on.
    func turn(of payment: Payment) async -> PaymentCommand? {
        guard payment.isDeferred, let deferral = payment.deferral else { return nil }
        if await shard.hasStandIn(for: payment) { return .cancel(reason: .duplicate) }
        if shard.endsDeferral(from: deferral.stamp) { return .deferral(.end(.restored)) }
        let requests = AdoptedRequests(shard: shard)
        if !shard.onLoop({ $0.hasReplayed }) {
            if await requests.mayHaveCharged(sale: payment) { return .deferral(.end(.restored)) }
        } else if shard.wasRestored(after: requests.oldestRequest(behind: deferral, of: payment)) {
            if await awaitsOperator(payment) { return nil }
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
