import Cluster
import Environment
package import Gateway
package import Payments
package import Primitives
package import Records

// Requests of the node itself and of operators. Each goes to the leader of its shard.

extension Node {
    /// An election, a round trip to another region, and a sync.
    package static let requestTimeout = Duration.seconds(10)

    /// The cluster's civil time.
    package var now: Timestamp { cluster.time.timestamp }

    package func supports(_ feature: ClusterFeature) -> Bool { cluster.version.supports(feature) }

    package func perform(
        _ command: ObjectCommand, of merchant: MerchantID, isLive: Bool = false,
        by maker: Maker? = nil, within time: Duration = requestTimeout
    ) async -> CommandReply {
        var request = MerchantRequest(
            merchant: merchant, isLive: isLive,
            requestID: "op_" + Base62.random(14, from: random), claim: .minted(from: random),
            command: .object(command), deadline: loop.now + time)
        request.record(maker, in: cluster.version)
        return await router.perform(request)
    }

    /// A list from its beginning or from behind an object, newest first.
    package func records(
        _ kind: RecordKind, of merchant: MerchantID, isLive: Bool = false,
        after start: IdentifierStem? = nil, count: Int = .max
    ) async -> [MerchantRecord]? {
        var found: [MerchantRecord] = []
        let asker = MerchantAsker(merchant: merchant, isLive: isLive)
        while found.count < count {
            let page = ObjectPage(
                kind: .all(kind), limit: min(100, count - found.count),
                cursor: (found.last?.stem ?? start).map { .after($0) })
            let reply = await router.ask(
                .objects(page), by: asker, deadline: loop.now + Self.requestTimeout)
            guard case .success(let (records, hasMore)?) = reply else { return nil }
            found += records
            guard hasMore, !records.isEmpty else { break }
        }
        return found
    }
}
