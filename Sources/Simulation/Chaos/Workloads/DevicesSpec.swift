extension WorkloadSpec {
    static let devices = WorkloadSpec(
        about: "two devices sell with and without a network, and upload sales twice",
        refusal: withoutTestCards)

    /// Refuses a workload that pays with test cards, if no link takes those of its merchant.
    @Sendable static func withoutTestCards(_ workload: WorkloadPlan, _ plan: ChaosScenario)
        -> PlanRefusal?
    {
        plan.cluster.links.contains { $0.takesCardNumbers && $0.servesTests(of: workload) }
            ? nil
            : PlanRefusal(
                "\(workload.kind.rawValue) needs a link that takes its merchant's test cards",
                remedy: "add iso8583 to cluster.acquirers")
    }
}

extension LinkPlan {
    /// An account that pays its merchant is that of the first one.
    func servesTests(of workload: WorkloadPlan) -> Bool {
        !isLive && (!paysMerchant || workload.merchant == 1)
    }
}
