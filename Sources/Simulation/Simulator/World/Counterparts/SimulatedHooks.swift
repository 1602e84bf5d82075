import Environment
import Payments
import Primitives

// The merchant's server for events: it answers late now and then, or with an error, and remembers
// what it was sent.

/// What the merchant's server was sent.
// Proof: a world and all its loops run on one thread.
final class SimulatedHooks: @unchecked Sendable {
    private unowned let world: World
    private let seed: UInt64
    let book = EventBook()
    private var tryCounts: [UInt64: Int] = [:]

    /// What the server does instead of its usual work.
    enum Trouble {
        case failing, hanging
    }

    typealias Clocks = (test: Timestamp, calm: Duration)

    var trouble: Trouble?
    /// Closes its hanging connections, and accepts every event from then on.
    var isHealed = false
    /// Set in a world in which days pass. They also apply to the `others`.
    var clocks: (() -> Clocks)?
    /// Set in a world that erases customers, also for the `others`.
    var meetsErasures = false
    private var failingSince: Int64?
    /// The calm time of the first acceptance since the last failure.
    fileprivate var acceptedAt: Duration?
    /// Whether the server accepts each event at once, and only counts it.
    var onlyCounts = false
    fileprivate(set) var countedCount = 0
    /// Gets each body that the server has accepted.
    var didReceive: ([UInt8]) -> Void = { _ in }
    /// Messages that met the trouble.
    private(set) var troubledCount = 0

    /// Whether an event is open that the server has been sent.
    var hasRefused: Bool { tryCounts.keys.contains { book.deliveries[$0] == nil } }

    /// An event that fails more often would be retried for longer than a run takes.
    var failureCountMax: Int
    /// The servers of other merchants, by their URLs.
    var others: [String: SimulatedHooks] = [:]

    init(_ world: World, name: String = "hooks", failureCountMax: Int = 2) {
        self.world = world
        self.failureCountMax = failureCountMax
        seed = derivedSeed(world.seed, name)
    }

    /// A jump of the clock would turn a failure of seconds into one of days, after which Sunny
    /// rightly gives an event up. So the server has recovered by then.
    fileprivate func hasFailedForDays(_ body: [UInt8], by clocks: Clocks?) -> Bool {
        guard let clocks, let created = JSONText(body)?["created"]?.integer else { return false }
        let now = clocks.test.milliseconds
        // A new leader knows of an acceptance only if its predecessor had the time to commit it.
        if let acceptedAt, clocks.calm > acceptedAt + .seconds(5) { failingSince = nil }
        let since = min(failingSince ?? now, created * 1000)
        failingSince = since
        if now - since > 2 * CivilDay.milliseconds { return true }
        acceptedAt = nil
        return false
    }

    fileprivate enum Behavior {
        case answer(after: Duration, status: Int)
        /// It breaks off before it has read anything.
        case silence
    }

    /// What becomes of a message; a new chance each time.
    fileprivate func behavior(_ number: UInt64) -> Behavior {
        let behavior = draw(number)
        let status = if case .answer(_, let status) = behavior { "\(status)" } else { "silence" }
        world.note("event \(number) meets \(status)")
        return behavior
    }

    private func draw(_ number: UInt64) -> Behavior {
        let tries = tryCounts[number, default: 0]
        tryCounts[number] = tries + 1
        if let trouble {
            troubledCount += 1
            return trouble == .hanging ? .silence : .answer(after: .milliseconds(5), status: 500)
        }
        // A customer's billing events come one at a time, and months of renewals make thousands.
        if isHealed { return .answer(after: .milliseconds(5), status: 200) }
        var chance = SeededRandom(seed: seed &+ number &* 31 &+ UInt64(tries))
        let pause = Duration.milliseconds(Int64.random(in: 5...400, using: &chance))
        guard tries < failureCountMax else { return .answer(after: pause, status: 200) }
        if chance.chance(1, in: 12) { return .silence }
        return .answer(after: pause, status: chance.chance(1, in: 8) ? 500 : 200)
    }
}

/// Sends a node's events to the merchant's server, by the node's own clock.
struct SimulatedHookSender: WebhookSender {
    let hooks: SimulatedHooks
    let loop: any NodeLoop

    func post(_ post: WebhookPost) async -> WebhookAnswer {
        func number(_ name: String) -> UInt64 {
            post.headers.first { $0.name == name }.flatMap { UInt64($0.value) } ?? 0
        }
        let hooks = hooks.others[post.url] ?? hooks
        if hooks.onlyCounts {
            await loop.sleep(for: .milliseconds(1))
            hooks.countedCount += 1
            return .status(200)
        }
        let event = number("Sunny-Event-Number")
        var answer = WebhookAnswer.failed("no answer in time")
        var isAccepted = false
        switch hooks.behavior(event) {
        case .silence:
            for _ in 0..<20 where !hooks.isHealed { await loop.sleep(for: .seconds(1)) }
        case .answer(let pause, let status):
            await loop.sleep(for: pause)
            (answer, isAccepted) = (.status(status), status == 200)
        }
        let clocks = self.hooks.clocks?()
        guard isAccepted || hooks.hasFailedForDays(post.body, by: clocks) else { return answer }
        // The answer may not reach a node that has ended meanwhile; the message was there.
        hooks.book.receive(
            event, number("Sunny-Previous-Event-Number"), post.body,
            mayBeErased: self.hooks.meetsErasures)
        hooks.didReceive(post.body)
        hooks.acceptedAt = hooks.acceptedAt ?? clocks?.calm
        return .status(200)
    }

    func obstacle(to url: String) async -> String? { nil }
}
