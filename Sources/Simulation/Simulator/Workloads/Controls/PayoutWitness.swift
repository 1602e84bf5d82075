import Chaos
import Clearing
import Cluster
import Environment
import Gateway
import Node
import Packs
import Payments
import Primitives
import Records
import StateStore

/// Judges the money that stays behind whenever a leader makes or orders a payout of test mode. It
/// reckons lower bounds from the payments, without `PayoutRule` and its stored sums.
// Proof: a world and all its loops run on one thread.
final class PayoutWitness: @unchecked Sendable {
    /// A merchant's state right after a payout's entry.
    fileprivate struct Sight {
        let controls: MerchantControls
        var books: [(currency: Currency, sums: LedgerBalances)] = []
        var payments: [Payment] = []
    }

    private unowned let run: SimulationRun
    var merchants: [MerchantID] = []
    /// The controls that were confirmed before each sale was sent.
    var sales: [PaymentID: MerchantControls] = [:]
    /// The payouts that were made or ordered.
    fileprivate(set) var stepCount = 0
    private(set) var violations: [String] = []

    init(_ run: SimulationRun) {
        self.run = run
        run.adjust { [self] configuration in
            configuration.furtherServices = { [earlier = configuration.furtherServices] in
                earlier($0) + [Listener(self, $0)]
            }
        }
    }

    fileprivate func judge(_ payout: Payout, _ sight: Sight, on today: CivilDay) {
        let currency = payout.terms.amount.currency
        let deed = "\(payout.id) was \(payout.state == .pending ? "made" : "ordered")"
        if sight.controls.holdsPayouts { violations.append("P2 \(deed) under a hold") }
        let left = sight.books.first { $0.currency == currency }?.sums.settled ?? 0
        let terms = sight.controls.reserveTerms
        let fixed = terms.fixed.first { $0.currency == currency }?.minorUnits ?? 0
        let first = today.advanced(by: 1 - terms.delayDayCount)
        let delayed = sum(under: .delay, since: first, currency, sight) { $0.merchantNet }
        var rolling: Int64 = 0
        if let rate = terms.rolling {
            let first = today.advanced(by: 1 - rate.dayCount)
            let sold = sum(under: .rollingReserve, since: first, currency, sight) {
                $0.merchantGross
            }
            // Each day's share is rounded down.
            rolling = sold * rate.basisPoints / 10_000 - rate.dayCount
        }
        let kept = fixed + max(0, delayed, rolling)
        if kept > 0 { run.count("paid_beside_kept_money") }
        if kept > 0, left < kept {
            violations.append(
                "P6 \(deed) of kept money: \(left) stay for \(fixed) fixed, \(rolling) rolling "
                    + "and \(delayed) delayed")
        }
        judgeDebts(in: sight, deed)
    }

    /// The available money of the sales from a day on. A sale that may have settled before the
    /// control began counts only with its debits.
    private func sum(
        under kind: ControlKind, since first: CivilDay, _ currency: Currency, _ sight: Sight,
        of amount: (LedgerEntry) -> Int64
    ) -> Int64 {
        guard let control = sight.controls[kind] else { return 0 }
        var sum: Int64 = 0
        for payment in sight.payments where payment.settlementCurrency == currency {
            let all = BalanceTransaction.Source.payment(payment).transactions
            let isYoung = all.contains {
                if case .charge = $0.entry.cause { CivilDay($0.entry.at) >= first } else { false }
            }
            let isCovered = sales[payment.id]?[kind] == control && !payment.isAdopted
            for one in all where isYoung && one.availableSince != nil {
                sum += isCovered ? amount(one.entry) : min(0, amount(one.entry))
            }
        }
        return sum
    }

    private func judgeDebts(in sight: Sight, _ deed: String) {
        var (owed, there) = (0.0, 0.0)
        for (currency, sums) in sight.books {
            let rate = currency == RateTable.euro ? 1 : MovingRates.minorUnitsPerCent(of: currency)
            guard let rate else { continue }
            owed += Double(max(0, -sums.merchantBalance)) / rate
            if sums.merchantBalance > 0 { there += Double(max(0, sums.settled)) / rate }
        }
        guard owed > 0 else { return }
        run.count("paid_beside_a_debt")
        let swing = run.scenario.has(workload: .methods) ? MovingRates.swingMax : 1
        // Each conversion rounds.
        if there * swing + 2 * Double(sight.books.count) < owed {
            violations.append(
                "P6 \(deed) in spite of debts: \(Int(there)) euro cents stay for \(Int(owed))")
        }
    }
}

/// Shows the witness those payouts whose decision has seen the state that it reads.
private actor Listener: ShardService {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let witness: PayoutWitness
    private weak var shard: ShardGateway?
    private var changeCounts: [MerchantID: Int] = [:]
    /// The last step of a payment that needs no treasury's lane, and so may overtake a decision.
    private var overtakenAt: [MerchantID: Timestamp] = [:]

    init(_ witness: PayoutWitness, _ shard: ShardGateway) {
        (self.witness, loop) = (witness, shard.loop)
        self.shard = shard
    }

    nonisolated func committed(_ events: [ShardEvent]) {
        onLoop { for event in events { $0.follow(event) } }
    }

    private func follow(_ event: ShardEvent) {
        guard let shard else { return }
        switch event {
        case .payment(let scope, _, let steps):
            changeCounts[scope.merchant, default: 0] += 1
            if steps.contains(where: { if case .settled = $0 { false } else { true } }) {
                overtakenAt[scope.merchant] = shard.clock.now(isLive: false)
            }
        case .recordChanged(.account(let account), _): changeCounts[account.id, default: 0] += 1
        case .recordChanged(.money(.adjustment(let one)), _) where !one.isReserve:
            changeCounts[one.owner.merchant, default: 0] += 1
        case .recordChanged(.money(.payout(let payout)), _):
            let merchant = payout.terms.owner.merchant
            // A copy only records the orders that its original has begun.
            guard witness.merchants.contains(merchant), !payout.isAdopted,
                !shard.onLoop({ $0.isClosed }), shard.window[payout.terms.bank]?.isOpen != true,
                let start = payout.decidedFrom
            else { return }
            witness.stepCount += 1
            if let time = overtakenAt[merchant], time >= start { return }
            let count = changeCounts[merchant]
            loop.spawn { await self.read(after: payout, count, in: shard) }
        default: break
        }
    }

    private func read(after payout: Payout, _ changeCount: Int?, in shard: ShardGateway) async {
        let (owner, replica) = (payout.terms.owner, shard.replica)
        guard let controls = await replica.account(owner.merchant)?.controls else { return }
        var sight = PayoutWitness.Sight(controls: controls)
        for currency in await replica.balance(of: owner).funds.map(\.currency) {
            let row = await replica.fetch(.books(owner, currency, in: replica.group))
            sight.books.append((currency, LedgerBalances(row)))
        }
        if controls[.delay] ?? controls[.rollingReserve] != nil {
            for case .payment(let one) in await replica.allAggregates(.payment)
            where one.payment.merchant == owner.merchant && !one.payment.isLive {
                sight.payments.append(one.payment)
            }
        }
        // An entry is applied just before services hear of it.
        await loop.sleep(for: .milliseconds(1))
        guard shard.mayAct, changeCounts[owner.merchant] == changeCount else { return }
        witness.judge(payout, sight, on: CivilDay(shard.clock.now(isLive: false)))
    }
}

extension Payout {
    /// The earliest time at which it was decided to make or to order it; nil after another step.
    fileprivate var decidedFrom: Timestamp? {
        switch state {
        case .pending where version == 1: terms.created
        case .unknown(let day) where version == 2: max(day.start, terms.created)
        default: nil
        }
    }
}
