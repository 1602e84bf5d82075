extension ChaosScenario {
    /// The shards of six merchants split again and again, under payments.
    ///
    /// - Parameter wanted: nil for the seed's own; consecutive seeds take the cases in turn.
    public static func growth(seed: UInt64, _ wanted: GrowthCase? = nil) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "growth")
        let kind = wanted ?? GrowthCase.allCases[Int(seed % UInt64(GrowthCase.allCases.count))]
        let nodeCount =
            switch kind {
            case .joining: 5
            case .death, .returning: dice.oneIn(3) ? 5 : 4
            case .half: dice.oneIn(3) ? 6 : 4
            default: 3
            }
        var cluster = ChaosCluster(
            nodeCount: nodeCount, regionCount: dice.oneIn(4) ? 3 : 1,
            shardCount: dice.oneIn(4) ? 2 : 1)
        cluster.spreadOut(milliseconds: 4...40, &dice)
        (cluster.replicaCount, cluster.replaceAfter) = (3, .seconds(5))
        if dice.oneIn(2) { cluster.links[0].options["terminals"] = "true" }
        if dice.oneIn(3) { cluster.bounds["split"] = "5" }
        let workload = WorkloadPlan(
            .growth, size: dice.oneIn(4) ? 3 : 2,
            options: [
                "aimed": "true", "case": kind.rawValue,
                "lake": seed.isMultiple(of: 3) ? "true" : nil,
            ])
        var plan = ChaosScenario(
            name: "growth", seed: seed, cluster: cluster, load: ChaosLoad([workload]))
        plan.load.merchantCount = 6
        switch kind {
        case .joining: plan.cluster.founderCount = 3
        case .faults: plan.drawSteps(of: ChaosFault.ofGateway, every: 70...2000, &dice)
        case .shop: (plan.load.hasWebhooks, plan.cluster.options["holds"]) = (true, "5s")
        case .upgrade:
            plan.cluster.options["version"] = "12"
            plan.add(ChaosStep(.upgrade, target: .everyNode, start: .at(.seconds(1))))
        case .settlement:
            if dice.oneIn(3) { plan.cluster.links[0].options["mapped"] = "true" }
            if dice.oneIn(4) { plan.cluster.options["iso20022"] = "true" }
        default: break
        }
        return plan
    }

    /// Three nodes hand the cluster to three others. Consecutive seeds take the cases in turn.
    public static func releases(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "releases")
        let kind = ReleaseCase.allCases[Int(seed % UInt64(ReleaseCase.allCases.count))]
        var cluster = ChaosCluster(nodeCount: 6, regionCount: dice.pick([1, 3]))
        cluster.founderCount = 3
        var options: PlanOptions = ["aimed": "true", "case": kind.rawValue]
        if kind == .declines, seed.isMultiple(of: 2) { options["issuers"] = "true" }
        var load = ChaosLoad([WorkloadPlan(.releases, options: options)])
        load.merchantCount = 6
        return ChaosScenario(name: "releases", seed: seed, cluster: cluster, load: load)
    }
}
