import Clearing
import Cluster
package import Environment
import Links
package import Payments
import Primitives
import Records
import StateStore

/// Ends holds that were not captured, challenges that were not answered, and unpaid sessions.
///
/// Payments that wait for their payers may be due by the million. They are closed as fast as their
/// links answer. Those of a link that does not answer stay due until it does.
package actor ExpiryService: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// The closes of regional attempts at one account of a processor.
    private struct Closes {
        /// Including those that are not committed yet.
        var count = 0
        var committed: [(id: PaymentID, attempt: Int)] = []
        /// The time at which the last one began or ended.
        var movedAt: MonotonicInstant
        var hasSkippedPayment = false
    }

    private let shard: ShardGateway
    private var closes: [String: Closes] = [:]
    private var isCheckingCloses = false

    /// Each close in flight is an actor in memory.
    private static let closeCountMax = 200
    /// An account without an answer for this long is taken as down.
    private static let closePatience = Duration.seconds(5)

    package init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
    }

    package func open() {
        if shard.routing.directory.hasRegionalMethods {
            loop.spawn { await shard.run(job: "polls of payers") { await pollPayers() } }
        }
    }

    /// Polls the payments that are due first, as a new leader does not load those that wait.
    private func pollPayers() async {
        for hasTestClock in [true, false] {
            let list = DueQueue.List(kind: .due, hasTestClock: hasTestClock)
            let items = await shard.replica.dueItems(of: list, limit: PayerWatch.countMax)
            for item in items.reversed() {
                ProcessorWatch(shard: shard, id: PaymentID(stem: item.object.stem)).pollPayer()
            }
        }
    }

    package nonisolated func tick() {
        shard.codes.onLoop { $0.expire() }
        onLoop { service in
            if !service.closes.isEmpty { service.loop.spawn { await service.checkCloses() } }
        }
    }

    package nonisolated var dueKinds: [RecordKind] { [.session] }

    package func perform(due id: RecordID) async {
        guard let session = await shard.replica.session(SessionID(stem: id.stem)) else { return }
        // An adopted charge keeps a session from expiring, and has to complete it.
        if await shard.openedAt != nil || session.terms.quoted != nil {
            await shard.subscriber?.settle(session.id)
            guard shard.clock.now(isLive: session.owner.isLive) >= session.expires else { return }
        }
        _ = await CommandContext(shard, of: session.owner).commit(ExpireSession(id: session.id))
    }

    package func perform(due id: PaymentID) async {
        guard shard.routing.directory.hasRegionalMethods,
            let payment = await shard.replica.payment(id), let attempt = payment.awaitedAttempt
        else { return await expire(id) }
        // One merchant's revoked key must not hold up the others.
        let account = attempt.trace.link + (payment.isPaidToMerchant ? "/\(payment.merchant)" : "")
        // Only the original of a restored cluster may have heard that the payer has paid.
        if let doubt = shard.window[account], doubt.isOpen, attempt.created < doubt.end { return }
        guard await reserveClose(at: account) else { return }
        await expire(id)
        closes[account]?.committed.append((id, attempt.number))
    }

    private func expire(_ id: PaymentID) async {
        let actor = await shard.transaction(id)
        await actor.expire()
        await shard.passivate(actor)
    }

    /// Waits until the account has room for another close. False while it is down.
    private func reserveClose(at account: String) async -> Bool {
        while let full = closes[account], full.count >= Self.closeCountMax {
            guard !shard.hasEnded, loop.now < full.movedAt + Self.closePatience else {
                closes[account]?.hasSkippedPayment = true
                return false
            }
            await checkCloses()
            await loop.sleep(for: .milliseconds(10))
        }
        closes[account, default: Closes(movedAt: loop.now)].count += 1
        closes[account]?.movedAt = loop.now
        return true
    }

    /// Forgets the closes that have ended, at most every 50 ms.
    private func checkCloses() async {
        guard !isCheckingCloses else { return }
        isCheckingCloses = true
        defer { isCheckingCloses = false }
        for (account, begun) in closes.sorted(by: { $0.key < $1.key }) {
            for close in begun.committed
            where await shard.replica.payment(close.id)?.isClosing(close.attempt) != true {
                guard let place = closes[account]?.committed.firstIndex(where: { $0 == close })
                else { continue }
                closes[account]?.committed.remove(at: place)
                closes[account]?.count -= 1
                closes[account]?.movedAt = loop.now
            }
            if closes[account]?.count == 0,
                closes.removeValue(forKey: account)?.hasSkippedPayment == true
            {
                await shard.services.first(Scheduler.self)?.beginPass(retriesAll: true)
            }
        }
        await loop.sleep(for: .milliseconds(50))
    }
}
