import Payments
import Primitives

extension MerchantActor {
    func decide(
        _ command: AccountCommand, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        guard id != .operators else { return .failure(.object(.account(.missing))) }
        let account = await shard.replica.account(id)
        switch Account.decide(command, on: account, id: id, now: shard.clock.nextStamp()) {
        case .success(let next):
            // Nothing new in the nodes' files.
            if let account, next.version == account.version { return .success(.account(account)) }
            if case .close(let isForced) = command {
                let closing = Closing(replica: shard.replica, merchant: id)
                if !isForced, let obstacle = await closing.obstacle() {
                    return .failure(.object(.account(obstacle)))
                }
                facts += await closing.facts(at: shard.clock.nextStamp())
            }
            return put(.account(next), &facts)
        case .failure(let refusal): return .failure(.object(.account(refusal)))
        }
    }
}
