import Cluster
import Environment
import Gateway
package import Payments
import Primitives
package import Records
import Topology

/// The outcome of a command about an account.
package enum AccountReply: Sendable {
    case done(Account)
    case refused(AccountRefusal)
    /// The shard has no leader, or did not answer in time.
    case unavailable
    /// The cluster works in a version without accounts; names a node that runs an older release.
    case tooOld(heldBackBy: String?)
}

/// Reads and changes merchants' accounts, each at the leader of its shard.
package actor MerchantAccounts: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// The refusal of a cluster whose version has no accounts; nil when it has them.
    package func accountObstacle() -> AccountReply? {
        guard !cluster.version.supports(.accounts) else { return nil }
        return .tooOld(heldBackBy: cluster.obstacle(to: .accounts))
    }

    /// A new merchant's id, whose cards stay in a jurisdiction; nil when no shard is there.
    package func newMerchant(in jurisdiction: String?) -> MerchantID? {
        let topology = cluster.topology
        let ranges = node.hosts.compactMap { host -> Range<Int>? in
            let place = topology.rule(of: host.group)?.jurisdiction
            guard jurisdiction == nil || place == nil || place == jurisdiction,
                let slots = node.hosts.slots.range(of: host.group)?.numbers
            else { return nil }
            // The upper part may be on its way to another jurisdiction.
            let end = topology.splits.first { $0.parent == host.group }?.range.numbers.lowerBound
            return slots.lowerBound..<(end ?? slots.upperBound)
        }
        guard !ranges.isEmpty else { return nil }
        let slots = ranges[Int(node.random.next() % UInt64(ranges.count))]
        let slot = slots.lowerBound + Int(node.random.next() % UInt64(slots.count))
        return Slot(slot).map { MerchantID(stem: IdentifierStem(slot: $0, random: node.random)) }
    }

    package func change(
        _ command: AccountCommand, of merchant: MerchantID, by maker: Maker? = nil
    ) async -> AccountReply {
        if let obstacle = accountObstacle() { return obstacle }
        switch command {
        case .addKey(let key), .rollKey(_, let key, _):
            if key.access == .publishable, !cluster.version.supports(.browserCalls) {
                return .tooOld(heldBackBy: cluster.obstacle(to: .browserCalls))
            }
            if case .only(let grants) = key.access,
                let needed = grants.map(\.resource.version).max(), cluster.version < needed
            {
                return .tooOld(heldBackBy: cluster.obstacle(to: needed))
            }
        case .create(let settings, _), .update(let settings), .adopt(let settings, _):
            if settings.settlement != nil, !cluster.version.supports(.conversion) {
                return .tooOld(heldBackBy: cluster.obstacle(to: .conversion))
            }
            if !settings.prices.isEmpty, !cluster.version.supports(.methodPrices) {
                return .tooOld(heldBackBy: cluster.obstacle(to: .methodPrices))
            }
            if !settings.profile.isEmpty, !cluster.version.supports(.merchantProfiles) {
                return .tooOld(heldBackBy: cluster.obstacle(to: .merchantProfiles))
            }
        case .assign:
            guard cluster.version.supports(.acquirerIdentities) else {
                return .tooOld(heldBackBy: cluster.obstacle(to: .acquirerIdentities))
            }
        case .close, .reopen:
            guard cluster.version.supports(.privacy) else {
                return .tooOld(heldBackBy: cluster.obstacle(to: .privacy))
            }
        case .exempt:
            guard cluster.version.supports(.textExemptions) else {
                return .tooOld(heldBackBy: cluster.obstacle(to: .textExemptions))
            }
        case .control, .createUnder, .adoptUnder:
            guard cluster.version.supports(.merchantControls) else {
                return .tooOld(heldBackBy: cluster.obstacle(to: .merchantControls))
            }
        case .revokeKey: break
        }
        switch await node.perform(.account(command), of: merchant, by: maker) {
        case .outcome(.record(.account(let account)), _): return .done(account)
        case .outcome(.refused(.object(.account(let refusal)), _), _): return .refused(refusal)
        case .outcome, .failure: return .unavailable
        }
    }

    /// An account; nil when there is none, and an obstacle where that is not known.
    package func account(_ merchant: MerchantID) async -> Result<Account?, AccountFailure> {
        let asker = MerchantAsker(merchant: merchant, isLive: false)
        switch await router.ask(.account, by: asker, deadline: deadline) {
        case .success(let account?): return .success(account)
        case .success(nil):
            return .success(await adopt(node.fileAccounts.filter { $0.merchant == merchant }).first)
        case .failure: return .failure(AccountFailure())
        }
    }

    /// All accounts, those of one shard after another; nil when a shard does not answer.
    package func accounts() async -> [Account]? {
        var (found, seen) = ([Account](), Set<MerchantID>())
        // A child comes after its parent, so an account that moves meanwhile is in one of the two.
        for host in node.hosts {
            if let asked = anyID(in: host.group) {
                var listed = await node.records(.account, of: asked)
                // The account that a page continues from may have moved.
                if listed == nil, node.hosts.count > host.shardCount {
                    listed = await node.records(.account, of: asked)
                }
                guard let listed else { return nil }
                for case .account(let account) in listed where seen.insert(account.id).inserted {
                    found.append(account)
                }
            }
            if host === node.hosts.last { await node.keeper.learnOfSplits(in: cluster) }
        }
        return await found + adopt(node.fileAccounts.filter { !seen.contains($0.merchant) })
    }

    /// Makes the accounts that `FileAccountAdoption` would make within seconds, so that the first
    /// commands in a new cluster find the merchants of its files.
    private func adopt(_ missing: [FileAccount]) async -> [Account] {
        guard !missing.isEmpty, cluster.settingsAgree, await !cluster.isClosed else { return [] }
        var made: [Account] = []
        for one in missing {
            guard let command = await ControlStore(node).adoption(of: one.settings, keys: one.keys),
                case .done(let account) = await change(command, of: one.merchant)
            else { break }
            made.append(account)
        }
        return made
    }

    /// The newest accounts of all shards that match and are older than `last`; nil when a shard
    /// does not answer. Each shard is read only as far as it can add to the result.
    package func newest(
        _ count: Int, after last: Account?, where matches: @Sendable (Account) -> Bool
    ) async -> [Account]? {
        // The order of a shard's list.
        func place(_ account: Account) -> (Int64, String) {
            (account.created.milliseconds, account.id.stem.text)
        }
        var found: [Account] = []
        for host in node.hosts {
            var cursor: IdentifierStem?
            while let asked = anyID(in: host.group) {
                let page = ObjectPage(
                    kind: .all(.account), limit: 100, cursor: cursor.map { .after($0) },
                    createdThrough: last?.created.seconds)
                let asker = MerchantAsker(merchant: asked, isLive: false)
                let reply = await router.ask(.objects(page), by: asker, deadline: deadline)
                guard case .success(let (records, hasMore)?) = reply else { return nil }
                let read = records.compactMap { Account(record: $0) }
                let new = read.filter { account in
                    last.map { place(account) < place($0) } != false && matches(account)
                        && !found.contains { $0.id == account.id }
                }
                if !new.isEmpty {
                    found = Array((found + new).sorted { place($0) > place($1) }.prefix(count))
                }
                guard hasMore, let oldest = read.last else { break }
                if found.count == count, let end = found.last, place(oldest) <= place(end) { break }
                cursor = oldest.id.stem
            }
            if host === node.hosts.last { await node.keeper.learnOfSplits(in: cluster) }
        }
        return found
    }

    /// An id by which a query reaches this shard.
    private func anyID(in group: GroupID) -> MerchantID? {
        let range = node.hosts.slots.range(of: group) ?? node.hosts.slots.origin(of: group)?.range
        guard let slot = range?.first else { return nil }
        return MerchantID(stem: IdentifierStem(slot: slot, random: node.random))
    }

    /// Of the accounts that have one; none while a shard does not answer.
    package func merchantCountries() async -> [MerchantID: Country] {
        guard cluster.version.supports(.merchantProfiles) else { return [:] }
        return (await accounts() ?? []).reduce(into: [:]) {
            $0[$1.id] = $1.settings.profile.country
        }
    }
}

/// A shard did not answer in time.
package struct AccountFailure: Error {}
