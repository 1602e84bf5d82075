extension ChaosScenario {
    /// A month of a shop on three nodes, while processes die and files are lost, cut and doubled.
    ///
    /// - Parameters:
    ///   - isMapped: whether the acquirer pays net, and writes its own CSV.
    ///   - isListed: whether a sanctions list comes to name the holder of the shop's account.
    public static func money(
        seed: UInt64, isMapped: Bool = false, speaksISO20022: Bool = false, isListed: Bool = false
    ) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "money")
        var cluster = threeNodes([LinkPlan(.iso8583, ["mapped": flag(isMapped)])], shards: 2, &dice)
        cluster.options["iso20022"] = flag(speaksISO20022)
        let work = WorkloadPlan(
            .money, size: 4, options: ["aimed": "true", "sanctions": flag(isListed)])
        var plan = ChaosScenario(
            name: "money", seed: seed, cluster: cluster,
            load: ChaosLoad([work], duration: .seconds(14)))
        plan.drawSteps(of: ChaosFault.ofGateway, every: 100...3000, &dice)
        return plan
    }

    /// Holds race payouts beside reserves and debts, while nodes fail. Every third seed also has a
    /// split, and every fourth a restore.
    public static func controls(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "controls")
        var cluster = threeNodes([LinkPlan(.iso8583)], shards: 1, &dice)
        cluster.options["iso20022"] = flag(dice.oneIn(2))
        let work = WorkloadPlan(.controls, size: 2, options: ["aimed": flag(dice.oneIn(3))])
        var plan = ChaosScenario(
            name: "controls", seed: seed, cluster: cluster,
            load: ChaosLoad([work], duration: .seconds(14)))
        for (fault, count) in [(ChaosFault.split, 3), (.restore, 4)] where seed % UInt64(count) == 0
        {
            let time = dice.milliseconds(1000...12_000)
            plan.addIfPossible(plan.drawStep(fault, at: time, isCounted: false, &dice))
        }
        plan.drawSteps(of: ChaosFault.ofGateway, every: 100...6000, &dice)
        return plan
    }

    /// Payments fall back between Stripe, Adyen and a host, while nodes and processors fail.
    public static func processors(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "processors")
        // Short, so that a close and a fallback fit into a caller's deadline.
        var links = dice.shuffle([ChaosCluster.AcquirerKind.stripe, .adyen]).map {
            LinkPlan(
                $0,
                [
                    "timeout": "3s", "payee": dice.oneIn(3) ? "merchant" : nil,
                    "card_numbers": dice.oneIn(4) ? "false" : nil,
                ])
        }
        links.insert(LinkPlan(.iso8583), at: dice.draw(1...2))
        // Only some seeds lose notices, so that in the others every notice has to count.
        let losesNotices = dice.oneIn(4)
        // Adyen tells its results only by notices, so a dropped one shows there.
        let strands = links[0].kind == .adyen && !losesNotices && dice.oneIn(2)
        let options: PlanOptions = [
            "aimed": "true", "loses_notices": flag(losesNotices), "rule": flag(seed % 5 == 0),
            "strand": flag(strands || seed % 7 == 0), "law": flag(seed % 23 == 0),
        ]
        var plan = ChaosScenario(
            name: "processors", seed: seed, cluster: threeNodes(links, shards: 1, &dice),
            load: ChaosLoad(
                [WorkloadPlan(.fallbacks, size: 4, options: options)], duration: .seconds(15)))
        plan.drawSteps(
            of: ChaosFault.ofGateway.filter { $0.subject != .acquirer }, every: 100...5000, &dice)
        return plan
    }

    /// Stripe and Adyen act on their own. Of four seeds, one also has Pix, and one Paystack.
    public static func acts(seed: UInt64) -> ChaosScenario {
        var dice = PlanDice(seed: seed, "acts")
        let thirds: [[ChaosCluster.AcquirerKind]] = [[], [], [.pix], [.paystack]]
        var links = ([.stripe, .adyen] + thirds[Int(seed % 4)]).map {
            LinkPlan($0, ["timeout": "1s", "quiet": "500ms"])
        }
        // The second shop has no account of its own, so one link always pays the gateway.
        if dice.oneIn(2) { links[dice.draw(0...1)].options["payee"] = "merchant" }
        var cluster = threeNodes(links, shards: 1, &dice)
        cluster.options = ["routing": "weighted", "holds": "7d"]
        let options: PlanOptions = [
            "aimed": "true", "loses_notices": flag(dice.oneIn(3)), "decision": flag(seed % 4 == 1),
        ]
        var load = ChaosLoad([WorkloadPlan(.acts, size: 3, options: options)])
        load.merchantCount = 2
        return ChaosScenario(name: "acts", seed: seed, cluster: cluster, load: load)
    }
}

private func flag(_ isOn: Bool) -> String? { isOn ? "true" : nil }

private func threeNodes(_ links: [LinkPlan], shards: Int, _ dice: inout PlanDice) -> ChaosCluster {
    var cluster = ChaosCluster(nodeCount: 3, shardCount: shards, links: links)
    if dice.oneIn(3) { cluster.spreadOut(milliseconds: 20...160, &dice) }
    return cluster
}
