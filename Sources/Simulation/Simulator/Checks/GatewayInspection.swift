import Primitives

/// Looks at a gateway that has come to rest, as its customers do.
final class GatewayInspection {
    private let gateway: GatewayWorld
    private let recorder: ClientRecorder
    private var world: World { gateway.world }
    private var auditors: [SimulatedAuditor] = []

    init(_ gateway: GatewayWorld, _ recorder: ClientRecorder) {
        self.gateway = gateway
        self.recorder = recorder
    }

    /// Looks at everything once more, by way of every node. Returns who asked.
    ///
    /// - Parameter number: of the first that asks, among the clients of the history.
    func audit(number: Int) throws -> [RequestSender] {
        let subjects = recorder.subjects
        var senders: [RequestSender] = []
        for (place, _) in gateway.nodes.enumerated() {
            let sender = RequestSender(
                name: "auditor\(place + 1)", number: number + place, gateway: gateway,
                recorder: recorder, seed: derivedSeed(world.seed, "auditor \(place)"), flaw: nil)
            senders.append(sender)
            let payments = subjects.indices.filter { $0 % gateway.nodes.count == place }
                .map { subjects[$0] }
            auditors.append(SimulatedAuditor(sender, node: place, payments: payments))
        }
        for auditor in auditors { auditor.start() }
        let auditors = auditors
        let isDone = try world.run(limit: world.elapsed + .seconds(60)) {
            auditors.allSatisfy(\.isDone)
        }
        if !isDone { world.fail("P7 a look at what is at rest had no answer") }
        return senders
    }
}
