extension WorkloadSpec {
    static let methods = WorkloadSpec(
        about: "payers send money by regional methods: late, twice, wrongly or never",
        options: [
            PlanOption(
                "converts", .flag, "the merchant settles in euros, at moving rates", drawn: ["true"]
            ),
            PlanOption(
                "method",
                .choice([
                    "pix", "ideal", "sepa_debit", "alipay", "wechat_pay", "upi", "mobile_money",
                ]),
                "the only method of the orders"),
            PlanOption(
                "payers", .choice(["once", "twice", "reclaim"]),
                "all pay at once: once, twice, or to claim the debit back"),
        ],
        refusal: { workload, plan in
            plan.cluster.links.contains { $0.kind != .iso8583 && $0.servesTests(of: workload) }
                ? nil
                : PlanRefusal(
                    "methods needs a test link to a processor or a bank",
                    remedy: "add pix, paystack, sepa, stripe or adyen to cluster.acquirers")
        },
        fit: { _, plan, dice in
            plan.cluster.add(LinkPlan(dice.pick([.pix, .paystack, .sepa, .stripe, .adyen])))
        })
}
