import Connectors
package import Environment
package import Primitives
package import Requests
package import Routing

/// The parts that a node's links are built from.
package final class LinkParts: Sendable {
    /// In order of preference.
    let options: [LinkOptions]
    /// One for each of `options`.
    let links: [ConfiguredLink]
    let connectors: ConnectorRegistry
    let routing: RoutingSettings?
    let cards: any CardOpener
    package let credentials: any LinkCredentials
    let loop: any NodeLoop
    package let network: any Network
    let random: any RandomSource
    let folders: LinkFolders?
    let metrics: LinkMetrics
    let work: WorkGuard
    /// Notified when this node starts to own the links, with the term, and when it stops.
    let onOwned: @Sendable (_ region: String, _ term: Term?) -> Void
    let onNotice: @Sendable (LinkNotice) -> Void
    let onLateApproval: @Sendable (LateApproval) -> Void

    package init(
        options: [LinkOptions], connectors: ConnectorRegistry, routing: RoutingSettings?,
        cards: any CardOpener, credentials: any LinkCredentials, loop: any NodeLoop,
        network: any Network, random: any RandomSource, folders: LinkFolders?,
        metrics: LinkMetrics, work: WorkGuard,
        onOwned: @escaping @Sendable (String, Term?) -> Void,
        onNotice: @escaping @Sendable (LinkNotice) -> Void,
        onLateApproval: @escaping @Sendable (LateApproval) -> Void
    ) {
        self.options = options
        links = options.map { ConfiguredLink($0, connectors) }
        self.connectors = connectors
        self.routing = routing
        self.cards = cards
        self.credentials = credentials
        self.loop = loop
        self.network = network
        self.random = random
        self.folders = folders
        self.metrics = metrics
        self.work = work
        self.onOwned = onOwned
        self.onNotice = onNotice
        self.onLateApproval = onLateApproval
    }

    func hasProcessor(isLive: Bool) -> Bool {
        links.contains { $0.options.isLive == isLive && ($0.isWeb || $0.options.creditor != nil) }
    }

    func link(named name: String) -> ConfiguredLink? { links.first { $0.options.name == name } }

    /// A link that only its owner's file names has the first connector.
    func connector(of link: String) -> any Connector {
        self.link(named: link)?.connector ?? connectors[nil].connector
    }
}
