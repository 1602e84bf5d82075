import Chaos
import Glibc
import Primitives
import Simulator

/// Plays and shrinks the plans of `sunny chaos search`, each in a process of its own.
enum MixedSearch {
    /// A person can still read a scenario of this length.
    private static let stepCountMax = 5
    /// Of CPU time. Drawn plans take seconds, so one that takes this long is in an endless loop.
    private static let secondsMax: UInt = 180

    /// Nil also for a planted bug's failure that stays too long, and for a plan that also fails
    /// without the bug, so that the search goes on.
    static func finding(of seed: UInt64) -> String? {
        guard let symptom = symptoms(of: .mixed(seed: seed)).first else { return nil }
        guard plantedBug > 0 else { return symptom }
        guard symptoms(of: .mixed(seed: seed), bug: 0).isEmpty else {
            print("note: seed \(seed) also fails without the bug")
            return nil
        }
        let begun = ContinuousClock.now
        let plan = PlanShrinker.shrink(.mixed(seed: seed)) { symptoms(of: $0).contains(symptom) }
        let seconds = (ContinuousClock.now - begun).components.seconds
        let faults = plan.steps.map(\.fault.rawValue).joined(separator: ", ")
        print(ScenarioWriter.text(plan))
        print("note: seed \(seed) shrank in \(seconds) s to \(plan.steps.count) steps [\(faults)]")
        return plan.steps.count <= stepCountMax && symptoms(of: plan, bug: 0).isEmpty
            ? symptom : nil
    }

    private static func symptoms(of plan: ChaosScenario, bug: Int = plantedBug) -> [String] {
        // Swift hides `fork` because of threads. Between two worlds there is only this one.
        let fork = unsafeBitCast(dlsym(nil, "fork"), to: (@convention(c) () -> pid_t).self)
        var ends: [Int32] = [0, 0]
        let child = pipe(&ends) == 0 ? fork() : -1
        guard child >= 0 else {
            print("no process can be started")
            exit(64)
        }
        if child == 0 {
            plantedBug = bug
            var time = rlimit(rlim_cur: secondsMax, rlim_max: secondsMax + 1)
            setrlimit(Int32(RLIMIT_CPU.rawValue), &time)
            let text = outcome(of: plan).symptoms.joined(separator: "\n")
            _exit(write(ends[1], text, text.utf8.count) < 0 ? 1 : 0)
        }
        close(ends[1])
        defer { close(ends[0]) }
        var (bytes, byte, status) = ([UInt8](), UInt8(0), Int32(0))
        while read(ends[0], &byte, 1) == 1 { bytes.append(byte) }
        waitpid(child, &status, 0)
        if [SIGILL, SIGTRAP, SIGABRT].contains(status & 0x7F) { return ["a trap"] }
        // Such an end is neither a finding nor a clean run.
        guard status == 0 else { return bug == 0 ? ["its process ended with \(status)"] : [] }
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
    }

    private static func outcome(of plan: ChaosScenario) -> PlanOutcome {
        do { return PlanOutcome(plan, try SimulatedChaos.run(plan)) } catch {
            return PlanOutcome(failure: "\(error)")
        }
    }
}
