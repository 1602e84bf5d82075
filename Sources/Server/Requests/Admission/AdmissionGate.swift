public import Environment
package import Payments
import Primitives
package import Telemetry

/// The shell of a node's `Admission`. A request passes that of the node that it reaches, and that
/// of its shard's leader.
public actor AdmissionGate: LoopActor {
    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private struct Traffic: Hashable {
        let owner: MerchantMode
        let urgency: Urgency
    }

    /// Whether the merchant's shard is led here, and has enough to do. See `Admission.beginTurn`.
    package typealias Backlog = @Sendable (MerchantID, _ forFlood: Bool) -> Bool

    /// Far more than are refused at one time.
    private static let throttleCountMax = 4096

    /// A thousand may wait in excess when shedding begins. Their refusals in one go would hold up
    /// all other merchants for a tenth of a second.
    private static let shedCountPerArrival = 4

    private let isBehind: Backlog
    /// Called while more requests wait than the next turn begins.
    private let onQueue: @Sendable () -> Void
    private var admission = Admission()
    private var waiters: [Admission.Ticket: Resumption<Bool>] = [:]
    private var isTurnAwaited = false
    private var throttles: [Traffic: Throttle] = [:]
    private let refusals: MetricRegistry.Counter
    private let waits: MetricRegistry.Histogram

    package init(
        loop: any NodeLoop, metrics: MetricRegistry = MetricRegistry(),
        onQueue: @escaping @Sendable () -> Void = {},
        isBehind: @escaping Backlog = { _, _ in false }
    ) {
        (self.isBehind, self.onQueue) = (isBehind, onQueue)
        self.loop = loop
        refusals = metrics.counter(
            "sunny_requests_shed_total", "Requests refused under overload.",
            labels: "mode", "kind", "overloaded")
        waits = metrics.histogram(
            "sunny_admission_wait_seconds", "The wait of requests that could not begin at once.")
    }

    /// True for a request that begins now, as nearly all do; any other has to call `admit`. Loop
    /// only.
    package nonisolated func admitsAtOnce(_ owner: MerchantMode, _ urgency: Urgency) -> Bool {
        onLoop { $0.beginsAtOnce(Traffic(owner: owner, urgency: urgency)) }
    }

    private func beginsAtOnce(_ traffic: Traffic) -> Bool {
        let isHeld = isBehind(traffic.owner.merchant, false)
        guard throttles.isEmpty || throttles[traffic] == nil,
            admission.beginsAtOnce(traffic.urgency, isHeld: isHeld, at: loop.now)
        else { return false }
        awaitTurn()
        return true
    }

    /// Returns when the request may begin; false when it is shed.
    package func admit(_ owner: MerchantMode, _ urgency: Urgency) async -> Bool {
        let (traffic, arrived) = (Traffic(owner: owner, urgency: urgency), loop.now)
        if throttles[traffic]?.hasEnded(at: arrived) == true { throttles[traffic] = nil }
        guard throttles[traffic]?.passes(at: arrived) ?? true else {
            return refuse(traffic, overloaded: "leader")
        }
        let isHeld = isBehind(owner.merchant, false)
        let ticket = admission.arrive(owner, urgency, isHeld: isHeld, at: arrived)
        awaitTurn()
        guard let ticket else { return true }
        let isAdmitted = await loop.suspend { waiter in
            waiters[ticket] = waiter
            for _ in 0..<Self.shedCountPerArrival {
                guard let shed = admission.shed() else { break }
                resume(shed, isAdmitted: false)
            }
        }
        guard isAdmitted else { return refuse(traffic, overloaded: "node") }
        waits.observe(microseconds: (loop.now - arrived).wholeNanoseconds / 1000)
        return true
    }

    /// The leader of the merchant's shard has shed such a request. Loop only.
    package nonisolated func leaderRefused(_ owner: MerchantMode, _ urgency: Urgency) {
        onLoop { gate in
            let now = loop.now
            if gate.throttles.count >= Self.throttleCountMax { gate.throttles = [:] }
            for lesser in Urgency.allCases[...urgency.rawValue] {
                gate.throttles[Traffic(owner: owner, urgency: lesser), default: Throttle(at: now)]
                    .noteRefusal(at: now)
            }
        }
    }

    /// Counts a query while it is answered from this node's store. Loop only.
    package nonisolated func reading(
        _ query: MerchantQuery, _ answer: () async -> QueryReply
    ) async -> QueryReply {
        guard Urgency(query) == .list else { return await answer() }
        onLoop { $0.admission.listCount += 1 }
        defer { onLoop { $0.admission.listCount -= 1 } }
        return await answer()
    }

    private func refuse(_ traffic: Traffic, overloaded: String) -> Bool {
        refusals.add(1, traffic.owner.isLive ? "live" : "test", traffic.urgency.name, overloaded)
        return false
    }

    private func resume(_ ticket: Admission.Ticket, isAdmitted: Bool) {
        waiters.removeValue(forKey: ticket)?.resume(returning: isAdmitted)
    }

    /// A timer, as it fires only after the loop has read its connections again.
    private func awaitTurn() {
        guard !isTurnAwaited, let delay = admission.nextTurn else { return }
        isTurnAwaited = true
        loop.schedule(after: delay) { [self] in onLoop { $0.beginTurn() } }
    }

    private func beginTurn() {
        isTurnAwaited = false
        for ticket in admission.beginTurn(at: loop.now, isHeld: isBehind) {
            resume(ticket, isAdmitted: true)
        }
        if admission.waitingCount > Admission.countPerTurn { onQueue() }
        awaitTurn()
    }
}
