import Cluster
import Connectors
package import Payments
import Primitives

/// The things that an attempt or a verification asks of its link.
package struct LinkNeeds: Sendable {
    let merchant: MerchantID
    package let isLive: Bool
    let method: Instrument.Kind
    /// A card without a number in the vault can go to one link at most.
    package let custody: CardCustody
    /// Whether the processor has to authenticate the cardholder.
    let challenge: Bool
    /// The links at which the merchant lacks an identity or a free STAN, as its shard knows.
    package var obstacles: [String: Route.Standing]
    /// The links that a rule pack permits; nil for all.
    package var permitted: [String]?

    package init(
        of merchant: MerchantID, isLive: Bool, method: Instrument.Kind = .card,
        custody: CardCustody = .vault, challenge: Bool = false,
        obstacles: [String: Route.Standing]
    ) {
        self.custody = custody
        self.obstacles = obstacles
        self.merchant = merchant
        self.isLive = isLive
        self.method = method
        self.challenge = challenge
    }

    package init(
        of merchant: MerchantID, isLive: Bool, charging instrument: Instrument,
        challenge: Bool = false, obstacles: [String: Route.Standing]
    ) {
        self.init(
            of: merchant, isLive: isLive, method: instrument.kind,
            custody: instrument.card?.custody ?? .vault, challenge: challenge, obstacles: obstacles)
    }

    fileprivate var hasCard: Bool { method == .card }

    /// Whether a link is sent the card's reference in place of its number.
    fileprivate func usesReference(at link: ConfiguredLink?) -> Bool {
        guard let link, link.isWeb else { return false }
        return custody.isKept(at: link.options.name, payee: link.options.payee)
    }

    /// Whether a link is of the mode and has the method. Other links are no candidates.
    func concerns(_ link: ConfiguredLink) -> Bool {
        link.options.isLive == isLive
            && link.options.methods.contains(method == .processorPage ? .card : method)
    }
}

extension RegionLinks {
    /// Why a link cannot meet these needs, whatever its state; nil when it can.
    ///
    /// - Parameter link: nil for an ISO 8583 link that only its owner's file names.
    nonisolated func obstacle(of link: ConfiguredLink?, to needs: LinkNeeds) -> Route.Standing? {
        guard link.map(needs.concerns) ?? (needs.method.rules == nil) else { return .unfit }
        let usesReference = needs.usesReference(at: link)
        guard needs.custody.hasNumber || usesReference else { return .cardElsewhere }
        if needs.permitted?.contains(link?.options.name ?? "") == false { return .forbidden }
        if let link, let standing = needs.obstacles[link.options.name] { return standing }
        guard link?.options.connector != nil || !needs.hasCard || needs.challenge else {
            return nil
        }
        let abilities = link?.abilities ?? parts.connectors[nil].connector.abilities
        // An older node can read none of the reasons.
        guard node.version.supports(.processors) else {
            return link?.isWeb != true && needs.hasCard && !needs.challenge ? nil : .unfit
        }
        if needs.method == .processorPage, !abilities.hostsPage { return .noPage }
        if needs.hasCard, needs.isLive, !usesReference, link?.options.takesCardNumbers == false {
            return .noCardNumbers
        }
        if needs.challenge, !abilities.challenges { return .noChallenge }
        guard let link, link.isWeb else { return nil }
        let merchant = link.options.payee == .merchant ? needs.merchant : nil
        let credential = parts.credentials.credential(of: link.options.name, merchant: merchant)
        return credential == nil ? .noCredential : nil
    }

    /// The links of the mode that lack a card which a processor keeps.
    package nonisolated func linksWithoutCard(for needs: LinkNeeds) -> [String] {
        guard !needs.custody.hasNumber else { return [] }
        return parts.links.filter { needs.concerns($0) && !needs.usesReference(at: $0) }
            .map(\.options.name)
    }

    /// Whether this node's file gives a link the connector that its owner has. If not, this node
    /// cannot make the link's messages.
    nonisolated func knows(_ status: LinkStatus) -> Bool {
        status.webKind == link(named: status.name)?.webKind
    }

    /// Whether the owner has reported its links, and none of them can meet these needs until an
    /// operator changes something.
    package func cannotMeet(_ needs: LinkNeeds) -> Bool {
        statuses?.allSatisfy { status in
            status.isLive != needs.isLive
                || knows(status) && obstacle(of: link(named: status.name), to: needs) != nil
        } ?? false
    }

    /// Whether the link of an attempt can take its retry, as far as this node knows.
    package func takesRetry(
        of attempt: Attempt, _ payment: Payment, obstacles: [String: Route.Standing]
    ) -> Bool {
        guard let status = statuses?.first(where: { $0.name == attempt.trace.link }) else {
            return false
        }
        let needs = LinkNeeds(
            of: payment.merchant, isLive: payment.isLive, charging: attempt.method.instrument,
            challenge: attempt.arrangement?.asksForChallenge ?? false, obstacles: obstacles)
        return choice(among: [status], for: needs) == .link(status.name)
    }

    /// The first link that can take a new attempt, as far as this node knows.
    package func choice(for needs: LinkNeeds) -> LinkChoice {
        guard let owner = useLocalOwner() else {
            return statuses.map { choice(among: $0, for: needs) } ?? .unknown
        }
        return owner.choice(isLive: needs.isLive) { obstacle(of: $0, to: needs) == nil }
    }

    func choice(among statuses: [LinkStatus], for needs: LinkNeeds) -> LinkChoice {
        LinkChoice(statuses, isLive: needs.isLive) { status in
            knows(status) && obstacle(of: link(named: status.name), to: needs) == nil
        }
    }
}
