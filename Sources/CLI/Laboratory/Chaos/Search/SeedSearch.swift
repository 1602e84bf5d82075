import Chaos
import CommandKit
import ConfigText
import Foundation
import Synchronization

/// Plays seeds of the mixed world side by side, each in a process of its own.
final class SeedSearch: Sendable {
    struct Shrinking {
        let folder: String
        /// For each failure.
        let time: Duration
        let endsSearch: Bool
    }

    private struct State {
        var seeds: ClosedRange<UInt64>.Iterator
        var report = SeedReport()
        var symptoms: Set<String> = []
        var isOver = false
        var toldTime = Duration.zero
    }

    private let state: Mutex<State>
    private let isInterrupted = Atomic(false)
    private let begun = ContinuousClock.now
    private let time: Duration?
    private let shrinking: Shrinking?
    private let output: OutputOption

    /// - Parameter time: after which no further seed begins.
    init(
        _ seeds: ClosedRange<UInt64>, for time: Duration? = nil, shrinking: Shrinking? = nil,
        _ output: OutputOption
    ) {
        state = Mutex(State(seeds: seeds.makeIterator()))
        (self.time, self.shrinking, self.output) = (time, shrinking, output)
    }

    /// Lets Ctrl-C end the search with its report. Children inherit the blocked signal, so it does
    /// not pass for their failure.
    func stopAtInterrupt() {
        let signals = Signals(SIGINT)
        Thread.detachNewThread { [self] in
            _ = signals.next()
            isInterrupted.store(true, ordering: .relaxed)
            state.withLock { $0.isOver = true }
            Console.progress("finishing the running seeds (press Ctrl-C again to exit at once)")
            endProcess(Signals.status(of: signals.next()))
        }
    }

    func run(jobs: Int) throws -> SeedReport {
        _ = try (0..<jobs).mapSideBySide(jobs: jobs) { [self] _ in
            defer { state.withLock { $0.isOver = true } }
            while let seed = nextSeed() { try play(seed) }
        }
        return state.withLock { $0.report }
    }

    private func nextSeed() -> UInt64? {
        state.withLock { state in
            let elapsed = ContinuousClock.now - begun
            if state.isOver || time.map({ elapsed >= $0 }) == true { return nil }
            if elapsed - state.toldTime >= .seconds(10) {
                state.toldTime = elapsed
                // A search is long, so a CI's log gets its progress too.
                let tell = shrinking == nil ? Console.progress : output.tellProgress
                tell(
                    "\(elapsed.components.seconds) s: \(state.report.seeds) seeds, "
                        + "\(state.report.failures.count) failed")
            }
            return state.seeds.next()
        }
    }

    private func play(_ seed: UInt64) throws {
        let plan = ChaosScenario.mixed(seed: seed)
        let outcome = try PlanOutcome.playApart(plan)
        output.tellFailure(outcome, of: seed)
        let isNew = state.withLock { state in
            state.report.add(outcome, of: seed)
            guard let symptom = outcome.symptoms.first else { return false }
            if shrinking?.endsSearch == true { state.isOver = true }
            return state.symptoms.insert(symptom).inserted
        }
        guard isNew, let shrinking else { return }
        let shrunk = try ShrunkFile(
            plan, outcome, to: "\(shrinking.folder)/\(plan.name).yaml", within: shrinking.time
        ) { isInterrupted.load(ordering: .relaxed) }
        output.tellProgress(shrunk.line)
        state.withLock { $0.report.note(shrunk, of: seed) }
    }
}
