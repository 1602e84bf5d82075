import Payments
import Primitives
import Requests

/// The shard's knowledge of some foreign ids.
struct ResolvedIDs {
    private let owner: MerchantMode
    private var found: [String: ResolvedID] = [:]
    private(set) var hasMove = false

    /// Asks nothing without ids, or while no node can have imported any.
    init(_ texts: [String], by reader: MerchantReader) async throws(APIError) {
        owner = MerchantMode(merchant: reader.caller.merchant, isLive: reader.caller.isLive)
        guard reader.clusterVersion.supports(.moving) else { return }
        for start in stride(from: 0, to: texts.count, by: MoveQuery.idCountMax) {
            let query = MoveQuery.resolve(Array(texts[start...].prefix(MoveQuery.idCountMax)))
            guard case .move(.resolved(let ids, let hasMove)) = try await reader.ask(.move(query))
            else { throw .unavailable }
            self.hasMove = hasMove
            for id in ids { found[id.foreign] = id }
        }
    }

    /// Nil for an id that was not imported.
    subscript(foreign: String) -> ResolvedID? { found[foreign] }

    /// The place chooses the prefix: a card has two, and a plan's id may have any.
    func native(_ foreign: String, prefix: String) -> String? {
        found[foreign].map {
            ["si_", "mandate_"].contains(prefix)
                ? $0.native : owner.stem(ofImported: foreign).text(prefix: prefix)
        }
    }
}
