extension WorkloadSpec {
    static let cardFiles = WorkloadSpec(
        about: "operators import a file of cards, and export it again",
        options: [PlanOption("restores", .flag, "the cluster is restored within an export")],
        refusal: withoutTestCards)
}
