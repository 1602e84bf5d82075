import Acquirer
import Chaos
import Cluster
import Environment
import Gateway
import ISO8583
import MerchantAPI
import Node
import Payments
import Primitives
import StateStore
import Telemetry

/// A test's own script as the only workload of one node with an ISO 8583 host. The script sees
/// single answers and messages, and the runner then judges the world as it does any other.
package final class ScriptedRun {
    package struct Answer {
        package let status: Int
        package let headers: [String: String]
        package let body: [UInt8]

        /// The text or number at a path such as `error.code`; nil for null too.
        package subscript(path: String) -> String? {
            let value = path.split(separator: ".").reduce(JSONText(body)) { $0?[String($1)] }
            return value?.text ?? value?.integer.map { "\($0)" }
        }
    }

    private final class Script: Workload {
        let body: () throws -> Void
        let counts = ["script": 1]

        init(_ body: @escaping () throws -> Void) { self.body = body }
        func play() throws { try body() }
        func violations(in books: Books) -> [String] { [] }
    }

    private unowned let run: SimulationRun
    /// The types of the messages to the host, such as `0200`, without network management.
    package private(set) var messages: [String] = []
    /// Sign-ons and echo tests.
    package private(set) var managementCount = 0

    /// The promise for an unknown outcome.
    private static let patience = Duration.seconds(60)

    private init(_ run: SimulationRun) { self.run = run }

    /// Returns the violations, the script's own among them.
    package static func play(_ script: @escaping @Sendable (ScriptedRun) throws -> Void) throws
        -> [String]
    {
        var cluster = ChaosCluster(nodeCount: 1, shardCount: 1)
        cluster.options["holds"] = "1h"
        return try SimulatedChaos.play(
            ChaosScenario(name: "script", seed: 1, cluster: cluster, load: ChaosLoad([])),
            prepare: { run in
                let own = ScriptedRun(run)
                run.gateway.links.onMessage = { message in
                    let type = "\(message.type)"
                    if type.hasPrefix("08") {
                        own.managementCount += 1
                    } else {
                        own.messages.append(type)
                    }
                }
                run.namedWorkloads.append(("script", Script { try script(own) }))
            }, { $1.violations })
    }

    package func require<Value: Equatable>(_ found: Value, _ wanted: Value, line: Int = #line)
        throws
    {
        guard found != wanted else { return }
        throw WorldFailure.violated(
            "line \(line): \(found), and not \(wanted)", elapsed: run.world.elapsed)
    }

    package func wait(line: Int = #line, until isDone: () throws -> Bool) throws {
        let end = run.world.elapsed + Self.patience
        while try !isDone() {
            try require(run.world.elapsed < end ? "in time" : "late", "in time", line: line)
            try run.world.run(for: .milliseconds(100))
        }
    }

    // MARK: The merchant

    /// Sends one try. The result waits for its answer, whose status is 0 if the connection broke.
    package func begin(
        _ path: String, _ form: String = "", key: String? = nil, method: String = "POST"
    ) -> () throws -> Answer {
        var headers = [(name: "authorization", value: "Bearer \(run.gateway.secretKey)")]
        if let key { headers.append(("idempotency-key", key)) }
        let message = ClientMessage(
            method: method, path: path, query: "", headers: headers, body: form)
        var (hasEnded, response) = (false, APIResponse?.none)
        run.gateway.ask(0, message) { answer, _ in (hasEnded, response) = (true, answer) }
        return { [self] in
            try wait { hasEnded }
            let pairs = response?.headers.map { ($0.name.lowercased(), $0.value) } ?? []
            return Answer(
                status: response?.status ?? 0, headers: Dictionary(pairs) { $1 },
                body: response?.body ?? [])
        }
    }

    package func post(_ path: String, _ form: String = "", key: String? = nil) throws -> Answer {
        try begin(path, form, key: key)()
    }

    package func get(_ path: String) throws -> Answer { try begin(path, method: "GET")() }

    // MARK: The node and the host

    /// Whether the node's metrics have a sample with all of these parts.
    package func hasMetric(_ parts: String...) -> Bool {
        let node = run.gateway.nodes[0]
        let text = node.peek { _ in node.running?.onLoop { $0.metrics.exposition() } } ?? ""
        return text.split(separator: "\n").contains { line in parts.allSatisfy { line.contains($0) }
        }
    }

    /// As `kill -9` does. Returns once the node is ready again.
    package func killNode() throws {
        try require(run.injector.crash(0, .kill), true)
        try wait { try run.gateway.isReady(run.gateway.nodes[0]) }
    }

    /// Cuts the power right after the entry in which a payment succeeds.
    package func cutPower(afterSuccessOf id: String) throws {
        let (node, group) = (run.gateway.nodes[0], run.gateway.askedGroup)
        let key = PaymentID(id).map { AggregateKey.payment($0, in: group) }
        let isMet = try run.world.run(limit: run.world.elapsed + Self.patience) {
            let row = node.peek { _ in
                let replica = node.running?.onLoop { $0.router.shards.shard(group)?.replica }
                return key.flatMap { replica?.aggregate($0) }
            }
            guard case .payment(let recorded)? = row else { return false }
            return recorded.payment.statusName == .succeeded
        }
        try require(isMet && run.injector.crash(0, .powerLoss), true)
        try wait { try run.gateway.isReady(node) }
    }

    /// Moves the test clock, without waiting for the day's file.
    package func beginNextDay() { run.calendar.begin(days: 1) }

    /// Performs a line of its control port.
    package func tellHost(_ line: String) throws {
        run.gateway.tellAcquirer(try ControlCommand(line))
        try run.world.run(for: .milliseconds(10))
    }

    /// Each authorization or sale in the host's journal: its state, and the captured and the
    /// refunded amount, as in `captured 500 0`.
    package func movements() throws -> [String] {
        try run.gateway.acquirerJournal.records().transactions.filter { $0.kind != .refund }.map {
            guard case .approved(let approval) = $0.outcome else { return $0.state.rawValue }
            return "\($0.state.rawValue) \(approval.capturedAmount) \(approval.refundedAmount)"
        }
    }

    /// The kinds of the advices that the host has performed, without their repeats.
    package func advices() throws -> [String] {
        try run.gateway.acquirerJournal.records().advices.map(\.kind.rawValue)
    }
}
