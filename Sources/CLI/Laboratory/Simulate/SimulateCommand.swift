package import ArgumentParser
import CommandKit

/// `sunny simulate`: seeded runs in virtual time, of the whole gateway or of consensus alone.
package struct SimulateCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "simulate",
        abstract: LabCommand.simulate.abstract,
        discussion: """
            EXAMPLE:
              sunny simulate all --seeds 1..200
              sunny simulate gateway --seed 42 --trace
              sunny simulate raft --seeds 1..1000

            The same seed always gives the same run. Clients pay, capture and refund while \
            processes are killed, disks lose what was not synced, links stall and the acquirer \
            misbehaves. Then all faults end, and the clients' responses are checked against the \
            ledger and the acquirer's own journal. Exit code 0 when every invariant (promise) \
            held, 1 otherwise.
            """,
        subcommands: [
            SimulateAllCommand.self,
            SimulateGatewayCommand.self, SimulateMoneyCommand.self, SimulateControlsCommand.self,
            SimulateProcessorsCommand.self,
            SimulateActsCommand.self, SimulateMethodsCommand.self, SimulateGrowthCommand.self,
            SimulateReleasesCommand.self, SimulateRecordsCommand.self, SimulateRaftCommand.self,
            SimulateNodesCommand.self, SimulateReputationCommand.self, SimulateDevicesCommand.self,
            SimulateRestoreCommand.self, SimulateSavedCardsCommand.self,
            SimulateBillingCommand.self, SimulateMoveCommand.self, SimulateCardFilesCommand.self,
            SimulateRecordingCommand.self,
        ])

    package init() {}
}
