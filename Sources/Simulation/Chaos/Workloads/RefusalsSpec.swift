extension WorkloadSpec {
    static let refusals = WorkloadSpec(about: "issuers and banks refuse renewals")
}
