import Node
import Primitives
import ProcessorHost

/// The days of a world. They pass by jumps of the clocks, as waiting would cost too much.
final class WorldCalendar {
    /// The test clock's lead over civil time, in milliseconds.
    private(set) var lead: Int64 = 0
    private let gateway: GatewayWorld
    private let counterparts: Counterparts
    private var messenger: Fiber?
    private var world: World { gateway.world }

    init(_ gateway: GatewayWorld, _ counterparts: Counterparts) {
        (self.gateway, self.counterparts) = (gateway, counterparts)
    }

    /// By the clock of live mode.
    var wallNow: Timestamp {
        world.parameters.wallStart.advanced(
            byMilliseconds: (world.elapsed + world.skippedTime).wholeMilliseconds)
    }

    /// By the clock of test mode.
    var now: Timestamp { wallNow.advanced(byMilliseconds: lead) }
    var today: CivilDay { CivilDay(now) }

    /// Moves only the processors' clocks, and returns the lead that the cluster has yet to learn.
    @discardableResult
    func lead(days: Int64 = 0, hours: Int64 = 0) -> Int64 {
        lead += (days * 24 + hours) * 3_600_000
        for processor in counterparts.processors where !processor.isLive {
            processor.perform { [lead] in $0.set(clockLead: lead) }
        }
        return lead
    }

    /// Moves the test clock, and waits until the cluster has it.
    func pass(days: Int64 = 0, hours: Int64 = 0) throws {
        let lead = lead(days: days, hours: hours)
        world.note("the test clock leads by \(lead / 3_600_000) hours")
        _ = try SimulatedOperator(gateway: gateway).operate {
            try await MoneyOperations($0).setTestClock(lead: lead)
            return []
        }
    }

    /// The same without waiting.
    func begin(days: Int64 = 0, hours: Int64 = 0) {
        lead(days: days, hours: hours)
        guard messenger?.isDone ?? true else { return }
        messenger = world.spawn("the calendar") { [self] in
            var told: Int64?
            while told != lead {
                told = lead
                try pass()
            }
        }
    }

    /// Lets civil time pass while all nodes are without power. Live mode has no other way.
    func skip(_ time: Duration) {
        world.note("the cluster is down for \(time)")
        let running = gateway.nodes.filter { $0.process.incarnation != nil }
        for node in running { node.crash(.powerLoss) }
        counterparts.balancer.mayBeStale = true
        world.skipCivilTime(time)
        for node in running { node.restart() }
    }
}
