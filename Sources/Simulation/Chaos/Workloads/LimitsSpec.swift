extension WorkloadSpec {
    static let limits = WorkloadSpec(about: "records and backlogs at their limits")
}
