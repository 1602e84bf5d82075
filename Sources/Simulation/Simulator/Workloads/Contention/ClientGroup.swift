import Chaos
import Linearizability
import Payments
import Primitives

/// A workload's card clients at one merchant, whose answers have to be linearizable.
final class ClientGroup {
    private unowned let run: SimulationRun
    private let prefix: String
    private var random: SeededRandom
    private let flaw: PlantedFlaw?
    private(set) var recorder: ClientRecorder
    /// Those of clusters that a restore has replaced.
    private var closed: [ClientRecorder] = []
    private(set) var senders: [RequestSender] = []
    private(set) var clients: [SimulatedClient] = []
    private var auditors: [SimulatedAuditor] = []

    init(_ plan: WorkloadPlan, _ run: SimulationRun, offset: Int = 0) {
        (self.run, prefix, flaw) = (run, "\(plan.name).\(offset).", plan.options.choice("flaw"))
        random = run.chance(for: plan, "clients \(offset)")
        let key = run.merchant(of: plan, offset: offset).secretKey
        recorder = ClientRecorder(run.gateway, secretKey: key)
    }

    var isDone: Bool { clients.allSatisfy(\.isDone) }
    var paymentCount: Int { clients.reduce(0) { $0 + $1.records.count { $0.id != nil } } }

    func owns(_ payment: Payment) -> Bool {
        payment.terms.metadata.contains { $0.key == "order" && $0.value.hasPrefix(prefix) }
    }

    func makeSender(_ role: String) -> RequestSender {
        let sender = RequestSender(
            name: "\(prefix)\(role)\(senders.count)", number: senders.count, gateway: run.gateway,
            recorder: recorder, seed: random.next(), flaw: flaw)
        senders.append(sender)
        return sender
    }

    func makeClient(paymentCount: Int, contends: Bool) -> SimulatedClient {
        let client = SimulatedClient(
            makeSender("c"), paymentCount: paymentCount, contends: contends,
            contentionSeed: random.next())
        client.asksForFlexibleHolds = !run.scenario.cluster.hasProcessors
        clients.append(client)
        return client
    }

    /// A history is linearizable only within one cluster, as an archive may lose answers.
    func beginNewHistory() {
        recorder.close()
        closed.append(recorder)
        recorder = ClientRecorder(run.gateway, secretKey: recorder.secretKey)
    }

    /// Reads every payment once more, spread over the nodes.
    func audit() throws {
        let (nodes, subjects) = (run.gateway.servingNodes, recorder.subjects)
        auditors = nodes.enumerated().map { place, node in
            let part = stride(from: place, to: subjects.count, by: nodes.count).map { subjects[$0] }
            return SimulatedAuditor(makeSender("auditor"), node: node, payments: part)
        }
        for auditor in auditors { auditor.start() }
        if try !run.gateway.run(forCalm: .seconds(60), until: { auditors.allSatisfy(\.isDone) }) {
            run.world.fail("P7 a look at a payment at rest had no answer")
        }
    }

    var historyViolations: [String] {
        (closed + [recorder]).compactMap { $0.history.violation() }.map { "P4 \($0)" }
    }

    /// - Parameter expiryMax: bounds the release of expired holds, where nothing may delay it.
    func violations(in books: Books, expiryMax: Duration? = nil) -> [String] {
        let kept = clients.filter {
            !$0.wasCutShort
                && !$0.answerTimes.contains(where: run.operations.mayHaveLost(answeredAt:))
        }
        let checks = GatewayChecks(
            payments: books.payments.filter(owns), booksTotals: [], inFlightKeyCount: 0,
            transactions: [], clients: kept, slowest: senders.map(\.slowest).max() ?? .zero,
            expiryMax: expiryMax)
        return checks.clientViolations + historyViolations
            + (expiryMax == nil ? [] : checks.payments.compactMap(checks.expiryFault))
    }
}
