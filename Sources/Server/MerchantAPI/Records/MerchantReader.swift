import Environment
import Payments
import Primitives
import Requests
import Synchronization

/// Reads one caller's objects from their shard, until the deadline of its request. Loop only.
struct MerchantReader: Sendable {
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
    var clusterVersion: ClusterVersion { service.gateway.clusterVersion }

    func ask(_ query: MerchantQuery) async throws(APIError) -> QueryReply {
        guard service.loop.now < deadline else { throw .unavailable }
        let reply = await service.gateway.answer(
            query, by: caller.asker(in: clusterVersion), deadline: deadline)
        if case .failure(let failure) = reply {
            throw await service.error(failure, of: caller, key: nil)
        }
        keyCheck?.isDone.store(true, ordering: .relaxed)
        return reply
    }

    /// Refuses an ended key after a handler that has asked nothing: the node's cache and its file
    /// do not know of a revocation or a closing. Such an answer has no stored data, and so does not
    /// fail with the shard.
    func confirmKey() async throws(APIError) {
        let asker = caller.asker(in: clusterVersion)
        guard keyCheck?.isDone.load(ordering: .relaxed) == false, asker.keyDigest != nil,
            case .failure(.keyEnded) = await service.gateway.answer(
                .account, by: asker, deadline: deadline)
        else { return }
        throw await service.error(.keyEnded, of: caller, key: nil)
    }

    /// Sends a query that older nodes cannot read.
    func ask(
        _ query: MerchantQuery, requiring feature: ClusterFeature
    ) async throws(APIError) -> QueryReply {
        guard clusterVersion.supports(feature) else { throw .beingUpdated }
        return try await ask(query)
    }

    /// Sends queries concurrently. The replies are in the order of their arrival.
    func ask(all queries: [MerchantQuery]) async -> [QueryReply] {
        await ObjectFetch(loop: service.loop, gateway: service.gateway).run(
            queries, by: caller.asker(in: clusterVersion), deadline: deadline)
    }

    func payment(_ id: PaymentID) async throws(APIError) -> Payment? {
        guard case .payment(let payment) = try await ask(.payment(id)) else {
            preconditionFailure("the gateway answered a question about \(id) with something else")
        }
        return payment
    }

    func parts(
        _ page: PartPage, _ kind: String
    ) async throws(APIError) -> ([PaymentPart], hasMore: Bool) {
        switch try await ask(.parts(page), requiring: .records) {
        case .parts(let parts, let hasMore): return (parts, hasMore)
        case .noSuchObject: throw .noSuchCursor(kind, isBefore: page.isBefore)
        default: throw .unavailable
        }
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
        switch try await ask(.objects(page), requiring: .records) {
        case .objects(let records, let hasMore):
            return try await answer(listing: records, url: url, hasMore: hasMore, expansion)
        case .noSuchObject:
            throw .noSuchCursor(kind, isBefore: page.isBefore)
        default: throw .unavailable
        }
    }
}

/// Fetches several objects concurrently: a page has up to a hundred payments, and their shard may
/// be far away.
private actor ObjectFetch: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let gateway: any MerchantGateway
    private var replies: [QueryReply] = []

    init(loop: any NodeLoop, gateway: any MerchantGateway) {
        self.loop = loop
        self.gateway = gateway
    }

    /// The replies, in the order of their arrival.
    func run(
        _ queries: [MerchantQuery], by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> [QueryReply] {
        await loop.suspend { resumption in
            for query in queries {
                loop.spawn {
                    let reply = await gateway.answer(query, by: asker, deadline: deadline)
                    replies.append(reply)
                    if replies.count == queries.count { resumption.resume() }
                }
            }
        }
        return replies
    }
}
