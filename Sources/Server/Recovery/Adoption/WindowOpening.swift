import Archive
import Clearing
import Cluster
import Environment
import Gateway
import Links
import Payments
import Primitives
import Records

/// Prepares a restored shard for the period about which its archive is silent. Loop only.
struct WindowOpening {
    let shard: ShardGateway

    /// Also covers messages that leave no record, such as verifications of cards.
    private static let traceJumpMin: Int64 = 10_000_000
    /// More messages than a shard sends in a millisecond.
    private static let traceRate: Int64 = 20
    /// Ten days at that rate, and a small part of a shard's numbers.
    private static let traceJumpMax: Int64 = 1 << 34
    /// The rows of one entry.
    private var rowCountMax: Int { shard.options.bounds.batch(200) }

    /// Commits the doubts and skips the STANs. Returns the fact for the entry that opens the shard.
    ///
    /// - Parameters:
    ///   - from: the stamp up to which the archive was replayed.
    ///   - covered: the sources whose journals or lists were adopted.
    ///   - archivedFirst: the links whose messages the archive has without exception.
    ///   - clusterCount: the original and its earlier copies. A copy that has archived nothing has
    ///     made a jump that no log shows.
    func begin(
        from: Timestamp, until: Timestamp, covered: Set<String>, archivedFirst: Set<String>,
        clusterCount: Int
    )
        async throws -> ShardEvent
    {
        guard shard.host.clusterVersion.supports(.windowOfDoubt) else {
            return .idRangesSkipped(eras: 0, traces: UInt64(Self.traceJumpMin))
        }
        let earlier = await shard.replica.windowOfDoubt()
        let directory = shard.routing.directory
        let paysMerchants = directory.linksWithBooks.contains { link in
            link.payee == .merchant
                || directory.credentials.accounts(of: link.name).contains { $0.merchant != nil }
        }
        let accounts = paysMerchants ? try await committedAccounts() : []
        var facts: [ShardEvent] = []
        for (name, kind, isBank, isLive) in sources(accounts) {
            var doubt = Doubt(
                about: name, kind, isBank: isBank, isLive: isLive, from: from, until: until,
                lead: isLive ? 0 : shard.clock.testLead,
                hasAllAttempts: archivedFirst.contains(BookSource(name)?.link ?? name)
            ).including(earlier[name])
            // The closed shard has adopted nothing from a merchant's own account.
            if covered.contains(name), doubt.merchant == nil { doubt.closer = .adoption }
            facts.append(.backup(.doubt(doubt)))
        }
        for start in stride(from: 0, to: facts.count, by: rowCountMax) {
            try await shard.commit(Array(facts[start...].prefix(rowCountMax)))
        }
        for link in directory.allLinks.map(\.name) where !covered.contains(link) {
            let terminals = shard.traces.terminals(at: link)
            for start in stride(from: 0, to: terminals.count, by: rowCountMax) {
                shard.traces.use { traces in
                    for terminal in terminals[start...].prefix(rowCountMax) {
                        traces.terminals.skipUnknown(of: terminal, at: link)
                    }
                }
                try await shard.commit([])
            }
        }
        let length = min(until.milliseconds - from.milliseconds, Self.traceJumpMax / Self.traceRate)
        let jump = max(Self.traceJumpMin, length * Self.traceRate) * Int64(max(1, clusterCount))
        return .idRangesSkipped(eras: 0, traces: UInt64(jump))
    }

    /// A node's copy of the credentials may lag, so the shard that has them is asked.
    private func committedAccounts() async throws -> [BookSource] {
        let keeper = shard.place.directory[
            CredentialBook.id.stem.slot.shard(of: shard.host.shardCount)]
        let deadline = shard.loop.now + .seconds(10)
        guard case .accounts(let names)? = await keeper.ask(BackupAsk.accounts, deadline: deadline)
        else { throw ArchiveError("the shard with the links' credentials does not answer") }
        return names.compactMap { BookSource($0) }
    }

    private func sources(_ accounts: [BookSource]) -> [(
        String, Doubt.Kind, isBank: Bool, isLive: Bool
    )] {
        let directory = shard.routing.directory
        func kind(of source: ClearingSource) -> Doubt.Kind {
            source.profile != nil
                ? .statements : source.mapping == nil ? .numberedFiles : .foreignFiles
        }
        var found = shard.options.sources.map { ($0.name, kind(of: $0), $0.isBank, $0.isLive) }
        let withBooks = Set(directory.linksWithBooks.map(\.name))
        for link in directory.allLinks where !found.contains(where: { $0.0 == link.name }) {
            guard withBooks.contains(link.name) else {
                found.append((link.name, .silent, false, link.isLive))
                continue
            }
            var merchants = accounts.filter { $0.link == link.name }.map(\.merchant)
            // The link's credential may be set later.
            if link.payee == .gateway, !merchants.contains(nil) { merchants.append(nil) }
            for merchant in merchants where merchant.map({ shard.holds($0.stem.slot) }) ?? true {
                let account = BookSource(link: link.name, merchant: merchant)
                found.append(("\(account)", .books, false, link.isLive))
            }
        }
        return found
    }
}
