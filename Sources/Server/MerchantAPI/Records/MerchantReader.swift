import Environment
package import Payments
package import Primitives
import Records
package import Requests
import Synchronization

/// Reads one caller's objects from their shard, until the deadline of its request. Loop only.
package struct MerchantReader: Sendable {
    let service: MerchantService
    let caller: Caller
    let deadline: MonotonicInstant
    /// Nil where the request is certain to reach the shard.
    var keyCheck: KeyCheck?

    /// Notes that the shard has seen the caller's key, as it does with any query.
    final class KeyCheck: Sendable {
        fileprivate let isDone = Atomic(false)
    }

    var viewer: Viewer { caller.viewer }
    package var clusterVersion: ClusterVersion { service.gateway.clusterVersion }

    package func ask<Reply>(_ query: ShardQuery<Reply>) async throws(APIError) -> Reply {
        guard service.loop.now < deadline else { throw .unavailable }
        let asker = caller.asker(in: clusterVersion)
        switch await service.gateway.ask(query, by: asker, deadline: deadline) {
        case .failure(let failure): throw await service.error(failure, of: caller, key: nil)
        case .success(let reply):
            keyCheck?.isDone.store(true, ordering: .relaxed)
            return reply
        }
    }

    /// Refuses an ended key after a handler that has asked nothing: the node's cache and its file
    /// do not know of a revocation or a closing. Such an answer has no stored data, and so does not
    /// fail with the shard.
    func confirmKey() async throws(APIError) {
        let asker = caller.asker(in: clusterVersion)
        guard keyCheck?.isDone.load(ordering: .relaxed) == false, asker.keyDigest != nil,
            case .failure(.keyEnded) = await service.gateway.ask(
                .account, by: asker, deadline: deadline)
        else { return }
        throw await service.error(.keyEnded, of: caller, key: nil)
    }

    /// Sends a query that older nodes cannot read.
    package func ask<Reply>(
        _ query: ShardQuery<Reply>, requiring feature: ClusterFeature
    ) async throws(APIError) -> Reply {
        guard clusterVersion.supports(feature) else { throw .beingUpdated }
        return try await ask(query)
    }

    /// Sends queries concurrently. The replies are in the order of their arrival.
    package func ask<Reply>(all queries: [ShardQuery<Reply>]) async -> [Result<
        Reply, GatewayFailure
    >] {
        await ObjectFetch<Reply>(loop: service.loop, gateway: service.gateway).run(
            queries, by: caller.asker(in: clusterVersion), deadline: deadline)
    }

    package func payment(_ id: PaymentID) async throws(APIError) -> Payment? {
        try await ask(.payment(id))
    }

    func parts(
        _ page: PartPage, _ kind: String
    ) async throws(APIError) -> ([PaymentPart], hasMore: Bool) {
        guard let (parts, hasMore) = try await ask(.parts(page), requiring: .records) else {
            throw .noSuchCursor(kind, isBefore: page.isBefore)
        }
        return (parts, hasMore)
    }

    func answer(
        showing record: MerchantRecord, _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        let whole = try await bringReferences(of: [record], to: expansion)
        return Answer(for: viewer) { $0.record(record, whole) }
    }

    func answer(
        listing records: [MerchantRecord], url: String, hasMore: Bool, _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        let whole = try await bringReferences(of: records, to: expansion["data"] ?? .none)
        return Answer(for: viewer, list: records, url: url, hasMore: hasMore) {
            $0.record($1, whole)
        }
    }

    func list(
        _ page: ObjectPage, url: String, _ kind: String,
        _ expansion: Expansion = .none
    ) async throws(APIError) -> Answer {
        guard let (records, hasMore) = try await ask(.objects(page), requiring: .records) else {
            throw .noSuchCursor(kind, isBefore: page.isBefore)
        }
        return try await answer(listing: records, url: url, hasMore: hasMore, expansion)
    }
}

/// Fetches several objects concurrently: a page has up to a hundred payments, and their shard may
/// be far away.
private actor ObjectFetch<Reply: Sendable>: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let gateway: any MerchantGateway
    private var replies: [Result<Reply, GatewayFailure>] = []

    init(loop: any NodeLoop, gateway: any MerchantGateway) {
        self.loop = loop
        self.gateway = gateway
    }

    /// The replies, in the order of their arrival.
    func run(
        _ queries: [ShardQuery<Reply>], by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> [Result<Reply, GatewayFailure>] {
        await loop.suspend { resumption in
            for query in queries {
                loop.spawn {
                    let reply = await gateway.ask(query, by: asker, deadline: deadline)
                    replies.append(reply)
                    if replies.count == queries.count { resumption.resume() }
                }
            }
        }
        return replies
    }
}
