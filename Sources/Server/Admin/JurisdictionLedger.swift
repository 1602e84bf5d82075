import Cluster
import Environment
package import Filings
import Gateway
package import Insight
package import Law
package import Node
package import Payments
package import Primitives
import Records
import Topology
import Treasury

/// Reads the balance transactions of the merchants of a node's jurisdiction, at their leaders.
package actor JurisdictionLedger: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    package var jurisdiction: String { node.jurisdiction }

    /// Nil when a shard does not answer, as for all that follow.
    package func merchants() async -> [MerchantID]? { await payees()?.map(\.id) }

    package func payees() async -> [FilingMerchant]? {
        guard let accounts = await MerchantAccounts(node).accounts() else { return nil }
        // A merchant of the file takes payments before it has an account.
        let known = node.fileAccounts.map { ($0.merchant, $0.settings) }
        let settings = Dictionary(known + accounts.map { ($0.id, $0.settings) }) { $1 }
        let assigned = Dictionary(accounts.map { ($0.id, $0.identities.map(\.identity)) }) { $1 }
        let links = router.identities.sorted { $0.key < $1.key }.map(\.value)
        return atHome(settings.keys.sorted()).compactMap { id in
            var found = settings[id].map { FilingMerchant(id, name: $0.name, $0.profile) }
            let identities =
                assigned[id, default: []] + links.map { $0.identity(of: id, assigned: nil) }
            found?.category = identities.compactMap(\.category).first
            return found
        }
    }

    package var hasFilings: Bool { cluster.version.supports(.rulePacks) }

    package func portion(_ ask: FilingAsk) async -> FilingPortion? {
        await router.answer(ask, deadline: deadline)
    }

    /// The time of a mode, at the shard whose test clock is furthest behind.
    package func time(isLive: Bool) async -> Timestamp? {
        guard let answers = try? await MoneyOperations(node).ask(.standing) else { return nil }
        var leads: [Int64] = []
        for case .standing(let shard) in answers { leads.append(shard.testLead) }
        return now.advanced(byMilliseconds: isLive ? 0 : leads.min() ?? 0)
    }

    package func statutes() async -> Statutes? {
        if case .packs(let found) = await RuleBookStore(node).law(in: jurisdiction) {
            found
        } else {
            nil
        }
    }

    package func has(_ merchant: MerchantID) -> Bool { !atHome([merchant]).isEmpty }

    private func atHome(_ merchants: [MerchantID]) -> [MerchantID] {
        let (topology, slots, own) = (cluster.topology, node.hosts.slots, jurisdiction)
        return merchants.filter {
            topology.rule(of: slots.group(of: $0.stem.slot))?.jurisdiction ?? own == own
        }
    }

    /// One page, the newest first.
    package func transactions(
        of owner: MerchantMode, in days: Range<CivilDay>, after cursor: BalanceTransactionID?
    ) async -> (found: [BalanceTransaction], hasMore: Bool)? {
        let page = TransactionPage(
            payout: nil, limit: 100, cursor: cursor, isBefore: false,
            createdFrom: days.lowerBound.start.seconds,
            createdThrough: days.upperBound.start.seconds - 1)
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        let reply = await router.ask(.transactions(page), by: asker, deadline: deadline)
        await cluster.budget.spend(
            WorkBudget.steps(forRows: page.limit), for: WorkParty(owner),
            until: loop.now + .seconds(1))
        guard case .success(let (found, hasMore)?) = reply, !(hasMore && found.isEmpty)
        else { return nil }
        return (found, hasMore)
    }
}
