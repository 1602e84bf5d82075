extension WorkloadSpec {
    static let cardFiles = WorkloadSpec(about: "cards are imported and exported")
}
