import Gateway
import Payments
import Primitives
import Records
import Requests
import Testing

/// The values that lists take, from the API and from files.
@Suite struct ListValueTests {
    private static func sample(_ type: ValueList.ItemType) -> String {
        switch type {
        case .string, .exactString: "Köln"
        case .country: "NZ"
        case .email: "o'hara+shop@bücher.example"
        case .address: "192.0.2.1"
        case .customer: "cus_00010000000000001"
        case .card, .debitAccount: "Xt5EWLLDS7FJjR1c"
        }
    }

    @Test(
        "no type takes a value with the signs of a file, and a file loses them",
        arguments: ValueList.ItemType.allCases)
    func signs(type: ValueList.ItemType) throws {
        var lists = ShopLists()
        let (list, value) = (try lists.create("a", type), Self.sample(type))
        var forms = [
            "\u{FEFF}\(value)", "\(value)\u{200B}", "\u{202A}\(value)\u{202C}", "\"\(value)\"",
            "'\(value)'", "“\(value)”", "\(value)\u{A0}",
        ]
        if !type.isFreeText { forms += ["\(value),", "\(value);"] }
        if type == .email { forms += ["Eve <\(value)>", "<\(value)>", "mailto:\(value)"] }
        for form in forms {
            #expect(throws: RuleRefusal.unfitValue, "\(form)") { try lists.add(form, to: list) }
        }
        let file = try ValueFile(forms.joined(separator: "\r\n"), of: type, column: nil)
        #expect(file.values == forms.map { _ in value })
        try lists.add(value, to: list)
    }

    @Test(
        "a value of another form is refused",
        arguments: [
            (ValueList.ItemType.email, "*@example.com"), (.email, "@example.com"),
            (.email, "eve@example.com."), (.email, "a@x.example,b@x.example"),
            (.email, "eve @example.com"), (.email, "'eve@example.com"), (.string, "K\u{FFFD}ln"),
            (.card, "4242"), (.card, "4242424242424242"), (.card, "pm_card_visa"),
            (.debitAccount, "BE68539007547034"), (.address, "192.0.2.0/24"), (.country, "UK"),
        ])
    func forms(type: ValueList.ItemType, value: String) { #expect(type.flaw(of: value) != nil) }

    @Test("an item that an earlier release took stays, and can be removed") func earlier() throws {
        var lists = ShopLists()
        _ = try lists.create("a", .email)
        let id = ListItemID(stem: try #require(IdentifierStem("00020000000000001")))
        let list = lists.shelf.lists[0].list
        lists.shelf.put(.listItem(ListItem(id: id, of: list, created: Samples.now, value: "a@b,")))
        #expect(lists.shelf.itemCount == 1)
        try lists.apply(.remove(id))
        #expect(lists.shelf.itemCount == 0)
    }

    @Test(
        "reads lines, a mail program's recipients, or a column",
        arguments: [
            ("# Blocked\n\na@x.example\r\n b@x.example", nil),
            ("\"Doe, Ann\" <a@x.example>; Bob <b@x.example>", nil),
            ("Export\n\nname;E-Mail\n\"A;\nA\";a@x.example\nC;\nB;b@x.example;", "e-mail"),
            ("email\ta\na@x.example\t1,5\nemail\ta\nb@x.example", "email"),
        ] as [(String, String?)])
    func layouts(text: String, column: String?) throws {
        #expect(
            try ValueFile(text, of: .email, column: column).values == [
                "a@x.example", "b@x.example",
            ])
    }

    @Test("a text keeps the commas within its quotes") func texts() throws {
        let fault = #expect(throws: (any Error).self) {
            try ValueFile("Ann\n5555 \u{2013} 5555 5555 4444\n", of: .string, column: nil)
        }
        #expect("\(fault as Any)".contains("looks like a card number"))
        let file = try ValueFile("\"Doe, Ann\",\n#1 Shop;;\n", of: .string, column: nil)
        #expect(file.values == ["Doe, Ann", "#1 Shop"])
    }

    @Test(
        "a fault names its line",
        arguments: [
            ("email\na@x.example", .email, nil, "1: the value is no email"),
            ("a\nb,c", .string, nil, "2: the line has 2 columns"),
            ("a\n\"b", .string, nil, "2: a quote is never closed"),
            ("name\nDoe, Ann", .string, "name", "2: the row has 2 fields"),
            ("a,b\n1,2", .string, "c", "0: no column has"),
            ("\n", .email, nil, "0: the file has no"),
        ] as [(String, ValueList.ItemType, String?, String)])
    func faults(text: String, type: ValueList.ItemType, column: String?, start: String) throws {
        let fault = try #require(throws: CSVFault.self) {
            try ValueFile(text, of: type, column: column)
        }
        #expect("\(fault.line ?? 0): \(fault.what)".hasPrefix(start))
    }
}
