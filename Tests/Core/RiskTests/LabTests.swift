import FraudLab
import Primitives
import Risk
import Testing

struct LabTests {
    static func days(_ count: Int, seed: UInt64 = 1, cards: Int = 1000) -> [Transaction] {
        var generator = Generator(seed: seed, cardCount: cards)
        return (0..<count).flatMap { _ in generator.nextDay() }
    }

    static let month = days(28, cards: 2000)

    @Test func aSeedGivesOneWorldWithEveryKindOfFraud() {
        #expect(Self.days(2) == Self.days(2) && Self.days(2) != Self.days(2, seed: 2))
        #expect(Set(Self.month.compactMap(\.scenario)) == Set(Scenario.allCases))
        #expect(zip(Self.month, Self.month.dropFirst()).allSatisfy { $0.at <= $1.at })
    }

    @Test(.tags(.long)) func onlyCardTestingIsStoppedAsSuch() {
        var stream = FeatureStream(delayDays: 7)
        let stopped = Self.month.filter { stream.next($0).run != nil }
        #expect(Set(stopped.map(\.scenario)) == [.cardTesting])
    }

    @Test func noFeatureSeesALabelBeforeItsDelay() {
        var (told, untold) = (FeatureStream(delayDays: 7), FeatureStream(delayDays: 7))
        let first = Self.month.first { one in
            var good = one
            good.isFraud = false
            return told.next(one).features != untold.next(good).features
        }
        // The first payment whose card or merchant had a fraud more than seven days before.
        let frauds = Self.month.filter { $0.isFraud && !$0.isDeclined }
        let expected = Self.month.first { one in
            let known = one.at.advanced(byMilliseconds: -7 * CivilDay.milliseconds)
            return frauds.prefix { $0.at < known }.map(\.observation).contains {
                $0.card == one.observation.card || $0.merchant == one.observation.merchant
            }
        }
        #expect(first != nil && first == expected)
    }

    @Test func ringsAreFoundAndHubsAreNot() {
        var (generator, finder) = (
            Generator(seed: 1, cardCount: 2000), RingFinder(capacity: 100_000)
        )
        generator.scenarios = [.ring]
        for one in (0..<24).flatMap({ _ in generator.nextDay() }) {
            finder.observe(one.observation, at: one.at)
        }
        let found = Set(finder.rings().joined())
        #expect(found.isSubset(of: generator.ringAccounts) && found.count >= 30)
    }

    @Test func foldsFitTheFile() {
        func starts(_ days: ClosedRange<Int64>, from: Int64? = nil) -> [Int64]? {
            ReplayPlan(
                days: days, trainDays: 7, delayDays: 7, testDays: 7, foldCount: 4, start: from)?
                .starts
        }
        #expect(starts(0...99) == [58, 65, 72, 79] && starts(0...41) == [14, 21])
        #expect(
            starts(0...20) == [0] && starts(0...19) == nil && starts(0...40, from: 7) == [7, 14])
    }

    @Test func aCardThatWasFoundCountsOnce() {
        let scored = (0..<2).flatMap { day in
            (0..<300).map { card in
                let one = Transaction(
                    at: Timestamp(milliseconds: Int64(day) * CivilDay.milliseconds),
                    observation: Observation(amount: 1, card: UInt64(card)), isFraud: card % 10 == 0
                )
                return ScoredPayment(one, score: Float(-card))
            }
        }
        // Ten cards on the first day; without them the second reaches card 109, and finds one more.
        #expect(ReplayFigures(scored, dayCount: 2).cardPrecision == 11.0 / 200)
    }
}

struct CSVTests {
    static let header = "TRANSACTION_ID,TX_DATETIME,CUSTOMER_ID,TERMINAL_ID,TX_AMOUNT,TX_FRAUD"
    static let plain = "\(header)\n1,2026-12-24 18:30:00,7,8,1234.50,1\n"

    func read(_ bytes: [UInt8], chunk: Int = 3, _ dialect: CSVDialect = .init()) throws
        -> [Transaction]
    {
        var (reader, all) = (TransactionReader(dialect: dialect), [Transaction]())
        for start in stride(from: 0, to: bytes.count + chunk, by: chunk) {
            try reader.read(bytes.dropFirst(start).prefix(chunk)) { all.append($0) }
        }
        return all
    }

    @Test func thePlainFile() throws {
        let one = try #require(try read(Array(Self.plain.utf8)).first)
        #expect(one.at.seconds == 1_798_137_000 && one.observation.amount == 123_450 && one.isFraud)
    }

    static let semicolons = header.split(separator: ",").joined(separator: ";")

    @Test(arguments: [
        "\u{FEFF}\(header)\r\n1,2026-12-24T18:30:00Z,7,8,1234.5,1.0",
        "Export, December\r\r\(header)\r,,,,,\r"
            + "1,2026-12-24T19:30:00.25+01:00, 7 ,8,\"$1,234.50\",TRUE\r",
        "sep=;\n\(semicolons)\n1;24.12.2026 18:30;7;8;1.234,50\u{A0}€;yes\nTotal;;;;1.234,50;1\n",
        "Tx Fraud\tnote\ttx_amount\tterminal id\tCustomer-ID\ttx datetime\n"
            + "1\t\"a \"\"b\"\"\n\tc\"\t1 234,5\t8\t\"7\"\t24 Dec 2026 6:30 PM\n",
        "\(header)\n\(header)\n1,1798137000,7,8,1.2345E+3,1,,\n",
        "\(header)\n1,46380.7708333333,7,8,1'234.50,1\n",
    ])
    func otherSpellingsReadTheSame(text: String) throws {
        let expected = try read(Array(Self.plain.utf8))
        #expect(try read(Array(text.utf8)) == expected)
        let wide = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        #expect(try read(wide) == expected)
    }

    @Test(arguments: [
        ("1,01/02/2026,7,8,1,0", "is ambiguous"), ("1,2026-02-30,7,8,1,0", "is not a time"),
        ("1,,7,8,1,0", "is not a time"), ("1,2026-01-01,7,8,\"1,234\",0", "is ambiguous"),
        ("1,2026-01-01,7,8,,0", "is not an amount"),
        ("1,2026-01-01,7,8,1e99,0", "is not an amount"),
        ("1,2026-01-01,7,8,1.5", "neither 0 nor 1"), ("1,2026-01-01,7,8,1,1,0", "has 7 fields"),
        ("1,2026-01-01,\"7,8,1,0", "never closed"),
    ])
    func faultsNameTheirLine(row: String, what: String) {
        let fault = #expect(throws: CSVFault.self) {
            try read(Array("\(Self.header)\n\n\(row)\n".utf8))
        }
        #expect(fault?.line == 3 && fault?.what.contains(what) == true, "\(fault as Any)")
    }

    func amount(_ cell: String, _ dialect: CSVDialect = .init()) throws -> [Int64] {
        let text = "\(Self.semicolons)\n1;2026-01-01;7;8;\(cell);0\n"
        let wide = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        return try (read(Array(text.utf8), dialect) + read(wide, dialect)).map(\.observation.amount)
    }

    @Test(arguments: [
        "#DIV/0!", "Err:502", "38.35k", "1.2M", "3 Mio", "k€ 12", "38 тыс.", "5万", "1万2000",
        "5 %", "12€50", "12 50", "1½", "99¢", "12.50 CR", "<5", "1.2.345", "1.5,678", "0x10",
        "ca. 12",
    ])
    func aNumberInsideOtherTextIsNoAmount(cell: String) {
        let fault = #expect(throws: CSVFault.self) { try amount(cell) }
        #expect(fault?.line == 2 && fault?.what.contains("is not an amount") == true)
    }

    @Test(arguments: [
        ("£12.50", Int64(1250)), ("12,50 zł", 1250), ("R$ 12,50", 1250), ("USD $12.50", 1250),
        ("12.50 eur", 1250), ("Fr. 12.–", 1200), ("12,- kr.", 1200), ("'12.50", 1250),
        ("($12.50)", -1250), ("12.50-", -1250), ("€ −12,50", -1250), (".5", 50),
        ("₹1,23,456.00", 12_345_600), ("1\u{202F}234,50\u{A0}€", 123_450),
        ("1’234.50", 123_450),
    ])
    func signsAndCurrenciesStandBesideAnAmount(cell: String, expected: Int64) throws {
        #expect(try amount(cell) == [expected, expected])
    }

    @Test func amountsAreMinorUnitsOfTheirCurrency() throws {
        var won = CSVDialect()
        won.decimalPlaces = 0
        #expect(try amount("₩55 000", won) == [55_000, 55_000])
    }

    @Test(arguments: [
        ("1,#VALUE!,7,,1,0,", "TX_DATETIME"), ("1,2026-01-01,#REF!,8,1,0,", "CUSTOMER_ID"),
        ("1,2026-01-01,7,Err:502,1,0,", "TERMINAL_ID"), ("1,2026-01-01,7,8,1,#DIV/0!,", "TX_FRAUD"),
        ("1,2026-01-01,7,8,1,0,#DIV/0!", "ROBOT_LIKENESS"),
    ])
    func aSpreadsheetsErrorIsNamedInEveryColumn(row: String, column: String) {
        let fault = #expect(throws: CSVFault.self) {
            try read(Array("\(Self.header),ROBOT_LIKENESS\n\(row)\n".utf8))
        }
        #expect(fault?.line == 2 && fault?.what.hasPrefix(column) == true)
    }

    @Test func aMissingColumnIsNamed() {
        let fault = #expect(throws: CSVFault.self) { try read(Array(Self.header.dropLast(9).utf8)) }
        #expect(fault?.what == "no column TX_FRAUD")
    }

    @Test func generatedLinesAreReadBack() throws {
        let made = LabTests.days(1)
        let lines = [Transaction.header] + made.enumerated().map { $1.line(number: $0) }
        let found = try read(Array(lines.joined(separator: "\n").utf8), chunk: 4096)
        var (left, right) = (FeatureStream(delayDays: 0), FeatureStream(delayDays: 0))
        #expect(made.map { left.next($0).features } == found.map { right.next($0).features })
    }

    @Test func noBytesTrap() {
        var (chance, readCount) = (SeededRandom(seed: 1), 0)
        let alphabet = Array("0123456789,,;.-+:/ \"\n\reEx(\u{A0}".utf8) + [0, 255]
        for _ in 0..<20_000 {
            var bytes = Array(Self.plain.utf8)
            for _ in 0..<3 {
                let place = Int.random(in: (Self.header.count + 1)..<bytes.count, using: &chance)
                let count = Int.random(in: 0...4, using: &chance)
                bytes.replaceSubrange(
                    place...place,
                    with: (0..<count).map { _ in alphabet.randomElement(using: &chance)! })
            }
            if (try? read(bytes, chunk: 512)) != nil { readCount += 1 }
        }
        #expect((100..<19_900).contains(readCount))
    }
}
