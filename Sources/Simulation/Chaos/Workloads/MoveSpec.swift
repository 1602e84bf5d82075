extension WorkloadSpec {
    static let pasts = [
        "plan_deleted", "plan_id_reused", "coupon_id_reused", "id_of_two_kinds",
        "customer_with_own_id", "indian_card", "hidden_surcharge",
    ]

    static let move = WorkloadSpec(
        about: "subscriptions move in from Stripe, and renew for ten days times the size",
        options: [
            PlanOption(
                "back", .choice(["some", "all"]), "customers go back once", drawn: ["some", "all"]),
            PlanOption("reused_plan", .flag, "an upgrade has to correct one of three moved prices"),
            PlanOption("past", .choice(pasts), "one subscriber's past; by default drawn"),
            PlanOption(
                "restore", .choice(["early", "outlasting", "late"]),
                "an aimed restore: before the cut-over, also past Stripe's events, or after it"),
            PlanOption(
                "force",
                .words([
                    "late_registration", "canceled_before_mark", "failed_read", "change_behind",
                    "lost_events",
                ]),
                "rare cases that an aimed move brings about"),
        ], sizeMax: 20, weight: 5,
        refusal: { move, plan in
            guard plan.cluster.links.contains(where: \.servesMove) else {
                return PlanRefusal(
                    "move needs the merchant's own account at Stripe",
                    remedy: "Add {kind: stripe, payee: merchant} to cluster.acquirers.")
            }
            guard plan.has(.upgrade) || !move.options.flag("reused_plan") else {
                return PlanRefusal("reused_plan needs an upgrade", remedy: "Add that step.")
            }
            guard move.isAimed || move.options["restore"] ?? move.options["force"] == nil else {
                return PlanRefusal("restore and force are aimed faults", remedy: "Add aimed: true.")
            }
            guard plan.load.workloads.count(where: { $0.kind == .move }) > 1 else { return nil }
            return PlanRefusal("two moves would share one dashboard", remedy: "Keep one of them.")
        },
        fit: { _, plan, _ in
            guard !plan.cluster.links.contains(where: \.servesMove) else { return }
            plan.cluster.add(
                LinkPlan(.stripe, ["name": "own", "payee": "merchant", "card_numbers": "false"]))
        })
}

extension LinkPlan {
    /// Whether a merchant's subscriptions can move in through it.
    public var servesMove: Bool { kind == .stripe && paysMerchant && !isLive }
}
