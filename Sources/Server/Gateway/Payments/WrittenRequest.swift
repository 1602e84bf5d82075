import Cluster
import Environment
import Links
import Payments
import Primitives

/// A request of this process that was written, or may have been.
struct WrittenRequest {
    /// The connection of the write; nil when it is unknown whether it was written.
    let connection: LinkConnection?
    /// The time from which it cannot be written any more.
    let silentFrom: MonotonicInstant
    /// The owner that got it.
    let owner: (links: RegionLinks, term: Term)?

    /// Nil until that owner has a successor.
    var ownerEnd: MonotonicInstant? { owner.flatMap { $0.links.end(ofOwner: $0.term) } }
}

/// The written requests of a payment. Most have one, which needs no table.
struct WrittenRequests {
    private var latest: (request: AcquirerRequest, place: WrittenRequest)?
    private var earlier: [AcquirerRequest: WrittenRequest] = [:]

    subscript(request: AcquirerRequest) -> WrittenRequest? {
        latest?.request == request ? latest?.place : earlier[request]
    }

    mutating func note(_ request: AcquirerRequest, _ place: WrittenRequest) {
        if let latest { earlier[latest.request] = latest.place }
        latest = (request, place)
    }
}

/// The time in which a request may be written.
struct SendWindow {
    /// Counts from the decision.
    let sendBy: MonotonicInstant
    /// The end of the caller's patience.
    let deadline: MonotonicInstant

    init(_ sendBy: MonotonicInstant, _ deadline: MonotonicInstant) {
        self.sendBy = sendBy
        self.deadline = deadline
    }
}
