import Gateway
import Links
import Node
import Primitives
import Records
import Recovery

/// The part of `/admin/restore` about the cluster that a copy replaces.
package struct OriginalPage: Codable, Sendable {
    package struct Link: Codable, Sendable {
        package let name: String
        /// As in a node's file; left out for an ISO 8583 host.
        package let kind: String?
    }

    /// The ways to shut the original out.
    package enum Fence: String, Codable, Sendable {
        /// It has no archive in which it could find a mark.
        case impossible
        /// Below version 21 of the cluster: as soon as its log is read.
        case atTakeover = "at_takeover"
        case atOpening = "at_opening"
        /// A shard of the copy is open, so the marks have to stay.
        case lasting
    }

    package let links: [Link]
    package let banks: [String]
    package let fence: Fence

    /// - Parameter origins: those of the copy's shards.
    init(_ node: Node, _ configuration: NodeConfiguration, origins: [Restoration]) async {
        links = configuration.links.map { Link(name: $0.name, kind: $0.connector) }
        banks = MoneyOperations(node).sources.filter(\.isBank).map(\.name)
        if origins.allSatisfy(\.history.isEmpty) {
            fence = .impossible
        } else if origins.contains(where: { $0.openedAt != nil }) {
            fence = .lasting
        } else {
            fence = await node.backups.shutsOutAtOpening ? .atOpening : .atTakeover
        }
    }
}

/// Lets work from before a start go on although the archive has not been read. The other nodes
/// follow the one that is asked.
package struct ResumptionInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case resume
        /// Also lets the archive begin again at this node's destination.
        case newDestination = "new-destination"
    }
    package static let route = ChangeRoute("backups", rule: .named, audit: AuditPolicy(.staff))

    package init() {}

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        if action == .newDestination {
            do { try await call.node.backups.declareDestinationNew() } catch {
                throw AdminError(409, "\(error)")
            }
            _ = await call.node.startGate.override()
            return ChangeAnswer("the archive begins again at this destination: make a backup")
        }
        let didWait = await call.node.startGate.override()
        return ChangeAnswer(
            didWait ? "work from before the start goes on" : "nothing waits for the archive")
    }
}
