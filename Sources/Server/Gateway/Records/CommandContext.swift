package import Cluster
import Environment
package import Payments
package import Primitives
package import Records
import StateStore

/// The shard, the merchant and the caller of a command. Loop only.
package struct CommandContext: Sendable {
    package let shard: ShardGateway
    package let owner: MerchantMode
    /// Nil for the shard's own work.
    package private(set) var key: KeyFacts?
    /// Nil for work that must not be lost: it waits for lanes and for the log without a bound.
    package private(set) var deadline: MonotonicInstant?
    private var keyDigest: [UInt8]?
    /// The caller as the asking node has named it.
    package private(set) var namedMaker: Maker?
    private var heldLanes: [Lane] = []

    /// For the shard's own work.
    package init(_ shard: ShardGateway, of owner: MerchantMode) {
        (self.shard, self.owner) = (shard, owner)
    }

    init(_ shard: ShardGateway, _ request: MerchantRequest, _ key: KeyFacts) {
        self.init(shard, of: request.owner)
        (self.key, deadline) = (key, request.deadline)
        (keyDigest, namedMaker) = (request.keyDigest, request.maker)
    }

    package var replica: Replica<GatewayMachine> { shard.replica }
    package var merchant: MerchantID { owner.merchant }
    /// The same caller, for a step that must not be lost.
    package var withoutDeadline: CommandContext {
        var context = self
        context.deadline = nil
        return context
    }

    package func newStem() -> IdentifierStem { shard.newStem(in: merchant.stem.slot) }

    /// Whether a command that is being decided has these lanes.
    package func holds(_ lanes: [Lane]) -> Bool { lanes.allSatisfy(heldLanes.contains) }

    // MARK: Committing

    /// Decides a command in its lanes, and commits the result.
    package func commit(_ command: some RecordCommand) async -> CommandReply {
        guard
            let lanes = await shard.lanes.take(
                mayRefuse: deadline != nil, { await command.lanes(in: self) })
        else { return .failure(.overloaded) }
        let result: Result<CommandReply, Refusal>
        do { result = .success(try await commit(command, holding: lanes)) } catch {
            result = .failure(error)
        }
        shard.lanes.leave(lanes)
        for case .payment(let id) in lanes { await shard.transaction(id).catchUp() }
        switch result {
        case .success(let reply): return reply
        // The node does not know its rule packs yet.
        case .failure(.noLinkAvailable): return .failure(.unavailable)
        case .failure(let refusal): return await refuse(refusal)
        }
    }

    private func commit(
        _ command: some RecordCommand, holding lanes: [Lane]
    ) async throws(Refusal) -> CommandReply {
        if let deadline {
            guard shard.loop.now < deadline else { return .failure(.lockTimeout) }
            // The account may have been closed, or the app disconnected, during the wait.
            if let keyDigest, await !shard.accepts(keyDigest, of: owner) {
                return .failure(.keyEnded)
            }
        }
        var (facts, shown): ([ShardEvent], MerchantRecord)
        var holder = self
        holder.heldLanes = lanes
        switch try await command.decide(in: holder) {
        case .reply(let reply): return reply
        case .begin(let decided, let record): (facts, shown) = (decided, record.withoutSecrets)
        case .commit(let decided, let record):
            (facts, shown) = (decided, record.withoutSecrets)
            if let key { facts.append(.keyCompleted(key, .record(shown), payment: nil)) }
        }
        if deadline != nil, let refusal = await replica.cardNumberRefusal(of: facts) {
            throw refusal
        }
        facts = await shard.tryingNewDefault(facts)
        shard.requireLanes(of: facts, among: lanes)
        if facts.isEmpty, key == nil { return .showing(shown) }
        let isCommitted =
            deadline == nil ? await shard.proposeCertainly(facts) : await shard.propose(facts)
        return isCommitted ? .showing(shown) : .failure(.unavailable)
    }

    /// Stores a rejection under the caller's key, and returns it.
    func refuse(_ refusal: Refusal) async -> CommandReply {
        guard let key else { return .outcome(.refused(refusal, nil), replayOf: nil) }
        return await shard.complete(key, with: refusal)
    }

    // MARK: The owner's records

    func customer(_ id: CustomerID) async -> Customer? {
        await replica.customer(id).flatMap { $0.header.owner == owner ? $0 : nil }
    }

    /// Refuses a customer that the owner lacks, or has deleted.
    package func requireCustomer(_ id: CustomerID?) async throws(Refusal) {
        if let id, await !has(id) { throw .noSuch(.customer, id.stem) }
    }

    /// Whether the owner has the customer, undeleted. Payments ask, so it is read without copies.
    func has(_ id: CustomerID) async -> Bool {
        let key = AggregateKey.record(RecordID(.customer, id.stem), in: shard.group)
        return isOwnCustomer(await replica.fetch(key))
    }

    @inline(never)
    private func isOwnCustomer(_ found: GatewayAggregate?) -> Bool {
        guard case .record(.customer(let customer))? = found else { return false }
        return customer.header.owner == owner && customer.details != nil
    }

    package func method(_ id: PaymentMethodID) async -> PaymentMethod? {
        await replica.method(id).flatMap { owns($0.merchant, $0.isLive) ? $0 : nil }
    }

    func payment(_ id: PaymentID) async -> Payment? {
        guard let payment = await replica.payment(id), owns(payment.merchant, payment.isLive)
        else { return nil }
        return payment
    }

    private func owns(_ merchant: MerchantID, _ isLive: Bool) -> Bool {
        merchant == owner.merchant && isLive == owner.isLive
    }

    // MARK: Apps

    /// Nil unless the caller is an app.
    var app: AppView? { AppView(ofCaller: keyDigest, in: replica) }

    /// The asking node may be the last to hear of the version, and must not hide an app.
    func maker() async -> Maker? {
        if let namedMaker { return namedMaker }
        guard shard.host.clusterVersion.supports(.makers), let app else { return nil }
        let grant: OAuthGrant? = await replica.stored(app.grant.stem)
        return grant.map { .app($0.client) }
    }

    func hides(_ record: MerchantRecord) async -> Bool { await app?.shows(record) == false }
}
