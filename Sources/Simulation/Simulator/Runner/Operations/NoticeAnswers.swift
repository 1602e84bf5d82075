import Chaos
import Gateway
import Node
import Payments
import Primitives
import Records

/// Ends the renewals' wait after each restore, as the merchants or the operator, and checks that
/// no renewal is charged before.
// Proof: a world and all its loops run on one thread.
final class NoticeAnswers: @unchecked Sendable {
    private unowned let run: SimulationRun
    private var random: SeededRandom
    private var rounds: [Fiber] = []
    /// The notices that have certainly had no answer.
    private var unanswered: [MerchantMode: RestoreNotice] = [:]
    private var answeringCount = 0
    private var listed: [RenewalWait]?
    private var found: [String] = []
    private(set) var cases: [String] = []

    init(_ run: SimulationRun) { (self.run, random) = (run, run.world.makeRandom("notices")) }

    var isAtRest: Bool { rounds.allSatisfy(\.isDone) }

    /// A copy has opened. Does not wait.
    func begin() {
        // A workload that is alone relies on its own timing.
        let load = run.scenario.load
        let delayMax: Int64 = load.workloads.count == 1 && run.scenario.steps.isEmpty ? 0 : 5000
        let delay = Duration.milliseconds(Int64.random(in: 0...delayMax, using: &random))
        let round = run.world.spawn("the restore's notices") { [self] in
            try run.world.run(for: delay)
            answeringCount += 1
            try run.desk.wait("the renewals' wait") { try answer() }
            (unanswered, answeringCount) = ([:], answeringCount - 1)
        }
        rounds.append(round)
    }

    /// True once the operator's list is empty.
    private func answer() throws -> Bool {
        let (gateway, world) = (run.gateway, run.world)
        let node = gateway.nodes[gateway.pickNode(&random)]
        listed = nil
        node.begin { [self] in if let all = await RenewalWaits($0).all() { listed = all } }
        _ = try world.run(limit: world.elapsed + .seconds(10)) { listed != nil }
        guard let waits = listed else { return false }
        for owner in waits.map(\.owner) {
            let key = gateway.merchants.first { $0.id == owner.merchant }?.secretKey
            guard let key, !owner.isLive, random.chance(1, in: 2) else {
                cases.append("renewals_lifted")
                node.begin { _ = await RenewalWaits($0).lift(of: owner.merchant) }
                continue
            }
            cases.append("restore_confirmed")
            let client = ShopClient(gateway, secretKey: key, name: "notices.\(cases.count)")
            // The next restore may lose the notice.
            client.refusals = [404]
            try confirm(by: client)
            try run.desk.wait("a restore's confirmation") { client.openCount == 0 }
        }
        return waits.isEmpty
    }

    /// Does not wait for the answers.
    func confirm(by client: ShopClient) throws {
        for notice in try client.list("/v1/restore_notices") {
            client.send("POST", "/v1/restore_notices/\(notice["id"]?.text ?? "")/confirm", "")
        }
    }

    /// Takes the commits of all leaders.
    func follow(_ events: [ShardEvent]) {
        guard answeringCount == 0 else { return }
        for case .recordChanged(.restoreNotice(let one), _) in events {
            unanswered[one.owner] = one
        }
        for case .recordChanged(.invoice(let invoice), _) in events where invoice.reason == .cycle {
            guard let notice = unanswered[invoice.owner], let resumes = notice.resumes,
                case .running(isAutomatic: true, _) = invoice.collection,
                invoice.period.start < notice.from, invoice.testClock == nil
            else { continue }
            for case .payment(_, _, let steps) in events {
                // A later attempt may be the fallback of one that the original began.
                for case .attemptStarted(let start) in steps
                where start.number == 0
                    && (notice.until..<resumes).contains(start.trace.transmittedAt)
                {
                    found.append("P2 \(invoice.id) was attempted while \(notice.id) had no answer")
                }
            }
        }
    }

    /// Every merchant has been told, and of no restore twice.
    func violations() throws -> [String] {
        let restoreCount = run.operations.restoreCount
        guard restoreCount > 0 else { return [] }
        return try found
            + run.gateway.merchants.compactMap { id, key in
                let client = ShopClient(run.gateway, secretKey: key, name: "notices")
                let count = try client.list("/v1/restore_notices").count
                return (1...restoreCount).contains(count)
                    ? nil : "P8 \(id) has \(count) notices of \(restoreCount) restores"
            }
    }
}
