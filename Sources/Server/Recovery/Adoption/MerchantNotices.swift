import Archive
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Gives each merchant of a shard that is about to open its `RestoreNotice`. Loop only.
struct MerchantNotices {
    let shard: ShardGateway

    /// - Parameter from: the stamp up to which the archive was replayed.
    func tell(of restoration: Restoration, from: Timestamp, until: Timestamp) async throws {
        guard shard.host.clusterVersion.supports(.restoreNotices) else { return }
        shard.host.noteInUse(.restoreNotices)
        // The same for a repeated opening, and another for the next copy of the same moment.
        let era = await shard.replica.facts().era
        let name = "restore:\(restoration.history):\(restoration.index):\(era)"
        var facts: [ShardEvent] = []
        for merchant in await AdoptionClerk(shard).merchants()
        where merchant != .operators && shard.holds(merchant.stem.slot) {
            for isLive in [true, false] {
                let owner = MerchantMode(merchant: merchant, isLive: isLive)
                let lead = isLive ? 0 : shard.clock.testLead
                var notice = RestoreNotice(
                    id: RestoreNoticeID(stem: owner.stem(of: name)), owner: owner,
                    from: from.advanced(byMilliseconds: lead),
                    until: until.advanced(byMilliseconds: lead),
                    restored: restoration.stamp.advanced(byMilliseconds: lead),
                    hasSubscriptions: await hasSubscriptions(owner))
                // An interrupted opening has told it. The three days count from this one.
                let told: RestoreNotice? = await shard.replica.stored(notice.id.stem)
                notice.version += told?.version ?? 0
                let record = MerchantRecord.restoreNotice(notice)
                facts.append(.recordChanged(record, told: record.event))
            }
        }
        guard await shard.proposeInParts(facts) else { throw ArchiveError.leaderChanged }
    }

    private func hasSubscriptions(_ owner: MerchantMode) async -> Bool {
        let query = AggregateQuery(
            group: shard.group, kind: AggregateKind(.subscription), owner: owner.listText, limit: 1)
        return await !shard.replica.list(query).isEmpty
    }
}
