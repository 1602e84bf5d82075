import Payments
import Primitives
import Records
import Testing

@Suite("A payout") struct PayoutTests {
    @Test("never exceeds what is payable") func limit() {
        #expect(
            Samples.payout(payable: 499)
                == .failure(.insufficientBalance(requested: 500, available: 499)))
        #expect(Samples.payout(0) == .failure(.amountNotPositive))
    }

    @Test("by schedule takes what is payable, and carries the rest into the next period")
    func scheduled() throws {
        let whole = try Samples.payout().get()
        func nets(payable: Int64, booksHold: Bool = true) throws -> [Int64] {
            let payout = try Payout.schedule(
                whole.id, whole.terms, payable: payable, booksHold: booksHold
            ).get()
            #expect(payout.terms.amount.minorUnits == min(500, payable))
            #expect(try Payout(encoded: payout.encoded) == payout)
            return BalanceTransaction.Source.payout(payout).transactions.map(\.entry.merchantNet)
        }
        #expect(try nets(payable: 495) == [-5, -495, 5])
        #expect(try nets(payable: 495, booksHold: false) == [-495])
        #expect(try nets(payable: 900) == [-500])
        #expect(throws: Refusal.amountNotPositive) { try nets(payable: 0) }
    }

    @Test("has its money in one place, whatever merchant and bank say, and however often")
    func everyPath() throws {
        var states: Set<Payout.State> = []
        func walk(_ payout: Payout, wasSent: Bool) {
            states.insert(payout.state)
            var books = LedgerBalances()
            for entry in payout.ledger { books.post(entry) { _ in true } }
            let places = [books[.merchantAvailable], books[.payoutInTransit], books[.bank]]
            let expected: [Int64] =
                payout.isOpen
                ? [500, -500, 0] : payout.state == .paid ? [500, 0, -500] : [0, 0, 0]
            #expect(places == expected, "\(payout.state)")
            #expect(wasSent != (payout.state == .pending || payout.state == .canceled))
            let nets = BalanceTransaction.Source.payout(payout).transactions.map(
                \.entry.merchantNet)
            #expect(nets.reduce(0, +) == -places[0])
            for command in [
                PayoutCommand.send, .cancel, .accept, .arrive, .return(code: "no_account"),
            ] {
                guard case .success(let next) = payout.decide(command, at: Fixture.start),
                    next != payout
                else { continue }
                walk(next, wasSent: wasSent || command == .send)
            }
        }
        walk(try Samples.payout().get(), wasSent: false)
        #expect(states.count == 6)
    }

    @Test("is due when a day of its schedule was skipped") func schedules() throws {
        func due(_ last: String, _ today: String) -> [PayoutPlan.Schedule] {
            PayoutPlan.Schedule.allCases.filter {
                $0.isDue(after: CivilDay(last)!, through: CivilDay(today)!)
            }
        }
        #expect(due("2026-12-21", "2026-12-27") == [.daily])
        #expect(due("2026-12-27", "2026-12-30") == [.daily, .weekly])
        #expect(due("2026-12-31", "2027-01-02") == [.daily, .monthly])
        #expect(due("2027-01-02", "2026-12-01") == [])
        #expect(CivilDay("2028-02-29")?.advanced(by: 1) == CivilDay("2028-03-01"))
        #expect(
            ["2027-02-29", "2027-13-01", "27-1-1", "9-9-999999"].compactMap { CivilDay($0) } == [])
    }

    @Test("has no account in live mode, until an operator names one") func liveAccount() {
        #expect(
            PayoutPlan(owner: MerchantMode(merchant: Fixture.merchant, isLive: true)).accounts == []
        )
    }
}
