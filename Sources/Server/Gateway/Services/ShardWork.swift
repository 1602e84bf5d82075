package import Cluster
import Environment
package import Payments
package import Primitives

extension ShardGateway {
    package nonisolated var budget: WorkBudget { place.node.budget }

    /// Waits for a merchant's turn in the budget of background work.
    package nonisolated func spend(
        _ stepCount: Int, for owner: MerchantMode, until end: MonotonicInstant? = nil
    ) async {
        await budget.spend(stepCount, for: WorkParty(owner), until: end)
    }

    /// The time until which an ask may wait for the budget: its work needs the other half.
    package nonisolated func halfway(to deadline: MonotonicInstant) -> MonotonicInstant {
        loop.now + (deadline - loop.now) / 2
    }

    /// Runs background work under its name. Work that is set aside waits for its release, and is
    /// left to the next leader if the term ends before.
    package nonisolated func run(_ piece: Work, _ body: () async -> Void) async {
        guard await untilReleased(piece) else { return }
        let mark = work.begin(piece)
        await body()
        mark.end()
    }

    /// The same for a job of the whole shard.
    package nonisolated func run(job name: String, _ body: () async -> Void) async {
        await run(.job("\(name) in shard", group.rawValue), body)
    }

    /// False when the term ends during the wait.
    package nonisolated func untilReleased(_ piece: Work) async -> Bool {
        while work.holds(piece) {
            await loop.sleep(for: WorkGuard.pause)
            if hasEnded { return false }
        }
        return true
    }
}

extension WorkParty {
    package init(_ owner: MerchantMode) { self.init(owner.text, isLive: owner.isLive) }
}

extension Work {
    static func chores(of service: any ShardService, _ group: GroupID) -> Work {
        .other(money: service is any TreasuryRole ? .shard(group.rawValue) : nil) {
            WorkName("chores of \(type(of: service)) in shard \(group.rawValue)")
        }
    }

    static func ask(
        to service: any ShardService, _ group: GroupID, _ message: @escaping @Sendable () -> [UInt8]
    ) -> Work {
        .other(money: service is any TreasuryRole ? .shard(group.rawValue) : nil) {
            WorkName(
                "message to \(type(of: service)) in shard \(group.rawValue)",
                WorkName.digest(message()))
        }
    }
}
