import DequeModule
public import Environment
import Primitives

/// A thread for blocking work, in the world: each work takes a seeded while, in order, and is done
/// at one instant; its completion follows on the loop. A crash may fall between the two.
//
// Proof of `Sendable`: used on the world's thread only; `submit` checks it.
public final class SimulatedWorker: BlockingWorker, @unchecked Sendable {
    /// Does the work and returns the completion for the loop.
    private typealias Submission = () -> () -> Void

    private let world: World
    private let process: SimulatedProcess
    private let loop: SimulatedLoop
    private var waiting = Deque<Submission>()
    private var isBusy = false
    private var isStalled = false
    /// Only the newest wait counts.
    private var waitCount = 0
    private var isAlive = true
    /// Completions come in the order of the work.
    private var lastCompletionNanoseconds: Int64 = 0

    init(incarnation: Incarnation) {
        process = incarnation.process
        world = process.world
        loop = incarnation.loop
    }

    public func submit<Output: Sendable>(
        _ work: @escaping @Sendable () -> Output,
        then completion: @escaping @Sendable (Output) -> Void
    ) {
        world.requireThread()
        let submission: Submission = {
            let output = work()
            return { completion(output) }
        }
        guard isAlive else { return world.leak { _ = submission } }
        waiting.append(submission)
        if !isBusy { takeUp() }
    }

    private func takeUp() {
        guard isAlive, !waiting.isEmpty else { return }
        isBusy = true
        let delay = process.workDelay.wholeNanoseconds
        if delay > 0 { process.delayedWorkCount += 1 }
        wait(world.parameters.workLatency.draw(&process.random) + delay)
    }

    /// A stall has ended before its time.
    func wake() { if isStalled { wait(0) } }

    private func wait(_ nanoseconds: Int64) {
        waitCount += 1
        let turn = waitCount
        world.schedule(.work, subject: loop.identifier, afterNanoseconds: nanoseconds) { [self] in
            guard isAlive, turn == waitCount else { return }
            isStalled = false
            if process.isPaused { return process.onResume { self.wait(0) } }
            let stall = process.remainingWorkerStallNanoseconds
            guard stall > 0 else { return perform() }
            isStalled = true
            process.delayedWorkCount += 1
            wait(stall)
        }
    }

    private func perform() {
        guard let submission = waiting.popFirst() else { return }
        let completion = submission()
        isBusy = false
        // The work may have ended the process itself.
        guard isAlive else { return world.leak(completion) }
        let latency = world.parameters.completionLatency.draw(&process.random)
        lastCompletionNanoseconds = max(
            lastCompletionNanoseconds, world.elapsedNanoseconds + latency)
        world.schedule(
            .completion, subject: loop.identifier, atNanoseconds: lastCompletionNanoseconds,
            isOfProcess: true
        ) { [loop] in
            loop.push(.completion, completion)
        }
        takeUp()
    }

    func die() {
        isAlive = false
        for submission in waiting { world.leak { _ = submission } }
        waiting = []
    }
}
