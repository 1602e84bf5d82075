/// A fixed order of acts and faults on one payment, which chance meets once in many seeds.
public enum ActStory: String, CaseIterable, Sendable {
    /// The processor refuses our capture before it tells of its own.
    case rivalCapture = "rival_capture"
    /// A capture gets a 500 that is replayed, and no notice. A refund waits behind it.
    case untoldCapture = "untold_capture"
    /// The same for a close.
    case untoldClose = "untold_close"
    /// No notice and no batch has the processor's capture, so only the hold's end finds it.
    case hiddenCapture = "hidden_capture"
    /// Only a line tells of a second dispute.
    case secondDispute = "second_dispute"
    /// The processor has refunded the payment, and refuses our refund with a 500.
    case rivalRefund = "rival_refund"
    /// A refund comes back before its answer.
    case earlyReturn = "early_return"
    /// A capture's line comes before its answer.
    case earlyLine = "early_line"
    /// The look-up of a capture names another amount.
    case otherAmount = "other_amount"
    /// One batch has a late payer's money, and its refund by hand.
    case surplusByHand = "surplus_by_hand"
    /// The notice of that refund comes, and that of the money does not.
    case earlySurplusRefund = "early_surplus_refund"
    /// The refund of a late payer's money is lost.
    case lostSurplusRefund = "lost_surplus_refund"
    /// Paystack fails a refund that it has confirmed.
    case undeductedRefund = "undeducted_refund"
}

extension WorkloadSpec {
    static let acts = WorkloadSpec(
        about: "processors refund, capture and dispute on their own",
        options: [
            PlanOption("loses_notices", .flag, "its aimed faults also drop notices"),
            PlanOption("decision", .flag, "the leader dies while an operator decides a break"),
            PlanOption(
                "stories", .words(ActStory.allCases.map(\.rawValue)),
                "plays these cases in place of random acts"),
        ],
        refusal: { _, plan in
            plan.cluster.links.contains { $0.kind != .iso8583 && $0.takesCardNumbers && !$0.isLive }
                ? nil
                : PlanRefusal(
                    "acts needs a processor that takes test cards",
                    remedy: "add stripe or adyen to cluster.acquirers")
        },
        fit: { _, plan, dice in plan.cluster.leadWithProcessor(&dice) })
}

extension ChaosCluster {
    /// Lets cards try Stripe or Adyen first.
    mutating func leadWithProcessor(_ dice: inout PlanDice) {
        func isFit(_ link: LinkPlan) -> Bool { link.kind != .iso8583 && link.takesTestCards }
        if !links.contains(where: isFit) { add(LinkPlan(dice.pick([.stripe, .adyen]))) }
        if let place = links.firstIndex(where: isFit) { links.swapAt(0, place) }
    }
}
