import Environment
import Synchronization

/// One wait for work that goes on by itself when the time is over.
actor BoundedWait: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private var waiting: Resumption<Void>?

    init(loop: any NodeLoop) { self.loop = loop }

    func run(atMost patience: Duration, _ work: @escaping @Sendable () async -> Void) async {
        let timer = loop.schedule(after: patience) { [self] in onLoop { $0.end() } }
        await loop.suspend { resumption in
            waiting = resumption
            loop.spawn { await self.finish(work) }
        }
        timer.cancel()
    }

    /// The work's result; nil when the time is over first.
    func value<Value: Sendable>(
        atMost patience: Duration, _ work: @escaping @Sendable () async -> Value?
    ) async -> Value? {
        let result = Mutex<Value?>(nil)
        await run(atMost: patience) {
            let value = await work()
            result.withLock { $0 = value }
        }
        return result.withLock { $0 }
    }

    private func finish(_ work: () async -> Void) async {
        await work()
        end()
    }

    private func end() { waiting.take()?.resume() }
}
