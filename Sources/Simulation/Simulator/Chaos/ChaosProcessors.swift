import Chaos
import Clearing
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Routing

/// The simulated Stripe and Adyen of a scenario, in place of the world's ISO 8583 host.
final class ChaosProcessors {
    private let gateway: GatewayWorld
    private let steps: [ChaosStep]
    private let balancer: WorldBalancer
    private let all: [WorldProcessor]
    private let witness = ProcessorWitness()

    /// The one that faults meet.
    var first: WorldProcessor { all[0] }

    /// Nil for a scenario without processors. Before the gateway's start.
    init?(_ scenario: ChaosScenario, _ gateway: GatewayWorld) throws {
        let kinds = scenario.cluster.acquirers.compactMap {
            ProcessorKind(rawValue: $0.rawValue)
        }
        guard !kinds.isEmpty else { return nil }
        self.gateway = gateway
        steps = scenario.steps
        balancer = WorldBalancer(gateway)
        all = try kinds.map {
            try WorldProcessor($0, payee: .gateway, takesCardNumbers: true, gateway)
        }
        gateway.otherLinks = all.map { processor in
            var link = processor.link
            // As with real processes.
            link.answerTimeout = gateway.link().answerTimeout
            return link
        }
        guard all.count > 1 else { return }
        var routing = RoutingSettings()
        routing.policy.strategy = .ordered
        routing.policy.fallbackCountMax = all.count - 1
        gateway.routing = routing
    }

    /// Returns when the cluster has their credentials.
    func start() throws {
        balancer.start()
        for processor in all {
            try processor.start(witness, seed: gateway.world.random.next())
        }
    }

    /// Waits for the calls and notices that a fault has held up, and closes the day: its report
    /// stands in for lost notices.
    func closeDay() throws {
        for step in steps where step.fault.needsProcessor {
            if case .time(let delay)? = step.amount { try gateway.world.run(for: delay) }
        }
        for processor in all { processor.tell("settle") }
    }

    /// Acts as the operator of offline payments that wait with a break: it sends those again whose
    /// attempt never made a hold. The close of a hold has to be proven without an operator, unless
    /// the scenario loses notices.
    func resendOfflinePayments() throws {
        let books = try GatewaySnapshot.read(gateway, of: gateway.merchantGroups)
        let checks = ProcessorChecks(books, witness)
        let losesNotices = steps.contains { [.noticesNever, .acquirerKilled].contains($0.fault) }
        for payment in books.payments {
            guard let number = payment.unprovenAttempt else { continue }
            let story = checks.kinds(of: payment.attempts[number])
            guard !story.contains(.hold) || losesNotices && story.last == .cancel else { continue }
            let id = ClearingBreak.id(ofClose: number, in: payment.id)
            _ = try SimulatedOperator(gateway: gateway).operate {
                _ = try await MoneyOperations($0).resend(id, note: "the processor holds nothing")
                return []
            }
        }
    }

    /// Compares the payments with the processors' journals.
    func violations(_ final: GatewaySnapshot) -> [String] {
        let losesNotices = steps.contains { $0.fault == .noticesNever }
        return ProcessorChecks(final, witness, losesNotices: losesNotices).violations(sold: [])
    }
}
