import Packs
import Payments
import Primitives
import Testing

@Suite("Files of exchange rates") struct RateFileTests {
    private let today = CivilDay("2026-04-07")!

    private func read(_ text: String) throws(CSVFault) -> RateFile {
        try RateFile(Array(text.utf8), through: today)
    }

    @Test(
        "the newest day is read, however the file was saved",
        arguments: [
            "Date, USD, KES, \n2 April 2026, 1.1700, 151.2, \n",
            "Date,USD,CYP,KES,\n2026-04-08,9,N/A,9,\n"
                + "2026-04-02,1.17,N/A,151.2,\n2026-04-01,1.2,0.5,N/A,\n",
            "\u{FEFF}usd;date;kes\r\n1,1;2026-04-01;150\r\n;;\r\n"
                + "1,17;2026-04-02;151,19999999999999",
            "Rates, by date\n\n\"Date\"\t\"USD\"\t\"KES\"\n\"02 APRIL 2026\"\t1.17\t151.2\n",
            "Date;USD;KES\r\n02.04.2026;1,17;151,2\r\n", "Date,USD,KES\n2026/04/02,1.17,151.2",
            "Date,USD,KES\n2-Apr-26,1.17,151.2", "Date,USD,KES\n2026-04-02 00:00:00,1.17,151.2",
            "Date,USD,KES\n4/2/2026,1.17,151.2\n3/31/2026,1.17,151",
            "Date,USD,KES\n02/04/2026,1.17,151.2\n31/03/2026,1.17,151",
        ])
    func layouts(text: String) throws {
        let file = try read(text)
        #expect(
            file.rates.map { "\($0.currency.code) \($0.decimal) \($0.day)" } == [
                "usd 1.17 2026-04-02", "kes 151.2 2026-04-02",
            ])
        #expect(file.jump == nil && file.unknownHeadings.isEmpty)
    }

    @Test(
        "a bad file is refused by name",
        arguments: [
            ("", "no column Date"), ("<html>", "no column Date"), ("PK\u{3}\u{4}", "archive"),
            ("Date,KES\n", "no rate through"), ("Date,KES\n2026-04-08,150", "no rate through"),
            ("Date,KES\n2026-04-07,0.00", "kes is zero"),
            ("Date,KES\n2026-04-07,-150", "no positive number"),
            ("Date,KES\n2026-04-07,99999999999999999999", "too large"),
            ("Date,KES,\n2026-04-07,15", "has 2 fields"),
            ("Date,KES\n2026-04-07,151,2", "has 3 fields"),
            ("Date,KES\n04/07/2026,150", "is no day with one meaning"),
            ("Date,KES\n26/04/06,150", "one meaning"), ("Date,KES\n31.04.2026,150", "is no day"),
            ("Date,KES,kes\n2026-04-07,1,2", "two columns"),
            ("Date,KES\n2026-04-07,150\n2026-04-07,151", "line 2 has other rates"),
            ("Date,EUR,KES\n2026-04-07,0.85,129", "eur is not 1"),
            ("Date,ARS\n2026-04-07,\"1,612\"", "may mean thousands"),
        ])
    func faults(text: String, reason: String) {
        let fault = #expect(throws: CSVFault.self) { try read(text) }
        #expect(fault?.what.contains(reason) == true)
    }

    @Test("a day with two meanings is read in the order that is given") func order() throws {
        let file = try RateFile(Array("Date,KES\n04/03/2026,150".utf8), through: today, order: .mdy)
        #expect(file.rates.map(\.day.description) == ["2026-04-03"])
    }

    @Test("a misplaced point, an old day and a lost currency are doubted") func doubts() throws {
        func table(_ typed: String..., age: Int64 = 0) throws -> RateTable {
            RateTable(try typed.map { try RateFile.rate(typed: $0, on: today.advanced(by: -age)) })
        }
        let old = try table("kes=150", age: 1)
        let cases: [(RateTable, RateTable?, String)] = try [
            (table("kes=15000"), old, "kes jumps from 150"), (table("kes=1.5"), old, "to 1.5 on"),
            (table("kes=0.0066"), nil, "usually buys about 150"),
            (table("kes=150", age: 8), old, "stale"),
            (table("kes=150", age: -2), old, "future"), (table("usd=1.2"), old, "kes is missing"),
        ]
        for (new, old, reason) in cases {
            #expect(
                RateDoubts.first(about: new, after: old, today: today)?.contains(reason) == true,
                "\(reason)")
        }
        #expect(
            RateDoubts.first(
                about: try table("KES = 290", "usd=1,2", age: 7), after: old, today: today) == nil)
        #expect(try read("Date,KES\n2026-04-06,150\n2026-04-07,15000").jump != nil)
    }

    @Test("test mode has a rate for every currency") func invented() throws {
        let table = InventedRates.table
        #expect(table.rates.count == Currency.all.count - 1)
        #expect(try PackContent(.rates, pieces: [table.encoded]).rates == table)
        #expect(throws: PackFile.Refusal.damaged) {
            try PackContent(.rates, pieces: [table.encoded.dropLast()])
        }
    }
}
