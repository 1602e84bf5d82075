package import Cluster
package import Connectors
package import Environment
package import Primitives
package import Resilience

/// Carries the messages of one link to its processor, for one term of the link's owner.
///
/// Money is safe while a transport keeps four rules:
///
/// - It writes a message at most once.
/// - It checks `sendBy` and `TransportParts.mayWrite` right before the write, with no `await`
///   between.
/// - It replies `notSent` only if no byte was written and none will be; in doubt, `unanswered`.
/// - It replies within the link's `answerTimeout` of the write.
package protocol LinkTransport: LoopActor {
    /// Connects, and reconnects until `stop`.
    func start()

    /// Closes at once: nothing more is written, and messages in flight stay unanswered.
    func stop()

    var state: LinkStatus.Connection { get }

    /// By default none.
    var trouble: LinkTrouble? { get }

    /// Whether this node gets through to the processor. Called once a second while another node
    /// could take over, and may send an echo test. By default it follows `state`.
    func checkAccess() -> ObservedAccess

    /// Whether this node could carry the link. Called instead of `start`, on any node: it writes no
    /// message, and leaves nothing open. By default false, so that the link never causes a move.
    func probe() async -> Bool

    /// The meaning of an answer for the link's breaker; nil for none. By default a success.
    nonisolated func outcome(of answer: LinkMessage, to message: LinkMessage) -> CallOutcome?

    /// The number of written messages that wait for their answers.
    var inFlightCount: Int { get }

    /// Whether a message that `send` has taken may still wait for its write. By default true.
    var mayHoldBack: Bool { get }

    /// The time until `original` can no longer arrive after a new message; nil when it already
    /// cannot. An earlier owner could write until this transport was made.
    func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration?

    /// Adds the card to a message, writes it, and waits for the answer. Called while `state` is
    /// `up`.
    ///
    /// - Parameter subject: to be reported if an approval arrives after the timeout.
    func send(
        _ message: LinkMessage, card: OpenCard?, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply
}

extension LinkTransport {
    package var trouble: LinkTrouble? { nil }

    package var mayHoldBack: Bool { true }

    package func checkAccess() -> ObservedAccess { state.access }

    package func probe() async -> Bool { false }

    package nonisolated func outcome(of answer: LinkMessage, to message: LinkMessage)
        -> CallOutcome?
    {
        .success
    }
}

extension LinkStatus.Connection {
    package var access: ObservedAccess {
        switch self {
        case .opening: .undecided
        case .up: .working
        case .down: .failing
        }
    }
}

/// For callbacks of the loop, which cannot await.
extension LinkTransport {
    nonisolated var stateOnLoop: LinkStatus.Connection { onLoop { $0.state } }
    nonisolated var inFlightCountOnLoop: Int { onLoop { $0.inFlightCount } }
    nonisolated func stopOnLoop() { onLoop { $0.stop() } }
}

/// Plain card data for one write. The link's owner wipes it; a transport wipes its own copies.
package struct OpenCard: Sendable {
    package let number: Secret<[UInt8]>
    package let verificationCode: Secret<[UInt8]>?

    package init(number: Secret<[UInt8]>, verificationCode: Secret<[UInt8]>?) {
        self.number = number
        self.verificationCode = verificationCode
    }
}

/// A node's way to the folders that it shares with banks.
package struct LinkFolders: Sendable {
    package let files: any FileExchange
    package let worker: any BlockingWorker

    package init(files: any FileExchange, worker: any BlockingWorker) {
        self.files = files
        self.worker = worker
    }
}

/// The parts that a link's owner gives to a transport.
package final class TransportParts: Sendable {
    package let options: LinkOptions
    package let region: String
    /// The owner's group and term, which begin each `LinkConnection`.
    package let owner: LinkFence
    package let loop: any NodeLoop
    package let network: any Network
    package let random: any RandomSource
    package let folders: LinkFolders?
    package let metrics: LinkMetrics
    package let credentials: any LinkCredentials
    /// Whether the owner may still write, by a fresh look at the clock.
    package let mayWrite: @Sendable () -> Bool
    package let onNotice: @Sendable (LinkNotice) -> Void
    package let onLateApproval: @Sendable (LateApproval) -> Void

    package init(
        options: LinkOptions, region: String, owner: LinkFence, loop: any NodeLoop,
        network: any Network, random: any RandomSource, metrics: LinkMetrics,
        credentials: any LinkCredentials, mayWrite: @escaping @Sendable () -> Bool,
        onNotice: @escaping @Sendable (LinkNotice) -> Void,
        onLateApproval: @escaping @Sendable (LateApproval) -> Void, folders: LinkFolders? = nil
    ) {
        self.folders = folders
        self.options = options
        self.region = region
        self.owner = owner
        self.loop = loop
        self.network = network
        self.random = random
        self.metrics = metrics
        self.credentials = credentials
        self.mayWrite = mayWrite
        self.onNotice = onNotice
        self.onLateApproval = onLateApproval
    }
}
