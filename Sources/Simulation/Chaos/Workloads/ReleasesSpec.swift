/// The course of a simulated release.
public enum ReleaseCase: String, CaseIterable, Sendable {
    /// A good canary, a switch and a finish, while nodes of both sets crash.
    case finish
    /// A switch that is turned back, at its end or amid it, while nodes crash.
    case rollback
    /// Green has another dialect than the link's owner, and so fails every payment.
    case declines
    /// Green is far from all other nodes.
    case latency
    /// All of green loses its power during the canary, and returns after its removal.
    case silent
}

extension WorkloadSpec {
    static let releases = WorkloadSpec(
        about: "a blue-green release from the founders to the other nodes, under payments",
        options: [
            PlanOption(
                "case", .choice(ReleaseCase.allCases.map(\.rawValue)),
                "its course; by default finish", drawn: ["rollback"]),
            PlanOption("issuers", .flag, "with declines: issuers decline, and no request fails"),
        ], sizeMax: 1, weight: 2,
        refusal: { workload, plan in
            guard plan.cluster.founderCount == 3, plan.cluster.places.count == 6 else {
                return PlanRefusal(
                    "a release goes from three nodes to three others",
                    remedy: "name six nodes, and write cluster.founders: 3")
            }
            guard plan.load.workloads.count(where: { $0.kind == .releases }) == 1 else {
                return PlanRefusal("a cluster has one release at a time", remedy: "remove one")
            }
            guard workload.options["case"] != "declines" || !plan.cluster.hasProcessors else {
                return PlanRefusal(
                    "green declines by a wrong dialect, which only an ISO 8583 host has",
                    remedy: "write cluster.acquirers: [iso8583]")
            }
            return testCardRefusal(workload, plan)
        },
        fit: { _, plan, _ in
            plan.cluster.founderCount = plan.cluster.places.count
            plan.cluster.places += plan.cluster.places
        })
}
