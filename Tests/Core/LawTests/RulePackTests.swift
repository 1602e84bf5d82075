import ConfigText
import Law
import Payments
import Primitives
import Settings
import Testing

@Suite struct RulePackTests {
    @Test("the shipped packs pass their examples, and fit one jurisdiction")
    func shipped() throws {
        let packs = try RulePackSource.shippedNames.map {
            try RulePack(
                RulePackSource.shipped($0, jurisdiction: "eu", today: CivilDay(now)), id: PackID(1))
        }
        #expect(packs.map(\.text.name) == RulePackSource.shippedNames)
        #expect(packs.allSatisfy { !$0.isExpired(at: now) })
        let law = Statutes(packs)
        try law.checkPassage(from: now, links: [["acquirer"]])
        let days = law.figures("retain_payments_min_days", at: now, in: Country(code: "US"))
        #expect(days.map(\.whole) == [3653])
        let ratios = try ["2020-01-01", "2026-03-31", "2026-04-01"].map {
            law.figures("visa_ratio_percent", at: try time($0)).first?.thousandths
        }
        #expect(ratios == [nil, 2200, 1500])
    }

    @Test("a threshold changes at the millisecond of its local midnight")
    func midnight() throws {
        let (law, facts) = (Statutes([try housePack()]), try LawFacts(written: ["amount=25 eur"]))
        let midnight = try time("2027-03-31T22:00:00Z")
        let times = [
            try time("2025-12-31T23:59:59Z"), midnight.advanced(byMilliseconds: -1), midnight,
            try time("2030-01-01"),
        ]
        #expect(
            times.map { law.ruling(on: facts, at: $0).outcome }
                == ["nothing", "exempt low_value", "authenticate", "authenticate"])
        #expect(law.ruling(on: facts, at: midnight).grounds.map(\.citation) == ["Policy 1"])
    }

    @Test("an amount without a current rate has no exemption")
    func rates() throws {
        let law = Statutes([try housePack()])
        var facts = try LawFacts(written: ["amount=4500 jpy"])
        #expect(law.ruling(on: facts, at: now).outcome == "authenticate")
        let yen = try #require(facts.amount?.currency)
        let rate = try #require(EuroRate(yen, millionths: 150_000_000, on: CivilDay(now)))
        (facts.rates, facts.ratesDay) = (RateTable([rate]), CivilDay(now))
        #expect(law.ruling(on: facts, at: now).outcome == "exempt low_value")
        facts.ratesDay = CivilDay(now).advanced(by: 8)
        #expect(law.ruling(on: facts, at: now).outcome == "authenticate")
    }

    @Test(
        "a rule reads each fact",
        arguments: [
            ("card_brand=amex", ":card_brand: = 'amex'"), ("amount=1 kwd", ":currency: = 'KWD'"),
            ("card_funding=debit", ":card_funding: = 'debit'"),
            ("merchant_country=NO", ":merchant_country: = 'no'"),
            ("payment_method_type=pix", ":payment_method_type: = 'pix'"),
            ("amount=1.5 kwd", ":converted_amount_in_kwd: = 1.5"),
        ])
    func facts(fact: String, condition: String) throws {
        let law = Statutes([try pack("a", "refuse", if: condition)])
        #expect(law.ruling(on: try LawFacts(written: [fact]), at: now).refusal?.rule == "only")
        #expect(law.ruling(on: LawFacts(), at: now) == Ruling())
    }

    @Test("the stricter of several packs wins, in any order")
    func severalPacks() throws {
        let actions = [
            "authenticate", "exempt low_value", "authenticate", "route b a", "route b c",
            "refuse_storing", "exempt mandate",
        ]
        let packs = try actions.map { try pack("a", $0) }
        var facts = LawFacts()
        #expect(Statutes(packs).ruling(on: facts, at: now).outcome == "authenticate, route b")
        facts.storesCard = true
        #expect(
            Statutes(packs.reversed()).ruling(on: facts, at: now).outcome
                == "authenticate, refuse_storing, route b")
    }

    static let mistakes: [[String]] = [
        ["name: house", "name: <b>", "a name has"],
        ["de, NO", "UK", "ISO 3166"],
        ["2028-01-01", "2026-01-01", "until has to be after from"],
        ["2028-01-01", "2027-02-29", "expected a day"],
        ["00+02:00", "00", "house.yaml:7: parameters[0]: expected a day"],
        ["T17", "T24", "expected a day"],
        ["T17", "T16", "two values at one time"],
        ["T17", "T18", "limit has no value on 2027-03-31"],
        ["value: 30", "value: '30,5'", "a value has"],
        ["value: 30", "value: -30", "a value has"],
        ["name: limit", "name: currency", "name of an attribute"],
        ["<= :limit:", "<= :limt:", "did you mean :limit:?"],
        ["<= :limit:", "<= ::mine::", "cannot read metadata"],
        ["name: others", "name: small", "another rule is named"],
        ["then: authenticate", "then: allow", "expected authenticate"],
        ["Policy 1", "' '", "no citation"],
        ["Policy 1", "\"\\e[2J\"", "control characters"],
        ["Policy 1", String(repeating: "x", count: 70_000), "at most 64 rules"],
        ["value: 20", "value: 25", "expected authenticate, but the rules say exempt low_value"],
        ["value: 20", "value: 21", "does not hold"],
        ["  - {facts: {amount: 25 eur}, expect", "#", "small decides no example"],
        ["25 eur", "25.001 eur", "amount takes"],
        ["amount: 25 eur", "colour: red", "unknown fact colour"],
        ["amount: 25 eur", "is_card: true", "follows from other facts"],
    ]

    @Test("a mistaken source is refused with its reason", arguments: mistakes.indices)
    func mistake(place: Int) {
        let row = Self.mistakes[place]
        let told = refusal { _ = try read(house.replacing(row[0], with: row[1])) }
        #expect(told.contains(row[2]))
    }

    @Test("damaged bytes are refused, or are another pack")
    func damage() throws {
        let text = try read(house)
        let bytes = text.encoded
        #expect(try RulePackText(encoded: bytes) == text)
        for place in bytes.indices {
            #expect((try? RulePackText(encoded: Array(bytes[..<place]))) == nil)
            var changed = bytes
            changed[place] ^= 1 << (place % 8)
            guard let other = try? RulePackText(encoded: changed) else { continue }
            try? RulePack(other, id: PackID(1)).test()
            #expect(other != text)
        }
    }

    @Test("the shadow counts changed demands, and not changed rules")
    func shadow() throws {
        func ruling(_ name: String, _ action: String) throws -> Ruling {
            Statutes([try pack(name, action)]).ruling(on: LawFacts(), at: now)
        }
        var tally = ShadowTally()
        let old = try ruling("a", "refuse")
        tally.count(.init(old, try ruling("b", "refuse")) { "same" })
        for link in 0..<40 { tally.count(.init(old, try ruling("b", "route \(link)")) { "pi" }) }
        tally.add(try ShadowTally(encoded: tally.encoded))
        #expect(tally.comparedCount == 82 && tally.changedCount == 80)
        #expect(tally.differences.map(\.count) == Array(repeating: 2, count: 32))
        #expect(tally.differences[0].shadow == "route 0 (b: only)")
    }
}
