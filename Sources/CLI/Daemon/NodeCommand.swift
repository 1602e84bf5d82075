package import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Logging
import Node
import Settings
import Transport

package struct NodeCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "node", abstract: "Run a node.",
        discussion: """
            EXAMPLE:
              sunny node --config ClusterConfigs/single.yaml

            Logs its addresses, and then "ready", to standard error. SIGTERM or SIGINT lets \
            requests under way finish and ends with 0; a second one ends at once. SIGHUP reads the \
            certificate again. It may also just be killed: the next start recovers from the journal.

            A node whose data folder is empty joins the cluster that its file names, through the \
            nodes that are listed there; one that was a member before takes its old place as a new \
            member. A founder's first start is marked in its folder by `sunny cluster init`.
            """)

    @Option(
        help: "The configuration file; `sunny config check FILE` reads it without starting.",
        completion: .file())
    var config: String

    @Option(
        help: """
            The exit code of a node that is no member any more, for a service manager that must \
            not restart it.
            """)
    var removedExitCode = UInt8(ProcessHalt.exitStatus)

    @OptionGroup var supervision: SupervisionOptions

    package init() {}

    package func run() throws {
        let signals = Signals(SIGTERM, SIGINT, SIGHUP)
        try hardenProcess()
        let file = try ConfigurationFile.read(config)
        let logger = supervision.logger(file.configuration.name)
        try FirstStartMark.move(beside: config, to: file)
        let node = try NodeProcess(
            file, signals: signals, halt: ProcessHalt(finalStatus: Int32(removedExitCode)),
            logger: logger)
        let service = try NodeService(node, supervision: supervision, logger: logger)
        supervision.followSupervisor(logger)
        Task {
            let status = await service.run()
            endProcess(status.rawValue)
        }
        let first = nextEnd(signals, node)
        logger.info("ending", metadata: ["signal": "\(first)"])
        service.shutDown()
        let second = nextEnd(signals, node)
        logger.warning("stopping at once", metadata: ["signal": "\(second)"])
        endProcess(Signals.status(of: second))
    }

    /// Waits for a signal that ends the node, and reloads its certificates meanwhile.
    private func nextEnd(_ signals: Signals, _ node: NodeProcess) -> Int32 {
        while true {
            let signal = signals.next()
            guard signal == SIGHUP else { return signal }
            node.reloadCertificate()
            node.firewallParts.reload()
        }
    }
}
