import Gateway
import Node
import Payments
import Primitives
import Records

/// `/admin/merchant-list?search=TEXT&after=ID`: one page of merchants, the newest first.
///
/// The search is a whole id, or a part of a name or an id in any case.
struct MerchantListPage: Encodable, Sendable {
    private(set) var merchants: [MerchantsPage.Merchant] = []
    /// The `after` of the next page; left out on the last.
    private(set) var next: String?

    /// About two screens.
    static let countMax = 25

    /// Nil when a shard does not answer.
    init?(_ node: Node, _ parameters: [String: String]) async {
        guard let found = await Self.accounts(node, parameters, count: Self.countMax + 1) else {
            return nil
        }
        let (now, links) = (await node.now, node.router.identities)
        merchants = found.prefix(Self.countMax).map { .init($0, now: now, links: links) }
        if found.count > Self.countMax { next = merchants.last?.id }
    }

    /// The first accounts that `search` and `after` select. An unknown `after` selects none.
    static func accounts(_ node: Node, _ parameters: [String: String], count: Int) async
        -> [Account]?
    {
        let store = MerchantAccounts(node)
        func named(_ text: String) async -> [Account]? {
            guard let id = MerchantID(text) else { return [] }
            guard case .success(let account) = await store.account(id) else { return nil }
            return account.map { [$0] } ?? []
        }
        let search = parameters["search"] ?? ""
        if MerchantID(search) != nil { return await named(search) }
        var last: Account?
        if let after = parameters["after"], !after.isEmpty {
            guard let found = await named(after) else { return nil }
            guard !found.isEmpty else { return [] }
            last = found.first
        }
        let part = Array(search.lowercased().utf8)
        return await store.newest(count, after: last) { account in
            part.isEmpty
                || [account.settings.name, "\(account.id)"].contains {
                    $0.lowercased().utf8.firstRange(of: part) != nil
                }
        }
    }
}
