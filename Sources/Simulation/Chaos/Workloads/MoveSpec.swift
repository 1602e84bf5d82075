extension WorkloadSpec {
    static let move = WorkloadSpec(about: "subscriptions move in from Stripe")
}
