import Clearing
import Connectors
import Gateway
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Records
import Treasury

/// Holds a cluster at rest against the journals of its counterparts, to the cent:
///
///     a counterpart's journal = the payment + its open breaks          `PaymentComparison`
///     the payment − fees      = its ledger                             `PaymentLedger`
///     the ledgers − payouts   = the merchant's balance and reserve − its ended debts
///     the payouts             = the bank's journal
///
/// No counterpart may have money, and no break may be open, that these do not account for.
struct MoneyChecks {
    /// Without a share of the amount, so that the expected fees need no code of the ledger.
    static let fees = FeeSchedule(basisPoints: 0, fixedMinorUnits: 30, disputeMinorUnits: 1500)

    private let books: Books
    private let run: SimulationRun
    private var isRestored: Bool { run.operations.restoreCount > 0 }

    init(_ books: Books, _ run: SimulationRun) { (self.books, self.run) = (books, run) }

    func violations() throws -> [String] {
        let witness = run.counterparts.witness
        var found = books.snapshot.booksTotals.filter { $0 != 0 }.map {
            "P6 the books are out of balance by \($0)"
        }
        // A copy repeats a lost hold under its key, so that the processor recognizes it.
        if !isRestored { found += witness.repeatedHolds.map { "P2 a hold was sent twice: \($0)" } }
        let holds = HoldChecks(witness)
        for one in books.compared {
            let fault =
                one.fault ?? holds.fault(of: one) ?? PaymentLedger(one, run).fault ?? one.unfinished
            if let fault { found.append("\(fault); \(one.story)") }
        }
        let keyCount = books.snapshot.inFlightKeyCount
        if keyCount > 0 { found.append("P3 \(keyCount) keys are still in flight") }
        return try found + unknownAttempts + strays + payoutFaults + balanceFaults + inboxFaults()
    }

    /// A restore may lose an attempt that has kept no money.
    var unknownAttempts: [String] {
        let known = Set(books.payments.flatMap { $0.attempts.map(\.trace.reference) })
        return books.journaled.filter { one in
            guard let attempt = one.attempt, !known.contains(attempt) else { return false }
            // The verification of a card belongs to no payment, and has no amount.
            return isRestored ? one.batched != 0 : one.lines.contains { $0.amount > 0 }
        }.map { "P2 no payment has the attempt \($0.attempt ?? "") of \($0.story)" }
    }

    /// Breaks about no payment name the money of the sales that have never passed the gateway, and
    /// a merchant's account has none.
    private var strays: [String] {
        let known = Set(books.compared.flatMap(\.breaks))
        var rest = books.breaks.filter { !known.contains($0) }
        var found: [String] = []
        for processor in run.counterparts.processors where processor.link.payee == .gateway {
            let name = processor.link.name
            let own = rest.filter { $0.source == name && $0.kind == .missingWithUs }
            rest.removeAll(where: own.contains)
            // A link reports its silence beside overdue money, which needs a cause of its own.
            if books.breaks.contains(where: { $0.source == name && $0.id.hasPrefix("txn_") }) {
                rest.removeAll { $0.id == "\(name):batches" }
            }
            var sums: [String: Int64] = [:]
            for one in books.journaled
            where one.link == name && one.attempt == nil
                && one.lines[0].account == processor.account.name
            {
                sums[one.lines[0].currency.lowercased(), default: 0] += one.batched
            }
            for money in own.compactMap(\.difference) {
                sums[money.currency.code, default: 0] -= money.minorUnits
            }
            found += sums.filter { $0.value != 0 }.sorted(by: <).map {
                "P6 \(name) has \($1) \($0) of others beyond its breaks \(own.map(\.summary))"
            }
        }
        return found + rest.map { "P2 a break about no payment: \($0.summary)" }
    }

    var payoutFaults: [String] {
        var orders = Dictionary(
            grouping: books.bank.filter { $0.kind != .transfer }, by: \.reference)
        let found = books.payouts.compactMap { payout -> String? in
            let (lines, money) = (orders.removeValue(forKey: "\(payout.id)"), payout.terms.amount)
            guard (lines ?? []).acceptedPayouts.count <= 1 else {
                return "P2 \(payout.id) was ordered twice"
            }
            let last = lines?.last
            let agrees =
                switch payout.state {
                case .pending, .canceled: last == nil
                case .unknown: false
                case .accepted: last?.kind == .payoutAccepted
                case .paid: last?.kind == .payoutPaid
                // An operator may fail an order that a restore holds.
                case .failed: last.map { $0.kind == .payoutReturned } ?? isRestored
                }
            let isSame = last.map {
                ($0.amount, $0.currency) == (money.minorUnits, money.currency.code)
            }
            return agrees && isSame != false
                ? nil
                : "P2 \(payout.id) of \(money.minorUnits) is \(payout.state), and the bank says "
                    + (last?.text ?? "nothing")
        }
        return found + orders.keys.sorted().map { "P2 only the bank has the payout \($0)" }
    }

    /// The gateway owes a merchant only what the gateway was paid.
    private var balanceFaults: [String] {
        var owed: [ShardMoney.Account: (all: Int64, pending: Int64)] = [:]
        let returns = books.snapshot.money.flatMap(\.adjustments).filter { $0.from == .fees }
        for one in books.compared where !one.payment.isPaidToMerchant {
            let (payment, account) = (one.payment, ShardMoney.Account(.payment(one.payment)))
            let posted = payment.settlementLedger.filter(\.isPosted)
            for entry in posted {
                owed[account, default: (0, 0)].all += entry.merchantNet
                owed[account, default: (0, 0)].pending -= entry.sum(of: .merchantPending)
            }
            // The shop itself may have refunded it, or the refund was adopted with its failure.
            if one.isReturnedCredit && payment.isAdopted && payment.refunds[0].isAdopted
                && payment.amountRefunded > 0
                || one.wasReturnedCredit && returns.contains(where: { $0.payment == payment.id })
            {
                owed[account, default: (0, 0)].all += posted.first?.fee ?? 0
            }
        }
        for payout in books.payouts where payout.status != .failed && payout.status != .canceled {
            owed[.init(.payout(payout)), default: (0, 0)].all -= payout.terms.amount.minorUnits
        }
        for booking in books.snapshot.money.flatMap(\.adjustments) where booking.endsDebt {
            owed[.init(.adjustment(booking)), default: (0, 0)].all += booking.amount.minorUnits
        }
        return books.snapshot.money.flatMap(\.balances).compactMap { account, sums in
            let (due, pending) = (owed[account] ?? (0, 0), -sums[.merchantPending])
            return due == (sums.settled + pending, pending)
                ? nil
                : "P6 \(account) has \(sums.settled) settled and \(pending) pending, "
                    + "and is owed \(due.all - due.pending) and \(due.pending)"
                    + story(ofFees: returns.filter { account == .init(.adjustment($0)) })
        }
    }

    private func story(ofFees returns: [Adjustment]) -> String {
        returns.map { booking in
            guard let one = books.compared.first(where: { $0.payment.id == booking.payment }) else {
                return "; the fee of an unknown payment went back"
            }
            return "; the fee of \(one.payment.id) went back: \(one.story)"
        }.joined()
    }

    /// No line of a payment shows that a host's fee was booked twice, or not at all.
    private func inboxFaults() throws -> [String] {
        var (fees, found) = (Int64(0), [String]())
        for row in try inboxRows() {
            switch row {
            case .books(let account):
                fees += account.books.values.reduce(0) { $0 + $1[.processorFees] }
            case .transfer(let one) where one.match == nil:
                found.append("P2 the bank has not confirmed \(one.id)")
            default: break
            }
        }
        let kept = books.host.reduce(0) { $1.kind == .fee ? $0 + $1.amount : $0 }
        return found
            + (fees == kept ? [] : ["P6 fees of \(fees) are booked, and \(kept) were kept"])
    }

    func inboxRows() throws -> [InboxRow] {
        let source = run.folders.sources[0]
        guard run.counterparts.hasHost, source.mapping != nil || run.counterparts.style != nil
        else { return [] }
        let ask = ClearingAsk.inbox(source: source.name, .rows(count: 500))
        var all: [InboxRow] = []
        for case .inbox(.rows(let rows)) in try run.desk.operate({
            try await MoneyOperations($0).ask(ask)
        }) {
            all += rows
        }
        return all
    }
}

extension [JSONText] {
    func sum(_ name: String) -> Int64 { reduce(0) { $0 + ($1[name]?.integer ?? 0) } }
}
