import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Shows a pass the objects that use one of its objects, where it skips rows and so has not met
/// them. It stops once that object is kept. Loop only.
///
///     a card or customer ◀─ session, invoice, subscription ◀─ payment, setup, credit note
struct UserSearch {
    /// It owns this search.
    unowned let pass: RetentionPass
    let shard: ShardGateway
    let index: MentionSearch
    /// The anchors that were searched for the present object.
    private var searched: Set<IdentifierStem> = []
    /// Cards come in the order of their ids, so those of one time follow each other.
    private var lastTime = ""
    private(set) var readCount = 0

    /// The newest payment nearly always keeps its customer.
    private static let pageCounts = (first: 4, later: 128)

    init(_ pass: RetentionPass, _ shard: ShardGateway, _ index: MentionSearch) {
        (self.pass, self.shard, self.index) = (pass, shard, index)
    }

    mutating func markUsers(of object: AgingObject) async {
        (searched, readCount) = ([], 0)
        await mark(object, for: object.erasedBy + [.payments])
    }

    private mutating func mark(_ object: AgingObject, for periods: [DataKind]) async {
        func isOpen() -> Bool { !pass.undecided(periods, of: object).isEmpty && !shard.hasEnded }
        for (place, anchor) in object.anchors.enumerated() {
            guard isOpen(), searched.insert(anchor).inserted else { continue }
            let kind = object.key.kind
            // A handover has its customer's stem.
            if [.customer, AggregateKind(.handover)].contains(kind) || kind == .method && place > 0
            {
                let (customer, owner) = (CustomerID(stem: anchor), object.owner)
                var (cursor, limit) = (ListCursor?.none, Self.pageCounts.first)
                repeat {
                    let page = await index.payments(of: customer, owner, at: cursor, limit: limit)
                    await judge(page.keys, using: object, for: periods)
                    (cursor, limit) = (page.next, Self.pageCounts.later)
                } while cursor != nil && isOpen()
                guard isOpen() else { return }
                await judge(index.rows(of: customer, owner), using: object, for: periods)
            } else if kind == .method, case let time = MentionSearch.time(of: anchor),
                time != lastTime
            {
                // All of them, as they serve the next cards too.
                await judge(index.payments(ofTimes: [time]), using: object, for: nil)
                lastTime = time
            }
            guard isOpen() else { return }
            let partner = object.partner.map { AggregateKey.record($0, in: shard.group) }
            let users = await index.objects(naming: [anchor]) + [partner].compactMap { $0 }
            await judge(users, using: object, for: periods)
        }
    }

    /// - Parameter periods: those that are at stake; nil to judge every user.
    private mutating func judge(
        _ keys: [AggregateKey], using object: AgingObject, for periods: [DataKind]?
    ) async {
        let users = keys.filter { $0 != object.key && AgingObject.marks($0.kind, object.key.kind) }
        readCount += 1
        for part in users.chunks(of: Self.pageCounts.later) {
            readCount += part.count
            let found = await shard.replica.read(part) { rows in
                part.compactMap { key in rows[key].flatMap { AgingObject(key, $0) } }
            }
            for user in found ?? [] {
                let open = pass.undecided(periods ?? [], of: object)
                if periods != nil, open.isEmpty { return }
                let whole = await pass.completed(user)
                await mark(whole, for: open)
                await pass.mark(by: whole)
            }
        }
    }
}
