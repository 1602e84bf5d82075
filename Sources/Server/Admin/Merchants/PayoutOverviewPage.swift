import Node
import Payments
import Primitives
import Records

/// `/admin/payout-overview?mode=live&only=held&after=ID`: the payouts of one page of merchants.
///
/// Shards index payouts by merchant only. So `only=held` and `only=failed` check the merchants in
/// turn, and a page may be short or empty although it has a `next`.
struct PayoutOverviewPage: Encodable, Sendable {
    struct Row: Encodable, Sendable {
        let id: String
        let name: String
        let plan: PayoutPlanPage
        let latest: PayoutListPage.Entry?
        /// The newest failure on the first page of its payouts.
        let failed: PayoutListPage.Entry?
    }

    private enum Filter: String {
        case held, failed
    }

    private enum Finding: Sendable {
        case row(Row)
        case filteredOut, unanswered
    }

    private(set) var merchants: [Row] = []
    /// The number of merchants that this page covers.
    private(set) var checked = 0
    /// The `after` of the next page; left out on the last.
    private(set) var next: String?

    /// Merchants that are read at a time, and the rows that fill a page.
    private static let batchSize = MerchantListPage.countMax
    /// Twenty batches take some seconds, also where the leaders are in another region.
    private static let checkedMax = 20 * batchSize

    /// Nil when a shard does not answer.
    init?(_ node: Node, _ parameters: [String: String]) async {
        let filter = parameters["only"].flatMap { Filter(rawValue: $0) }
        let isLive = parameters["mode"] == "live"
        let limit = filter == nil ? Self.batchSize : Self.checkedMax
        guard let accounts = await MerchantListPage.accounts(node, parameters, count: limit + 1)
        else { return nil }
        while checked < min(limit, accounts.count), merchants.count < Self.batchSize {
            let batch = Array(accounts[checked...].prefix(Self.batchSize))
            for finding in await Self.check(batch, isLive: isLive, filter, node) {
                switch finding {
                case .row(let row): merchants.append(row)
                case .filteredOut: break
                case .unanswered: return nil
                }
            }
            checked += batch.count
        }
        if checked < accounts.count { next = "\(accounts[checked - 1].id)" }
    }

    private static func check(
        _ accounts: [Account], isLive: Bool, _ filter: Filter?, _ node: Node
    ) async -> [Finding] {
        await withTaskGroup(of: (Int, Finding).self) { group in
            for (place, account) in accounts.enumerated() {
                group.addTask { (place, await check(account, isLive: isLive, filter, node)) }
            }
            var findings = [Finding](repeating: .unanswered, count: accounts.count)
            for await (place, finding) in group { findings[place] = finding }
            return findings
        }
    }

    /// A merchant that the filter drops costs one read.
    private static func check(
        _ account: Account, isLive: Bool, _ filter: Filter?, _ node: Node
    ) async -> Finding {
        let owner = MerchantMode(merchant: account.id, isLive: isLive)
        if filter == .held {
            do throws(MoneyObstacle) {
                let held = try await MoneyOperations(node).heldFunds(of: owner) ?? []
                // Fractions need no operator: they add up, and are paid.
                if held.allSatisfy({ $0.reason == .fraction }) { return .filteredOut }
            } catch { return .unanswered }
        }
        guard let list = await PayoutListPage(node, of: owner) else { return .unanswered }
        let failed = list.payouts.first { $0.state == .failed }
        if filter == .failed, failed == nil { return .filteredOut }
        guard let plan = await PayoutPlanPage(node, of: owner) else { return .unanswered }
        return .row(
            Row(
                id: "\(account.id)", name: account.settings.name, plan: plan,
                latest: list.payouts.first, failed: failed))
    }
}
