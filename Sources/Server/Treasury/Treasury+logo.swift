import Cluster
import Gateway
import Payments
import Primitives
import Records

extension Treasury {
    /// Keeps the new logo from expiring, and lets the old one expire.
    func setLogo(_ update: FieldUpdate<FileID>, of owner: MerchantMode, _ facts: inout [ShardEvent])
        async throws(Refusal) -> Branding
    {
        let branding = await replica.branding(of: owner)
        guard case .set(let id) = update, id != branding.logo else { return branding }
        var files: [EvidenceFile] = []
        if let id {
            guard let file = await replica.file(id), file.owner == owner, file.state == .stored,
                file.purpose == .logo
            else { throw .money(.noSuchLogo) }
            files.append(file.shown)
        }
        if let old = await replica.logo(of: owner) {
            files.append(old.unused(since: shard.clock.now(isLive: owner.isLive)))
        }
        let next = branding.with(logo: id)
        let records = files.map(MoneyRecord.file) + [.branding(next)]
        facts += records.map { .recordChanged(.money($0), told: nil) }
        return next
    }
}
