import Clearing
import Environment
import Payments
import Primitives

/// Bounds the look-ups of one term's regional attempts, however many wait. Loop only.
///
/// Only the newest are polled, as most payers pay at once. The lost notice of any other is covered
/// by its payer's page, by the processor's books, and by the close at its deadline.
actor PayerWatch: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    /// The oldest first.
    private var polled: [(id: PaymentID, timer: any LoopTimer)] = []
    /// By payment, the look-up in flight and those that wait behind it.
    private var lookUps: [PaymentID: [Resumption<Void>]] = [:]
    /// By link, also for cards. Only for the alert: polls slow down by themselves.
    private var failures = Retries<String>(pauseMax: .zero)

    /// At most 20 look-ups a second, within a processor's rate limit.
    static let countMax = 100
    /// The notices of one payment that come together.
    private static let waitingCountMax = 4

    init(loop: any NodeLoop) { self.loop = loop }

    /// Keeps the timer of a payment's next poll. A first poll evicts the oldest payment; a later
    /// one of an evicted payment is canceled.
    func keep(_ timer: any LoopTimer, of id: PaymentID, isFirst: Bool) {
        if isFirst {
            drop(id)
            if polled.count == Self.countMax { polled.removeFirst().timer.cancel() }
            polled.append((id, timer))
        } else if let place = polled.firstIndex(where: { $0.id == id }) {
            polled[place].timer.cancel()
            polled[place].timer = timer
        } else {
            timer.cancel()
        }
    }

    func drop(_ id: PaymentID) {
        guard let place = polled.firstIndex(where: { $0.id == id }) else { return }
        polled.remove(at: place).timer.cancel()
    }

    func lookedUp(at link: String, hasFailed: Bool) {
        forgetOldFailures()
        failures.tried(link, at: loop.now, hasFailed: hasFailed)
    }

    func longestFailure() -> Duration {
        forgetOldFailures()
        return failures.longest
    }

    /// Polls end with their payments, and then no success follows.
    private func forgetOldFailures() {
        let now = loop.now
        failures.keep { _, last in now - last < .seconds(1800) }
    }

    func end() {
        for (_, timer) in polled { timer.cancel() }
        polled = []
    }

    /// Runs one look-up of a payment at a time, as unsigned callbacks and browsers cause them.
    /// False when too many wait.
    func inTurn(_ id: PaymentID, _ lookUp: @Sendable () async -> Bool) async -> Bool {
        if let waiting = lookUps[id] {
            guard waiting.count < Self.waitingCountMax else { return false }
            await loop.suspend { lookUps[id]?.append($0) }
        } else {
            lookUps[id] = []
        }
        defer {
            if lookUps[id]?.isEmpty == false {
                lookUps[id]?.removeFirst().resume()
            } else {
                lookUps[id] = nil
            }
        }
        return await lookUp()
    }
}
