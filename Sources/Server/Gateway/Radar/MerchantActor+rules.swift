import Cluster
import Payments
import Primitives

extension MerchantActor {
    /// The merchant's rules in their next version. In the lane of its objects.
    func decide(
        _ change: RuleChange, isLive: Bool, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        shard.host.noteInUse(.radar)
        let (owner, now) = (MerchantMode(merchant: id, isLive: isLive), shard.clock.nextStamp())
        let book = await shard.replica.ruleBook(of: owner) ?? RuleBook(owner: owner, created: now)
        switch book.applying(change) {
        case .failure(let refusal): return .failure(.object(.rules(refusal)))
        case .success(let next):
            if let refusal = await listRefusal(from: book, to: next) {
                return .failure(.object(.rules(refusal)))
            }
            facts.append(.recordChanged(.rules(next), told: nil))
            return .success(.rules(next))
        }
    }
}
