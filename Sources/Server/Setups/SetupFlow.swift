import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import Records
import Risk
import Routing
import Vault

// Setup intents: a card is verified by its issuer, without money, and is the customer's then.
//
//   ChangeSetup ─┬─▶ nothing to ask ─────────────────▶ answered
//                └─▶ issuer asked ─▶ ConcludeSetup ──▶ answered; if accepted, `SetupWatch` goes on
//                         ▲               │ not sent, or the issuer wants a challenge
//                         └── once more ◀─┘
//
// No lane is held while waiting for the issuer. A verification that a node left behind has failed:
// no money was held, and no customer has the address of its page.
struct SetupFlow {
    let context: CommandContext
    private var shard: ShardGateway { context.shard }

    /// An order's confirmation, as the links can serve it.
    struct Terms {
        var needs: LinkNeeds
        var presence: ConfirmationContext?
        var authenticates = false

        func confirmation(_ method: PaymentMethodSnapshot?, _ given: ConfirmationContext)
            -> SetupCommand
        {
            .confirm(method: method, presence ?? given, authenticates: authenticates)
        }
    }

    func run(_ given: SetupOrder, _ request: MerchantRequest) async -> CommandReply {
        let order = await namingCard(given)
        let instrument = await instrument(of: order)
        let terms: Terms
        do { terms = try await self.terms(of: order, verifying: instrument) } catch {
            return context.reply(toUnserved: error)
        }
        if order.asksIssuer, instrument?.regional == nil {
            _ = await shard.untilLinkIsUsable(for: terms.needs, deadline: request.deadline)
        }
        if let id = order.intent { await expireChallenge(of: id) }
        let id = order.intent ?? newID(for: request.claim)
        var reply = await context.commit(ChangeSetup(order: order, id: id, terms: terms))
        var (tried, lastNumber) = ([String](), -1)
        // Another order's answer may show a verification that this one has not begun.
        while order.asksIssuer, case .setupIntent(let intent)? = reply.record,
            case .processing(let verification) = intent.status, verification.number > lastNumber
        {
            var result = await verifyUnlessTesting(
                verification, of: intent, proof: order.presence?.authentication,
                isFallback: !tried.isEmpty)
            tried.append(verification.trace.link)
            lastNumber = verification.number
            if case .notSent(let number, let reason, _) = result,
                mayFallBack(after: tried, by: request.deadline)
            {
                result = .notSent(number: number, reason, tried: tried)
            }
            reply = await context.withoutDeadline.commit(ConcludeSetup(id: id, result: result))
            if reply.record != nil, case .declined = result {
                await shard.declines.add(verification.method.instrument, of: context.merchant)
            }
        }
        return reply
    }

    /// Has an intent's own card by reference checked again. Its copy of the reference would still
    /// work after the card was detached, or given to another customer.
    private func namingCard(_ order: SetupOrder) async -> SetupOrder {
        guard case .confirm(let id, _) = order.action, order.method == nil,
            let intent = await context.setupIntent(id), intent.status == .requiresConfirmation,
            let method = intent.method, method.instrument.card?.custody.reference != nil
        else { return order }
        return SetupOrder(order.action, method: .stored(method.id))
    }

    private func terms(of order: SetupOrder, verifying instrument: Instrument?)
        async throws(UnservedConfirmation) -> Terms
    {
        let isLive = context.owner.isLive
        var (presence, authenticates) = (order.presence, false)
        if let given = presence {
            let usesPage = instrument == .processorPage
            // The asking node has seen the version.
            if usesPage && order.form == nil || given.challengeRequest != nil
                || isLive && given.redirect != nil
            {
                shard.host.noteInUse(.processorSetups)
            }
            guard !usesPage || shard.host.clusterVersion.supports(.processorSetups) else {
                throw .pageSavesNoCard
            }
            var details = TermsDetails()
            if let id = order.intent {
                details.challengeRequest = await context.setupIntent(id)?.facts.challengeRequest
            }
            let served = context.offer.confirmation(nil, charging: instrument, given, details)
            if case .confirm(_, let fitting, let isAsked) = try served.get() {
                (presence, authenticates) = (fitting, isAsked)
            }
        }
        let needs = shard.routing.needs(
            of: context.merchant, isLive: isLive, method: instrument?.kind ?? .card,
            custody: instrument?.card?.custody ?? .vault, challenge: isLive && authenticates)
        return Terms(needs: needs, presence: presence, authenticates: authenticates)
    }

    /// Under the same conditions as a payment that was not sent.
    private func mayFallBack(after tried: [String], by deadline: MonotonicInstant) -> Bool {
        tried.count <= shard.options.routing?.policy.fallbackCountMax ?? .max
            && shard.options.isOn(.fallbacks, context.merchant) && shard.routing.canOpenCards
            && deadline - shard.loop.now > .seconds(1)
    }

    private func instrument(of order: SetupOrder) async -> Instrument? {
        switch (order.method, order.intent) {
        case (.new(let new), _): new.instrument
        case (.stored(let id), _): await context.method(id)?.instrument
        case (nil, let id?): await context.setupIntent(id)?.method?.instrument
        case (nil, nil): nil
        }
    }

    /// Ends a challenge that has expired, so that its event precedes those of the next change.
    private func expireChallenge(of id: SetupIntentID) async {
        guard let intent = await shard.replica.setupIntent(id),
            intent.facts.merchant == context.merchant,
            let expires = intent.expires, shard.clock.nextStamp() >= expires
        else { return }
        await shard.conclude(intent, .expire)
    }

    /// The same for a retry, whichever node takes it.
    private func newID(for claim: IdempotencyClaim) -> SetupIntentID {
        let chance = sha256Digest(of: claim.keyDigest).map { Base62.alphabet[Int($0) % 62] }
        let text = Array(context.merchant.stem.text.utf8.prefix(3)) + chance
        let stem = IdentifierStem(utf8: text.prefix(IdentifierStem.characterCount))
        return SetupIntentID(stem: stem ?? context.newStem())
    }

    /// The issuer's answer, or a decline without asking if the card continues a run of testing.
    private func verifyUnlessTesting(
        _ verification: Verification, of intent: SetupIntent, proof: CardholderAuthentication?,
        isFallback: Bool
    ) async -> SetupCommand {
        guard shard.host.clusterVersion.supports(.sharedRisk) else {
            return await verify(verification, of: intent, proof: proof)
        }
        let method = verification.method
        var (payer, customerEmail) = (verification.presence.screening?.payer, String?.none)
        if payer == nil { payer = await shard.payers.payer(of: method.id) }
        if let id = intent.facts.customer {
            customerEmail = await shard.replica.customer(id)?.details?.contact.email
        }
        let trail = Trail(
            of: intent.header.owner, instrument: method.instrument,
            customer: intent.facts.customer, payer: payer ?? Payer(),
            email: ScreenedPayment.email(nil, method, customerEmail))
        if !isFallback, await shard.screener.blocks(setup: trail) {
            return .declined(number: verification.number, Decline(reason: .fraudulent))
        }
        let result = await verify(verification, of: intent, proof: proof)
        if case .declined(_, let decline) = result {
            await shard.screener.count(decline, ofSetup: trail)
        }
        return result
    }

    /// Asks the issuer whether the card is valid.
    private func verify(
        _ verification: Verification, of intent: SetupIntent, proof: CardholderAuthentication?
    ) async -> SetupCommand {
        let failure = SetupCommand.failed(number: verification.number)
        func unsent(isLasting: Bool = false) -> SetupCommand {
            guard shard.host.clusterVersion.supports(.refusalReasons) else { return failure }
            // A verification has no amount that the shop could mend.
            let reason: Decline.Reason = isLasting ? .processorRefused : .processingError
            return .notSent(number: verification.number, reason, tried: nil)
        }
        var operation = LinkOperation(
            verification.usesPage ? .prepare : .verify, verification, of: intent)
        guard let presence = operation.presence.restoring(proof) else { return failure }
        operation.presence = presence
        await shard.describeMerchant(in: &operation)
        if verification.arrangement != nil, presence.canAuthenticate,
            let customer = intent.facts.customer
        {
            operation.contactEmail = await shard.replica.customer(customer)?.details?.contact.email
        }
        let link = verification.trace.link
        if let options = shard.routing.links?.options(of: link) {
            operation.mayCarryNumber = options.takesCardNumbers
            operation.omittedParameters = options.omittedParameters
            operation.account = options.payee == .merchant ? intent.facts.merchant : nil
        }
        operation.pageCustomer = await shard.pageCustomer(of: operation, for: intent.facts.customer)
        guard let links = shard.routing.links,
            let method = await shard.replica.method(verification.method.id)
        else { return unsent() }
        guard let message = links.connector(of: link).message(for: operation) else {
            return unsent(isLasting: true)
        }
        var code = await shard.codes.code(of: method.id)
        defer { code?.wipe() }
        // No payment has this id: a late answer finds nothing to reverse.
        let subject = LinkSubject(
            payment: PaymentID(stem: intent.facts.id.stem), request: .authorization(attempt: 0))
        let order = LinkOrder(
            link: link, message: message, fence: shard.fence,
            kind: .request(
                LinkOrder.Request(
                    subject: subject, card: verification.needsNumber ? SealedCard(method) : nil,
                    code: code,
                    followsAuthorization: false, paymentKind: nil)))
        let reply = await links.send(order, sendBy: shard.loop.now + shard.options.sendWithin) {
            [shard] in shard.mayAct
        }
        if case .notSent = reply { return unsent() }
        guard case .answered(let answer, _) = await shard.lastReply(after: reply, to: operation)
        else { return failure }
        let connector = links.connector(of: link)
        let reading = connector.read(answer, to: operation)
        let lifetime = connector.abilities.acceptedLifetime
        guard let command = reading.command(for: verification, acceptedFor: lifetime) else {
            // A verification holds no money, so an error that proves nothing counts too.
            let isLasting = connector.refusal(in: answer)?.isTemporary == false
            return reading == .rejected || isLasting ? unsent(isLasting: isLasting) : failure
        }
        if code != nil { await shard.codes.drop(of: method.id) }
        return command
    }
}
