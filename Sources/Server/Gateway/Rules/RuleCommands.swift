import Cluster
import Payments
import Primitives
import Records
import Rules

// Rules and value lists share a lane, so that no rule names a list that is being deleted.

struct ChangeRules: RecordCommand {
    let change: RuleChange

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (shard, owner) = (context.shard, context.owner)
        shard.host.noteInUse(.radar)
        if case .thresholds = change { shard.host.noteInUse(.riskThresholds) }
        let now = shard.clock.nextStamp()
        let book = await shard.replica.ruleBook(of: owner) ?? RuleBook(owner: owner, created: now)
        let next = try book.applying(change).mapError { Refusal.object(.rules($0)) }.get()
        for rule in next.rules where book.twin(of: rule) == nil {
            guard let condition = rule.condition, !condition.lists.isEmpty else { continue }
            let lists = await shard.lists.shelf(of: owner).lists
            if let refusal = lists.refusal(of: condition) { throw .object(.rules(refusal)) }
        }
        return .commit([.recordChanged(.rules(next), told: nil)], showing: .rules(next))
    }
}

struct ChangeValueLists: RecordCommand {
    let change: ValueListChange

    /// The items of a deleted list that go in one entry.
    private static let deletedCountMax = 500

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (shard, owner) = (context.shard, context.owner)
        shard.host.noteInUse(.valueLists)
        var used: Set<String> = []
        switch change {
        case .update, .delete:
            let rules = await shard.replica.ruleBook(of: owner)?.rules ?? []
            used = Set(rules.compactMap(\.condition).flatMap(\.lists).map(\.alias))
        case .create, .add, .remove: break
        }
        let shelf = await shard.lists.shelf(of: owner)
        let next: MerchantRecord
        do {
            next = try shelf.decide(
                change, used: used, stem: context.newStem(), at: shard.clock.nextStamp())
        } catch { throw .object(.rules(error)) }
        guard case .delete(let list) = change else { return try .storing(next) }
        // The list goes with the last of its items: a retry finds it until then.
        var facts: [ShardEvent] = []
        for item in (shelf.lists[id: list]?.items ?? []).reversed() {
            if facts.count >= Self.deletedCountMax {
                guard await shard.proposeCertainly(facts) else {
                    return .reply(.failure(.unavailable))
                }
                facts = []
            }
            facts.append(.recordChanged(.listItem(item.deleted), told: nil))
        }
        return try .storing(next, after: facts)
    }
}
