package import Cluster
package import Environment
package import Payments
package import Primitives
package import Records

/// A shard's work beside its payments, such as webhooks or retention. `Node` lists the services.
///
/// A service lives as long as the `ShardGateway` that it is made with, which is its context: the
/// replica, the clock, proposals and commands. A change of leader and a split end all services,
/// and the next gateway makes new ones.
///
///     made ─▶ begin ─▶ the gateway recovers its payments ─▶ open ─▶ … ─▶ end
///
/// Calls go in the list's order, and `end` in reverse. Every default does nothing.
package protocol ShardService: LoopActor {
    /// Loads state that the first entry needs. A restored shard calls it while it is closed, and
    /// again when it opens.
    func begin() async
    /// Starts background work. Never called in a restored shard that is closed, or in a split's
    /// child without slots. Commands wait for it.
    func open() async
    nonisolated func end()

    /// Observes every entry that the gateway has committed, so it must not allocate for payments.
    nonisolated func committed(_ events: [ShardEvent])
    /// The reason against the new version of a record that a merchant's command would commit.
    func refusal(of record: MerchantRecord) async -> Refusal?
    /// Where a fact may go if its entry is too large; nil if it has to stay.
    func side(of fact: ShardEvent, among facts: [ShardEvent]) async -> EntryParts.Side?
    /// Commits a command that the gateway does not decide itself; nil for another service's.
    func perform(_ command: MoneyCommand, _ request: MerchantRequest, _ key: KeyFacts) async
        -> CommandReply?

    /// The kinds of records whose due times go to `perform(due:)`.
    nonisolated var dueKinds: [RecordKind] { get }
    /// Decides on the record's newest state, which may be gone or no longer due.
    /// A record that stays due is retried with a backoff.
    func perform(due id: RecordID) async
    func perform(due id: PaymentID) async
    /// Looks for work that has no due time. Called only while the cluster's time is known.
    func doChores() async
    /// The real time at which the chores may find work without a further entry. Nil lets the shard
    /// rest until the next day begins, by the real clock or the test clock.
    func nextWork() async -> Timestamp?
    /// Checks state outside the shard at every tick, also while the shard rests.
    nonisolated func tick()
    func testClockMoved() async
    /// Work was set aside, paused or released.
    func asideListChanged() async

    /// Starts nothing that the next gateway would repeat, as a split is about to end this one.
    func pause() async
    /// Commits the progress that a paused service has only in memory.
    func flush() async
    func resume() async

    /// Removes the service's copies of an owner's data, as a person is being erased. False when the
    /// term ends before.
    func eraseCopies(of owner: MerchantMode) async -> Bool
    func addBacklog(to backlog: inout GatewayBacklog) async
}

extension ShardService {
    package func begin() async {}
    package func open() async {}
    package nonisolated func end() {}
    package nonisolated func committed(_ events: [ShardEvent]) {}
    package func refusal(of record: MerchantRecord) async -> Refusal? { nil }
    package func side(of fact: ShardEvent, among facts: [ShardEvent]) async -> EntryParts.Side? {
        nil
    }
    package func perform(_ command: MoneyCommand, _ request: MerchantRequest, _ key: KeyFacts)
        async -> CommandReply?
    { nil }
    package nonisolated var dueKinds: [RecordKind] { [] }
    package func perform(due id: RecordID) async {}
    package func perform(due id: PaymentID) async {}
    package func doChores() async {}
    package func nextWork() async -> Timestamp? { nil }
    package nonisolated func tick() {}
    package func testClockMoved() async {}
    package func asideListChanged() async {}
    package func pause() async {}
    package func flush() async {}
    package func resume() async {}
    package func eraseCopies(of owner: MerchantMode) async -> Bool { true }
    package func addBacklog(to backlog: inout GatewayBacklog) async {}
}

/// Work for a shard that outlasts its gateways, on every node: followers keep the log for the
/// archive, and a split replaces the gateway. Loop only.
package protocol ReplicaService: Sendable {
    func start() async
    /// Called for every entry, so it must be cheap.
    func entryApplied()
    /// The leader or the topology has changed, or a gateway has begun.
    func shardChanged()
}

/// The node's list of services.
package protocol ServiceSource: Sendable {
    func services(of gateway: ShardGateway) -> [any ShardService]
    func replicaServices(of shard: MerchantShard) -> [any ReplicaService]
    /// Answers a query after a read barrier. Most queries need no gateway, and do not wait for one.
    func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, from replica: Replica<GatewayMachine>,
        _ gateway: ShardGateway?, deadline: MonotonicInstant
    ) async -> QueryReply
}
