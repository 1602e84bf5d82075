import Cluster
import Environment
import Links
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
