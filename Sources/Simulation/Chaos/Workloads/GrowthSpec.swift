extension WorkloadSpec {
    static let growth = WorkloadSpec(about: "shards split under payments")
}
