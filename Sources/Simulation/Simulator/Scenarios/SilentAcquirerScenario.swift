import Acquirer
import Linearizability
import MerchantAPI
import Primitives

/// One seeded run of three nodes on three continents, each of which gets a payment while the
/// acquirer does not answer. At the deadline every caller has to learn that its payment is being
/// processed, whichever node leads the shard.
public enum SilentAcquirerScenario {
    public struct Verdict: Sendable {
        /// Each node's answer: a status code, and the payment's status.
        public let answers: [String]
        /// Empty when every promise was kept.
        public let violations: [String]
    }

    public static func run(seed: UInt64) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> Verdict {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.spreadOut(80_000...150_000)
        gateway.start()
        try world.run(for: .seconds(10))
        for group in [MessageGroup.authorization, .reversal] {
            gateway.tellAcquirer(.set(Fault(.silence, group)))
        }
        let recorder = ClientRecorder(gateway)
        let callers = gateway.nodes.indices.map { place in
            SingleCaller(gateway, recorder, node: place)
        }
        for caller in callers { caller.start() }
        _ = try world.run(limit: world.elapsed + .seconds(40)) {
            callers.allSatisfy { $0.answer != nil }
        }
        let answers = callers.map { $0.answer ?? "nothing" }
        var found = answers.enumerated().filter { $0.element != "200 processing" }
            .map { "P7 node\($0.offset + 1) answered \($0.element) for a silent acquirer" }
        gateway.tellAcquirer(.reset)
        let final = try GatewayScenario.settle(
            gateway, until: world.elapsed + .seconds(120),
            areClientsDone: { callers.allSatisfy { $0.answer != nil } })
        found += GatewayChecks(final, clients: []).violations()
        found += recorder.history.violation().map { ["P4 \($0)"] } ?? []
        return Verdict(
            answers: answers, violations: found + gateway.nodes.flatMap(\.process.haltReasons))
    }
}

/// Sends one payment to one node, once.
private final class SingleCaller {
    private let sender: RequestSender
    private let node: Int
    /// The status of the answer, and that of the payment in it.
    private(set) var answer: String?

    init(_ gateway: GatewayWorld, _ recorder: ClientRecorder, node: Int) {
        self.node = node
        sender = RequestSender(
            name: "c\(node)", number: node, gateway: gateway, recorder: recorder,
            seed: gateway.world.random.next(), flaw: nil)
    }

    func start() {
        let name = sender.name
        sender.recorder.add(
            PaymentSubject(name: name, isManual: false, isFlexible: false, isShared: false))
        let command = PaymentModel.Command.create(
            amount: 1099, isManual: false, isFlexible: false, confirms: true)
        let request = ClientRequest(
            payment: name, question: .command(command, key: ClientRecorder.order(name)),
            path: "/v1/payment_intents",
            body: "amount=1099&currency=usd&confirm=true&payment_method=pm_card_visa"
                + "&metadata[order]=\(ClientRecorder.order(name))")
        sender.send(request, triesMax: 1, to: node) { [unowned self] response in
            guard let response else {
                answer = "an error"
                return
            }
            let status = JSONText(response.body)?["status"]?.text ?? ""
            answer = "\(response.status) \(status)"
        }
    }
}
