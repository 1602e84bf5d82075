import Payments
import Primitives
import Records
import Testing

@Suite("Merchants' debts")
struct DebtTests {
    private static let today = CivilDay(Samples.at)

    private func money(_ units: Int64, _ code: String) -> Money {
        Money(minorUnits: units, currency: Currency(code: code)!)
    }

    /// A euro costs two dollars, or half a pound. Francs have no rate.
    private func cover(_ debts: [Money], _ free: [Money]) -> [HeldFunds] {
        let rates = [money(2_000_000, "usd"), money(500_000, "gbp")].compactMap {
            EuroRate($0.currency, millionths: $0.minorUnits, on: Self.today)
        }
        let converter = Converter(nil, table: RateTable(rates), pack: nil, today: Self.today)
        return DebtCover(debts: debts, free: free, rates: converter).held
    }

    @Test("debts hold back their value, and no more than there is")
    func reach() {
        let (debt, free) = (money(1000, "usd"), [money(800, "eur")])
        #expect(cover([], free).isEmpty)
        #expect(cover([debt], free) == [HeldFunds(money(500, "eur"), .debt)])
        #expect(cover([debt, money(100, "gbp")], free) == [HeldFunds(money(700, "eur"), .debt)])
        #expect(cover([money(.max, "usd")], free) == [HeldFunds(free[0], .debt)])
    }

    @Test("two currencies cover a debt once, and the same after the rest is paid out")
    func once() {
        let (debts, free) = ([money(1000, "usd")], [money(400, "eur"), money(200, "gbp")])
        let held = cover(debts, free)
        let dollars = held.map { $0.amount.minorUnits * ($0.amount.currency.code == "eur" ? 2 : 4) }
        #expect(dollars == [800, 200])
        #expect(cover(debts, free.reversed()) == held)
        #expect(cover(debts, held.map(\.amount)) == held)
    }

    @Test("a currency without a rate waits, unless others cover the debt")
    func withoutRate() {
        let (debts, francs) = ([money(1000, "usd")], money(9000, "chf"))
        let waiting = HeldFunds(francs, .debtWithoutRate)
        #expect(cover(debts, [francs, money(499, "eur")]).contains(waiting))
        #expect(cover(debts, [francs, money(500, "eur")]).map(\.reason) == [.debt])
        #expect(DebtCover(debts: debts, free: [francs], rates: nil).held == [waiting])
    }

    @Test(
        "money that may still return can be repaid, but not written off",
        arguments: [LedgerAccount.disputeHold, .merchantPending])
    func bounds(open: LedgerAccount) {
        var books = LedgerBalances()
        func post(_ units: Int64, debit: LedgerAccount, credit: LedgerAccount) {
            let adjustment = Adjustment(
                stem: owner.merchant.stem, owner: owner, created: Samples.at, link: "",
                subjects: [], amount: money(units, "usd"), from: debit, to: credit)
            for entry in adjustment.ledger { books.post(entry) { $0.belongsToMerchant } }
        }
        post(700, debit: .merchantAvailable, credit: .bank)
        if open == .disputeHold {
            post(300, debit: .merchantAvailable, credit: open)
        } else {
            post(300, debit: open, credit: .acquirerReceivable)
        }
        func accepted(isRepaid: Bool) -> [Int64] {
            [Int64.min, 0, 700, 701, 1000, 1001, .max].filter {
                DebtBooking(owner: owner, amount: money($0, "usd"), isRepaid: isRepaid, note: "")
                    .refusal(in: books) == nil
            }
        }
        #expect(accepted(isRepaid: true) == [700, 701, 1000])
        #expect(accepted(isRepaid: false) == [700])
    }

    private var owner: MerchantMode { MerchantMode(merchant: Fixture.merchant, isLive: true) }

    @Test("only force holds a closed merchant's payouts, and only a lift ends that")
    func closing() throws {
        func hold(after commands: [AccountCommand], in version: ClusterVersion = .newest) throws
            -> String?
        {
            var account: Account?
            for command in [.create(Samples.settings, keys: [])] + commands {
                account = try Account.decide(
                    command, on: account, id: Fixture.merchant, now: Samples.at, in: version
                ).get()
            }
            return account?.controls[.hold]?.reason
        }
        let force = AccountCommand.close(isForced: true)
        let earlier = AccountCommand.control(.set(.hold(limitsRefunds: true), reason: "fraud"))
        #expect(try hold(after: [force, .reopen]) == "closed by force")
        #expect(try hold(after: [earlier, force]) == "fraud")
        #expect(try hold(after: [.close(isForced: false)]) == nil)
        #expect(try hold(after: [force, .control(.lift(.hold)), force]) == nil)
        #expect(try hold(after: [force], in: .twentyFifth) == nil)
    }
}
