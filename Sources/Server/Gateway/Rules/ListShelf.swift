package import Payments
package import Primitives
package import Records

/// The value lists of a merchant in one mode.
package struct ListShelf: Sendable {
    package let owner: MerchantMode
    package private(set) var lists: [ListedValues] = []

    package init(of owner: MerchantMode) { self.owner = owner }

    package var itemCount: Int { lists.reduce(0) { $0 + $1.items.count } }

    /// Takes the present version of a list or an item.
    package mutating func put(_ record: MerchantRecord) {
        if case .listItem(let item) = record, let place = place(of: item.list) {
            lists[place].put(item)
        }
        guard case .valueList(let list) = record else { return }
        switch (place(of: list.id), record.isDeleted) {
        case (let place?, true): lists.remove(at: place)
        case (let place?, false): lists[place].list = list
        case (nil, false): lists.append(ListedValues(list))
        case (nil, true): break
        }
    }

    private func place(of id: ValueListID) -> Int? { lists.firstIndex { $0.list.id == id } }

    /// The record in its next version.
    ///
    /// - Parameters:
    ///   - used: the aliases in the merchant's rules.
    ///   - stem: for a new record.
    package func decide(
        _ change: ValueListChange, used: Set<String>, stem: IdentifierStem, at now: Timestamp
    ) throws(RuleRefusal) -> MerchantRecord {
        func renamed(_ old: ValueList, _ new: ValueList) throws(RuleRefusal) -> MerchantRecord {
            guard old.alias != new.alias else { return .valueList(new) }
            guard !used.contains(old.alias) else { throw .listInUse }
            guard lists[alias: new.alias] == nil else { throw .aliasTaken }
            return .valueList(new)
        }
        switch change {
        case .create(let type, let update):
            guard lists.count < ValueList.countMax else { throw .listsExhausted }
            let list = ValueList(
                id: ValueListID(stem: stem), owner: owner, created: now, itemType: type)
            return try renamed(list, list.applying(update))
        case .update(let id, let update):
            guard let list = lists[id: id]?.list else { throw .noSuchList }
            return try renamed(list, list.applying(update))
        case .delete(let id):
            guard let list = lists[id: id]?.list else { throw .noSuchList }
            return try renamed(list, list.deleted)
        case .add(let value, let id):
            guard let values = lists[id: id] else { throw .noSuchParent }
            guard values.list.itemType.flaw(of: value) == nil else { throw .unfitValue }
            guard values.item(for: value) == nil else { throw .valueListed }
            guard itemCount < ListItem.countMax else { throw .listsExhausted }
            return .listItem(
                ListItem(id: ListItemID(stem: stem), of: values.list, created: now, value: value))
        case .remove(let id):
            for values in lists {
                guard let place = values.items.firstIndex(where: { $0.id == id }) else { continue }
                return .listItem(values.items[place].deleted)
            }
            throw .noSuchItem
        }
    }

    /// - Parameter cursor: the record of the page's cursor, which may be deleted: scripts delete
    ///   while they page.
    package func answer(_ page: ValueListPage, beyond cursor: MerchantRecord?) -> QueryReply {
        let start = cursor.flatMap { record in record.stem.map { (record.created, $0) } }
        func wants(_ created: Timestamp, _ stem: IdentifierStem) -> Bool {
            if let start, page.isBefore ? (created, stem) <= start : (created, stem) >= start {
                return false
            }
            return created.seconds >= page.createdFrom ?? .min
                && created.seconds <= page.createdThrough ?? .max
        }
        var found: [MerchantRecord] = []
        switch page.kind {
        case .lists(let alias, let value):
            let holders = lists.filter { values in value.map { values.item(for: $0) != nil } ?? true
            }
            found = holders.map(\.list)
                .filter { $0.alias == alias ?? $0.alias && wants($0.created, $0.id.stem) }
                .sorted { ($0.created, $0.id.stem) > ($1.created, $1.id.stem) }
                .map { .valueList($0) }
        case .matches(let id, let values):
            found = values.compactMap { lists[id: id]?.item(for: $0) }.map { .listItem($0) }
        case .items(let id, let text):
            guard let values = lists[id: id] else { return .noSuchObject }
            let part = Array((text ?? "").lowercased().utf8)
            var place = start.map { values.count(newerThan: $0, $1) - (page.isBefore ? 1 : 0) } ?? 0
            while values.items.indices.contains(place), found.count <= page.limit {
                let item = values.items[place]
                place += page.isBefore ? -1 : 1
                guard wants(item.created, item.id.stem), item.includes(part) else { continue }
                found.append(.listItem(item))
            }
            if page.isBefore { found.reverse() }
        }
        let (records, hasMore) = page.trim(found)
        return .objects(records, hasMore: hasMore)
    }
}

extension ListItem {
    fileprivate func includes(_ part: [UInt8]) -> Bool {
        guard !part.isEmpty else { return true }
        let text = Array(value.lowercased().utf8)
        return text.indices.dropLast(part.count - 1).contains {
            text[$0] == part[0] && text[$0...].starts(with: part)
        }
    }
}
