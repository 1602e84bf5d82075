// The presets about payment methods, stored cards and their records.

extension ChaosScenario {
    /// Two links, so that faults meet payments. Five seeds in a row have each kind first once, and
    /// every third converts.
    public static func methods(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "methods")
        var kinds: [ChaosCluster.AcquirerKind] = [.stripe, .adyen, .pix, .paystack, .sepa]
        let first = kinds.remove(at: Int(seed % UInt64(kinds.count)))
        let links = [first, dice.pick(kinds)].map { kind in
            LinkPlan(
                kind,
                [
                    "payee": kind != .sepa && dice.oneIn(6) ? "merchant" : nil, "timeout": "3s",
                    "card_numbers": kind.takesCards ? "false" : nil,
                    // A refund without a key counts as lost just after the longest stall.
                    "quiet": [.pix: "750ms", .paystack: "75ms"][kind],
                ])
        }
        let converts = seed.isMultiple(of: 3) ? "true" : nil
        let work = WorkloadPlan(
            .methods, size: 3, options: ["aimed": "true", "converts": converts])
        var plan = ChaosScenario(alone: work, seed: seed, links: links, seconds: 8, &dice)
        plan.add(ChaosStep(.foldersFaulty, start: .at(.zero), for: plan.load.duration))
        plan.drawSteps(of: ChaosFault.ofGateway, every: 200...6000, &dice)
        return plan
    }

    /// Four seeds in a row have each pair of shared and own accounts, and every third restores.
    public static func savedCards(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "saved-cards")
        var links = [ChaosCluster.AcquirerKind.stripe, .adyen].enumerated().map { place, kind in
            var link = LinkPlan.keepingCards(at: kind, paysMerchant: seed >> place & 1 == 1)
            link.options["timeout"] = "3s"
            return link
        }
        // Setups go to the first link that works.
        if seed & 4 != 0 { links.reverse() }
        let restores = seed.isMultiple(of: 3)
        let work = WorkloadPlan(
            .savedCards, size: restores ? 4 : 8,
            options: ["aimed": "true", "restores": restores ? "true" : nil])
        var plan = ChaosScenario(alone: work, seed: seed, links: links, seconds: 8, &dice)
        (plan.cluster.shardCount, plan.load.merchantCount) = (dice.oneIn(3) ? 2 : 1, 2)
        plan.cluster.options = ["routing": "weighted", "holds": "3s"]
        // Only an undisturbed archive tells exactly which cards a restore may lose.
        if !restores { plan.drawSteps(of: ChaosFault.ofGateway, every: 200...6000, &dice) }
        return plan
    }

    /// Every second seed restores.
    public static func cardFiles(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "card-files")
        let restores = seed.isMultiple(of: 2) ? "true" : nil
        let work = WorkloadPlan(
            .cardFiles, size: 6, options: ["aimed": "true", "restores": restores])
        return ChaosScenario(alone: work, seed: seed, &dice)
    }

    public static func records(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "records")
        let work = WorkloadPlan(.records, size: 5, options: ["aimed": "true"])
        var plan = ChaosScenario(alone: work, seed: seed, &dice)
        // Slow commits leave time for other commands to be decided meanwhile.
        plan.cluster.spreadOut(milliseconds: 10...50, &dice)
        return plan
    }

    public static func devices(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "devices")
        var plan = ChaosScenario(
            alone: WorkloadPlan(.devices, size: 6), seed: seed, seconds: 30, &dice)
        plan.add(ChaosStep(.split, start: .at(dice.milliseconds(0...29_000))))
        plan.drawSteps(of: ChaosFault.ofGateway, every: 200...4500, &dice)
        return plan
    }

    /// Three nodes with one shard, in a third of the seeds as far apart as continents.
    private init(
        alone work: WorkloadPlan, seed: UInt64, links: [LinkPlan] = [LinkPlan(.iso8583)],
        seconds: Int = 5, _ dice: inout PlanDice
    ) {
        self.init(
            name: work.name, seed: seed,
            cluster: ChaosCluster(nodeCount: 3, shardCount: 1, links: links),
            load: ChaosLoad([work], duration: .seconds(seconds)))
        if dice.oneIn(3) { cluster.spreadOut(milliseconds: 20...160, &dice) }
    }
}
