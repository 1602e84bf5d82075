extension WorkloadSpec {
    static let billing = WorkloadSpec(about: "subscriptions renew and change")
}
