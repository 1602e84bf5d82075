import Chaos
import Clearing
import Payments
import Primitives
import Processors

extension ActStory {
    /// A step is the shop's, the payer's, or else a line for the processor's control port.
    private var steps: [String] {
        let (lost, late) = ("notices never all", "notices late all 1500 count 1")
        return switch self {
        case .rivalCapture: ["holds", late, "capture 400", "captures"]
        case .untoldCapture: ["holds", lost, "500 advice count 1", "captures", "refunds"]
        case .untoldClose: ["holds", lost, "500 reversal count 1", "cancels"]
        case .hiddenCapture: ["holds", lost, "capture", "settle-elsewhere"]
        case .secondDispute: ["pays", "dispute", "reverse-dispute", lost, "dispute-again"]
        case .rivalRefund: ["pays", lost, "refund", "500 advice count 1", "refunds"]
        case .earlyReturn: ["pays", late, "late advice 2500 count 1", "refunds", "return"]
        case .earlyLine: ["holds", lost, "late advice 2500 count 1", "captures", "settle"]
        case .otherAmount:
            ["holds", lost, "500 advice count 1", "other-amount all count 1", "captures"]
        case .surplusByHand: ["asks", "expire", "an hour passes", lost, "is paid", "refund"]
        case .earlySurplusRefund:
            ["asks", "expire", "an hour passes", lost, "is paid", "reset", "refund"]
        case .lostSurplusRefund:
            ["asks", "expire", "an hour passes", "disconnect before advice count 1", "is paid"]
        case .undeductedRefund: ["asks", "is paid", "refunds", "an hour passes", "return"]
        }
    }

    /// Whether its payment has gone the intended way.
    func isShown(by one: PaymentComparison) -> Bool {
        let payment = one.payment
        return switch self {
        case .rivalCapture: payment.amountReceived == 400 && payment.effects.count > 1
        case .untoldCapture: one.theirs.contains { $0.refunded > 0 }
        case .untoldClose: one.theirs.contains { $0.count(.cancel) > 0 }
        case .hiddenCapture: payment.amountReceived > 0 && one.causes.contains(.elsewhere)
        case .secondDispute: payment.disputes.count == 2
        case .rivalRefund: one.causes.contains(.rivalRefund)
        case .earlyReturn, .undeductedRefund: one.theirs.contains { $0.count(.refundFailed) > 0 }
        case .earlyLine, .otherAmount: payment.amountReceived > 0
        case .surplusByHand, .lostSurplusRefund: !payment.surpluses.isEmpty
        case .earlySurplusRefund:
            !payment.surpluses.isEmpty && !one.breaks.contains { $0.id.contains(":refunded-") }
        }
    }

    /// Cards go to the first processor, and a regional method to the last. Returns the amount.
    func play(by shop: ActShop, at processors: [WorldProcessor], in run: SimulationRun) throws
        -> Int64
    {
        let processor = processors[steps[0] == "asks" ? processors.count - 1 : 0]
        let amount = ActShop.amountMin + 400 * Int64(shop.amounts.count)
        for step in steps {
            let id = shop.sales.last?.id ?? ""
            switch step {
            case "holds", "pays", "asks":
                shop.pay(amount, isRegional: step == "asks", isHold: step == "holds")
                try run.desk.wait("the payment") { shop.client.openCount == 0 }
            case "captures", "cancels":
                shop.client.send("POST", "/v1/payment_intents/\(id)/\(step.dropLast())", "")
            case "refunds": shop.client.send("POST", "/v1/refunds", "payment_intent=\(id)")
            case "is paid": run.counterparts.playPayers()
            case "an hour passes":
                try run.calendar.pass(hours: 1)
                try run.world.run(for: .seconds(2))
            default: processor.tell(step)
            }
            try run.world.run(for: .milliseconds(400))
        }
        try run.world.run(for: .seconds(3))
        processor.tell("reset")
        return amount
    }
}
