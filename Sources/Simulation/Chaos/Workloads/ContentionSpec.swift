extension WorkloadSpec {
    static let contention = WorkloadSpec(about: "clients and rivals act on the same payments")
}
