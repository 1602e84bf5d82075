import Payments
import Primitives

/// Looks at a gateway that has come to rest, as its customers and its merchant do.
final class GatewayInspection {
    private let gateway: GatewayWorld
    private let recorder: ClientRecorder
    private var world: World { gateway.world }
    private var auditors: [SimulatedAuditor] = []
    /// Payments that may be older than the merchant's server for events.
    private var earlyPaymentCount = 0

    init(_ gateway: GatewayWorld, _ recorder: ClientRecorder) {
        self.gateway = gateway
        self.recorder = recorder
    }

    /// Notes when the shop's server for events becomes known.
    func watch(_ shop: SimulatedShop) {
        shop.onListening = { [unowned self] in earlyPaymentCount = recorder.subjects.count }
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

    /// Waits for the last events, and compares them with what has happened.
    func eventViolations(
        _ final: GatewaySnapshot, of shop: SimulatedShop
    ) throws -> [String] {
        guard shop.isListening else { return ["P7 the back office had no answer"] }
        var newest: UInt64?
        shop.newestEvent { newest = $0 }
        let book = gateway.hooks.book
        // As long as an event is retried that was refused three times.
        _ = try world.run(limit: world.elapsed + .seconds(1000)) {
            newest.map { book.deliveries[$0] != nil && book.isWhole(through: $0) } ?? false
        }
        guard let newest else { return ["P7 the events were not listed"] }
        // Not by their time: a clock may have been wrong.
        let early = Set(
            recorder.subjects[..<earlyPaymentCount].map { ClientRecorder.order($0.name) })
        let payments = final.payments.filter { payment in
            payment.id.stem.slot == gateway.merchant.stem.slot
                && !payment.terms.metadata.contains { early.contains($0.value) }
        }
        return book.violations(newest: newest, payments: payments)
    }
}
