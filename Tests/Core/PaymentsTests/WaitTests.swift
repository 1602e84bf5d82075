import Clearing
import Connectors
import Foundation
import Payments
import Primitives
import Records
import Testing

@Suite("Waits and their deadlines")
struct WaitTests {
    private static func day(_ count: Int64) -> Timestamp {
        Fixture.start.advanced(byMilliseconds: count * CivilDay.milliseconds + 60_000)
    }

    private static func cell(_ deadline: Wait.Deadline) -> String {
        switch deadline {
        case .timeout: "timeout"
        case .expiry: "expiry"
        case .inherited: "inherited"
        case .days(let count): "\(count) days"
        case .overdueDays: "`overdue_days`"
        case .atOnce: "at once"
        case .terms: "its terms"
        }
    }

    /// The cells of the manual's table whose first column has this title.
    private static func rows(under title: String) throws -> [[String]] {
        let folder = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
        let page = "/\(folder)/docs/reference/money/deadlines.md"
        let text = try String(contentsOfFile: page, encoding: .utf8)
        return text.split(separator: "\n").drop { !$0.hasPrefix("| \(title) ") }.dropFirst(2)
            .prefix { $0.hasPrefix("|") }
            .map { $0.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) } }
    }

    @Test("the manual has each wait with its deadline") func manual() throws {
        let rows = try Self.rows(under: "wait")
        #expect(
            rows.map { [$0[0], $0[2]] }
                == Wait.allCases.map { ["`\($0.rawValue)`", Self.cell($0.deadline)] })
    }

    // A new state of a payout, reason to hold funds, or account does not compile without its wait.

    private static func wait(of state: Payout.State) -> Wait? {
        switch state {
        case .pending: .departure
        case .unknown: .order
        case .accepted: .payout
        case .paid, .failed, .canceled: nil
        }
    }

    private static func wait(of reason: HeldFunds.Reason) -> Wait? {
        switch reason {
        case .pendingRefunds: .refund
        case .openDisputes: .dispute
        case .review: .review
        case .restore: .restore
        case .reserve, .delay: .reserve
        case .debt, .debtWithoutRate: .debt
        case .noBankAccount: .bankAccount
        // A fraction goes with later sales, and a cluster without a bank makes no payouts.
        case .fraction, .noBank: nil
        }
    }

    private static func wait(in account: LedgerAccount) -> Wait? {
        switch account {
        case .acquirerReceivable, .merchantPending: .settlement
        case .merchantAvailable: .bankAccount
        case .disputeHold: .dispute
        case .merchantReserve: .reserve
        case .payoutInTransit: .payout
        // The rest of it is in open breaks.
        case .suspense: .surplus
        case .processorReserve, .carried, .processorBalance, .processorClearing, .conversion, .fees,
            .processorFees, .losses, .bank:
            nil
        }
    }

    @Test("a reserve is the gateway's own money, and the manual has each account without a wait")
    func accounts() throws {
        let free = LedgerAccount.allCases.filter { Self.wait(in: $0) == nil }
        let listed = try Self.rows(under: "account").flatMap { $0[0].split(separator: ", ") }
        #expect(listed.map(String.init).sorted() == free.map { "`\($0)`" }.sorted())
        #expect(free.filter(\.belongsToMerchant) == [])

        var account = BookAccount(BookSource(link: "east", merchant: nil))
        let line = BookLine(.reserve, net: BookAmount(-300, "usd"))
        try account.post(line, against: try #require(line.kind.account), .standard, at: Self.day(0))
        let books = try #require(account.books[Fixture.usd])
        #expect(
            LedgerAccount.allCases.filter { books[$0] != 0 } == [
                .processorBalance, .processorReserve,
            ])
    }

    @Test("a payout has a wait for as long as it is open") func payouts() throws {
        let walks: [([PayoutCommand], [Wait?])] = [
            ([.send, .accept, .arrive, .return(code: "AC04")], [.order, .payout, nil, nil]),
            ([.send, .return(code: "AC04")], [.order, nil]), ([.cancel], [nil]),
        ]
        for (commands, waits) in walks {
            var payout = try Samples.payout().get()
            #expect(Self.wait(of: payout.state) == .departure && payout.isOpen)
            for (command, wait) in zip(commands, waits) {
                payout = try payout.decide(command, at: Self.day(3)).get()
                #expect(Self.wait(of: payout.state) == wait)
                #expect(payout.isOpen == (wait != nil))
                let held = payout.ledger.reduce(Int64(0)) { $0 + $1.sum(of: .payoutInTransit) }
                #expect(held == (wait == nil ? 0 : -500))
            }
        }
        #expect(
            HeldFunds.Reason.allCases.filter { Self.wait(of: $0) == nil } == [.fraction, .noBank])
    }

    @Test("an order that the bank does not answer is a break at its deadline") func orders() throws
    {
        let (id, day) = (try Samples.payout().get().id, CivilDay(Fixture.start))
        let written = PayoutDelivery(id, .written(on: day))
        #expect(Wait.order.deadline == .days(5))
        #expect(written.step(today: day.advanced(by: 5), closed: nil) == .wait)
        let remedy = "if the bank has no such order, run sunny settlement resend \(id):order-1"
        let overdue = PayoutDelivery.Step.report(
            .missingWithThem, "ordered on \(day), and not confirmed; \(remedy)")
        #expect(written.step(today: day.advanced(by: 6), closed: nil) == overdue)
        #expect(written.step(today: day.advanced(by: 2), closed: day.advanced(by: 1)) == .wait)
        #expect(written.step(today: day.advanced(by: 3), closed: day.advanced(by: 2)) == overdue)
    }

    @Test("a sale that no batch has is a break with its amount, which its line ends")
    func unsettled() throws {
        let paid = Walk.paid
        let wait = try #require(paid.payment.waits.first)
        #expect(paid.payment.waits.map(\.wait) == [.settlement])
        #expect(!wait.isOverdue(at: Self.day(14), dayCount: 14))
        #expect(wait.isOverdue(at: Self.day(15), dayCount: 14))
        let found = try #require(
            wait.overdueBreak(
                of: paid.payment, dayCount: 14, at: Self.day(15), in: paid.clusterVersion))
        let amount = Money(minorUnits: 1000, currency: Fixture.usd)
        #expect(found.difference == Money(minorUnits: -1000, currency: Fixture.usd))

        let settled = paid.after(.settle(.capture(attempt: 0, number: 0), amount)).payment
        #expect(settled.waits == [])
        #expect(settled.endedBreaks(since: paid.payment, at: Self.day(15)) == [found.id])
        #expect(settled.endedBreaks(since: paid.payment, at: Self.day(1)) == [])
    }

    @Test("a refund keeps its break until its result, and a later one waits its turn")
    func refunds() {
        let refund = PaymentCommand.refund(amount: 100, reason: nil, metadata: [])
        let sent = Walk.paid.after(refund, refund)
        #expect(sent.payment.waits.map(\.wait) == [.refund, .turn, .settlement])
        let pending = sent.after(.effectAcknowledged(number: 0, isDeferred: true))
        #expect(pending.payment.endedBreaks(since: sent.payment, at: Self.day(6)) == [])
        let failed = sent.after(.effectRefused(number: 0, responseCode: "010")).payment
        #expect(
            failed.endedBreaks(since: sent.payment, at: Self.day(6))
                == ["\(Fixture.payment):unconfirmed-0"])
        #expect(failed.waits.first?.subject == .refund(1))
    }

    @Test("an unfinished round is retried within a minute, and slows down to the interval")
    func rounds() {
        func tries(failing: Range<Int>, until end: Int) -> [Int] {
            var rounds = Rounds<Int>(every: .seconds(1800))
            return (0...end).filter { minute in
                let now = MonotonicInstant(nanoseconds: 0) + .seconds(minute * 60)
                guard rounds.isDue(0, at: now) else { return false }
                rounds.note(0, begunAt: now, isFinished: !failing.contains(minute))
                return true
            }
        }
        #expect(tries(failing: 30..<32, until: 70) == [0, 30, 31, 32, 62])
        #expect(tries(failing: 0..<2880, until: 2879).count { $0 >= 1440 } == 48)
    }

    @Test("work that keeps failing slows down, is told once, and begins anew after a success")
    func retries() {
        var retries = Retries<Int>(pauseMax: .seconds(600))
        var (tries, told) = ([Int](), [Int]())
        let start = MonotonicInstant(nanoseconds: 0)
        for second in stride(from: 0, through: 86_400, by: 5)
        where retries.isDue(1, at: start + .seconds(second)) {
            tries.append(second)
            if retries.tried(1, at: start + .seconds(second), hasFailed: true) {
                told.append(second)
            }
        }
        let pauses = zip(tries, tries.dropFirst()).map { $1 - $0 }
        #expect(pauses.prefix(12).allSatisfy { $0 == 5 })
        #expect(pauses == pauses.sorted() && pauses.last == 600)
        #expect(tries.count < 300)
        #expect(told.count == 1 && told.allSatisfy((901...960).contains))
        #expect(retries.longest > .seconds(85_000))
        #expect(retries.isDue(2, at: start))
        retries.tried(1, at: start + .seconds(86_400), hasFailed: false)
        #expect(retries.longest == .zero)
    }
}
