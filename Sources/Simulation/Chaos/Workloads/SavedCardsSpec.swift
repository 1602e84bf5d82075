extension WorkloadSpec {
    static let savedCards = WorkloadSpec(about: "cards stay at processors")
}
