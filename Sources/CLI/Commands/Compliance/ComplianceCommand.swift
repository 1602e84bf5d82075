import ArgumentParser
import BatchCommands
import Evidence

struct ComplianceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compliance",
        abstract: "Manage legal rule packs, sanctions, retention, reports and audit evidence.",
        discussion: """
            EXAMPLE:
              sunny compliance packs install eea --dir /tmp/shop
            """,
        subcommands: [
            BatchCommand.compliancePacks, BatchCommand.complianceReport, BatchCommand.sanctions,
            RetentionCommand.self, HoldsCommand.self, EvidenceCommand.self, AssessmentsCommand.self,
            ControlsCommand.self,
        ])
}
