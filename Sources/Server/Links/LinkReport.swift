public import Payments
public import Primitives
public import Resilience

/// The present state of a link, as its owner sees it.
public struct LinkStatus: Hashable, Sendable {
    /// Whether messages can be written.
    public enum Connection: UInt8, Hashable, Sendable, CaseIterable {
        /// The owner is new, and has not connected yet.
        case opening = 0
        case up
        /// The link is retried.
        case down
    }

    public let name: String
    public let isLive: Bool
    public internal(set) var connection: Connection
    public let breaker: CircuitBreaker.StateName
    /// Whether the breaker admits an attempt.
    public let mayAdmit: Bool
    public let standing: LinkStanding
    /// The number of changes of the standing.
    public let epoch: UInt64
    /// Messages in flight.
    public let inFlightCount: Int
    /// The kinds of attempt that their own breakers reject, in the order of `allCases`. From
    /// version 7 of the cluster on.
    public let shutKinds: [PaymentKind]
    /// The connector of a link over HTTPS, and the gravest trouble of its accounts. From version 9
    /// of the cluster on; the trouble of an ISO 8583 link from version 11.
    public internal(set) var webKind: String?
    public internal(set) var trouble: LinkTrouble?

    package init(
        name: String, isLive: Bool, connection: Connection, breaker: CircuitBreaker.StateName,
        mayAdmit: Bool, standing: LinkStanding, epoch: UInt64, inFlightCount: Int,
        shutKinds: [PaymentKind] = [], webKind: String? = nil, trouble: LinkTrouble? = nil
    ) {
        self.webKind = webKind
        self.trouble = trouble
        self.shutKinds = shutKinds
        self.name = name
        self.isLive = isLive
        self.connection = connection
        self.breaker = breaker
        self.mayAdmit = mayAdmit
        self.standing = standing
        self.epoch = epoch
        self.inFlightCount = inFlightCount
    }
}

/// A report of the owner of a region's links.
package struct LinkReport: Hashable, Sendable {
    /// The owner's term.
    let term: Term
    /// The owner's clock at the time of the report.
    let clock: MonotonicInstant
    /// The key for sealing verification codes (`OwnerSealing`).
    let publicKey: [UInt8]
    /// In order of preference.
    let links: [LinkStatus]

    package init(term: Term, clock: MonotonicInstant, publicKey: [UInt8], links: [LinkStatus]) {
        self.term = term
        self.clock = clock
        self.publicKey = publicKey
        self.links = links
    }
}

/// The link for a new attempt.
package enum LinkChoice: Hashable, Sendable {
    case link(String)
    /// No link can be used, says the owner.
    case none
    /// The links have no known owner, or no recent report.
    case unknown

    package init(
        _ links: [LinkStatus], isLive: Bool, where fits: (LinkStatus) -> Bool = { _ in true }
    ) {
        for link in links where link.isLive == isLive && link.mayAdmit && link.standing == .open {
            guard fits(link), let choice = LinkChoice(link.name, link.connection) else { continue }
            self = choice
            return
        }
        self = .none
    }

    /// The choice of a link that fits and admits attempts; nil where the next one is tried.
    init?(_ name: String, _ connection: LinkStatus.Connection) {
        switch connection {
        case .up: self = .link(name)
        // Its owner is new: that is no reason to choose another link.
        case .opening: self = .unknown
        case .down: return nil
        }
    }
}

/// Reasons why a region's link takes no new payments.
public struct LinkGap: Hashable, Sendable {
    public enum Reason: Hashable, Sendable {
        /// No node is known to own the region's links.
        case noOwner
        case opening
        case down
        /// An operator has drained it.
        case drained
    }

    public let region: String
    /// Nil for all links of the region.
    public let link: String?
    public let reason: Reason
}

extension LinkStatus {
    /// The status with the replica's standing, if that is newer.
    func updated(by record: LinkRecord) -> LinkStatus {
        guard record.epoch > epoch else { return self }
        return LinkStatus(
            name: name, isLive: isLive, connection: connection, breaker: breaker,
            mayAdmit: mayAdmit,
            standing: record.standing, epoch: record.epoch, inFlightCount: inFlightCount,
            shutKinds: shutKinds, webKind: webKind, trouble: trouble)
    }

    /// Nil for a link that takes payments. The breaker does not count: it opens and closes by
    /// itself, and only with payments.
    var gap: LinkGap.Reason? {
        guard standing == .open else { return .drained }
        switch connection {
        case .up: return nil
        case .opening: return .opening
        case .down: return .down
        }
    }
}

/// A region's links, for operators.
public struct RegionLinkStatus: Hashable, Sendable {
    public let region: String
    /// Nil while no owner is known.
    public let owner: MemberID?
    /// Nil when the owner did not answer.
    public let links: [LinkStatus]?
}

/// The outcome of an operator's change.
public enum LinkChangeOutcome: Hashable, Sendable {
    /// Done, now or before.
    case done
    case refused(LinkRefusal)
    /// There is no such region, or it has no links yet.
    case noSuchRegion
    /// Not decided in time.
    case unavailable
}
