import Clearing
import Payments
import Primitives
import Testing

@Suite struct RepeatRuleTests {
    private static let paid = Walk.paid.payment
    private static let own = ChargeClues(charged: paid)

    /// A host's sale with all clues of `own`.
    private static func lost(_ change: (inout ChargeClues) -> Void = { _ in }) -> ChargeClues {
        var clues = own
        (clues.id, clues.source) = (paid.id.standIn, .host)
        change(&clues)
        return clues
    }

    private static func word(
        _ claimant: RepeatRule.Claimant, _ lost: [ChargeClues], own: ChargeClues = own,
        age: RepeatRule.Age = .old, awaits: Bool = false, history: RepeatRule.History = .replayed
    ) -> String {
        let rule = RepeatRule(for: claimant, age: age, awaitsRecords: awaits, history: history)
        return switch rule.verdict(on: own, among: lost) {
        case .send: "-"
        case .watch: "watch"
        case .wait: "wait"
        case .hold(let reason, _): "\(reason)"
        case .fail: "fail"
        case .claim: "claim"
        case .same: "same"
        }
    }

    /// The columns of `rows` by a pattern of clues; the first that fits holds. A clue is equal (=),
    /// different (x), or unknown of the lost charge (?), of the claimant (!) or of both (*).
    /// The order is owner, payment, currency, amount, digits, and hold (h) or sale (s).
    private static let columns: [(pattern: String, column: Int)] = [
        ("?* . x . . .", 6), ("?* . . . x .", 6), ("?* . . x . s", 6), ("?* . . . . .", 5),
        ("x . . . . .", 7), (". = . . . .", 0), (". . x . . .", 4), (". . . . x .", 4),
        (". . . = = .", 1), (". . . = . .", 2), (". . . . . h", 3), (". . . . . .", 4),
    ]

    /// Named, card, amount, part, merchant, a nameless line that fits, one that does not, and
    /// another merchant's charge.
    private static func rows(_ claimant: RepeatRule.Claimant, _ age: RepeatRule.Age, awaits: Bool)
        -> String
    {
        switch (claimant, age, awaits) {
        case (.paid, .new, false): "twin twin twin - - twin - -"
        case (.paid, _, _): "twin twin twin watch watch twin watch watch"
        case (.key, _, _), (.request, .new, _), (.deferral, .new, _), (.invoice, .new, _):
            "same - - - - - - -"
        case (.request, _, _): "same same - - - - - -"
        case (.deferral, .old, true): "same twin twin wait wait wait wait wait"
        case (.deferral, _, _): "same twin twin - - - - -"
        case (.expiry, .new, _): "- - - - - - - -"
        case (.expiry, _, true): "wait wait wait wait wait wait wait wait"
        case (.expiry, _, false): "- twin twin part - wait - -"
        case (.invoice, .old, true): "same claim wait wait wait wait wait wait"
        case (.invoice, .old, false): "same claim unclaimed unclaimed unclaimed wait wait -"
        case (.invoice, _, _): "same claim - - - - - -"
        case (.session, .new, true): "wait - - - - - - -"
        case (.session, .new, false): "unclaimed - - - - - - -"
        case (.session, _, true): "wait wait wait - - - - -"
        case (.session, _, false): "unclaimed unclaimed unclaimed - - - - -"
        }
    }

    private static func clues(_ signs: [Character]) -> (own: ChargeClues, lost: ChargeClues) {
        func pair<Clue>(_ index: Int, _ same: Clue?, _ other: Clue?) -> (Clue?, Clue?) {
            let sign = signs[index]
            return (
                "!*".contains(sign) ? nil : same,
                "?*".contains(sign) ? nil : sign == "x" ? other : same
            )
        }
        var (one, two) = (own, lost())
        let stranger = MerchantMode(merchant: paid.merchant, isLive: !paid.isLive)
        (one.owner, two.owner) = pair(0, own.owner, stranger)
        (one.id, two.madeFor) = pair(1, own.id, paid.id.standIn)
        (one.currency, two.currency) = pair(2, own.currency, Currency(code: "eur"))
        (one.amount, two.amount) = pair(3, own.amount, 1)
        (one.digits, two.digits) = pair(4, own.digits, LastFour("0001"))
        one.isHold = signs[5] == "h"
        return (one, two)
    }

    @Test("every claimant, with every combination of known and unknown clues") func table() {
        let alphabets = Array(repeating: "=x?!*", count: 5) + ["hs"]
        let combinations = alphabets.reduce([[Character]()]) { all, alphabet in
            all.flatMap { start in alphabet.map { start + [$0] } }
        }
        let patterns = Self.columns.map { $0.pattern.split(separator: " ") }
        let cases = combinations.map { signs in
            let index = patterns.firstIndex { pattern in
                zip(pattern, signs).allSatisfy { $0 == "." || $0.contains($1) }
            }
            return (String(signs), Self.clues(signs), Self.columns[index ?? 0].column)
        }
        #expect(cases.count == 6250)
        for claimant in RepeatRule.Claimant.allCases {
            for age in RepeatRule.Age.allCases {
                for awaits in [false, true] {
                    let row = Self.rows(claimant, age, awaits: awaits).split(separator: " ")
                    let wrong = cases.first { _, clues, column in
                        // A lost session may have had any amount.
                        let fitsAny =
                            claimant == .session && clues.own.amount == nil && 3...4 ~= column
                        let found = Self.word(
                            claimant, [clues.lost], own: clues.own, age: age, awaits: awaits)
                        return found != row[fitsAny ? 2 : column]
                    }
                    #expect(wrong?.0 == nil, "\(claimant), \(age), awaits records: \(awaits)")
                }
            }
        }
    }

    @Test("a key is free after a day, unless a recent restore has adopted its charge") func keys() {
        var later = Self.own
        later.time = Self.paid.created.advanced(byMilliseconds: CivilDay.milliseconds)
        let adopted = Self.lost { $0.madeFor = Self.paid.id }
        let archived = ChargeClues(charged: Self.paid, madeFor: Self.paid.id)
        #expect(Self.word(.key, [adopted], own: later, age: .recent) == "same")
        #expect(Self.word(.key, [adopted], own: later, age: .new) == "-")
        #expect(Self.word(.key, [archived], own: later, age: .recent) == "-")
        #expect(Self.word(.key, [archived], age: .new) == "same")
        #expect(Self.word(.key, [archived], age: .new, history: .whole) == "-")
    }

    @Test("a device's sale") func devices() {
        var sale = Self.own
        sale.source = .device
        var named = Self.lost { $0.madeFor = Self.paid.id }
        #expect(Self.word(.key, [named], own: sale, age: .new, history: .whole) == "same")
        named.funds = .released
        #expect(Self.word(.key, [named], own: sale, age: .recent) == "-")

        func byAge(_ source: ChargeClues.Source, _ history: RepeatRule.History) -> [String] {
            let lost = Self.lost { ($0.digits, $0.source) = (nil, source) }
            return RepeatRule.Age.allCases.map {
                Self.word(.deferral, [lost], own: sale, age: $0, history: history)
            }
        }
        #expect(byAge(.host, .replayed) == ["twin", "twin", "twin", "-"])
        #expect(byAge(.processor, .replayed) == ["twin", "twin", "-", "-"])
        #expect(byAge(.processor, .cut) == ["fail", "fail", "-", "-"])
        #expect(Self.word(.deferral, [], own: sale, age: .offline, history: .cut) == "-")
    }

    @Test("an invoice takes only free money from its own time") func invoices() {
        let alike = ChargeClues.Funds.allCases.map { funds in Self.lost { $0.funds = funds } }
        #expect(alike.map { Self.word(.invoice, [$0]) } == ["claim", "-", "-", "-", "twin"])
        #expect(Self.word(.invoice, alike.reversed(), awaits: true) == "claim")
        let hold = Self.lost { ($0.madeFor, $0.funds) = (Self.paid.id, .awaited) }
        #expect(Self.word(.invoice, [hold], age: .new) == "twin")
        let earlier = Self.paid.created.advanced(byMilliseconds: -CivilDay.milliseconds - 1)
        #expect(Self.word(.invoice, [Self.lost { $0.time = earlier }]) == "-")
        #expect(Self.word(.invoice, [Self.lost { $0.time = nil }]) == "claim")
    }
}
