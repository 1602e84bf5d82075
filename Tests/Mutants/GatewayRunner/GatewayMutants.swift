import Chaos
import Glibc
import Primitives
import Simulator

// Looks for one planted bug in the whole gateway, until a promise is broken.
//
//     gatewayMutants BUG simulate-gateway COUNT [SEED]
//     gatewayMutants BUG simulate-gateway jurisdictions [SEED]
//
// Plays so many seeds of the first two worlds, or seeds of one world without end. Prints each seed
// before it is played, since a trap finds a bug as well. Then prints the finding and exits with 3;
// with 0 without one. With SEED it plays only that seed.

/// A world that seeds are played of.
private enum PlayedWorld: String {
    /// Three nodes, and clients that contend.
    case contention
    /// Refunds of a merchant with a limit, which meet.
    case balance
    /// Six nodes in two jurisdictions.
    case jurisdictions
    /// Three nodes, of which one is deposed without noticing, and clients that read from all.
    case deposed
    /// Three nodes, the first of which founds the cluster alone and loses power.
    case founder
    /// Three nodes that lead in turn, and an acquirer that answers once another one leads.
    case returning
    /// Three nodes, one of which starts again while it waits for answers.
    case restarted
    /// Three nodes, and an acquirer that does not answer.
    case silent
    /// One node, and an acquirer that refuses captures and refunds for a while.
    case refusing
    /// Three nodes, one of which has a clock that is days ahead.
    case clock
    /// Three nodes, two of which end at the same moment.
    case stopped
    /// Three nodes, one of which cannot read a part of its state.
    case repaired
    /// Three nodes, and a follower and its leader that cannot reach each other.
    case relay
    /// Three nodes that get new addresses.
    case moved
    /// Three nodes, one of which is away for a while.
    case away
    /// Three nodes, one of which is started twice.
    case second
    /// Three nodes, one of which has the program of the first release.
    case version
    /// Three nodes, whose disks are full again and again.
    case full
    /// Three nodes that defer payments while the acquirer is down.
    case deferral
    /// Three nodes that rotate their key and destroy the old one, under faults.
    case rotation
    /// Three nodes that settle, dispute and pay out, under faults.
    case money
    /// Three nodes whose operator holds payouts, keeps reserves and ends debts.
    case controls
    /// No nodes: every order of the events of a payment whose payer sends the money.
    case explored
    /// Three nodes with links to Stripe, Adyen and an ISO 8583 host, under faults.
    case processors
    /// Three nodes whose Stripe and Adyen act on their own.
    case acts
    /// Three nodes that die ahead of their archive, and their restored copy.
    case restore
    /// Three nodes whose payers send money by regional methods, under faults.
    case methods
    /// Three nodes without card numbers, whose cards stay at Stripe and Adyen.
    case cards
    /// Three nodes that import and export card files.
    case files
    /// Three nodes that bill subscriptions, through faults and a restore.
    case billing
    /// Three nodes that take subscriptions over from Stripe.
    case move
    /// Three to six nodes whose shards split, and which are replaced.
    case growth
    /// Three nodes that hand the cluster to three others.
    case releases
    /// Three nodes that share bans and a limit.
    case reputation
    /// Devices upload their sales twice, through a split.
    case devices
    /// Commands about one merchant's records race each other, through erasures and a split.
    case records
    /// The plans of `sunny chaos search`, which aim at nothing.
    case mixed

    func violation(_ seed: UInt64) -> String? {
        do {
            switch self {
            case .contention:
                var options = GatewayScenario.Options()
                options.nodeCount = 3
                return try GatewayScenario.run(seed: seed, options: options).violations.first
            case .balance:
                var options = BalanceScenario.Options()
                options.nodeCount = 3
                options.limit = Int64(seed % 3) * 5000
                return try BalanceScenario.run(seed: seed, options: options).violations.first
            case .jurisdictions:
                return try JurisdictionScenario.run(seed: seed).violations.first
            case .deposed:
                return try DeposedScenario.run(seed: seed).violations.first
            case .founder:
                return try FounderScenario.run(seed: seed).violations.first
            case .returning:
                return try ReturningScenario.run(seed: seed).violations.first
            case .restarted:
                return try RestartedScenario.run(seed: seed).violations.first
            case .silent:
                return try SilentAcquirerScenario.run(seed: seed).violations.first
            case .refusing:
                let script = try GatewayScript("faults-end 20000\n500 host refuse advice 96")
                let options = GatewayScenario.Options().playing(script)
                return try GatewayScenario.run(seed: seed, options: options).violations.first
            case .clock:
                return try ClockScenario.run(seed: seed).violations.first
            case .stopped:
                let count = try StoppedTogetherScenario.run(seed: seed)
                return count > StoppedTogetherScenario.termCountMax ? "\(count) terms" : nil
            case .repaired:
                return try StateRepairScenario.run(seed: seed).violations.first
            case .relay:
                return try RelayScenario.run(seed: seed) ? nil : "a follower is not served"
            case .moved:
                return try MovedScenario.run(seed: seed).first
            case .away:
                return try AwayScenario.run(seed: seed).first
            case .second:
                return try SecondStartScenario.run(seed: seed).first
            case .version:
                return try VersionScenario.run(seed: seed).first
            case .rotation:
                return try RotationScenario.run(seed: seed).first
            case .money: return try SimulatedChaos.verdict(.money(seed: seed)).violations.first
            case .controls:
                return try SimulatedChaos.verdict(.controls(seed: seed)).violations.first
            case .processors:
                return try SimulatedChaos.verdict(.processors(seed: seed)).violations.first
            case .acts: return try SimulatedChaos.verdict(.acts(seed: seed)).violations.first
            case .restore: return try SimulatedChaos.verdict(.restore(seed: seed)).violations.first
            case .explored:
                // Every seed is the same.
                guard seed == 1 else { exit(0) }
                return PayerExplorer.World.allCases.compactMap {
                    PayerExplorer($0).violations.min()
                }.first
            case .methods: return try SimulatedChaos.verdict(.methods(seed: seed)).violations.first
            case .billing:
                return try SimulatedChaos.verdict(.billing(seed: seed, stepCount: 4)).violations
                    .first
            case .move: return try SimulatedChaos.verdict(.move(seed: seed)).violations.first
            case .cards: return try SimulatedChaos.verdict(.savedCards(seed: seed)).violations.first
            case .files: return try SimulatedChaos.verdict(.cardFiles(seed: seed)).violations.first
            case .releases:
                return try SimulatedChaos.verdict(.releases(seed: seed)).violations.first
            case .growth: return try SimulatedChaos.verdict(.growth(seed: seed)).violations.first
            case .devices: return try SimulatedChaos.verdict(.devices(seed: seed)).violations.first
            case .records: return try SimulatedChaos.verdict(.records(seed: seed)).violations.first
            case .mixed: return MixedSearch.finding(of: seed)
            case .reputation:
                _ = try ReputationScenario.run(nodeCount: 3, seed: seed)
                return nil
            case .deferral: return try DeferralScenario.run(seed: seed).violations.first
            case .full:
                return try FullDiskScenario.run(seed: seed).first
            }
        } catch {
            return "\(error)"
        }
    }
}

@main
enum GatewayMutants {
    static func main() {
        let arguments = CommandLine.arguments.dropFirst()
        guard (3...4).contains(arguments.count), let number = Int(arguments[1]),
            arguments[2] == "simulate-gateway"
        else { usage() }
        let world = PlayedWorld(rawValue: arguments[3])
        guard let seedCount = world == nil ? UInt64(arguments[3]) : .max, seedCount > 0 else {
            usage()
        }
        let only = arguments.dropFirst(3).first.map { text in
            guard let seed = UInt64(text) else { usage() }
            return seed
        }
        // As `sunny chaos search` does, so that plans cannot be tuned to a few known seeds.
        let first: UInt64 = only ?? (world == .mixed ? UInt64.random(in: 1...999_999_999) : 1)
        // No thread has been started that could read it meanwhile.
        plantedBug = number
        for seed in first...(only ?? seedCount) {
            print("seed \(seed)")
            for world in world.map({ [$0] }) ?? [.contention, .balance] {
                guard let violation = world.violation(seed) else { continue }
                print("violated: \(violation)")
                print("found \(PlanOutcome(failure: violation).symptoms[0])")
                exit(3)
            }
        }
    }

    private static func usage() -> Never {
        print("usage: gatewayMutants BUG simulate-gateway COUNT|WORLD [SEED]")
        exit(64)
    }
}
