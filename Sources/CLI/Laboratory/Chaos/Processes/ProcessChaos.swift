import Admin
import Chaos
import CommandKit
import ConfigText
import Environment
import Glibc
import Payments
import Primitives
import Records
import Simulator

/// Plays a scenario with real processes on this machine, and checks their books.
final class ProcessChaos {
    private let scenario: ChaosScenario
    private let cluster: ProcessCluster
    private let front: RealFront
    private let book = EventBook()
    private let hooks: HookReceiver
    let run: ChaosRun

    /// Creates the scenario's merchants, so that its payments mix with no others.
    init(
        _ scenario: ChaosScenario, _ cluster: ProcessCluster, allowedInEpoch: UInt64?
    ) throws(CommandFailure) {
        self.scenario = scenario
        self.cluster = cluster
        let merchants = try (0..<scenario.load.merchantCount).map { _ throws(CommandFailure) in
            try Self.createMerchant(in: cluster)
        }
        let slot = merchants[0].slot
        front = RealFront(secretKey: merchants[0].key, addresses: cluster.httpAddresses)
        hooks = try HookReceiver(book, at: ChaosMachine.harnessHost, inbox: front.inbox)
        let injector = ProcessInjector(cluster, front, hooks, slot: slot, seed: scenario.seed)
        run = ChaosRun(
            scenario, front, injector,
            otherKeys: merchants.dropFirst().map(\.key))
        injector.run = run
        ProcessMonitor(
            admins: { cluster.adminAddresses }, front: front, run: run, slot: slot,
            allowedInEpoch: allowedInEpoch
        ).start()
    }

    private static func createMerchant(
        in cluster: ProcessCluster
    ) throws(CommandFailure) -> (key: String, slot: Slot) {
        struct Created: Decodable {
            let merchant: APIObject
            let secretKey: String
        }
        let folder = cluster.folder
        let command = [
            "merchants", "create", "--name", "Chaos", "--dir", folder.path, "--operator",
            folder.operatorFolder,
        ]
        // A new cluster has accounts once it has agreed on its version.
        for _ in 0..<60 {
            if let output = ChildProcess.run(Program.sunny, command + ["--output", "json"])?
                .output,
                let created = JSON.decode(Created.self, Array(output.utf8)),
                let slot = MerchantID(created.merchant.id)?.stem.slot
            {
                return (created.secretKey, slot)
            }
            usleep(250_000)
        }
        throw CommandFailure(
            .unavailable, "the cluster does not create a merchant", at: folder.path,
            remedy: "sunny merchants create says why")
    }

    /// - Parameter isInterrupted: whether a person wants the run aborted.
    func play(isInterrupted: () -> Bool) -> ChaosObservation {
        defer { hooks.server.close() }
        guard fill(isInterrupted) else {
            return run.observation(violations: ["the shard was not filled"])
        }
        var endpoint: APIObject?
        if scenario.load.hasWebhooks {
            let form = "url=http://\(hooks.server.address)/&enabled_events[]=*"
            endpoint = call("POST", "/v1/webhook_endpoints", form)
            guard endpoint != nil else {
                return run.observation(violations: ["the shop's server for events was refused"])
            }
        }
        front.run(for: .seconds(30)) { run.view.leader != nil && areAllReady }
        run.subscribers.enroll()
        guard front.run(for: .seconds(120), until: { run.subscribers.areEnrolled }) else {
            return run.observation(violations: ["the subscriptions were not made"] + front.failures)
        }
        run.start()
        while !front.run(for: .milliseconds(50), until: { run.isOver }) {
            if isInterrupted() { run.abort("by hand") }
        }
        var found = settle()
        run.subscribers.audit()
        front.run(for: .seconds(240)) { run.subscribers.areAudited }
        found += run.subscribers.violations
        if let endpoint {
            found += eventViolations()
            let _: APIObject? = call("DELETE", "/v1/webhook_endpoints/\(endpoint.id)")
        }
        return run.observation(
            violations: found + front.failures + moneyViolations() + replicaViolations())
    }

    private var areAllReady: Bool { front.readyNodes.count == front.addresses.count }

    /// False when it was interrupted, or nothing was stored for a minute.
    private func fill(_ isInterrupted: () -> Bool) -> Bool {
        let filler = ShardFiller(front, megabytes: scenario.load.storedMegabytes)
        var last = (megabytes: 0, at: front.elapsed)
        while !front.run(for: .seconds(2), until: { filler.isDone }) {
            if filler.storedMegabytes > last.megabytes {
                last = (filler.storedMegabytes, front.elapsed)
            }
            guard !isInterrupted(), front.elapsed - last.at < .seconds(60) else { return false }
            run.onProgress?(.zero, "\(last.megabytes) MB stored")
        }
        return true
    }

    /// A request of the shop, at one node after the other until it succeeds.
    private func call<Answer: Decodable>(
        _ method: String, _ path: String, _ form: String = ""
    ) -> Answer? {
        let key = method == "POST" ? [("Idempotency-Key", path)] : []
        for attempt in 0..<30 {
            let answer = try? LocalHTTP.call(
                method, path, form, to: front.addresses[attempt % front.addresses.count],
                headers: [("Authorization", "Bearer \(front.secretKey)")] + key)
            if let answer, answer.status == 200 { return JSON.decode(Answer.self, answer.body) }
            front.run(for: .milliseconds(300))
        }
        return nil
    }

    // MARK: The verdict

    private func settle() -> [String] {
        // Its report stands in for lost notices. A running demo's may be touched only by a step.
        if scenario.cluster.hasProcessors,
            cluster.rigging != nil
                || scenario.steps.contains(where: { $0.fault.subject == .acquirer })
        {
            cluster.tellAcquirer("settle")
        }
        // A node without a disk fetches the shard at 5 MB a second at the least.
        let patience = Duration.seconds(120 + scenario.load.storedMegabytes / 5)
        if front.run(for: patience, until: { run.isAtRest && areAllReady }),
            front.run(for: run.audit(), until: { run.isAtRest })
        {
            return []
        }
        let unready = cluster.demo.nodes.enumerated()
            .filter { !front.readyNodes.contains($0.offset) }.map(\.element.id)
        return (run.isAtRest ? [] : ["P7 payments still wait or fail"])
            + unready.map { "\($0) is not ready again:\n\(cluster.folder.logTail(of: $0))" }
    }

    private func eventViolations() -> [String] {
        struct List: Decodable {
            let data: [APIObject]
        }
        guard let list: List = call("GET", "/v1/events?limit=1"),
            let newest = list.data.first.flatMap({ EventID($0.id) })?.number
        else { return ["P7 the events were not listed"] }
        front.run(for: .seconds(400)) { book.isWhole(through: newest) }
        return book.violations(newest: newest, payments: [])
    }

    /// Compares payments with the acquirer's journal.
    private func moneyViolations() -> [String] {
        let compared = ChildProcess.run(Program.sunny, ["reconcile", "--dir", cluster.folder.path])
        return switch compared.flatMap({ ExitStatus(rawValue: $0.code) }) {
        case .success: []
        case .tryAgain: ["P3 payments are in flight after a minute:\n\(compared?.output ?? "")"]
        case .failed: ["P2 the acquirer's journal differs:\n\(compared?.output ?? "")"]
        default: ["P2 the payments could not be compared"]
        }
    }

    /// Every payment has to be the same on as many nodes as a shard has replicas. One that differs
    /// in a single reading may have changed meanwhile.
    private func replicaViolations() -> [String] {
        let admins = cluster.adminAddresses
        var suspects: Set<[UInt8]>?
        for _ in 0..<(60 + scenario.load.storedMegabytes / 2) {
            var counts: [[UInt8]: Int] = [:]
            for admin in admins {
                _ = try? LocalHTTP.getLines("/admin/payments", from: admin) { line in
                    if line.contains("\"pi_".utf8) { counts[line, default: 0] += 1 }
                }
            }
            let page: ClusterPage? = ProcessMonitor.page("cluster", at: admins[0])
            if let replicaCount = page?.shards.map(\.replicas.count).min() {
                let rare = Set(counts.filter { $0.value < replicaCount }.keys)
                suspects = suspects?.intersection(rare) ?? rare
                if suspects == [] { return [] }
            }
            front.run(for: .milliseconds(500))
        }
        guard let suspects else { return ["P5 the replicas could not be compared"] }
        return suspects.prefix(5).map {
            "P5 not every replica has \(String(decoding: $0, as: UTF8.self))"
        }
    }
}

private struct APIObject: Decodable {
    let id: String
}
