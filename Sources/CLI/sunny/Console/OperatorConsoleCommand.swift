import ArgumentParser

struct OperatorConsoleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "console", abstract: "Open the operators' console in a browser.")
}
