import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Law
import Packs
import Primitives
import WebWire

struct CompliancePacksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "packs",
        abstract: "Check, sign and install regulatory rule packs, such as PSD2.",
        discussion: """
            EXAMPLE:
              sunny compliance packs install eea --dir /tmp/shop
              sunny compliance packs list --dir /tmp/shop
              sunny compliance packs promote eea --dir /tmp/shop
            """,
        subcommands: [
            RulePacksListCommand.self, RulePackInstallCommand.self, RulePackPromoteCommand.self,
            RulePackRollbackCommand.self, RulePackSourceCommand.self, RulePackCheckCommand.self,
            RulePackSignCommand.self,
        ])
}

struct RulePacksListCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List the rule packs, and the effect of those in shadow mode.",
        discussion: """
            EXAMPLE:
              sunny compliance packs list --dir /tmp/shop
            """)

    @Flag(help: "Also show each pack's rules and parameters.")
    var rules = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        let page = try node.rulePacks()
        var table = TextTable(
            "JURISDICTION", "NAME", "VERSION", "ROLE", "PACK", "UNTIL", "UNCHECKED", "SIGNED BY")
        for pack in page.packs {
            table.add(
                pack.jurisdiction, pack.name, "\(pack.version)", pack.role, pack.id,
                pack.until + (pack.isExpired ? ", expired" : ""), "\(pack.unchecked)", pack.signedBy
            )
        }
        var parts = [page.packs.isEmpty ? "no rule pack is installed" : table.text]
        for shadow in page.shadows {
            parts.append(
                "in \(shadow.jurisdiction) the shadow would change \(shadow.changed) of "
                    + "\(shadow.compared) rulings")
            var table = TextTable("COUNT", "IN FORCE", "SHADOW", "EXAMPLE")
            for row in shadow.differences {
                table.add("\(row.count)", row.inForce, row.shadow, row.example)
            }
            if shadow.changed > 0 { parts.append(table.text) }
        }
        if rules { parts += page.packs.map(\.text) }
        output.tell(page, parts.joined(separator: "\n\n"), warning: page.warning)
    }
}

struct RulePackInstallCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install", abstract: "Install a rule pack in shadow mode.",
        discussion: """
            EXAMPLE:
              sunny compliance packs install eea --jurisdiction eu --dir /tmp/shop

            The command signs a built-in pack or a YAML file with your certificate. The pack \
            affects no payment until you run sunny compliance packs promote. The command is safe \
            to repeat.
            """)

    @OptionGroup var source: RulePackArgument

    @Option(help: "The jurisdiction in which the pack applies. [default: the only one]")
    var jurisdiction: String?

    @Flag(help: "Install the pack even if this or a later version was installed before.")
    var force = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        var (file, pack, isSource) = try source.read { () throws(CommandFailure) in
            if let jurisdiction { return jurisdiction }
            let known = try node.rulePacks().jurisdictions
            guard known.count == 1 else {
                throw CommandFailure(
                    .usage, "the cluster has the jurisdictions \(known.joined(separator: ", "))",
                    remedy: "name one: --jurisdiction")
            }
            return known[0]
        }
        try source.require(pack, toBeFor: jurisdiction)
        if isSource {
            file.signature = try OperatorFolder.find(named: node.operatorFolder, demo: node.dir)?
                .signature(ofFile: file.head.signedText)
        }
        try node.install(rules: file, force: force, output)
    }
}

/// Names an installed pack.
struct InstalledPackOptions: ParsableArguments {
    @Argument(help: "The pack's name or id. With the id, the command is safe to repeat.")
    var pack: String

    @Option(help: "The pack's jurisdiction, if several have a pack of that name.")
    var jurisdiction: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    /// A name means the pack in the shadow, and without one the pack in force.
    func perform(_ change: RulePackInput.Action) throws(CommandFailure) {
        let found = try node.rulePacks().packs.filter {
            $0.role != "previous" && [$0.name, $0.id].contains(pack.lowercased())
                && $0.jurisdiction == jurisdiction ?? $0.jurisdiction
        }
        let remedy = "sunny compliance packs list shows the packs"
        guard let last = found.last else {
            throw CommandFailure(
                .usage, "no pack \(pack) is in force or in the shadow", remedy: remedy)
        }
        guard found.allSatisfy({ $0.jurisdiction == last.jurisdiction }) else {
            throw CommandFailure(
                .usage, "several jurisdictions have a pack \(pack)",
                remedy: "name one: --jurisdiction")
        }
        let answer = try node.change(change, RulePackInput(pack: last.id), remedy: remedy)
        try node.tellRulePacks(answer, output)
    }
}

struct RulePackPromoteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "promote", abstract: "Enforce a rule pack that runs in shadow mode.",
        discussion: """
            EXAMPLE:
              sunny compliance packs promote eea --dir /tmp/shop
            """)

    @OptionGroup var options: InstalledPackOptions

    func run() throws { try options.perform(.promote) }
}

struct RulePackRollbackCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollback", abstract: "Roll back a rule pack.",
        discussion: """
            EXAMPLE:
              sunny compliance packs rollback eea --dir /tmp/shop

            Removes the version in shadow mode. If there is none, replaces the enforced version \
            with the previous one. If there is no previous version, removes the pack.
            """)

    @OptionGroup var options: InstalledPackOptions

    func run() throws { try options.perform(.rollback) }
}

extension RulePacksPage {
    fileprivate var warning: String? {
        let parts = [("not in use yet at", nodesBehind), ("no answer from", silentNodes)]
            .filter { !$1.isEmpty }.map { "\($0) \($1.joined(separator: ", "))" }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }
}

extension AdminOption {
    fileprivate func rulePacks() throws(CommandFailure) -> RulePacksPage { try page("rule-packs") }

    func install(rules file: PackFile, force: Bool, _ output: OutputOption) throws(CommandFailure) {
        let answer = try change(
            .install, RulePackInput(pack: "\(file.id)", force: force),
            body: Base64.encoded(file.bytes),
            remedy:
                "sunny compliance packs sign signs a pack again; --force installs an older version")
        try tellRulePacks(answer, output)
    }

    /// Tells the result of a change once the nodes have followed it, or after a minute.
    fileprivate func tellRulePacks(_ answer: ChangeAnswer, _ output: OutputOption)
        throws(CommandFailure)
    {
        var page = try rulePacks()
        let end = ContinuousClock.now + .seconds(60)
        while !page.nodesBehind.isEmpty, .now < end {
            Console.progress("waiting for \(page.nodesBehind.joined(separator: ", "))")
            usleep(250_000)
            page = (try? rulePacks()) ?? page
        }
        let warning = [answer.warning, page.warning].compactMap { $0 }.joined(separator: "; ")
        output.tell(page, answer.line, warning: warning.isEmpty ? nil : warning)
    }
}
