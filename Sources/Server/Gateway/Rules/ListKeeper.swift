import Cluster
import Environment
package import Payments
package import Primitives
import Records
import StateStore

/// Keeps the value lists of a term's merchants in memory, so that a rule reads no disk.
package actor ListKeeper: LoopActor {
    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let replica: Replica<GatewayMachine>
    private var shelves: [MerchantMode: (shelf: ListShelf, lastUse: Int)] = [:]
    /// The records that were committed while their shelf is read.
    private var arrivals: [MerchantMode: [MerchantRecord]] = [:]
    private var useCount = 0

    /// Items of all shelves, at some 250 bytes each. A shelf counts as a hundred more.
    private static let weightMax = 500_000

    init(_ replica: Replica<GatewayMachine>) {
        self.replica = replica
        loop = replica.host.loop
    }

    /// Waits for the first reading: a payment must not pass a list that is still on the disk.
    func shelf(of owner: MerchantMode) async -> ListShelf {
        while arrivals[owner] != nil { await loop.sleep(for: .milliseconds(1)) }
        useCount += 1
        shelves[owner]?.lastUse = useCount
        if let known = shelves[owner] { return known.shelf }
        arrivals[owner] = []
        var shelf = ListShelf(of: owner)
        await read(.valueList, into: &shelf)
        if !shelf.lists.isEmpty { await read(.listItem, into: &shelf) }
        for record in arrivals.removeValue(forKey: owner) ?? [] { shelf.put(record) }
        evict()
        useCount += 1
        shelves[owner] = (shelf, useCount)
        return shelf
    }

    private func evict() {
        var weight = shelves.values.reduce(0) { $0 + $1.shelf.itemCount + 100 }
        while weight > Self.weightMax, let old = shelves.values.min(by: { $0.lastUse < $1.lastUse })
        {
            weight -= old.shelf.itemCount + 100
            shelves[old.shelf.owner] = nil
        }
    }

    private func read(_ kind: RecordKind, into shelf: inout ListShelf) async {
        let (owner, limit) = (shelf.owner, AggregateQuery.limitMax)
        var last: ListPosition?
        repeat {
            let start = last
            let query = AggregateQuery(
                group: replica.group, kind: AggregateKind(kind), owner: owner.listText,
                cursor: start.map { .after($0) }, createdFrom: nil, createdThrough: nil,
                limit: limit)
            // Deleted records keep their places, so that a short page is the last.
            let page = await replica.list(query, unwritten: { $0.record?.owner == owner }) { all in
                let placed = all.compactMap(\.record).map { (place: $0.listPosition, record: $0) }
                let older = placed.filter { one in start.map { one.place < $0 } ?? true }
                return Array(older.sorted { $0.place > $1.place }.prefix(limit))
            }
            for one in page ?? [] { shelf.put(one.record) }
            last = page?.count == limit ? page?.last?.place : nil
        } while last != nil
    }

    func committed(_ facts: [ShardEvent]) {
        guard !shelves.isEmpty || !arrivals.isEmpty else { return }
        for fact in facts {
            switch fact {
            case .recordChanged(let record, _), .recordCarried(let record):
                if record.kind == .valueList || record.kind == .listItem { put(record) }
            case .replayed(let entries): for entry in entries { committed(entry.events) }
            case .erased(let rows):
                for key in rows.map({ $0.key(in: replica.group) })
                where key.kind == AggregateKind(RecordKind.listItem) {
                    if let item = replica.aggregate(key)?.record {
                        put(item)
                    } else {
                        shelves = [:]
                    }
                }
            case .removed(let rows):
                let item = AggregateKind(RecordKind.listItem)
                if rows.contains(where: { $0.key(in: replica.group).kind == item }) {
                    shelves = [:]
                }
            default: continue
            }
        }
    }

    private func put(_ record: MerchantRecord) {
        arrivals[record.owner]?.append(record)
        shelves[record.owner]?.shelf.put(record)
        if record.version == 1 { evict() }
    }

    package func answer(_ page: ValueListPage, of owner: MerchantMode) async -> QueryReply {
        var cursor: MerchantRecord?
        if let stem = page.cursor?.position {
            cursor = await replica.record(RecordID(page.kind.recordKind, stem))
            guard cursor?.owner == owner else { return .noSuchObject }
        }
        return await shelf(of: owner).answer(page, beyond: cursor)
    }

    /// The items that name a person by one of these values.
    package func items(with values: Set<PersonalValue>, of owner: MerchantMode) async -> Set<
        IdentifierStem
    > {
        guard replica.host.clusterVersion.supports(.valueLists) else { return [] }
        var found: Set<IdentifierStem> = []
        for list in await shelf(of: owner).lists {
            for value in values where value.namesPerson(in: list.list.itemType) {
                if let item = list.item(for: value.text) { found.insert(item.id.stem) }
            }
        }
        return found
    }
}
