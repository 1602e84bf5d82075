import ArgumentParser

struct RiskCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "risk")
}
