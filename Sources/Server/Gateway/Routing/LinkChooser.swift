import Cluster
import Environment
package import Links
package import Payments
import Primitives
import Records
import Routing

/// Chooses the link of a new attempt: by the policy, or without one the first that is usable. Loop
/// only.
package struct LinkChooser {
    private let host: ShardHost
    package let directory: LinkDirectory
    private let traces: TraceKeeper
    /// Nil without a policy.
    let rates: RateKeeper?
    private var hasPolicy: Bool { rates != nil }

    init(_ host: ShardHost, directory: LinkDirectory, traces: TraceKeeper, hasPolicy: Bool) {
        self.traces = traces
        self.host = host
        self.directory = directory
        rates = hasPolicy ? RateKeeper(host, directory: directory) : nil
    }

    /// The links for the shard's payments; nil before they exist.
    package var links: RegionLinks? { directory.links(of: host.group) }

    /// False while the links' owner can open no card.
    package var canOpenCards: Bool { links?.canOpenCards ?? true }

    /// False where an attempt needs a number that the links' owner cannot open.
    func canSend(_ start: AttemptStarted) -> Bool { start.needsNoNumber || canOpenCards }

    /// The link for a command that may start an attempt, and the reasons that are stored with it.
    func route(
        _ command: PaymentCommand, of payment: Payment, merchantCountry: Country?
    ) -> (link: String?, route: Route?) {
        guard let (method, kind, needs) = attempt(of: command, on: payment) else {
            return (nil, nil)
        }
        guard hasPolicy else {
            let link = usableLink(for: needs)
            return (link, link.flatMap { route(to: $0, skipping: needs) })
        }
        rates?.onLoop { $0.handOver() }
        let found = links?.onLoop {
            $0.route(payment, method, kind, needs: needs, merchantCountry: merchantCountry)
        }
        guard let found else { return (nil, nil) }
        let isDecision = found.route.candidates.count > 1 || found.route.rule != nil
        return (
            found.link, isDecision && host.clusterVersion.supports(.routing) ? found.route : nil
        )
    }

    /// Without a policy only links that lack the card, an identity or STANs are worth a record.
    private func route(to link: String, skipping needs: LinkNeeds) -> Route? {
        guard !needs.obstacles.isEmpty || !needs.custody.hasNumber else { return nil }
        var standings = obstacles(in: needs)
        for other in links?.linksWithoutCard(for: needs) ?? [] { standings[other] = .cardElsewhere }
        let skipped = standings.sorted { $0.key < $1.key }
            .prefix(Route.candidateCountMax - 1).map { Route.Candidate(link: $0, standing: $1) }
        guard !skipped.isEmpty, host.clusterVersion.supports(.acquirerIdentities) else {
            return nil
        }
        var chosen = Route.Candidate(link: link, standing: .usable)
        chosen.share = Route.whole
        return Route(policy: "-", rule: nil, reason: .order, candidates: skipped + [chosen])
    }

    /// Those of the links of its mode.
    private func obstacles(in needs: LinkNeeds) -> [String: Route.Standing] {
        needs.obstacles.filter { links?.options(of: $0.key)?.isLive == needs.isLive }
    }

    /// The link for a setup intent.
    func link(for command: SetupCommand, of intent: SetupIntent) -> String? {
        guard let (method, needs) = verification(of: command, on: intent) else { return nil }
        return hasPolicy ? links?.onLoop { $0.route(method, needs: needs) } : usableLink(for: needs)
    }

    /// The verification that a command may start.
    private func verification(of command: SetupCommand, on intent: SetupIntent)
        -> (method: PaymentMethodSnapshot, needs: LinkNeeds)?
    {
        var (method, challenge, tried) = (intent.method, false, [String]())
        var permitted = intent.undecided?.presence.law?.permittedLinks
        if case .confirm(let given, let presence, let authenticates) = command {
            (method, permitted) = (given ?? method, presence.law?.permittedLinks)
            // In test mode the gateway has a page of its own.
            challenge = intent.facts.isLive && authenticates && presence.canAuthenticate
        } else if case .requiresAction(let passed) = intent.status {
            permitted = passed.presence.law?.permittedLinks
        } else if case .notSent(_, _, let links?) = command {
            (tried, challenge) = (links, intent.undecided?.arrangement?.asksForChallenge == true)
        } else if let last = intent.softlyDeclined(by: command) {
            challenge = true
            if last.arrangement != nil { permitted = [last.trace.link] }
        }
        guard let method, method.instrument.regional == nil else { return nil }
        var needs = needs(
            of: intent.facts.merchant, isLive: intent.facts.isLive, method: method.instrument.kind,
            custody: method.instrument.card?.custody ?? .vault, challenge: challenge)
        needs.permitted = permitted
        for link in tried { needs.obstacles[link] = .tried }
        return (method, needs)
    }

    /// Whether no link can take a command's verification until an operator changes something.
    func rulesOut(_ command: SetupCommand, of intent: SetupIntent) -> Bool {
        guard let needs = verification(of: command, on: intent)?.needs else { return false }
        return links?.onLoop { $0.cannotMeet(needs) } == true
            && !awaitsCredentials(isLive: needs.isLive)
    }

    /// The same for a command's attempt.
    func rulesOut(_ command: PaymentCommand, of payment: Payment) -> Bool {
        if case .outcome = replyWithoutLink(to: command, on: payment) { true } else { false }
    }

    /// The reply to a command that found no usable link. It is never stored under the key, as a
    /// link may come up or be added. Where waiting cannot help, the caller is told that.
    package func replyWithoutLink(for needs: LinkNeeds) -> CommandReply {
        guard links?.onLoop({ $0.cannotMeet(needs) }) == true else { return .failure(.unavailable) }
        return refusal(of: needs)
    }

    private func refusal(of needs: LinkNeeds) -> CommandReply {
        if awaitsCredentials(isLive: needs.isLive) { return .failure(.unavailable) }
        guard needs.custody.hasNumber else {
            return .outcome(.refused(.object(.unserved(.cardOutOfReach)), nil), replayOf: nil)
        }
        let standings = obstacles(in: needs).values
        // The version rises by itself, in a new cluster within seconds.
        if standings.contains(.unfit) { return .failure(.unavailable) }
        let refusal: Refusal =
            standings.contains(.terminalsExhausted)
            ? .object(.unserved(.terminalsExhausted))
            : standings.contains(.noIdentity) ? .object(.unserved(.noIdentity)) : .noLinkAvailable
        return .outcome(.refused(refusal, nil), replayOf: nil)
    }

    /// The same for a payment, which a rule may keep from the links that could take it.
    func replyWithoutLink(to command: PaymentCommand, on payment: Payment) -> CommandReply {
        guard let (method, kind, needs) = attempt(of: command, on: payment),
            links?.onLoop({ $0.policyRulesOut(payment, method, kind, needs: needs) }) == true
        else { return replyWithoutLink(for: self.needs(of: command, on: payment)) }
        return refusal(of: needs)
    }

    /// The same, and tells the API when the link that keeps a card is down or drained. With a
    /// payment, that refusal is answered with 503. A service gets the failure, which it retries.
    func replyWithoutLink(to order: PaymentOrder, on payment: Payment, isLeader: Bool)
        -> CommandReply
    {
        let reply = replyWithoutLink(to: order.command, on: payment)
        let needs = needs(of: order.command, on: payment)
        guard case .failure = reply, isLeader, order.participant == nil, !needs.custody.hasNumber,
            links?.onLoop({ $0.choice(for: needs) }) == .some(.none)
        else { return reply }
        return .outcome(.refused(.noLinkAvailable, payment), replayOf: nil)
    }

    /// A node may lead before its copy of the credentials has caught up. Their absence would then
    /// pass for a mistake of the operator, which callers do not retry.
    private func awaitsCredentials(isLive: Bool) -> Bool {
        !directory.credentials.hasCaughtUp && directory.hasProcessor(isLive: isLive)
    }

    func loadCredentials(for needs: LinkNeeds) async {
        let credentials = directory.credentials
        guard credentials.version == 0 || !credentials.hasCaughtUp,
            directory.hasProcessor(isLive: needs.isLive), usableLink(for: needs) == nil
        else { return }
        await credentials.refresh()
    }

    private func usableLink(for needs: LinkNeeds) -> String? {
        guard case .link(let name)? = links?.onLoop({ $0.choice(for: needs) }) else { return nil }
        return name
    }

    /// The needs of a command that has found no link.
    func needs(of command: PaymentCommand, on payment: Payment) -> LinkNeeds {
        attempt(of: command, on: payment)?.needs
            ?? needs(of: payment.merchant, isLive: payment.isLive)
    }

    package func needs(
        of merchant: MerchantID, isLive: Bool, method: Instrument.Kind = .card,
        custody: CardCustody = .vault, challenge: Bool = false
    ) -> LinkNeeds {
        LinkNeeds(
            of: merchant, isLive: isLive, method: method, custody: custody, challenge: challenge,
            obstacles: method == .card || method.rules == nil ? traces.obstacles(of: merchant) : [:]
        )
    }

    /// The attempt that a command may start.
    private func attempt(
        of command: PaymentCommand, on payment: Payment
    ) -> (method: PaymentMethodSnapshot, kind: PaymentKind, needs: LinkNeeds)? {
        let method: PaymentMethodSnapshot?
        let kind: PaymentKind
        let law: AppliedLaw?
        var challenge = false
        switch (command, payment.status) {
        case (.confirm(let given, _, _), _) where payment.passedChallenge(of: given) != nil:
            (method, kind) = (payment.passedChallenge(of: given)?.method, .authenticated)
            law = payment.passedChallenge(of: given)?.presence.law
        case (.confirm(let given, let presence, let authenticates), _):
            (method, kind) = (given ?? payment.method, PaymentKind(payment.terms.capture, presence))
            law = presence.law
            // In test mode the gateway has a page of its own.
            challenge = payment.isLive && authenticates && presence.canAuthenticate
        case (.deferral(.send(let ruling)), .deferred):
            guard let deferral = payment.deferral else { return nil }
            (method, law) = (deferral.method, ruling)
            kind = PaymentKind(payment.terms.capture, deferral.presence)
        case (.authenticated, .requiresAction(let passed)):
            (method, kind, law) = (passed.method, .authenticated, passed.presence.law)
        default: return nil
        }
        guard let method else { return nil }
        var needs = needs(
            of: payment.merchant, isLive: payment.isLive, method: method.instrument.kind,
            custody: method.instrument.card?.custody ?? .vault,
            challenge: challenge && method.instrument.regional == nil)
        needs.permitted = law?.permittedLinks
        return (method, kind, needs)
    }
}
