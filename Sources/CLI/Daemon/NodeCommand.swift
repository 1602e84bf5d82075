package import ArgumentParser
import CommandKit
import ConfigText
import Gateway
import Glibc
import Links
import Logging
import Node
import Primitives
import Settings
import Transport
import Vault

package struct NodeCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "node", abstract: "Run a node.",
        discussion: """
            EXAMPLE:
              sunny node --config ClusterConfigs/single.yaml

            The node logs its addresses, and then "ready", to standard error. On SIGTERM or \
            SIGINT, it finishes the requests in flight and exits with 0. A second signal stops it \
            at once. SIGHUP reloads its certificates. Killing the node is safe, because the next \
            start recovers from the journal.

            A node whose data folder is empty joins the cluster through the nodes that its \
            configuration file lists. A former member takes its old place, as a new member. `sunny \
            cluster init` marks the folders of the founding nodes, so that their first start \
            creates the cluster.

            With `node.role: edge`, the node holds no data, and forwards requests to the members. \
            `sunny edge issue` creates an edge's configuration file.
            """)

    @Option(
        help: "The configuration file; `sunny config check FILE` reads it without starting.",
        completion: .file())
    var config: String

    @Option(
        help: """
            The exit code after the node is removed from the cluster. A service manager can use it \
            to prevent a restart.
            """)
    var removedExitCode = UInt8(ProcessHalt.exitStatus)

    @Flag(
        help: """
            Run no renewals, scheduled payouts or other timers of merchants in the shards that \
            this node leads. Reversals, advices and recovery go on.
            """)
    var pauseTimers = false

    @Option(
        help: ArgumentHelp(
            "The age of a new demo's sample, as a day count.", visibility: .hidden))
    var sampleAge: UInt8?

    @OptionGroup var supervision: SupervisionOptions

    package init() {}

    package func run() throws {
        let signals = Signals(SIGTERM, SIGINT, SIGHUP)
        try hardenProcess()
        switch try ConfigurationFile.readAnyRole(config) {
        case .member(let file): try runMember(file, signals)
        case .edge(let file):
            let logger = supervision.logger(file.name)
            serve(try EdgeProcess(file, supervision: supervision, logger: logger), signals, logger)
        }
    }

    /// A shard that has stored its test time keeps it, so this sets no clock back.
    private func firstTestLead(_ file: NodeFile) throws(CommandFailure) -> Int64 {
        guard let sampleAge else { return 0 }
        guard file.environment == .development,
            !file.configuration.links.contains(where: \.isLive)
        else {
            throw CommandFailure(
                .usage, "--sample-age is for the nodes of a demo", at: config,
                remedy: "leave it out, or run sunny demo --sample")
        }
        return -Int64(sampleAge) * CivilDay.milliseconds
    }

    private func runMember(_ file: NodeFile, _ signals: Signals) throws {
        let lead = try firstTestLead(file)
        let logger = supervision.logger(file.configuration.name)
        try FirstStartMark.move(beside: config, to: file)
        let node = try NodeProcess(
            file, firstTestLead: lead, signals: signals,
            halt: ProcessHalt(finalStatus: Int32(removedExitCode)), logger: logger)
        TrapReporter.install(for: node)
        if pauseTimers {
            logger.warning("timers paused", metadata: ["remedy": "restart without --pause-timers"])
            node.node.aside.pauseAllTimers()
        }
        serve(try NodeService(node, supervision: supervision, logger: logger), signals, logger)
    }

    /// Specialized for a role, Swift 6.3.1 drops the uses of `service` after the first signal.
    @_optimize(none)
    private func serve(_ service: any RoleService, _ signals: Signals, _ logger: Logger) {
        supervision.followSupervisor(logger)
        Task {
            let status = await service.run()
            endProcess(status.rawValue)
        }
        let first = nextEnd(signals, service)
        logger.info("ending", metadata: ["signal": "\(first)"])
        Task { await service.shutDown() }
        let second = nextEnd(signals, service)
        logger.warning("stopping at once", metadata: ["signal": "\(second)"])
        endProcess(Signals.status(of: second))
    }

    /// Waits for a signal that ends the node, and reloads its certificates meanwhile.
    private func nextEnd(_ signals: Signals, _ service: any RoleService) -> Int32 {
        while true {
            let signal = signals.next()
            guard signal == SIGHUP else { return signal }
            service.reload()
        }
    }
}

/// A member or an edge, as signals reach it.
protocol RoleService: Sendable {
    /// Serves until `shutDown`, or until a listener fails.
    func run() async -> ExitStatus
    /// Stops accepting; `run` returns once all requests in flight are answered.
    func shutDown() async
    /// Reads certificates and other replaceable files again.
    func reload()
}
