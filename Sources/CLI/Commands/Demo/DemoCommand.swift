import ArgumentParser
import CommandKit

struct DemoCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo",
        abstract: "Run a demo gateway with simulated acquirers on this machine.",
        discussion: """
            EXAMPLE:
              sunny demo
              sunny demo --dir /tmp/shop --detach
              sunny demo kill eu-1 --dir /tmp/shop
              sunny demo restart eu-1 --dir /tmp/shop
              sunny demo stop --dir /tmp/shop

            Without a subcommand, the command starts a demo; `sunny demo start --help` lists the \
            options. The demo prints its addresses, an API key, and examples for curl and Python. \
            Use it only with test cards, never with real cards or money.
            """,
        subcommands: [
            DemoStartCommand.self, DemoStopCommand.self, DemoKillCommand.self,
            DemoRestartCommand.self, DemoStatusCommand.self, DemoControlCommand.self,
        ], defaultSubcommand: DemoStartCommand.self)
}

/// Names the folder of a demo that was started before.
struct DemoFolderOption: ParsableArguments {
    @Option(name: .customLong("dir"), help: "The demo's folder.", completion: .directory)
    var path: String

    var folder: DemoFolder { DemoFolder(path: Files.absolute(path)) }
}
