import Gateway
import Payments
import Primitives
import Records
import Testing

/// A shelf that takes each change that it decides.
struct ShopLists {
    var shelf = ListShelf(of: MerchantMode(merchant: Samples.merchant, isLive: false))
    private var count = 0

    @discardableResult
    mutating func apply(_ change: ValueListChange) throws -> MerchantRecord {
        count += 1
        // Pairs of records share a millisecond.
        let record = try shelf.decide(
            change, used: [], stem: IdentifierStem("000\(10_000_000_000_000 + count)")!,
            at: Samples.now.advanced(byMilliseconds: Int64(count / 2)))
        shelf.put(try MerchantRecord(encoded: record.encoded))
        return record
    }

    mutating func create(_ alias: String, _ type: ValueList.ItemType) throws -> ValueListID {
        ValueListID(stem: try apply(.create(type, ValueListUpdate(alias: alias, name: ""))).stem!)
    }

    @discardableResult
    mutating func add(_ value: String, to list: ValueListID) throws -> MerchantRecord {
        try apply(.add(value, to: list))
    }
}

@Suite struct ValueListTests {
    @Test(
        "values are compared by their list's type",
        arguments: [
            (ValueList.ItemType.string, "Élan", "éLAN", true), (.exactString, "a", "A", false),
            (.email, "Eve@x.example", "eve@X.example", true), (.country, "nz", "NZ", true),
            (.address, "2001:db8::1", "2001:DB8:0::1", true),
            (.card, "abcdefghijklmnop", "ABCDEFGHIJKLMNOP", false),
            (.address, "192.0.2.1", "::ffff:192.0.2.1", true),
        ])
    func comparison(type: ValueList.ItemType, value: String, other: String, isSame: Bool) throws {
        var lists = ShopLists()
        let list = try lists.create("a", type)
        try lists.add(value, to: list)
        #expect((lists.shelf.lists[0].item(for: other) != nil) == isSame)
        #expect(throws: RuleRefusal.valueListed) { try lists.add(value, to: list) }
    }

    @Test("pages go both ways from every item, also from a deleted one")
    func paging() throws {
        var lists = ShopLists()
        let list = try lists.create("a", .string)
        let all = Array(try (0..<9).map { try lists.add("v\($0)", to: list) }.reversed())
        try lists.apply(.remove(ListItemID(stem: all[4].stem!)))
        for (place, cursor) in all.enumerated() {
            for isBefore in [false, true] {
                let page = ValueListPage(
                    kind: .items(of: list, including: "V"), limit: 3,
                    cursor: isBefore ? .before(cursor.stem!) : .after(cursor.stem!))
                let side = (isBefore ? all[..<place] : all[(place + 1)...]).filter { $0 != all[4] }
                guard case .objects(let found, let more) = lists.shelf.answer(page, beyond: cursor)
                else { throw RuleRefusal.noSuchList }
                #expect(found == Array(isBefore ? side.suffix(3) : side.prefix(3)))
                #expect(more == (side.count > 3))
            }
        }
    }

    @Test("lists and items are bounded", .tags(.long))
    func bounds() throws {
        var lists = ShopLists()
        let ids = try (0..<ValueList.countMax).map { try lists.create("l\($0)", .exactString) }
        #expect(throws: RuleRefusal.listsExhausted) { try lists.create("more", .string) }
        for number in 0..<ListItem.countMax { try lists.add("\(number)", to: ids[number % 100]) }
        #expect(throws: RuleRefusal.listsExhausted) { try lists.add("more", to: ids[0]) }
        try lists.apply(.delete(ids[1]))
        try lists.add("more", to: ids[0])
    }
}
