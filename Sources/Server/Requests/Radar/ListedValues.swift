package import Payments
package import Primitives
package import Records
package import Rules

/// A value list with its items.
package struct ListedValues: Sendable {
    package var list: ValueList
    /// The newest first.
    package private(set) var items: [ListItem] = []
    /// The time of each value's item, which leads to it.
    private var places: [String: (created: Timestamp, id: ListItemID)] = [:]

    package init(_ list: ValueList) { self.list = list }

    package func item(for value: String) -> ListItem? {
        guard let key = list.itemType.key(of: value), let (created, id) = places[key] else {
            return nil
        }
        return items[count(newerThan: created, id.stem)]
    }

    /// Takes an item's present version, also twice.
    package mutating func put(_ item: ListItem) {
        let place = count(newerThan: item.created, item.id.stem)
        if place < items.count, items[place].id == item.id,
            let key = list.itemType.key(of: items.remove(at: place).value),
            places[key]?.id == item.id
        {
            places[key] = nil
        }
        guard let key = list.itemType.key(of: item.value) else { return }
        items.insert(item, at: place)
        places[key] = (item.created, item.id)
    }

    package func count(newerThan created: Timestamp, _ stem: IdentifierStem) -> Int {
        var (low, high) = (0, items.count)
        while low < high {
            let middle = (low + high) / 2
            if (items[middle].created, items[middle].id.stem) > (created, stem) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return low
    }
}

extension [ListedValues] {
    package subscript(alias alias: String) -> ListedValues? { first { $0.list.alias == alias } }
    package subscript(id id: ValueListID) -> ListedValues? { first { $0.list.id == id } }

    /// The reason why a condition cannot work with these lists.
    package func refusal(of condition: Condition) -> RuleRefusal? {
        for use in condition.lists {
            guard let type = self[alias: use.alias]?.list.itemType else { return .noSuchAlias }
            if let attribute = use.attribute, !type.fits(RuleAttributes.name(of: attribute)) {
                return .otherItemType
            }
        }
        return nil
    }
}

extension ValueList.ItemType {
    /// The form in which values are compared; nil for a text that is no value of this type.
    package func key(of value: String) -> String? {
        guard (1...ListItem.byteCountMax).contains(value.utf8.count) else { return nil }
        switch self {
        case .string: return value.lowercased()
        case .exactString, .card, .debitAccount: return value
        case .country: return Country(code: value.uppercased())?.code
        case .email: return value.dropFirst().dropLast().contains("@") ? value.lowercased() : nil
        case .address: return PayerAddress(value)?.bytes.map { String($0) }.joined(separator: ".")
        case .customer:
            // An imported id has 14 characters or more behind its prefix.
            let body = value.utf8.dropFirst(CustomerKind.prefix.utf8.count)
            let isID = body.count >= 14 && body.allSatisfy { Base62.value(of: $0) != nil }
            return isID && value.hasPrefix(CustomerKind.prefix) ? value : nil
        }
    }

    fileprivate func fits(_ attribute: String) -> Bool {
        switch self {
        case .string, .exactString: true
        case .country: attribute.hasSuffix("_country")
        case .customer: attribute == "customer"
        case .email, .address, .card, .debitAccount: attribute == name
        }
    }
}
