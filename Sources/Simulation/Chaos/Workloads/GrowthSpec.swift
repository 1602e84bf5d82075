/// The circumstance in which the shards of a seed split.
public enum GrowthCase: String, CaseIterable, Sendable {
    /// A node dies at several steps of each split; in other cases at one, or at none.
    case leaders
    case backup, rotation, upgrade, settlement, partition
    /// Two nodes join.
    case joining
    /// One or two nodes die for good, and are replaced.
    case death
    /// A node comes back while it is replaced, or afterwards.
    case returning
    /// Half of the nodes are dead for longer than a replacement waits.
    case half
    /// The faults of `simulate gateway`.
    case faults
    /// Holds that expire, webhooks that are retried, customers and API keys.
    case shop
    /// No operator asks: the cluster splits by size.
    case automatic
}

extension WorkloadSpec {
    static let growth = WorkloadSpec(
        about: "shards split right beside all merchants, under payments; size is the rounds",
        options: [
            PlanOption(
                "case", .choice(GrowthCase.allCases.map(\.rawValue)),
                "the circumstance that is aimed at the splits"),
            PlanOption("power_loss", .flag, "nodes that die leave their connections open"),
            PlanOption("lake", .flag, "an exporter follows the changes", drawn: ["true"]),
        ], sizeMax: 10, weight: 6,
        refusal: { workload, plan in
            let kind: GrowthCase? = workload.options.choice("case")
            let (count, replicaCount) = (plan.cluster.places.count, plan.cluster.replicaCount)
            guard [.death, .returning, .half].contains(kind),
                count < 4 || replicaCount != 3 || plan.cluster.replaceAfter == nil
                    || kind == .half && !count.isMultiple(of: 2)
            else { return testCardRefusal(workload, plan) }
            return PlanRefusal(
                "this case of growth needs a spare node that soon replaces a dead one",
                remedy: "name 4 or 6 nodes, with replicas: 3 and replace_after: 5s")
        })
}
