import Acquirer
import Chaos
import Environment
import Links
import Primitives
import ProcessorHost

/// Breaks and mends the counterpart of one link. The end of a fault leaves the others in force.
// Proof: a world and all its loops run on one thread.
final class CounterpartFaults: @unchecked Sendable {
    private let gateway: GatewayWorld
    /// Nil for the ISO 8583 host.
    let processor: WorldProcessor?
    private var inForce: [Disturbance] = []
    /// The control lines whose faults a message has met.
    private var metLines: Set<String> = []

    init(_ gateway: GatewayWorld, _ processor: WorldProcessor?) {
        (self.gateway, self.processor) = (gateway, processor)
    }

    var process: SimulatedProcess { processor?.process ?? gateway.acquirer }

    var isDown: Bool {
        guard let processor else { return process.incarnation == nil }
        return gateway.world.fabric.listener(at: processor.link.address) == nil
    }

    func begin(_ disturbance: Disturbance) -> FaultInjector.Probe {
        inForce.append(disturbance)
        guard let line = disturbance.acquirerCommand else {
            if let processor { processor.takeDown() } else { gateway.crashAcquirer(.kill) }
            return { [self] in isDown ? "the acquirer was down" : nil }
        }
        metLines.remove(line)
        tell(line)
        return { [self] in
            lookAtFault(line)
            return metLines.contains(line) ? "the acquirer's messages met it" : nil
        }
    }

    func end(_ disturbance: Disturbance) {
        guard let place = inForce.firstIndex(of: disturbance) else { return }
        inForce.remove(at: place)
        if let line = disturbance.acquirerCommand {
            perform(atHost: { $0.endFault(line) }, atProcessor: { $0.endFault(line) })
            // It may have replaced one of its kind.
            renew { $0.fault == disturbance.fault }
        } else if !inForce.contains(where: { $0.fault == .acquirerKilled }) {
            if let processor { return processor.bringUp() }
            gateway.restartAcquirer()
            // A new process has no faults.
            gateway.schedule(after: .milliseconds(1)) { [self] in renew { _ in true } }
        }
    }

    /// Also ends the faults that workloads have set.
    func heal() {
        guard let processor else {
            if process.incarnation == nil { gateway.restartAcquirer() }
            return tell("reset")
        }
        processor.bringUp()
        guard !processor.told.isEmpty else { return }
        tell("reset")
        // A silent report is awaited for a minute, in which weeks would pass here.
        tell("disconnect")
    }

    /// Reports whether the control port shows a fault, as soon as the world runs.
    func findFault(_ found: @escaping @Sendable () -> Void) {
        let read: @Sendable (ControlReply?) -> Void = {
            if Disturbance.metCount(inAcquirerStatus: $0?.lines ?? []) != nil { found() }
        }
        perform(
            atHost: { read($0.perform(.status)) },
            atProcessor: { read(try? $0.perform(line: "status")) })
    }

    private func renew(_ isAffected: (Disturbance) -> Bool) {
        for one in inForce where isAffected(one) && one.count == nil && !one.fault.isMomentary {
            if let line = one.acquirerCommand { tell(line) }
        }
    }

    private func tell(_ line: String) {
        if let processor { return processor.tell(line) }
        do {
            gateway.tellAcquirer(try ControlCommand(line))
        } catch {
            gateway.fail("the host rejects the command \(line): \(error)")
        }
    }

    private func lookAtFault(_ line: String) {
        perform(
            atHost: { [self] in if !$0.hasUnmetFault(line) { metLines.insert(line) } },
            atProcessor: { [self] in if !$0.hasUnmetFault(line) { metLines.insert(line) } })
    }

    private func perform(
        atHost: @escaping @Sendable (isolated AcquirerHost) -> Void,
        atProcessor: @escaping @Sendable (isolated ProcessorHost) -> Void
    ) {
        if let processor { return processor.perform(atProcessor) }
        if let host = gateway.host { process.incarnation?.loop.start(host) { atHost($0) } }
    }
}
