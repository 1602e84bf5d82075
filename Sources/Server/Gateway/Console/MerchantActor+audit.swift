import Payments
import Primitives
import Vault

extension MerchantActor {
    /// Adds a line to the audit log.
    func log(_ entry: AuditLine.Entry, _ facts: inout [ShardEvent]) async -> Result<
        MerchantRecord, Refusal
    > {
        guard id == .operators else { return .failure(.object(.account(.missing))) }
        let last = await shard.replica.lastAuditLine()
        let line = AuditLine(
            number: (last?.number ?? 0) + 1, at: shard.clock.nextStamp(),
            previous: last.map { sha256Digest(of: $0.encoded) } ?? AuditLine.noDigest,
            entry: entry)
        if let place = await shard.replica.place(of: line) { facts.append(.auditPlaced(place)) }
        return put(.auditLine(line), &facts)
    }
}
