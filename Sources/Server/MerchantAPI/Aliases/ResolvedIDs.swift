import Payments
import Primitives
import Requests

/// The shard's knowledge of some foreign ids.
struct ResolvedIDs {
    private let owner: MerchantMode
    private var found: [String: ResolvedID] = [:]
    private(set) var hasMove = false
    /// Nil for a read, and before the cluster remembers the keys that it passes on.
    private(set) var keySide: KeySide?
    private var unpayable: [String] = []

    /// Asks nothing without ids, or while no node can have imported any.
    init(_ texts: [String], by reader: MerchantReader) async throws(APIError) {
        try await self.init(texts, by: reader, asksAlways: false) { .resolve($0) }
    }

    init(
        _ texts: [String], by reader: MerchantReader, asksAlways: Bool,
        query: ([String]) -> ShardQuery<IDResolution>
    ) async throws(APIError) {
        owner = MerchantMode(merchant: reader.caller.merchant, isLive: reader.caller.isLive)
        guard reader.clusterVersion.supports(.moving) else { return }
        let end = max(texts.count, asksAlways ? 1 : 0)
        for start in stride(from: 0, to: end, by: MoveQuery.idCountMax) {
            let part = Array(texts[start...].prefix(MoveQuery.idCountMax))
            let known = try await reader.ask(query(part))
            (hasMove, keySide) = (known.hasMove, known.keySide)
            unpayable += known.unpayable
            for id in known.ids { found[id.foreign] = id }
        }
    }

    /// Whether only Stripe can charge a method or a mandate.
    func stays(_ foreign: String) -> Bool { found[foreign] == nil || unpayable.contains(foreign) }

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
