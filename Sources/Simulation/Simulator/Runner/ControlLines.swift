import Acquirer
package import Chaos
import ProcessorHost

extension ChaosScenario {
    /// The first step whose control line its counterpart would reject, with the reason. The reader
    /// of scenarios does not know the counterparts' grammars.
    package var rejectedCommand: (step: ChaosStep, reason: String)? {
        for step in steps {
            guard case .text(let line)? = step.amount, let place = cluster.place(ofLink: step.link)
            else { continue }
            do {
                if cluster.links[place].kind == .iso8583 {
                    _ = try ControlCommand(line)
                } else {
                    _ = try HostCommand(line)
                }
            } catch {
                return (step, "\(error)")
            }
        }
        return nil
    }
}
