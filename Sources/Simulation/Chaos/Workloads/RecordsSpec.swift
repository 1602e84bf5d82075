extension WorkloadSpec {
    static let records = WorkloadSpec(
        about: "commands about one merchant's objects race each other and erasures",
        // Size 5 plays every race.
        sizeMax: 5, refusal: withoutTestCards)
}
