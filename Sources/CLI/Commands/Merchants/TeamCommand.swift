import Admin
import ArgumentParser
import CommandKit
import ConfigText
import MerchantConsole
import Payments
import Primitives
import Records
import Transport

struct MerchantTeamCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "team", abstract: "Invite people to a merchant's console, and remove them.",
        discussion: """
            EXAMPLE:
              sunny team invite ada@shop.example --merchant acct_1a0… --role owner --dir /tmp/shop
              sunny team list --merchant acct_1a0… --dir /tmp/shop

            An operator invites the first owner, who invites the others in the console. If a team \
            member has lost all credentials, remove the member and send a new invitation.
            """,
        subcommands: [
            TeamInviteCommand.self, TeamListCommand.self, TeamUpdateCommand.self,
            TeamRemoveCommand.self,
        ])
}

struct RoleArgument: ExpressibleByArgument {
    static let allValueStrings = TeamRole.allCases.map(\.rawValue)

    let name: String

    init?(argument: String) {
        guard Self.allValueStrings.contains(argument) else { return nil }
        name = argument
    }
}

/// A member of a merchant's team.
struct TeamMemberArguments: ParsableArguments {
    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Argument(help: "The person's e-mail address. No mail is sent to it.")
    var email: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard MerchantID(merchant) != nil else {
            throw ValidationError(
                "a merchant id is acct_ and 17 characters; see sunny merchants list")
        }
        guard TeamEmail.normal(email) != nil else {
            throw ValidationError("give a valid e-mail address, such as ada@shop.example")
        }
    }

    fileprivate func change(
        _ action: TeamInput.Action, role: String? = nil, digest: String? = nil
    ) throws(CommandFailure) -> TeamPage.Member {
        try node.changeTeam(action, of: merchant, email: email, role: role, digest: digest)
    }
}

extension AdminOption {
    func changeTeam(
        _ action: TeamInput.Action, of merchant: String, email: String, role: String?,
        digest: String?
    ) throws(CommandFailure) -> TeamPage.Member {
        let input = TeamInput(merchant: merchant, email: email, role: role, digest: digest)
        let answer = try change(
            action, input, remedy: "sunny team list --merchant \(merchant) shows the team")
        guard let member = JSON.decode(TeamPage.Member.self, Array(answer.line.utf8)) else {
            throw CommandFailure(
                .unavailable, "the node's response cannot be read: it may run another release",
                remedy: "run this command with the same release of sunny as the node")
        }
        return member
    }
}

struct TeamInviteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "invite", abstract: "Create an invitation link to a merchant's team.",
        discussion: """
            EXAMPLE:
              sunny team invite ada@shop.example --merchant acct_1a0… --role owner --dir /tmp/shop

            The link is shown once, and works once within a week. A second invitation replaces it.
            """)

    @OptionGroup var member: TeamMemberArguments

    @Option(help: "The team member's role.")
    var role: RoleArgument

    @Option(help: "The gateway's public URL. [default: the url of the node that responds]")
    var url: String?

    private struct Report: Encodable {
        let member: TeamPage.Member
        let invitationUrl: String
    }

    func run() throws {
        let origin = try origin()
        guard let merchant = MerchantID(member.merchant) else { return }
        let token = InvitationToken(of: merchant, random: SystemRandom())
        let invited = try member.change(.invite, role: role.name, digest: token.digest)
        let link = token.url(at: origin)
        member.output.tell(
            Report(member: invited, invitationUrl: link),
            "\(invited.email) can join as \(invited.role) with this link, within a week:"
                + "\n\n  \(link)")
    }

    private func origin() throws(CommandFailure) -> String {
        var found = url
        if found == nil, let dir = member.node.dir {
            // Passkeys need a name, and no address.
            let asked = try member.node.address()
            found = try DemoFolder(path: dir).readDemo().nodes.first { $0.adminAddress == asked }?
                .http.replacing("127.0.0.1", with: "localhost")
        }
        if found == nil { found = try member.node.page().members.first { $0.link == .own }?.url }
        guard let found, found.hasPrefix("https://") || found.hasPrefix("http://") else {
            throw CommandFailure(
                .usage, "the gateway's public http:// or https:// URL is not known",
                remedy: "give it with --url https://pay.example")
        }
        return found.hasSuffix("/") ? String(found.dropLast()) : found
    }
}

struct TeamListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List a merchant's team.",
        discussion: """
            EXAMPLE:
              sunny team list --merchant acct_1a0… --dir /tmp/shop
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: TeamPage = try node.page("team?" + PercentCoding.query([("merchant", merchant)]))
        if let problem = page.problem {
            throw CommandFailure(
                .usage, problem, remedy: "sunny merchants list shows the merchants")
        }
        var table = TextTable("E-MAIL", "NAME", "ROLE", "STATUS", "LAST SEEN")
        for one in page.members {
            table.add(one.email, one.name, one.role, one.status, one.lastSeen ?? "-")
        }
        output.tell(page.members, table.text)
    }
}

struct TeamUpdateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update", abstract: "Change a team member's role.",
        discussion: """
            EXAMPLE:
              sunny team update ada@shop.example --merchant acct_1a0… --role admin --dir /tmp/shop
            """)

    @OptionGroup var member: TeamMemberArguments

    @Option(help: "The team member's role.")
    var role: RoleArgument

    func run() throws {
        let changed = try member.change(.update, role: role.name)
        member.output.tell(changed, "\(changed.email) is \(changed.role) now")
    }
}

struct TeamRemoveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Remove a team member, and sign the member out everywhere.",
        discussion: """
            EXAMPLE:
              sunny team remove ada@shop.example --merchant acct_1a0… --dir /tmp/shop
            """)

    @OptionGroup var member: TeamMemberArguments

    func run() throws {
        let removed = try member.change(.remove)
        member.output.tell(removed, "\(removed.email) is removed, at every node")
    }
}
