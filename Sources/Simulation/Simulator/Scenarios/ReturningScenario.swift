import Acquirer
import Primitives

/// One seeded run of three nodes whose leadership moves to the next node and soon back, while the
/// acquirer answers later than a transfer waits. The answers reach a node that has been replaced
/// and leads again shortly after: no work of its earlier term may continue.
public enum ReturningScenario {
    public static func run(seed: UInt64) throws -> GatewayScenario.Verdict {
        var options = GatewayScenario.Options()
        options.nodeCount = 3
        // A new leader is known everywhere after some round trips: answers come meanwhile.
        options.isSpreadOut = true
        options.clientCount = 12
        options.paymentCount = 5
        options.faultDuration = .seconds(30)
        options.faults = faults(seed: seed, through: options.faultDuration.wholeMilliseconds)
        return try GatewayScenario.run(seed: seed, options: options)
    }

    /// A transfer waits a second and a half for requests in flight, and happens then. An answer
    /// that takes two to three seconds arrives while another node leads.
    private static func faults(seed: UInt64, through end: Int64) -> [GatewayFault] {
        var random = SeededRandom(seed: derivedSeed(seed, "returning"))
        let late = Fault(
            .late(milliseconds: Int64.random(in: 2000...3000, using: &random)), .authorization)
        var faults = [GatewayFault(at: 500, .acquirer(late))]
        var at: Int64 = 2000
        var leader = 0
        while at < end {
            faults.append(GatewayFault(at: at, .transfer(node: leader)))
            // Mostly back and forth between two.
            leader = random.chance(1, in: 6) ? 2 : 1 - min(leader, 1)
            at += Int64.random(in: 2000...3500, using: &random)
        }
        return faults
    }
}
