/// The commands that `sunny` lists in its help and leaves to `sunny-lab`.
package enum LabCommand: String {
    case simulate, chaos, bench

    package var abstract: String {
        switch self {
        case .simulate: "Check the gateway, or consensus, in a seeded simulation."
        case .chaos: "Break a cluster on purpose, and judge what becomes of it."
        case .bench:
            "Measure engine, codec, consensus, links, journal, a cluster and payments here."
        }
    }
}
