extension WorkloadSpec {
    static let billing = WorkloadSpec(
        about: "subscriptions renew, change and end, for ten days times the size",
        options: [
            PlanOption("journal", .flag, "its aimed restore has the host's journal"),
            PlanOption("loses_changes", .flag, "that restore loses a new amount and a new card"),
        ], sizeMax: 300,
        refusal: { _, plan in
            guard !plan.cluster.links.contains(where: \.takesTestCards) else { return nil }
            return PlanRefusal(
                "billing has no link for test cards",
                remedy: "Add iso8583, stripe or adyen to cluster.acquirers.")
        })
}
