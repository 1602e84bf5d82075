import Cluster
import Environment
import Links
import Payments
import Primitives
import Routing

/// Chooses the link of a new attempt: by the policy, or without one the first that is usable. Loop
/// only.
struct LinkChooser {
    private let host: ShardHost
    let directory: LinkDirectory
    private let hasPolicy: Bool

    init(_ host: ShardHost, directory: LinkDirectory, hasPolicy: Bool) {
        self.host = host
        self.directory = directory
        self.hasPolicy = hasPolicy
    }

    /// The links for the shard's payments; nil before they exist.
    var links: RegionLinks? { directory.links(of: host.group) }

    /// False while the links' owner can open no card.
    var canOpenCards: Bool { links?.canOpenCards ?? true }

    /// The link for a command that may start an attempt, and the reasons that are stored with it.
    func route(_ command: PaymentCommand, of payment: Payment) -> (link: String?, route: Route?) {
        guard hasPolicy else { return (usableLink(isLive: payment.isLive), nil) }
        let method: PaymentMethodSnapshot?
        let kind: PaymentKind
        switch (command, payment.status) {
        case (.confirm(let given, _, _), _) where payment.passedChallenge(of: given) != nil:
            (method, kind) = (payment.method, .authenticated)
        case (.confirm(let given, let presence, _), _):
            (method, kind) = (given ?? payment.method, PaymentKind(payment.terms.capture, presence))
        case (.authenticated, .requiresAction(let challenge)):
            (method, kind) = (challenge.method, .authenticated)
        default: return (nil, nil)
        }
        guard let method, let found = links?.onLoop({ $0.route(payment, method, kind) }) else {
            return (nil, nil)
        }
        let isDecision = found.route.candidates.count > 1 || found.route.rule != nil
        return (
            found.link, isDecision && host.clusterVersion.supports(.routing) ? found.route : nil
        )
    }

    /// The same for a setup intent.
    func link(for command: SetupCommand, of intent: SetupIntent) -> String? {
        let facts = intent.facts
        guard hasPolicy else { return usableLink(isLive: facts.isLive) }
        var method = intent.method
        if case .confirm(let given?, _, _) = command { method = given }
        if case .requiresAction(let challenge) = intent.status { method = challenge.method }
        guard let method else { return nil }
        return links?.onLoop { $0.route(method, of: facts.merchant, isLive: facts.isLive) }
    }

    /// The reply to a command that found no usable link. It is never stored under the key, as a
    /// link may come up or be added. Where the mode has none at all, the caller is told that.
    func replyWithoutLink(isLive: Bool) -> CommandReply {
        guard let statuses = links?.statuses, !statuses.contains(where: { $0.isLive == isLive })
        else { return .failure(.unavailable) }
        return .outcome(.refused(.noLinkAvailable, nil), replayOf: nil)
    }

    private func usableLink(isLive: Bool) -> String? {
        guard case .link(let name)? = links?.choice(isLive: isLive) else { return nil }
        return name
    }
}
