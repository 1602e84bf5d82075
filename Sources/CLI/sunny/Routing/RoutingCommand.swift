import ArgumentParser

struct RoutingCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "routing")
}
