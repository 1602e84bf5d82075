/// The commands that `sunny` lists in its help and leaves to `sunny-lab`.
package enum LabCommand: String {
    case simulate, chaos, bench

    package var abstract: String {
        switch self {
        case .simulate: "Check the gateway, or consensus, in a seeded simulation."
        case .chaos: "Inject faults into a cluster, and check the results."
        case .bench:
            "Benchmark payments, a cluster or one of its components on this machine."
        }
    }
}
