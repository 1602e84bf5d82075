/// An operator's node files and routing policy, which a scenario plays in virtual time.
public struct ChaosFiles: Hashable, Sendable {
    /// Paths. A node without a file of its own has the settings of the first.
    public var nodes: [String]
    /// The path of a file whose `routing` replaces that of the nodes.
    public var routing: String?
    /// The files' contents by path, once they are read.
    public var texts: [String: String] = [:]
    /// The operator's names of the simulated nodes and links, in the order of the cluster.
    public var nodeNames: [String] = []
    public var linkNames: [String] = []
    /// The links that the policy may name, also those that take no part.
    public var knownLinks: [String] = []
    /// A sentence for each way in which the simulation differs from the files.
    public var notes: [String] = []

    /// As for `cluster.nodes`.
    public static let nodeCountMax = 9

    public init(nodes: [String], routing: String?) {
        (self.nodes, self.routing) = (nodes, routing)
    }
}
