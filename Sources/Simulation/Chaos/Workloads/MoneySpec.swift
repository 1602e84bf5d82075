extension WorkloadSpec {
    static let money = WorkloadSpec(
        about: "days pass amid sales, refunds, disputes and payouts",
        options: [
            PlanOption("disputed", .flag, "every sale gets a dispute or an inquiry"),
            PlanOption("lost_order", .flag, "its account rejects payouts, and one order is lost"),
            PlanOption(
                "sanctions", .flag, "a sanctions list comes to name the shop", drawn: ["true"]),
        ],
        refusal: { _, plan in
            plan.cluster.links.contains(where: \.takesTestCards)
                ? nil
                : PlanRefusal(
                    "money needs a link that takes test cards, and pays the gateway",
                    remedy: "add iso8583 to cluster.acquirers")
        })
}
