extension WorkloadSpec {
    /// Visa's category 1, written here again so that a gap in the gateway's table shows.
    static let finalCodes = [
        "04", "07", "12", "14", "15", "41", "43", "46", "57", "R0", "R1", "R3",
    ]

    static let refusals = WorkloadSpec(
        about: "subscribers recover from stopped cards and a returned debit",
        options: [PlanOption("code", .choice(finalCodes), "the final decline", drawn: finalCodes)],
        sizeMax: 1, weight: 6,
        refusal: { _, plan in
            let links = plan.cluster.links
            guard links.first(where: \.takesCardNumbers)?.kind == .iso8583,
                plan.cluster.options["routing"] != "weighted",
                links.contains(where: { $0.kind == .sepa && !$0.isLive })
            else {
                return PlanRefusal(
                    "refusals needs a host's response codes, and a bank for debits",
                    remedy: "Begin cluster.acquirers with iso8583, add sepa, and route in order.")
            }
            guard plan.load.workloads.count(where: { $0.kind == .refusals }) > 1 else { return nil }
            return PlanRefusal(
                "the operator of one refusals would lift the stops of the other",
                remedy: "Keep one of them.")
        }, fit: { _, plan, _ in plan.cluster.add(LinkPlan(.sepa)) })
}
