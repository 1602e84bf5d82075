import Payments
import Primitives
import Records
import Testing

private func dollars(_ cents: Int64) -> Money { Money(minorUnits: cents, currency: Fixture.usd) }

@Suite("Controls over a merchant")
struct ControlTests {
    private static let terms: [ControlTerms] = [
        .hold(limitsRefunds: true), .pause, .delay(dayCount: 7),
        .rollingReserve(ReserveTerms.Rolling(basisPoints: 1000, dayCount: 90)!),
        .fixedReserve([dollars(5)]), .dailyVolume(dollars(9)),
    ]

    private func run(_ command: AccountCommand, on account: Account?) throws -> Account {
        #expect(try AccountCommand(encoded: command.encoded) == command)
        let next = try Account.decide(command, on: account, id: Fixture.merchant, now: Samples.at)
            .get()
        #expect(try Account(encoded: next.encoded) == next)
        return next
    }

    @Test("are copied from the defaults, outlast new settings, and end one by one")
    func life() throws {
        let defaults = Self.terms.reversed().reduce(MerchantControls()) {
            $0.applying(.set($1, reason: "new"), at: Samples.at)
        }
        var account = try run(.createUnder(defaults.all, Samples.settings), on: nil)
        account = try run(.update(Samples.settings), on: account)
        #expect(try run(.control(.set(.pause, reason: "new")), on: account) == account)
        for (place, kind) in ControlKind.allCases.enumerated() {
            #expect(account.controls.all.map(\.terms) == Array(Self.terms[place...]))
            account = try run(.control(.lift(kind)), on: account)
        }
        #expect(account.controls.all.isEmpty && account.controls.released == Samples.at)
    }

    @Test("a merchant of the files gets the defaults with its account, and never again")
    func adoption() throws {
        let defaults = MerchantControls().applying(.set(.pause, reason: "new"), at: Samples.at)
        let keys = [Samples.keyDraft(1)]
        let command = AccountCommand.adoptUnder(defaults.all, Samples.settings, keys: keys)
        let new = try run(command, on: nil)
        #expect(new.controls == defaults)
        #expect(new.followsFiles && new.keys.count == 1)
        let lifted = try run(.control(.lift(.pause)), on: new)
        #expect(try run(command, on: lifted) == lifted)
    }

    @Test("a hold keeps its begun orders until it ends, and counts those beyond its bound")
    func begun() throws {
        let hold = AccountCommand.control(.set(.hold(limitsRefunds: false), reason: "a"))
        let begun = BegunOrders(Array(repeating: try Samples.payout().get(), count: 103))
        #expect((begun.named.count, begun.furtherCount) == (100, 3))
        let held = try run(hold, on: run(.create(Samples.settings, keys: []), on: nil))
        let stricter = try run(.control(.set(Self.terms[0], reason: "b")), on: held.naming(begun))
        #expect(stricter.controls.begun == begun && stricter.controls.limitsRefunds)
        #expect(try run(.control(.lift(.hold)), on: stricter).controls.begun == BegunOrders())
    }

    @Test("a pause or a daily volume excuses the age of the sales from before its end")
    func delayedSales() throws {
        let (end, later) = (Samples.at, Samples.at.advanced(byMilliseconds: 1))
        for terms in Self.terms {
            let delays = terms.kind == .pause || terms.kind == .dailyVolume
            let begun = MerchantControls().applying(.set(terms, reason: "a"), at: end)
            #expect(begun.mayHaveDelayed(saleAt: later) == delays)
            let ended = begun.applying(.lift(terms.kind), at: end)
            let stored = try MerchantControls(encoded: ended.encoded)
            #expect(stored.mayHaveDelayed(saleAt: end) == delays)
            #expect(!stored.mayHaveDelayed(saleAt: later))
            #expect(stored.applying(.lift(terms.kind), at: later) == stored)
        }
    }

    @Test("terms beyond their bounds are neither stored nor read")
    func bounds() {
        let wrong: [ControlTerms] = [
            .delay(dayCount: 0), .delay(dayCount: 541), .dailyVolume(dollars(.max)),
            .fixedReserve([]), .fixedReserve([dollars(1), dollars(2)]),
        ]
        for terms in wrong {
            #expect(MerchantControls().applying(.set(terms, reason: ""), at: Samples.at).all == [])
            #expect((try? ControlTerms(encoded: terms.encoded)) == nil)
        }
    }
}

@Suite("The rule of payouts")
struct PayoutRuleTests {
    private let today = CivilDay(Samples.at)

    private func funds(
        _ available: Int64, pending: Int64 = 0, reserve: Int64 = 0, in currency: Currency
    ) -> PayoutRule.Funds {
        var books = LedgerBalances()
        let sums: [(Int64, LedgerAccount)] = [
            (available, .merchantAvailable), (pending, .merchantPending),
        ]
        for (sum, account) in sums where sum != 0 {
            let credit = Adjustment(
                stem: Fixture.stem, owner: Samples.owner, created: Samples.at, link: "a",
                subjects: [], amount: Money(minorUnits: sum, currency: currency), from: .suspense,
                to: account)
            for entry in credit.ledger { books.post(entry) { $0.belongsToMerchant } }
        }
        let terms = ReserveTerms(fixed: [dollars(reserve)])
        return .init(books, in: currency, Withholding(terms, KeptSales(), currency, on: today))
    }

    /// A euro costs two dollars.
    private func rule(_ available: Int64, pending: Int64 = 0, reserve: Int64 = 0, euros: Int64 = 0)
        -> PayoutRule
    {
        var rule = PayoutRule(PayoutPlan(owner: Samples.owner))
        rule.funds = [
            funds(available, pending: pending, reserve: reserve, in: Fixture.usd),
            funds(euros, in: RateTable.euro),
        ]
        let table = RateTable([EuroRate(Fixture.usd, millionths: 2_000_000, on: today)!])
        rule.rates = Converter(nil, table: table, pack: nil, today: today)
        return rule
    }

    @Test("gives each cent of the available balance one reason")
    func share() {
        var rule = rule(1000, pending: -100, reserve: 200, euros: -150)
        let held = [
            HeldFunds(dollars(100), .pendingRefunds), HeldFunds(dollars(200), .reserve),
            HeldFunds(dollars(300), .debt),
        ]
        #expect(rule.share(of: Fixture.usd) == (400, held))
        rule.isHeld = true
        #expect(rule.share(of: Fixture.usd) == (0, [HeldFunds(dollars(400), .review)] + held))
        (rule.isHeld, rule.countsDebts, rule.funds[0].inFlight) = (false, false, 50)
        #expect(rule.share(of: Fixture.usd).payable == 650)
    }

    @Test("judges a pending payout anew, and never takes back one in transit")
    func verdicts() throws {
        let pending = try Samples.payout().get()
        let sent = try pending.decide(.send, at: Samples.at).get()
        var (held, unrated) = (rule(-1), rule(30, euros: -1))
        (held.isHeld, unrated.rates) = (true, nil)
        let cases: [(PayoutRule, PayoutRule.Verdict)] = [
            (rule(0), .order), (rule(-70, pending: 70), .order), (rule(-70, pending: 69), .cancel),
            (rule(20, reserve: 20), .order), (rule(19, reserve: 20), .cancel),
            (rule(20, euros: -10), .order), (rule(19, euros: -10), .cancel),
            (held, .wait(.review)), (unrated, .wait(.debtWithoutRate)),
        ]
        for (place, (rule, verdict)) in cases.enumerated() {
            #expect(rule.verdict(on: pending) == verdict, "case \(place)")
            #expect(rule.verdict(on: sent) == (rule.isHeld ? verdict : .order), "case \(place)")
        }
        #expect(unrated.held(beside: [pending]) == [HeldFunds(dollars(530), .debtWithoutRate)])
    }
}
