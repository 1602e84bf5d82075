import Environment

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
            Task { await self.finish(work) }
        }
        timer.cancel()
    }

    private func finish(_ work: () async -> Void) async {
        await work()
        end()
    }

    private func end() { waiting.take()?.resume() }
}
