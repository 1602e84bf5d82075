import Chaos
import Simulator
import Testing

/// One seed of each simulation, with its default options.
@Suite struct FirstSeedTests {
    private struct Simulation: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let violations: @Sendable () throws -> [String]

        init(_ name: String, _ violations: @escaping @Sendable () throws -> [String]) {
            testDescription = name
            self.violations = violations
        }
    }

    private static let simulations: [Simulation] = [
        Simulation("apps") { try AppScenario.run(seed: 1) },
        Simulation("away") { try AwayScenario.run(seed: 1) },
        Simulation("balance") {
            try BalanceScenario.run(seed: 1, options: BalanceScenario.Options()).violations
        },
        Simulation("clock") { try ClockScenario.run(seed: 1).violations },
        Simulation("controls") { try SimulatedChaos.verdict(.controls(seed: 1)).violations },
        Simulation("damage") { try DamageScenario.run(seed: 1).violations },
        Simulation("deferral") { try DeferralScenario.run(seed: 5).violations },
        Simulation("deposed") { try DeposedScenario.run(seed: 1).violations },
        Simulation("edges") {
            var options = GatewayScenario.Options()
            (options.nodeCount, options.edgeCount) = (3, 2)
            return try GatewayScenario.run(seed: 1, options: options).violations
        },
        Simulation("files of cards") { try SimulatedChaos.verdict(.cardFiles(seed: 1)).violations },
        Simulation("founder") { try FounderScenario.run(seed: 1).violations },
        Simulation("full disk") { try FullDiskScenario.run(seed: 1) },
        Simulation("jurisdictions") { try JurisdictionScenario.run(seed: 1).violations },
        Simulation("move") { try SimulatedChaos.verdict(.move(seed: 1)).violations },
        Simulation("moved") { try MovedScenario.run(seed: 1) },
        Simulation("packs") { try PackScenario.run(seed: 1).violations },
        Simulation("relay") { try RelayScenario.run(seed: 1) ? [] : ["not relayed"] },
        Simulation("release") {
            try SimulatedChaos.verdict(.releases(seed: 1)).violations
        },
        Simulation("restarted") { try RestartedScenario.run(seed: 1).violations },
        Simulation("returning") { try ReturningScenario.run(seed: 1).violations },
        Simulation("rotation") { try RotationScenario.run(seed: 1) },
        Simulation("rule packs") { try RulePackScenario.run(seed: 1) },
        Simulation("saved cards") { try SimulatedChaos.verdict(.savedCards(seed: 1)).violations },
        Simulation("second start") { try SecondStartScenario.run(seed: 1) },
        Simulation("state fault") { try StateFaultScenario.run(seed: 1, spoils: true).violations },
        Simulation("state repair") { try StateRepairScenario.run(seed: 1).violations },
        Simulation("stopped together") {
            let count = try StoppedTogetherScenario.run(seed: 1)
            return count <= StoppedTogetherScenario.termCountMax ? [] : ["\(count) terms"]
        },
        Simulation("terminals") { try TerminalScenario.run(seed: 1, dialect: nil).violations },
        Simulation("version") { try VersionScenario.run(seed: 1) },
    ]

    @Test("one seed keeps every promise", .tags(.long), arguments: simulations)
    private func seed(of simulation: Simulation) throws {
        #expect(try simulation.violations() == [])
    }
}
