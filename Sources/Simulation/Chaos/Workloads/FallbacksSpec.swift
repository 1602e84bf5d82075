extension WorkloadSpec {
    static let fallbacks = WorkloadSpec(about: "payments fall back between links")
}
