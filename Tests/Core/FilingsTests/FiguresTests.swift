import Filings
import Payments
import Primitives
import Testing

@Suite struct FiguresTests {
    private var books = Books()
    private let year = FilingPeriod("2026", .year)!

    /// A euro costs one dollar on 1 July, and three on the 3rd.
    private func rates(_ code: String, isAveraged: Bool) -> FilingRates {
        let given = [3, 1].map {
            EuroRate(
                Form1099K.dollar, millionths: $0 * EuroRate.one, on: CivilDay("2026-07-0\($0)")!)!
        }
        return FilingRates(
            to: Currency(code: code)!, given, over: year.days, isAveraged: isAveraged)
    }

    private func texts(_ sheet: FilingSheet, _ columns: String) -> [String] {
        let wanted = columns.split(separator: " ").map(String.init)
        return sheet.rows.map { row in
            #expect(row.count == sheet.columns.count)
            return zip(sheet.columns, row).filter { wanted.contains($0.0) }.map {
                switch $0.1 {
                case .text(let text): text
                case .amount(let units): "\(units)"
                }
            }.joined(separator: " ")
        }
    }

    @Test func periods() {
        #expect(FilingPeriod("2026-q4", .quarter)?.days.upperBound == CivilDay("2027-01-01"))
        #expect(FilingPeriod("2026-H2", .half)?.days.lowerBound == CivilDay("2026-07-01"))
        for text in ["", "2026", "2026-Q5", "2026-H1", "-001-Q1", "9999-Q4", "1969-Q1"] {
            #expect(FilingPeriod(text, .quarter) == nil)
        }
    }

    @Test("the EBA's items, by area, with fraud and losses")
    mutating func fraud() throws {
        let exempt = Exemption.allCases.map { reason in
            line(100) {
                ($0.exemption, $0.isOffline, $0.funding) = (reason, reason == .mailOrder, .debit)
            }
        }
        let others = [
            line(14, "usd", from: "DE") {
                ($0.isAuthenticated, $0.isFraud, $0.funding) = (true, true, .credit)
            },
            line(-5) { ($0.kind, $0.isFraud, $0.ownLoss) = (.dispute, true, 2) },
            line(-50) { $0.kind = .dispute }, line(8, from: "CH") { $0.method = .sepaDebit },
            line(9, from: "") { $0.isAuthenticated = true }, line { $0.method = .ideal },
        ]
        try books.add("NO", exempt + others)
        try books.add("GB", lines(1))
        let sheet = try FraudFigures.sheet(
            of: books.ledger(year), home: Country(code: "DE")!, rates("eur", isAveraged: true))
        let rows = Set(texts(sheet, "item area volume value fraud_value"))
        let expected: Set = [
            "2.1 outside 1 8 0", "4 eea 6 600 0", "4.1 eea 1 100 0", "4.2.1.1.1 eea 5 500 0",
            "4.2.1.1.2 domestic 1 7 7", "4.2.1.2 domestic 1 7 7", "4.2.1.1.x unknown 1 9 0",
            "4.provider all   2", "4.payee all   5", "2.payee all   0",
        ]
        #expect(expected.union((4...8).map { "4.2.1.3.\($0) eea 1 100 0" }).subtracting(rows) == [])
        #expect(sheet.summary.tie.count(of: .outOfScope) == 1 && sheet.summary.warnings.count == 1)
    }

    @Test("the fraud rate is by value, rounded up, of payments that authentication applies to")
    mutating func rate() throws {
        let outside = [
            line(from: "US"), line { $0.isOffline = true },
            line { $0.exemption = .merchantInitiated },
        ]
        try books.add("DE", [line(9_986_999), line(13_001) { $0.isFraud = true }] + outside)
        let found = try FraudFigures.rate(
            of: books.ledger(year), in: Union.eea, rates("eur", isAveraged: true))
        #expect(found.tally.rate == 131 && found.tally.count == 2)
    }

    @Test("1099-K is gross, at the applied rate or the day's, with a threshold only for networks")
    mutating func forms() throws {
        let settled = line(100) { $0.booked = Money(minorUnits: 20, currency: Form1099K.dollar) }
        let euros = [settled, line(100, on: "2026-07-02"), line(1000, on: "2026-07-04")]
        try books.add("US", euros + [line(1, "usd", on: "2026-12-31"), line(-1, "usd")])
        for (count, cents, taxpayer) in [(2, 500, 1), (4, 25, 2), (2, 50, 3), (1, 1, 3)] {
            let one = line(Int64(cents), "usd") { $0.method = .alipay }
            try books.add("US", lines(count, one), taxID: "12-345678\(taxpayer)")
        }
        let daily = rates("usd", isAveraged: false)
        let sheet = try Form1099K.sheet(of: books.ledger(year), threshold: (1, 2), daily)
        #expect(
            texts(sheet, "name transactions 1a_gross 3_count 5g_jul 5l_dec") == [
                "Shop 3 third_party_network 100 2 100 0", "Shop 4 third_party_network 1 1 1 0",
                "Shop 0 payment_card 3121 4 3120 1",
            ])
        #expect(
            sheet.summary.tie.count(of: .belowThreshold) == 6 && sheet.summary.warnings.count == 1)
        try books.add("US", [line(on: "2026-07-11")])
        #expect(throws: FilingRefusal.self) {
            try Form1099K.sheet(of: books.ledger(year), threshold: (1, 2), daily)
        }
    }
}
