import Chaos
import Primitives

/// Requires that the shop's good cards pay: after the healing, and under faults that never heal.
struct ProgressChecks {
    private let run: SimulationRun

    /// Enough for an election, a move of the links, a host's quiet period and a breaker's pause.
    private static let patience = Duration.seconds(120)

    init(_ run: SimulationRun) { self.run = run }

    func requireAfterHealing() throws {
        // The customers of `load.rate` end with one who tries until a payment succeeds.
        guard run.scenario.load.paymentsInTenSeconds == 0,
            run.scenario.cluster.links.contains(where: \.takesTestCards)
        else { return }
        try require(inARow: 1, "after the healing", firstAmount: 91_000)
    }

    func requireUnderFaults() throws {
        let faults = run.chaos.lasting
        guard LastingFaults(faults, after: run.chaos.begun, in: run.scenario.cluster).allowPayments
        else { return run.count("lasting_faults_stop_payments") }
        _ = try run.world.run(limit: run.world.elapsed + .seconds(30)) {
            !run.operations.isRestoring
        }
        let names = faults.map { "\($0.fault.rawValue) of \($0.subject)" }.joined(separator: ", ")
        try require(inARow: 3, "with a quorum and a link left, under \(names)", firstAmount: 92_000)
    }

    /// Sends sales in an open loop, so that one that hangs does not use up the patience.
    private func require(inARow wanted: Int, _ when: String, firstAmount: Int) throws {
        let client = ShopClient(
            run.gateway, origin: WorldBalancer.origin, name: "progress\(firstAmount)")
        client.refusals += [409]
        var (end, snapshots) = (run.world.elapsed + Self.patience, SlowSnapshots(run))
        var (streak, amount, last) = (0, firstAmount, "no answer")
        while streak < wanted {
            // A copy needs all its nodes to open.
            if run.operations.isRestoring { return run.count("lasting_faults_meet_restore") }
            if run.world.elapsed >= end, try snapshots.haveAdvanced() {
                end = run.world.elapsed + Self.patience
            }
            guard run.world.elapsed < end else {
                return run.world.fail("P7 payments do not succeed \(when): \(last)")
            }
            amount += 1
            let sale = "amount=\(amount)&currency=usd&confirm=true&payment_method=pm_card_visa"
            let before = streak
            client.send("POST", "/v1/payment_intents", sale) { answer in
                last = (answer["status"] ?? answer["error"]?["message"])?.text ?? "no status"
                streak = last == "succeeded" ? streak + 1 : 0
            }
            _ = try run.world.run(limit: run.world.elapsed + .seconds(2)) { streak > before }
        }
        run.count(wanted > 1 ? "paid_under_lasting_faults" : "paid_after_healing")
    }
}
