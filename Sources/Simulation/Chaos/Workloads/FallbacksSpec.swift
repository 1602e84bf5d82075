extension WorkloadSpec {
    static let fallbacks = WorkloadSpec(
        about: "card payments meet challenges, and fall back between links",
        options: [
            PlanOption("loses_notices", .flag, "its aimed faults also drop notices"),
            PlanOption("strand", .flag, "nodes are cut off and die while they take a notice"),
            PlanOption("each_fault", .flag, "each bad answer of the first link meets one sale"),
            PlanOption("rule", .flag, "a routing rule keeps all sales at the first link"),
            PlanOption("law", .flag, "a rule pack binds all payments, and its threshold falls"),
        ],
        refusal: { workload, plan in
            let links = plan.cluster.links.filter { $0.kind.takesCards && !$0.isLive }
            guard links.count > 1 else {
                return PlanRefusal(
                    "fallbacks needs two links for cards in test mode",
                    remedy: "write cluster.acquirers: [stripe, adyen]")
            }
            let isAlone = plan.load.workloads.count == 1 && plan.load.paymentsInTenSeconds == 0
            let areProcessors = plan.cluster.links.allSatisfy {
                $0.kind != .iso8583 && $0.takesTestCards
            }
            if workload.options.flag("each_fault"),
                !(isAlone && areProcessors && plan.steps.isEmpty)
            {
                return PlanRefusal(
                    "each_fault knows the outcomes of its own faults at two processors only",
                    remedy: "use [stripe, adyen] or [adyen, stripe], without steps or other load")
            }
            guard workload.options.flag("law") else { return nil }
            return isAlone && links.contains { $0.name == "adyen" }
                ? nil
                : PlanRefusal(
                    "the rule pack of law routes to adyen, and would refuse the payments of others",
                    remedy: "add adyen to cluster.acquirers, and remove all other load")
        },
        fit: { _, plan, dice in
            plan.cluster.leadWithProcessor(&dice)
            for kind in dice.shuffle([ChaosCluster.AcquirerKind.iso8583, .stripe, .adyen])
            where plan.cluster.links.count(where: \.takesTestCards) < 2 {
                plan.cluster.add(LinkPlan(kind))
            }
        })
}
