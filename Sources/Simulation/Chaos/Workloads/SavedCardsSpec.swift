extension WorkloadSpec {
    static let savedCards = WorkloadSpec(
        about: "this merchant and the next save cards at processors, and charge them in live mode",
        options: [
            PlanOption("restores", .flag, "a restore loses the newest cards"),
            PlanOption("refunds", .flag, "a part of every payment is refunded"),
        ],
        // Each card has an expiry of its own, and the years end with 2099.
        sizeMax: 16, weight: 5,
        refusal: { _, plan in
            let live = plan.cluster.links.filter { $0.isLive && $0.kind.takesCards }
            if live.isEmpty || live.contains(where: \.takesCardNumbers) {
                return PlanRefusal(
                    "saved-cards needs a live link for cards, and none that takes their numbers",
                    remedy:
                        "add {kind: stripe, live: true, card_numbers: false} to cluster.acquirers")
            }
            return plan.load.workloads.count { $0.kind == .savedCards } < 2
                ? nil
                : PlanRefusal(
                    "saved-cards accounts for all cards of the live links, for two merchants",
                    remedy: "keep one entry of saved-cards")
        },
        fit: { _, plan, dice in
            let kind: ChaosCluster.AcquirerKind = dice.pick([.stripe, .adyen])
            var link = LinkPlan.keepingCards(at: kind, paysMerchant: dice.oneIn(2))
            link.options["name"] = kind.rawValue + "-live"
            plan.cluster.add(link)
        })
}

extension LinkPlan {
    static func keepingCards(at kind: ChaosCluster.AcquirerKind, paysMerchant: Bool) -> LinkPlan {
        LinkPlan(
            kind,
            ["live": "true", "card_numbers": "false", "payee": paysMerchant ? "merchant" : nil])
    }
}
