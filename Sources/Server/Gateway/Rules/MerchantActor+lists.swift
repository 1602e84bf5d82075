import Cluster
import Payments
import Primitives
import Rules

// In the lane of the merchant's objects, so that no rule names a list that is being deleted.

extension MerchantActor {
    /// The items of a deleted list that go in one entry.
    private static let deletedCountMax = 500

    func decide(
        _ change: ValueListChange, of owner: MerchantMode, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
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
                change, used: used, stem: shard.newStem(in: id.stem.slot),
                at: shard.clock.nextStamp())
        } catch {
            return .failure(.object(.rules(error)))
        }
        guard case .delete(let list) = change else { return put(next, &facts) }
        // The list goes with the last of its items: a retry finds it until then. A proposal fails
        // only with its term, and then that of the list fails too.
        for item in (shelf.lists[id: list]?.items ?? []).reversed() {
            if facts.count >= Self.deletedCountMax {
                guard await shard.proposeCertainly(facts) else { break }
                facts = []
            }
            facts.append(.recordChanged(.listItem(item.deleted), told: nil))
        }
        return put(next, &facts)
    }

    /// The reason why a new rule cannot work with the merchant's lists.
    func listRefusal(from old: RuleBook, to new: RuleBook) async -> RuleRefusal? {
        for rule in new.rules where old.twin(of: rule) == nil {
            guard let condition = rule.condition, !condition.lists.isEmpty else { continue }
            let lists = await shard.lists.shelf(of: new.owner).lists
            if let refusal = lists.refusal(of: condition) { return refusal }
        }
        return nil
    }
}
