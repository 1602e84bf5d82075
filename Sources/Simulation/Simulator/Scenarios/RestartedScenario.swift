import Acquirer
import Primitives

/// One seeded run of three nodes, of which clients ask the first. It is killed every second or two
/// and restarts at once, while the acquirer takes longer than that for an answer: the leader's
/// answers to one life of the node arrive in the next, which has as many requests in flight.
public enum RestartedScenario {
    public static func run(seed: UInt64) throws -> GatewayScenario.Verdict {
        var options = GatewayScenario.Options()
        options.nodeCount = 3
        options.clientCount = 10
        options.paymentCount = 8
        options.askedNodeCount = 1
        options.faultDuration = .seconds(30)
        options.faults = faults(seed: seed, through: options.faultDuration.wholeMilliseconds)
        return try GatewayScenario.run(seed: seed, options: options)
    }

    private static func faults(seed: UInt64, through end: Int64) -> [GatewayFault] {
        var random = SeededRandom(seed: derivedSeed(seed, "restarted"))
        let late = Fault(
            .late(milliseconds: Int64.random(in: 1500...3000, using: &random)), .authorization)
        var faults = [GatewayFault(at: 500, .acquirer(late))]
        var at: Int64 = 3000
        while at < end {
            let down = Int64.random(in: 20...100, using: &random)
            faults.append(GatewayFault(at: at, .crash(node: 0, .kill, milliseconds: down)))
            at += down + Int64.random(in: 800...2200, using: &random)
        }
        return faults
    }
}
