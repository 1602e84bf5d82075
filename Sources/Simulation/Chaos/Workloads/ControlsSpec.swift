extension WorkloadSpec {
    static let controls = WorkloadSpec(
        about: "an operator holds payouts, keeps reserves and ends debts", weight: 24,
        refusal: { workload, plan in
            guard plan.load.workloads.count(where: { $0.kind == .controls }) > 1 else {
                return testCardRefusal(workload, plan)
            }
            return PlanRefusal(
                "the operator of one controls would lift those of the other",
                remedy: "keep one of them")
        })
}
