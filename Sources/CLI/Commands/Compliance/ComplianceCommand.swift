import ArgumentParser
import Evidence

struct ComplianceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compliance",
        abstract: "Apply rules of law, write reports, and show evidence.",
        discussion: """
            EXAMPLE:
              sunny compliance packs install eea --dir /tmp/shop
            """,
        subcommands: [
            CompliancePacksCommand.self, ComplianceReportCommand.self, SanctionsCommand.self,
            RetentionCommand.self, HoldsCommand.self, EvidenceCommand.self, AssessmentsCommand.self,
            ControlsCommand.self,
        ])
}
