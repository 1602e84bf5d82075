import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// The refunds or disputes of a period, from the lists of all merchants of a shard. Loop only.
struct PlacePages {
    private let shard: ShardGateway
    private let kind: AggregateKind
    /// In milliseconds, both inclusive.
    private let period: (first: Int64, last: Int64)
    /// The lists that are left, the present one last.
    private var lists: [String] = []
    private var cursor: ListCursor?
    /// Payouts are chores of the same round, so all pages together wait only so long.
    private let waitEnd: MonotonicInstant

    /// Each of them has its payment read.
    private static let pageCount = 128

    init(
        _ kind: AggregateKind, isLive: Bool, from first: Int64, through last: Int64,
        in shard: ShardGateway
    ) async {
        (self.shard, self.kind, period) = (shard, kind, (first, last))
        waitEnd = shard.loop.now + .seconds(5)
        guard first <= last else { return }
        // Each merchant with a refund or a dispute has had its event.
        var feeds = shard.replica.keyedPortions(.feed) { keys, _ in keys.map(\.id) }
        while let ids = await feeds.next() {
            for id in ids where id.hasSuffix(":live") == isLive {
                guard let stem = IdentifierStem(beginning: id) else { continue }
                lists.append(objectOwner(MerchantID(stem: stem), isLive: isLive))
            }
        }
    }

    /// Nil at the end; pages may be empty before.
    mutating func next() async -> [PaymentIndexEntry]? {
        guard let list = lists.last else { return nil }
        let query = AggregateQuery(
            group: shard.group, kind: kind, owner: list, cursor: cursor, createdFrom: period.first,
            createdThrough: period.last, limit: shard.options.bounds.page(Self.pageCount))
        var places: [PaymentIndexEntry] = []
        for case .place(let place) in await shard.replica.list(query) { places.append(place) }
        if places.count == query.limit, let end = places.last {
            let id = PartID(payment: end.payment, number: end.number).text(prefix: "")
            cursor = .after(ListPosition(created: end.created.milliseconds, id: id))
        } else {
            lists.removeLast()
            cursor = nil
        }
        let stepCount = WorkBudget.steps(forRows: places.count)
        await shard.budget.spend(stepCount, for: WorkParty("deadlines"), until: waitEnd)
        return places
    }
}
