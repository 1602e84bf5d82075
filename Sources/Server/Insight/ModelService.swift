import Cluster
package import Environment
package import Gateway
import Payments
package import Primitives
package import Risk
import StateStore
import Treasury

/// Answers asks about a shard's models, for one term.
///
/// Each shard keeps its own copy of the models in one row, so that a payment asks no other shard,
/// and a new leader finds them in its state.
package actor ModelService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let shard: ShardGateway
    private var isChanging = false

    package init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
    }

    /// Nil when the term ends before the change is committed.
    package func answer(_ ask: ModelAsk, deadline: MonotonicInstant) async -> ShardModels? {
        guard await shard.confirmLeadership() else { return nil }
        shard.host.noteInUse(.riskModels)
        // The row is written whole, so changes take turns.
        while isChanging { await loop.sleep(for: .milliseconds(5)) }
        isChanging = true
        defer { isChanging = false }
        let old = await shard.replica.modelShelf()
        var new = old
        if let change = ask.change, await !shard.isClosed { new.apply(change) }
        if new != old {
            let row = OpaqueRow(kind: .models, id: ModelShelf.rowID, created: 0, bytes: new.encoded)
            guard await shard.proposeCertainly([.opaque([row])]) else { return nil }
            await shard.screener.use(new)
        }
        return ShardModels(new, testLead: shard.clock.testLead)
    }
}

extension GatewayRouter {
    /// The time for an election, and less than an operator's command waits.
    private static let modelTimeout = Duration.seconds(10)

    /// The answer of each shard's leader, or nil. All are asked at once: a silent one does not
    /// hold up a rollback of the others.
    package func askAll(_ change: ModelChange?) async -> [ShardModels?] {
        let (ask, deadline) = (ModelAsk(change), loop.now + Self.modelTimeout)
        var answers: [GroupID: ShardModels?] = [:]
        while true {
            // A child whose parent has handed over before the change needs it too.
            let open = shards.routed.filter { answers[$0.group] == nil }
            for (shard, answer) in zip(open, await self.ask(ask, of: open, deadline: deadline)) {
                answers[shard.group] = .some(answer)
            }
            if open.isEmpty { return shards.routed.map { answers[$0.group] ?? nil } }
            if change != nil { await awaitHandovers(until: deadline) }
        }
    }

    private func ask(_ ask: ModelAsk, of asked: [MerchantShard], deadline: MonotonicInstant) async
        -> [ShardModels?]
    {
        guard !asked.isEmpty else { return [] }
        var (answers, openCount) = ([ShardModels?](repeating: nil, count: asked.count), asked.count)
        return await loop.suspend { resumption in
            for (place, shard) in asked.enumerated() {
                loop.spawn {
                    let answer = await within(deadline, else: nil) {
                        await shard.ask(ask, deadline: deadline)
                    }
                    (answers[place], openCount) = (answer, openCount - 1)
                    if openCount == 0 { resumption.resume(returning: answers) }
                }
            }
        }
    }

    /// The decisions about the approved payments of this node's shards as lines, in portions.
    package nonisolated func decisionPortions(
        _ line: @escaping @Sendable (PastDecision) -> [UInt8]
    ) -> PaymentPortions {
        PaymentPortions(shards.filter { $0.host.isReplica }.map(\.replica), .payment, loop: loop) {
            if case .payment(let recorded) = $0 { PastDecision(recorded).map(line) } else { nil }
        }
    }
}
