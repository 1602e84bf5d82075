import Cluster
package import Connectors
package import Environment
package import Gateway
package import Payments
import Primitives
import Records

/// Runs a shard's setup intents, and watches those that wait for a customer or a processor.
package actor SetupService: SetupRole {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway
    /// The next poll of each accepted verification. Their deadlines bound the number.
    private var polls: [SetupIntentID: (number: Int, timer: any LoopTimer)] = [:]
    private var closing: Set<SetupIntentID> = []

    /// A challenge takes a customer some seconds; later polls spare the processor's rate limit.
    private static let firstPause = Duration.seconds(5)
    private static let pauseMax = Duration.seconds(120)

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    package func recover() async {
        let open = await shard.replica.openAggregates(.setupIntent)
        for case .record(.setupIntent(let intent)) in open {
            if intent.undecided?.arrangement != nil { shard.host.noteInUse(.processorSetups) }
            if case .processing(let begun) = intent.status {
                await shard.conclude(intent, .failed(number: begun.number))
            } else {
                follow(intent)
            }
        }
    }

    package nonisolated func end() {
        onLoop { service in
            for poll in service.polls.values { poll.timer.cancel() }
            service.polls.removeAll()
        }
    }

    package func run(_ order: SetupOrder, _ request: MerchantRequest, in context: CommandContext)
        async -> CommandReply
    {
        guard case .resume(let id, let result) = order.action else {
            return await SetupFlow(context: context).run(order, request)
        }
        guard await context.setupIntent(id) != nil else {
            return .outcome(.refused(.noSuch(.setupIntent, id.stem), nil), replayOf: nil)
        }
        await SetupWatch(shard: shard, id: id).ask(.resume(result: result))
        guard let intent = await context.setupIntent(id), shard.mayAct else {
            return .failure(.unavailable)
        }
        return .showing(.setupIntent(intent))
    }

    package func take(_ notice: ProcessorNotice, link: String, account: MerchantID?) async -> Bool {
        guard let stem = notice.reference.payment?.stem, shard.holds(stem.slot) else { return true }
        return await SetupWatch(shard: shard, id: SetupIntentID(stem: stem))
            .take(notice, link: link, account: account)
    }

    // MARK: Timers

    package nonisolated var dueKinds: [RecordKind] { [.setupIntent] }

    package func perform(due id: RecordID) async {
        await SetupWatch(shard: shard, id: SetupIntentID(stem: id.stem)).expire()
        await close(SetupIntentID(stem: id.stem))
    }

    package nonisolated func committed(_ events: [ShardEvent]) {
        for case .recordChanged(.setupIntent(let intent), _) in events {
            onLoop { $0.follow(intent) }
        }
    }

    /// Starts and ends polls. A page is closed at once, ahead of the scheduler's next pass.
    private func follow(_ intent: SetupIntent) {
        let (id, number) = (intent.facts.id, intent.accepted?.verification.number)
        if polls[id]?.number != number {
            polls.removeValue(forKey: id)?.timer.cancel()
            if let number { schedulePoll(of: id, number, after: Self.firstPause) }
        }
        if intent.closing.contains(where: { $0.due == $0.since }) {
            loop.spawn { await shard.run(.timer(.setupIntent, id.stem, nil)) { await close(id) } }
        }
    }

    private func schedulePoll(of id: SetupIntentID, _ number: Int, after pause: Duration) {
        guard !shard.hasEnded else { return }
        let timer = loop.schedule(after: pause) { [self] in
            onLoop { service in
                _ = service.loop.spawn { await service.poll(id, number, after: pause) }
            }
        }
        polls[id] = (number, timer)
    }

    private func poll(_ id: SetupIntentID, _ number: Int, after pause: Duration) async {
        guard let mark = shard.work.beginUnlessHeld(.timer(.setupIntent, id.stem, nil)) else {
            return
        }
        defer { mark.end() }
        guard await shard.untilArchiveIsRead() else { return }
        await SetupWatch(shard: shard, id: id).ask(.lookUp)
        guard polls[id]?.number == number else { return }
        schedulePoll(of: id, number, after: min(pause * 2, Self.pauseMax))
    }

    private func close(_ id: SetupIntentID) async {
        guard closing.insert(id).inserted else { return }
        defer { closing.remove(id) }
        if await shard.untilArchiveIsRead() { await SetupWatch(shard: shard, id: id).closeDue() }
    }
}
