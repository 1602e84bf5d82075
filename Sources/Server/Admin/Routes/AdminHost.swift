package import MerchantConsole
package import Node
package import Settings
package import Telemetry

/// A node's process, as the admin routes see it.
package final class AdminHost: Sendable {
    let served: ServedNode
    let file: NodeFile
    let console: ConsoleService
    let assessments: AssessmentCache
    let tracer: Tracer?
    let trapTexts: String
    let safeguards: @Sendable () async -> SafeguardsPage
    let archiveView: @Sendable (_ shard: Int) async -> SetupPage.ArchiveView?
    let onOwnDisk: @Sendable () async -> (backups: Bool?, keyring: Bool?)
    let metrics: @Sendable () async -> String
    let logLines: @Sendable (_ first: Int) -> [UInt8]

    package var node: Node { served.node }

    /// - Parameter logLines: the lines of the process's log from a number on, in JSON.
    package init(
        _ served: ServedNode, file: NodeFile, console: ConsoleService,
        assessments: AssessmentCache, tracer: Tracer?, trapTexts: String,
        safeguards: @escaping @Sendable () async -> SafeguardsPage,
        archiveView: @escaping @Sendable (_ shard: Int) async -> SetupPage.ArchiveView?,
        onOwnDisk: @escaping @Sendable () async -> (backups: Bool?, keyring: Bool?),
        metrics: @escaping @Sendable () async -> String,
        logLines: @escaping @Sendable (_ first: Int) -> [UInt8]
    ) {
        (self.served, self.file, self.console) = (served, file, console)
        (self.assessments, self.tracer, self.archiveView) = (assessments, tracer, archiveView)
        (self.safeguards, self.metrics, self.logLines) = (safeguards, metrics, logLines)
        (self.trapTexts, self.onOwnDisk) = (trapTexts, onOwnDisk)
    }
}
