extension WorkloadSpec {
    static let methods = WorkloadSpec(about: "payers send money by regional methods")
}
