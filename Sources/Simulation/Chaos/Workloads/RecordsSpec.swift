extension WorkloadSpec {
    static let records = WorkloadSpec(about: "commands race for the same records")
}
