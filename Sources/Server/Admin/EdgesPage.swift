import Cluster
import Environment
package import Node
import Primitives
import Records
import Topology

/// `GET /admin/edges`: the edges that are connected to any member. No list of edges is stored.
package struct EdgesPage: Codable, Sendable {
    package struct Edge: Codable, Sendable {
        package let name: String
        /// Tells apart the processes that share a certificate.
        package let instance: String
        package let jurisdiction: String
        package let release: String
        /// Those that it is connected to.
        package fileprivate(set) var members: [String]
        /// Over its present connections.
        package fileprivate(set) var requests: Int
        package fileprivate(set) var connectedAt: Int64
        package let certificateEndsAt: Int64
    }

    package private(set) var edges: [Edge] = []
    package let revoked: [String]
    /// The members that did not answer.
    package private(set) var silent: [String] = []

    package init(_ node: Node) async {
        revoked = await node.clusterStatus().topology.revoked.edges
        let asks = await node.pages.nodes.sorted().map { name in
            (name, node.loop.spawn { await node.pages.page("edges", of: name) })
        }
        var found: [[String]: Edge] = [:]
        for (name, ask) in asks {
            guard let part = await ask.value.flatMap({ JSON.decode([Edge].self, $0) }) else {
                silent.append(name)
                continue
            }
            for var edge in part {
                if let known = found[[edge.name, edge.instance]] {
                    edge.members = known.members.filter { $0 != name } + [name]
                    edge.requests &+= known.requests
                    edge.connectedAt = min(edge.connectedAt, known.connectedAt)
                }
                found[[edge.name, edge.instance]] = edge
            }
        }
        edges = found.values.sorted { ($0.name, $0.instance) < ($1.name, $1.instance) }
    }

    /// The edges of one member.
    package static func part(of node: Node, called name: String) async -> [Edge] {
        await node.edges.reports.map { report in
            Edge(
                name: report.edge.identity.name, instance: report.instance,
                jurisdiction: report.edge.identity.region, release: report.release, members: [name],
                requests: report.requestCount, connectedAt: report.connectedAt.seconds,
                certificateEndsAt: report.edge.validUntil.seconds)
        }
    }
}

/// Revokes every certificate of an edge.
package struct EdgeInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case revoke }
    package static let route = ChangeRoute("edges", rule: .named, audit: AuditPolicy(.staff))

    let name: String

    package init(name: String) { self.name = name }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard NodeIdentity(cluster: "any", jurisdiction: "any", edge: name) != nil else {
            throw .invalid("an edge's name has 1 to 63 letters, digits, dots, dashes or _")
        }
        let status = await call.node.clusterStatus()
        guard status.topology.version.supports(.edges) else { throw .tooOld(status.heldBackBy) }
        let before = await EdgesPage(call.node)
        try await TopologyCommand.revokeEdge(name).commit(on: call.node)
        // Any name is taken, as a stolen edge may be switched off. So is a mistyped one.
        let isKnown = before.revoked.contains(name) || before.edges.contains { $0.name == name }
        let warning = "no edge \(name) was connected: compare the spelling with its certificate"
        return ChangeAnswer("edge \(name) is revoked", warning: isKnown ? nil : warning)
    }
}
