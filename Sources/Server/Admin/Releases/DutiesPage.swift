import Clearing
import Gateway
import Links
import Node
import Settings
import Treasury

/// The work that a node's file gives it, and that would end with a release to nodes without it.
package struct DutiesPage: Codable, Sendable {
    package let hasBackups: Bool
    package let links: [String]
    /// The banks and links whose files or books it reads.
    package let sources: [String]

    init(_ host: AdminHost) {
        let money = MoneyOperations(host.node)
        hasBackups = host.file.backup != nil
        links = host.file.configuration.links.map(\.name)
        sources = money.sources.map(\.name) + money.linksWithBooks.map(\.name)
    }

    /// The sources in the files of the shards' leaders, which may run an older release; nil while
    /// one does not answer.
    static func sourcesOfLeaders(_ node: Node) async -> [String]? {
        var names: Set<String> = []
        do throws(MoneyObstacle) {
            for case .standing(let shard) in try await MoneyOperations(node).ask(.standing) {
                names.formUnion(shard.cursors.map(\.source))
            }
        } catch {
            guard case .tooOld = error else { return nil }
        }
        return names.sorted()
    }
}
