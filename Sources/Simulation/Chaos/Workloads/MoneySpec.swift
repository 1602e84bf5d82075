extension WorkloadSpec {
    static let money = WorkloadSpec(about: "sales, refunds, disputes and payouts over days")
}
