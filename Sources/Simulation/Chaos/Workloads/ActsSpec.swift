extension WorkloadSpec {
    static let acts = WorkloadSpec(about: "processors refund, capture and dispute on their own")
}
