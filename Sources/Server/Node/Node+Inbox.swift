import Cluster
package import Gateway
import Primitives

extension Node {
    /// The sources with foreign files or confirmed transfers; none before version 11.
    package var sourcesWithInboxes: [ClearingSource] {
        guard cluster.version.supports(.foreignFiles) else { return [] }
        return sources.filter { $0.makeReader != nil || $0.isConfirmed(among: sources) }
    }
}
