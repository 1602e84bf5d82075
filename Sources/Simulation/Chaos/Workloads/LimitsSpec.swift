/// A record or a backlog at its limit.
public enum LimitCase: String, CaseIterable, Sendable {
    /// A timer ends a subscription with more large invoices than one entry holds.
    case invoices
    /// A request ends such a subscription.
    case cancellation
    /// A payment gets all the refunds that it takes, and so a row beyond one entry.
    case refunds
    /// A payment gets all the updates that it takes.
    case updates
    /// More large holds expire together than one entry holds.
    case holds
    /// A bank's file answers more large payouts than one entry holds.
    case payouts
    /// More events wait for an endpoint than it retries at a time.
    case events
}

extension WorkloadSpec {
    static let limits = WorkloadSpec(
        about: "records and backlogs at their limits",
        options: [
            PlanOption(
                "case", .words(LimitCase.allCases.map(\.rawValue)),
                "the limits to reach; by default invoices")
        ], sizeMax: 1, weight: 16, refusal: testCardRefusal,
        fit: { workload, plan, dice in
            // The megabytes of `updates` cost as much as many other seeds.
            let cases = LimitCase.allCases.filter {
                $0 != .updates && ($0 != .payouts || plan.cluster.acquirers.first == .iso8583)
            }
            workload.options["case"] = dice.pick(cases).rawValue
        })
}
