import Chaos
import Payments
import Primitives

/// Commands about one merchant's records race each other, and customers are erased meanwhile.
///
/// A missing lane ends the process if two commands write one row, as the second is stale. The
/// checks are for commands that read one row and write another.
final class RecordWorkload: Workload {
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let merchant: MerchantID
    private let shop: RacingShop
    private let races: RecordRaces
    private var isChecked = false

    private static let roundsPerSize = 3
    /// The API lists events for 30 days.
    private static let listedDays: Int64 = 29

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, merchant) = (plan, run, run.merchant(of: plan).id)
        shop = RacingShop(run.gateway, run.client(for: plan))
        races = RecordRaces(shop, of: merchant, isAlone: run.isAlone(plan))
    }

    var counts: [String: Int] { shop.counts }

    func play() throws {
        if plan.isAimed { shop.strike = { [unowned self] in strikeLeader() } }
        let rounds = races.rounds(plan.size * Self.roundsPerSize)
        let splitRound = Int.random(in: rounds.indices, using: &shop.client.random)
        for (number, round) in rounds.enumerated() {
            if plan.isAimed, number == splitRound {
                run.world.spawn("the split") { [self] in
                    try run.operations.split(merchant)
                }
            }
            do { try round() } catch is RestoreInterruption {
                shop.counts["round_restored", default: 0] += 1
                try run.desk.wait("the restore") { !run.operations.isRestoring }
                shop.isInterrupted = false
            }
        }
        shop.strike = nil
    }

    private func strikeLeader() {
        guard let leader = run.injector.leader(of: merchant) else { return }
        let time = Duration.milliseconds(Int.random(in: 100...4000, using: &shop.client.random))
        let isKill = shop.client.random.chance(1, in: 2)
        if isKill
            ? run.injector.crash(leader, .kill, for: time) : run.injector.cutOff(leader, for: time)
        {
            shop.counts[isKill ? "kill" : "partition", default: 0] += 1
        }
    }

    func willRestore() { shop.isInterrupted = true }

    func didRestore() {
        // A restore to an earlier moment undoes the later changes of these kinds.
        let isEarlier = run.operations.counts["restored_earlier"] != nil
        let undone = isEarlier ? ["products", "prices", "payment_links", "radar"] : []
        shop.marks.removeAll { mark in
            run.operations.mayHaveLost(answeredAt: mark.answeredAt)
                || undone.contains { mark.path.hasPrefix("/v1/" + $0) }
        }
        races.forget(where: run.operations.mayHaveLost(answeredAt:))
    }

    /// The first round of the closing has all payments at rest, and has let no event expire.
    func attend(_ books: Books) throws -> [String] {
        guard !isChecked else { return [] }
        (isChecked, shop.isInterrupted) = (true, false)
        let age = run.calendar.today.number - CivilDay(run.world.parameters.wallStart).number
        let refused = books.compared.filter { $0.causes.contains(.failedCapture) }
        try RecordChecks(shop, hasAllEvents: age < Self.listedDays)
            .check(redactions: races.redactions, refused: Set(refused.map { "\($0.payment.id)" }))
        return []
    }

    /// The last races would stop all other work of the merchant.
    func violations(in books: Books) throws -> [String] {
        guard isChecked else { return shop.violations }
        races.checkFirstPurchases(in: books)
        try races.switchDevicesOff()
        try races.close()
        return shop.violations
    }
}
