import ArgumentParser
import CommandKit

struct RestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore a cluster after a disaster, step by step.",
        discussion: """
            EXAMPLE:
              sunny restore
              sunny restore status

            Without a subcommand, it leads from the safe to an open cluster. sunny restore run \
            --help lists the options for that. The guide is docs/operate/restore.md.
            """,
        subcommands: [
            RestoreRunCommand.self, RestoreStatusCommand.self, RestoreAssignCommand.self,
            RestoreRenewalsCommand.self,
        ], defaultSubcommand: RestoreRunCommand.self)
}

struct RestoreRunCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run", abstract: "Lead from the safe to an open cluster.",
        discussion: """
            EXAMPLE:
              sunny restore
              sunny restore --same-nodes --latest --original-is-off

            Creates a new cluster with the original's settings, installs it on empty machines, \
            restores the backups, and opens it. It reaches each machine as root by ssh with the \
            node's name. A node with a loopback address runs on this machine.

            At a terminal, the command asks for each decision. Otherwise it exits with 64 at the \
            first decision without an option. After that, a failure or an interruption, run it \
            again: it goes on where it stopped.
            """)

    @Option(
        parsing: .singleValue,
        help: "The folder with the original's files and keys. Repeat it for each jurisdiction.",
        completion: .directory)
    var safe = ["safe"]
    @Option(
        help: "The folder for the new cluster's files, and for the progress of the restore.",
        completion: .directory)
    var into = "copy"
    @Option(help: "Your name as an operator of the new cluster, for the audit log.")
    var name = "admin"

    @Flag(help: "Give the new nodes the original's names and addresses.")
    var sameNodes = false
    @Option(
        name: .customLong("node"), parsing: .singleValue,
        help: "A new node, as NAME@REGION=HOST:PORT. Repeat it for each node.")
    var nodes: [String] = []

    @Flag(help: "Restore the end of the archive.")
    var latest = false
    @Option(help: "Restore this earlier point in time, in UTC.")
    var at: String?
    @Option(help: "Restore the point in time of the backup with this id.")
    var backup: String?

    @Flag(help: "Confirm that the original cluster can never send again.")
    var originalIsOff = false
    @Flag(help: "Open the cluster even if some records conflict.")
    var acceptConflicts = false
    @OptionGroup var output: OutputOption

    /// As an option of `sunny backup restore`; nil if none is given.
    var moment: String? {
        latest ? "--latest" : at.map { "--at=\($0)" } ?? backup.map { "--backup=\($0)" }
    }

    func validate() throws {
        guard [latest, at != nil, backup != nil].count(where: { $0 }) <= 1 else {
            throw ValidationError("give only one of --latest, --at and --backup")
        }
        guard at.map({ TimeArgument(argument: $0) != nil }) ?? true else {
            throw ValidationError("--at takes a time in UTC, such as \"2026-12-24 18:00\"")
        }
        guard !sameNodes || nodes.isEmpty else {
            throw ValidationError("give either --same-nodes or --node")
        }
        guard nodes.allSatisfy({ NodeArgument(argument: $0) != nil }) else {
            throw ValidationError(
                "--node takes NAME@REGION=HOST:PORT, such as eu-1@eu=10.0.0.1:7001")
        }
    }

    func run() throws {
        try hardenProcess()
        try GuidedRestore(options: self).run()
    }
}
