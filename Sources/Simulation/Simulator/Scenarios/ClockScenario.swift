import Acquirer
import Primitives

/// One seeded run of three nodes. The clock of one is set days ahead, as that of a machine which
/// has just begun, and the node starts again and is offered the leadership again and again: no hold
/// may end before its time for that, and no key be forgotten.
public enum ClockScenario {
    public static func run(seed: UInt64) throws -> GatewayScenario.Verdict {
        var options = GatewayScenario.Options()
        options.nodeCount = 3
        options.clientCount = 8
        options.paymentCount = 10
        options.faultDuration = .seconds(30)
        options.faults = faults(seed: seed, through: options.faultDuration.wholeMilliseconds)
        return try GatewayScenario.run(seed: seed, options: options)
    }

    /// Late answers make clients retry, with the same keys, while leaders change.
    private static func faults(seed: UInt64, through end: Int64) -> [GatewayFault] {
        var random = SeededRandom(seed: derivedSeed(seed, "clock"))
        let wrong = Int.random(in: 0..<3, using: &random)
        let days = Int64.random(in: 2...30, using: &random)
        var faults = [
            GatewayFault(at: 4000, .jumpWallClock(node: wrong, milliseconds: days * 86_400_000)),
            GatewayFault(at: 4500, .crash(node: wrong, .kill, milliseconds: 300)),
        ]
        var at: Int64 = 6500
        while at < end {
            let late = Fault(
                .late(milliseconds: Int64.random(in: 500...3000, using: &random)), .authorization)
            faults.append(GatewayFault(at: at, .acquirer(late)))
            faults.append(GatewayFault(at: at + 300, .transfer(node: wrong)))
            at += Int64.random(in: 2000...4000, using: &random)
        }
        return faults
    }
}
