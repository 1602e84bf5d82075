package import StateStore

/// Puts a page of a listing together from stored pages and the newer states in memory. A value.
///
/// Rows that have left the list since they were stored take up space in a stored page. Newer states
/// from beyond that page must not fill it, as stored rows may come before them.
package struct ListedPage<Aggregate> {
    package typealias Found = (aggregate: Aggregate, row: AggregateRow)

    private let query: AggregateQuery
    private var found: [Found] = []
    private var readCount = 0
    /// The stored page that it needs; nil when it is whole.
    package private(set) var nextRead: AggregateQuery?

    /// Passes more rows than wait for the store. A split may hide all of an owner's, for a while.
    private static var readCountMax: Int { 128 }

    package init(_ query: AggregateQuery) { (self.query, nextRead) = (query, query) }

    private var goesToNewer: Bool { if case .before = query.cursor { true } else { false } }

    /// - Parameters:
    ///   - present: the newest states in the range of `nextRead`, of stored rows and of others.
    ///   - stored: the page as the store has returned it.
    package mutating func take(_ present: [Found], stored: [AggregateRow]) {
        guard let read = nextRead.take() else { return }
        // A row that has moved between two reads counts at its first place.
        let known = Set(found.map(\.row.key))
        let new = known.isEmpty ? present : present.filter { !known.contains($0.row.key) }
        guard stored.count == read.limit, let end = goesToNewer ? stored.first : stored.last else {
            return found += new
        }
        found += new.filter {
            goesToNewer ? !$0.row.isNewer(than: end) : !end.isNewer(than: $0.row)
        }
        readCount += 1
        guard found.count < query.limit, readCount < Self.readCountMax else { return }
        let position = ListPosition(created: end.created, id: end.key.id)
        nextRead = read.with(
            cursor: goesToNewer ? .before(position) : .after(position), limit: 2 * read.limit)
    }

    /// Newest first.
    package var aggregates: [Aggregate] {
        // Thousands may wait for the store: their places are sorted, not they.
        let order = found.indices.sorted { found[$0].row.isNewer(than: found[$1].row) }
        let places = goesToNewer ? order.suffix(query.limit) : order.prefix(query.limit)
        return places.map { found[$0].aggregate }
    }
}

extension AggregateRow {
    fileprivate func isNewer(than other: AggregateRow) -> Bool {
        created != other.created ? created > other.created : key.name > other.key.name
    }
}

extension AggregateQuery {
    /// True when a row that is not stored yet belongs to the page's range.
    package func contains(_ row: AggregateRow) -> Bool {
        if row.owner != owner { return false }
        if let createdFrom, row.created < createdFrom { return false }
        if let createdThrough, row.created > createdThrough { return false }
        let place = (row.created, row.key.name)
        switch cursor {
        case .after(let position): return place < (position.created, AggregateName(position.id))
        case .before(let position): return place > (position.created, AggregateName(position.id))
        case nil: return true
        }
    }

    fileprivate func with(cursor: ListCursor, limit: Int) -> AggregateQuery {
        AggregateQuery(
            group: group, kind: kind, owner: owner, cursor: cursor, createdFrom: createdFrom,
            createdThrough: createdThrough, limit: limit)
    }
}
