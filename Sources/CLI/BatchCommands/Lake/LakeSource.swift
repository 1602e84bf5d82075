import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Gateway
import Insight
import Lake
import Primitives
import Settings

/// Names a node, and the lake of its jurisdiction.
struct LakeSourceOption: ParsableArguments {
    @OptionGroup var node: AdminOption

    @Option(
        help: "The lake: a folder, or s3://BUCKET/PREFIX. [default: the node's lake.destination]",
        completion: .directory)
    var into: String?

    func part() throws(CommandFailure) -> LakePart {
        if let into { return try LakePart(destination: into) }
        var path = node.config
        if let folder = node.dir.map(DemoFolder.init) {
            path = try folder.readDemo().nodes.first.map { folder.configuration(of: $0.id) }
        }
        guard let path, let part = try ConfigurationFile.read(path).lake else {
            throw CommandFailure(
                .usage, "no lake is named",
                remedy: "name it: --into FOLDER, or lake.destination in the file of --config")
        }
        return part
    }
}

/// A node that gives changes, and their lake.
struct LakeSource {
    let site: LakeSite
    private let jurisdiction: String
    private let node: AdminOption
    private let address: SocketAddress

    init(_ node: AdminOption, _ part: LakePart) throws(CommandFailure) {
        (self.node, address) = (node, try node.address())
        let page: ChangesPage = try node.page("changes")
        guard let name = page.jurisdiction else {
            throw CommandFailure(
                .tryAgain, "a lake needs version 15 of the cluster", at: "\(address)",
                remedy: "upgrade all nodes, and see sunny cluster version")
        }
        jurisdiction = name
        site = try LakeSite(part, jurisdiction: name)
    }

    /// Asks for the changes of a range, and moves its position behind them.
    func advance(_ progress: inout ExportProgress, at place: Int, isProbe: Bool = false)
        throws(CommandFailure) -> ChangeReply
    {
        var ask = progress.ask(place)
        ask.isProbe = isProbe
        let page: ChangesPage = try node.page(ChangesPage.name(for: ask))
        guard page.jurisdiction == jurisdiction else { throw node.noAnswer(try node.address()) }
        guard let reply = page.reply, progress.take(reply, at: place) else { throw unreadable }
        return reply
    }

    func progress(_ stored: [UInt8]) throws(CommandFailure) -> ExportProgress {
        guard
            let progress = stored.isEmpty ? ExportProgress() : try? ExportProgress(encoded: stored)
        else {
            throw CommandFailure(
                .badConfiguration, "the lake was written in another format", at: site.place,
                remedy: Self.remedy)
        }
        return progress
    }

    var unreadable: CommandFailure {
        CommandFailure(
            .unavailable, "the node's changes cannot be read", at: "\(address)",
            remedy: "use the same release of sunny as the node")
    }

    var otherHistory: CommandFailure {
        CommandFailure(
            .badConfiguration, "the lake is of another cluster, or from before a restore",
            at: site.place,
            remedy: Self.remedy)
    }

    /// Explains an error of the lake's store.
    func failure(_ error: any Error) -> CommandFailure {
        if let known = error as? CommandFailure { return known }
        if case LakeError.damaged = error {
            return CommandFailure(
                .badConfiguration, "\(error)", at: site.place,
                remedy: "export all rows again, into an empty destination")
        }
        return CommandFailure(
            .unavailable, "the lake cannot be used: \(error)", at: site.place,
            remedy: "check its address, its permissions and its free space")
    }

    private static let remedy =
        "name another destination, or replace its rows: sunny lake export --rebuild --once"
}
