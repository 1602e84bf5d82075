extension WorkloadSpec {
    static let contention = WorkloadSpec(
        about: "clients and rivals act on the same payments; size is the payments of each client",
        options: [
            PlanOption("clients", .number(1...100), "the clients; by default 4"),
            PlanOption("rivals", .flag, "false leaves each payment to its client"),
            PlanOption("lookers", .number(0...20), "programs that keep reading at one node each"),
            PlanOption("asked_nodes", .number(1...9), "all requests go to the first nodes"),
            PlanOption("founding", .flag, "clients and steps begin before the cluster is founded"),
            PlanOption(
                "flaw", .choice(["stale-looks", "fresh-keys"]),
                "a mistake of the clients, which the checks have to find"),
        ], sizeMax: 1000, refusal: { testCardRefusal($0, $1) ?? foundingRefusal($0, $1) },
        fit: { workload, _, dice in workload.size = dice.draw(1...3) })

    private static func foundingRefusal(_ workload: WorkloadPlan, _ plan: ChaosScenario)
        -> PlanRefusal?
    {
        let load = plan.load
        let needsSetUp =
            load.workloads.count > 1 || plan.cluster.hasProcessors || plan.has(.restore)
            || load.subscriptionCount + load.deviceCount + load.storedMegabytes > 0
        guard workload.options.flag("founding"), needsSetUp else { return nil }
        return PlanRefusal(
            "other workloads, processors and a restore need their set-up on a founded cluster",
            remedy: "remove founding, or play contention alone at an ISO 8583 host")
    }

    @Sendable static func testCardRefusal(_ workload: WorkloadPlan, _ plan: ChaosScenario)
        -> PlanRefusal?
    {
        guard !plan.cluster.links.contains(where: \.takesTestCards) else { return nil }
        return PlanRefusal(
            "\(workload.kind.rawValue) needs a link that takes card numbers in test mode",
            remedy: "add iso8583, stripe or adyen to cluster.acquirers")
    }
}
