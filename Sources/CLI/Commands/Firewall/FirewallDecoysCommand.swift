import Admin
import ArgumentParser
import CommandKit
import Firewall

struct FirewallDecoysCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "decoys",
        abstract: "List, plant and remove decoy paths, keys and cards (honeypots).",
        discussion: """
            EXAMPLE:
              sunny firewall decoys plant key --place "the wiki" --dir /tmp/shop

            A request that uses a decoy gets the same response as for an unknown path, key or \
            card. It also raises an alert that names the decoy's --place.
            """,
        subcommands: [List.self, Plant.self, Remove.self],
        defaultSubcommand: List.self)
}

private struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the decoys, and how often each was used.",
        discussion: """
            EXAMPLE:
              sunny firewall decoys list --dir /tmp/shop
            """)

    @OptionGroup var firewall: FirewallOption

    func run() throws {
        let decoys = try firewall.page().decoys
        firewall.output.tell(decoys, FirewallText.decoys(decoys))
    }
}

private struct Plant: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plant", abstract: "Create a decoy path, key or card.",
        discussion: """
            EXAMPLE:
              sunny firewall decoys plant path /old/dump --place "the wiki"
              sunny firewall decoys plant card --place "the backup of the shop"

            A key or a card is shown once: the cluster keeps only its digest.
            """)

    @Argument(help: "The kind of decoy: path, key or card.") var kind: String
    @Argument(help: "The URL path of a path decoy. Choose one that no legitimate caller uses.")
    var path: String?
    @Option(help: "The place where you will leave the decoy. The alert quotes it.") var place:
        String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        guard let decoy = Decoy.Kind(rawValue: kind), (decoy == .path) == (path != nil) else {
            throw ValidationError(
                "give path /SOME/PATH, key, or card; the node generates a key or card itself")
        }
        try firewall.change(
            .plant, DecoyInput(kind: kind, path: path, place: place), listing: "decoys")
    }
}

private struct Remove: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove a decoy.",
        discussion: """
            EXAMPLE:
              sunny firewall decoys remove decoy_4Fz… --dir /tmp/shop
            """)

    @Argument(help: "The decoy's id, from `sunny firewall decoys list`.") var id: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.removeDecoy, FirewallItemInput(id: id), listing: "decoys")
    }
}
