/// Counts the runs in which each two features met.
public struct PairTable: Encodable, Sendable {
    /// Symmetric. A feature meets itself in each of its runs.
    public private(set) var counts: [String: [String: Int]] = [:]

    private static let operations = ChaosFault.allCases.filter(\.isOperation).map(\.rawValue)
    private static let columns =
        ["customers", "webhooks", "subscriptions"] + WorkloadKind.allCases.map(\.rawValue)
        + operations
    private static let groups: [(subject: ChaosFault.Subject, name: String)] = [
        (.nodes, "node faults"), (.connections, "network faults"), (.acquirer, "acquirer faults"),
        (.clients, "client faults"), (.edges, "edge faults"), (.devices, "device faults"),
        (.backOffice, "file faults"),
    ]
    private static let (permanent, bounds) = ("permanent fault", "small bounds")

    public init() {}

    public func encode(to encoder: any Encoder) throws { try counts.encode(to: encoder) }

    public mutating func add(_ features: [String]) {
        for first in features {
            for second in features { counts[first, default: [:]][second, default: 0] += 1 }
        }
    }

    /// The head, and a row for each feature. A column has the number of its feature's row. Faults
    /// are grouped here, while `counts` also has each one.
    public var rows: [[String]] {
        let links = ChaosCluster.AcquirerKind.allCases.map(\.rawValue)
        let names = Self.columns + links + Self.groups.map(\.name) + [Self.permanent, Self.bounds]
        let numbers = Self.columns.indices.map { "\($0 + 1)" }
        return [["", "MET"] + numbers]
            + names.enumerated().map { place, name -> [String] in
                [place < numbers.count ? numbers[place] : "", name]
                    + Self.columns.map { counts[name]?[$0].map(String.init) ?? "." }
            }
    }

    static func features(of plan: ChaosScenario, proved: [ChaosStep], idle: [String]) -> [String] {
        let load = plan.load
        let switches = [
            ("customers", load.paymentsInTenSeconds > 0 && !idle.contains("load.rate")),
            ("webhooks", load.hasWebhooks),
            ("subscriptions", load.subscriptionCount > 0), ("devices", load.deviceCount > 0),
            (permanent, proved.contains(where: \.isPermanent)),
            (bounds, plan.cluster.bounds != [:]),
        ]
        var names = switches.filter { $1 && !idle.contains("load.\($0)") }.map(\.0)
        let workloads = plan.impliedRetries.map { [$0] } ?? load.workloads
        names += workloads.filter { !idle.contains($0.name) }.map(\.kind.rawValue)
        names += plan.cluster.acquirers.map(\.rawValue) + proved.map(\.fault.rawValue)
        let subjects = proved.filter { !$0.fault.isOperation }.map(\.fault.subject)
        names += groups.filter { subjects.contains($0.subject) }.map(\.name)
        return Set(names).sorted()
    }
}
