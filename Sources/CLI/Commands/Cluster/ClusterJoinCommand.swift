import Admin
import ArgumentParser
import Cluster
import CommandKit
import ConfigText
import Environment
import Node
import Settings
import Topology

struct ClusterJoinCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "join", abstract: "Create the configuration and certificate of a new node.",
        discussion: """
            EXAMPLE:
              sunny cluster join ./shop --node eu-2@eu=10.0.0.2:7001

            Adds a folder for the new node to the folder that `sunny cluster init` made. It holds \
            the node's certificate, and a configuration file based on an existing node's. Copy it \
            to the node's machine and start the node, which joins automatically. The cluster then \
            places replicas there for shards that have too few, or to spread them better.

            The new file keeps the paths of the existing one. The command copies the files that \
            they name in the existing node's folder. listen.https and monitoring keep their ports, \
            or get the next free ones on a machine that already has a node.

            The new file lists all nodes of the folder, so that the node can join through any of \
            them. The command also adds the new node to the other nodes' files in the folder. A \
            node needs that entry only to join again after losing its disk.

            The command refuses the name of a removed node, which `sunny vault enroll` gives no \
            key. It asks the running cluster for that, and warns if no node answers.
            """)

    @Argument(help: "The folder that `sunny cluster init` made.", completion: .directory)
    var folder: String

    @Option(help: "The node: NAME@REGION=HOST:PORT or NAME@REGION/ZONE=HOST:PORT.")
    var node: NodeArgument

    @Option(help: "The jurisdiction of a new region. [default: that of the first node]")
    var jurisdiction: String?

    @Option(help: "The machine's name, if it runs several nodes. They form one failure domain.")
    var machine: String?

    @OptionGroup var certificates: ValidityOption
    @OptionGroup var data: DataDirectoryOption

    @Option(help: "The API's port. [default: the next one on the same host]")
    var httpPort: UInt16?

    @Option(help: "The admin port. [default: the next one on the same host]")
    var adminPort: UInt16?

    @Option(help: "The admin address to ask for removed names. [default: $SUNNY_ADMIN]")
    var admin: String?

    @Flag(help: "Accept a removed node's name, for a node that needs no enrollment.")
    var reuseName = false

    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let node: String
        let folder: String
        let config: String
        let http: String
        let admin: String
        /// Left out without such a listener.
        let https: String?
        let monitoring: String?
        /// The files that were copied from the folder of the node whose file was the model.
        let copied: [String]
        /// The files of other nodes that list the node now.
        let updated: [String]
        /// Of files that could not be changed, and of a name that could not be checked.
        let warning: String?
    }

    func run() throws {
        try hardenProcess()
        let own = "\(folder)/\(node.name)"
        guard !Files.exists(own) else {
            throw CommandFailure(
                .usage, "this path exists already, and nothing is overwritten", at: own,
                remedy: "name the node differently")
        }
        let others = try others()
        guard let oldest = others.first else {
            throw CommandFailure(
                .usage, "this folder has no node of a cluster", at: folder,
                remedy: "name the folder that sunny cluster init made")
        }
        let law = try jurisdiction(among: others) ?? oldest.file.configuration.jurisdiction
        let kin = others.first { $0.file.configuration.jurisdiction == law }
        let first = kin ?? oldest
        let isNewJurisdiction = !others.contains {
            $0.file.plan.nodes.contains { $0.profile.jurisdiction == law }
        }
        let (model, files) = (first.file, others.map(\.file))
        try refuseAddress(files)
        let doubt = reuseName ? nil : try refuseRemovedName(files)
        // An earlier owner of the address without a folder is gone.
        let known = NodeFile.nodes(of: files, besides: node.name)
            .filter { $0.address != node.address }
        let listeners = try listeners(like: model, beside: files, known)
        let new = ClusterPlan.Node(
            id: nil, name: node.name, region: node.region, zone: node.zone,
            jurisdiction: law, address: node.address)
        var file = try ModelledFile(
            like: first.text, for: new, asking: known, listeners, dataDirectory: data.path)
        file.place(new, on: machine, beside: known, like: model)
        var contents = try first.files(for: file)
        if isNewJurisdiction { contents[NodeDraft.vaultKeyFile] = nil }
        let draft = try NodeDraft(in: own, text(of: file.tree, like: model), files: contents)
        let authority = try ClusterFiles.authority(
            of: model.clusterName, in: folder + "/authority")
        try ClusterFiles.issue(
            to: node.name, region: node.region, by: authority, for: certificates.duration,
            into: own + "/tls")
        var written = Set(try draft.write())
        if draft.lacksVaultKey {
            try ClusterFiles.makeVaultKey(at: "\(own)/\(NodeDraft.vaultKeyFile)")
        }
        let copied = file.relativePaths.filter { written.remove($0) != nil }
        let (updated, kept) = list(
            new,
            in: others.filter {
                $0.file.plan.nodes.contains { $0.profile.jurisdiction == law }
            })
        let warnings = [doubt, self.warning(kept)].compactMap { $0 }
        let warning = warnings.isEmpty ? nil : warnings.joined(separator: "; ")
        output.tell(
            Report(
                node: node.name, folder: own, config: own + "/node.yaml",
                http: "\(listeners.http)", admin: "\(listeners.admin)",
                https: listeners.https.map { "\($0)" },
                monitoring: listeners.monitoring.map { "\($0)" }, copied: copied,
                updated: updated.map(\.path), warning: warning),
            nextSteps(
                own, updated, vault: draft.usesHSM ? (isNewJurisdiction ? "init" : "enroll") : nil)
                + takenOver(listeners, copied, first)
                + (isNewJurisdiction ? firstSteps(in: law) : ""),
            warning: warning)
    }

    private func others() throws(CommandFailure) -> [ModelNode] {
        guard Files.exists(folder + "/authority/authority.key") else { return [] }
        var others: [ModelNode] = []
        for name in Files.names(in: folder) {
            let path = "\(folder)/\(name)/node.yaml"
            if Files.read(path) != nil { others.append(try ModelNode(path: path)) }
        }
        return others
    }

    /// That of the node's region, or else the given one.
    private func jurisdiction(among others: [ModelNode]) throws(CommandFailure) -> String? {
        let profiles = others.flatMap(\.file.plan.nodes).map(\.profile)
        guard let known = profiles.first(where: { $0.region == node.region })?.jurisdiction else {
            return jurisdiction
        }
        guard jurisdiction ?? known == known else {
            throw CommandFailure(
                .usage, "the region \(node.region) is in the jurisdiction \(known)", at: folder,
                remedy: "leave --jurisdiction out, or name another region")
        }
        return known
    }

    private func firstSteps(in law: String) -> String {
        """


        \(law) is a new jurisdiction, with a vault key of its own. Check the node's backup
        destination. Once its nodes run, give it a shard:

          sunny cluster split 0 --jurisdiction \(law)
        """
    }

    /// Returns a warning if the cluster does not tell. Without a given address, the nodes' own are
    /// asked, and only about a name that their files still list.
    private func refuseRemovedName(_ files: [NodeFile]) throws -> String? {
        let given = admin ?? environmentValue("SUNNY_ADMIN")
        let isListed = files.contains { $0.plan.nodes.contains { $0.profile.name == node.name } }
        guard isListed || given != nil else { return nil }
        let own = Set(files.map(\.adminAddress).filter { $0.port > 0 }.map { "\($0)" }).sorted()
        let asked = try AdminOption.parse(["--admin", given ?? own.joined(separator: ",")])
        guard let page = try? asked.page(), page.cluster == files[0].clusterName,
            let removed = page.removedNodes
        else {
            return "the cluster did not tell whether \(node.name) was removed; "
                + "if so, sunny vault enroll refuses that name"
        }
        guard removed.contains(node.name) else { return nil }
        throw CommandFailure(
            .usage, "\(node.name) was removed from the cluster, and gets no key under this name",
            at: folder,
            remedy: "name the node differently, or add --reuse-name if it has the vault's key")
    }

    /// Two nodes at one address could not both listen, and one would be taken for the other.
    private func refuseAddress(_ files: [NodeFile]) throws(CommandFailure) {
        guard let other = files.map(\.plan.own).first(where: { $0.address == node.address })
        else { return }
        throw CommandFailure(
            .usage, "\(other.profile.name) has the address \(node.address)", at: folder,
            remedy: "give \(node.name) another port; if \(other.profile.name) was removed from the "
                + "cluster, remove its folder first")
    }

    private func listeners(
        like model: NodeFile, beside files: [NodeFile], _ known: [ClusterPlan.Node]
    ) throws(CommandFailure) -> NodeListeners {
        var taken = TakenAddresses()
        for other in known {
            taken.add(
                other.address, on: other.address.host, "where peers reach \(other.profile.name)")
        }
        taken.add(node.address, on: node.machine, "where peers reach \(node.name)")
        let neighbours = files.filter { $0.plan.own.address.host == node.machine }
        for file in neighbours {
            let name = file.plan.ownName
            taken.add(file.httpAddress, on: node.machine, "\(PortOption.http.what) \(name)")
            taken.add(file.adminAddress, on: node.machine, "\(PortOption.admin.what) \(name)")
            for case let address? in [file.https?.address, file.monitoring?.address] {
                taken.add(address, on: node.machine, "a listener of \(name)")
            }
        }
        // Chosen ports differ from the given ones.
        var reserved = taken
        for port in [httpPort, adminPort].compactMap({ $0 }) {
            reserved.add(SocketAddress(host: "127.0.0.1", port: port), on: node.machine, "")
        }
        let http = try address(
            httpPort, .http, after: neighbours.map(\.httpAddress), reserved)
        reserved.add(http, on: node.machine, "")
        let admin = try address(
            adminPort, .admin, after: neighbours.map(\.adminAddress), reserved)
        var listeners = NodeListeners(http: http, admin: admin)
        try taken.take(listeners, of: node)
        try taken.take(&listeners, like: model, for: node)
        return listeners
    }

    /// The port that was named, or the next one of its kind on the machine that is free.
    private func address(
        _ given: UInt16?, _ option: PortOption, after others: [SocketAddress],
        _ taken: TakenAddresses
    ) throws(CommandFailure) -> SocketAddress {
        if let given { return SocketAddress(host: "127.0.0.1", port: given) }
        let last = others.map(\.port).max() ?? 0
        let first = last > 0 ? Int(last) + PortOption.step : Int(option.usual)
        if let first = UInt16(exactly: first),
            let address = taken.free(from: first, option, on: node.machine)
        {
            return address
        }
        throw CommandFailure(
            .usage,
            "no port up to \(UInt16.max) follows those of the other nodes of \(node.machine)",
            remedy: "name one: \(option.rawValue)")
    }

    private func takenOver(
        _ listeners: NodeListeners, _ copied: [String], _ model: ModelNode
    ) -> String {
        let lines = [
            listeners.https.map { "Merchants connect by TLS at \($0)." },
            listeners.monitoring.map { "Health and metrics are at \($0)." },
            copied.isEmpty ? nil : "Copied from \(model.name): \(copied.joined(separator: ", ")).",
        ].compactMap { $0 }
        return lines.isEmpty ? "" : "\n\n" + lines.joined(separator: "\n")
    }

    private func text(of tree: ConfigurationTree, like model: NodeFile) -> String {
        """
        # Node \(node.name) of the cluster \(model.clusterName), made by sunny cluster join.
        # What is the same on every node was taken from \(model.plan.ownName)'s file; that or
        # ClusterConfigs/demo.yaml explains the keys. Relative paths count from this file's
        # folder.

        \(tree.yaml)

        """
    }

    /// Adds the node to the lists of the others, where that can be done without changing anything
    /// else in their files.
    private func list(
        _ new: ClusterPlan.Node, in others: [ModelNode]
    ) -> (updated: [ModelNode], kept: [ModelNode]) {
        var updated: [ModelNode] = []
        var kept: [ModelNode] = []
        for other in others where !other.file.lists(new) {
            guard let text = other.file.listing(new, in: other.text, at: other.path)
            else {
                kept.append(other)
                continue
            }
            do throws(CommandFailure) {
                // Where the file is, should the folder have only a link to it.
                try Files.write(text, to: Files.absolute(other.path))
                updated.append(other)
            } catch {
                kept.append(other)
            }
        }
        return (updated, kept)
    }

    private func warning(_ kept: [ModelNode]) -> String? {
        guard !kept.isEmpty else { return nil }
        return "\(node.name) was not added to cluster.nodes of "
            + kept.map(\.path).joined(separator: ", ")
            + ": add it by hand, unless the list is full; a node with a lost disk joins through it"
    }

    private func nextSteps(_ own: String, _ updated: [ModelNode], vault: String?) -> String {
        let enrollment = vault.map { "sunny vault \($0) --config \(node.name)/node.yaml\n  " } ?? ""
        var text = """
            \(own) is ready. Copy it to the node's machine, for its owner only, and start it there:

              \(enrollment)sunny node --config \(node.name)/node.yaml

            The node joins automatically. Check: sunny cluster members --config \(own)/node.yaml
            """
        if !updated.isEmpty {
            let names = updated.map(\.name).joined(separator: ", ")
            text += """


                The node was added to cluster.nodes in the files of \(names) in \(folder).
                Copy these files to their machines. A node needs them only after losing its disk.
                """
        }
        return text
    }
}
