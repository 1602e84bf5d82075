package import Chaos

/// A back-end's means to break machines and connections. `ChaosRun` decides when.
package protocol FaultInjector: AnyObject {
    /// Returns the proof that a fault took effect, once there is one.
    typealias Probe = () -> String?

    /// Replaces the faults of one direction.
    func set(_ faults: TroubledWay.Faults, of way: ChaosWay)
    /// The number of pieces of data, or packets, that the fault has met in this direction.
    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int
    func setWallClock(of node: Int, offBy offset: Duration)
    /// Begins a reset, an order, or a fault of nodes, the acquirer or the shop's server.
    func begin(_ disturbance: Disturbance) -> Probe
    /// Ends such a fault; of a momentary one, the part that has not happened yet.
    func end(_ disturbance: Disturbance)
    /// Whether all restarts, replacements and orders are over.
    var isAtRest: Bool { get }
    /// Probes all processes and these directions, and reports the faults that are still there.
    func findLeftovers(on ways: [ChaosWay], _ found: @escaping ([String]) -> Void)
}

extension Disturbance {
    /// A probe for an operator's order, which has its proof once that is done.
    package func probe(isDone: @escaping () -> Bool) -> FaultInjector.Probe {
        let effect =
            switch fault {
            case .split: "the shop is in a new shard"
            case .backup: "the backup is whole"
            case .restore: "a copy is open, and has read the host's file"
            case .keyRotation: "everything is under a new key"
            default: "every shard has read the day's file"
            }
        return { isDone() ? effect : nil }
    }

    /// A probe for a fault of nodes, which has its proof once each node's check holds.
    package func probe(_ checks: [() -> Bool]) -> FaultInjector.Probe {
        let effect =
            switch fault {
            case .pause: "the process stood still"
            case .powerLoss: "the machine fell silent"
            case .restart, .upgrade: "another process runs"
            case .newAddresses: "another process listens at another address"
            case .clockJump, .clockDrift: "the wall clock was wrong"
            case .diskFull: "a write was refused"
            case .diskSlow, .diskStall: "a write waited for the disk"
            case .syncFailure: "a sync failed, and the process ended"
            case .bitFlip, .stateBitFlip: "a stored bit was flipped"
            case .hsmUnplugged: "the node reported its vault unavailable"
            case .remove: "the node left the cluster"
            case .transfer: "the node led the shop's shard"
            case .lostDisk: "the disk was empty"
            default: "the process ended"
            }
        return { checks.allSatisfy { $0() } ? "\(subject): \(effect)" : nil }
    }
}
